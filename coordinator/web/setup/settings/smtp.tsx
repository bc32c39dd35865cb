import { Field } from '../../forms/fields.tsx'
import { choiceLabel } from '../../forms/labels.ts'
import type { Section } from './section.ts'

export const smtp: Section = {
  path: 'smtp',
  member: 'smtp',
  title: 'SMTP account',
  about: 'Needed only for alerts by e-mail. Use a server that does not depend on the monitored ones.',
  add: 'Add SMTP account',
  blank: () => ({}),
  Summary: ({ settings: { smtp } }) =>
    smtp && (
      <div class="destination">
        <p>
          <strong>{smtp.from}</strong> through {smtp.host}, port {smtp.port}, {choiceLabel(smtp.tls ?? '')}
        </p>
        <p class="small quiet">To test it, send a test to an e-mail destination.</p>
      </div>
    ),
  Fields: () => (
    <>
      <Field name="smtp.host" />
      <Field name="smtp.from" label="Sender address" hint="" />
      <Field
        name="smtp.port"
        label="Port (optional)"
        hint="Default: 587, or the usual port of the TLS mode"
      />
      <Field name="smtp.tls" none="Default (by port)" />
      <Field name="smtp.user" label="User (optional)" />
      <Field name="smtp.password" label="Password (optional)" hint="Enter it again if you change the host" />
    </>
  ),
  removeWarning: 'No alerts are sent by e-mail until you add another one.',
}
