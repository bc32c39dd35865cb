/** The account for alert e-mails: a separate one, or the one for test messages. */

import { useState } from 'preact/hooks'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { Folded } from '../../forms/layout.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { LoginMethod } from '../monitors/login-fields.tsx'
import type { FormProps, Section } from './section.ts'
import { VerifySwitch } from './verify-switch.tsx'

export const smtp: Section = {
  path: 'smtp',
  member: 'smtp',
  title: 'Account for alert e-mails',
  about:
    'Needed only for alerts and reports by e-mail. Use a server that does not depend on the monitored ' +
    'ones. To test it, send a test to an e-mail destination.',
  value({ smtp, smtp_uses_mail_account }) {
    if (smtp_uses_mail_account && !smtp) return 'Same as for test messages'
    return smtp ? `${smtp.from} through ${smtp.host}` : ''
  },
  Form: AccountForm,
  removal: {
    warning: 'No alerts are sent by e-mail until you add another one.',
    preview: '/settings/smtp/deletion',
    change: { smtp: null, smtp_uses_mail_account: false },
  },
}

const choices = optionsFrom({ shared: 'Same as for test messages', separate: 'A separate account' })

function AccountForm({ settings: { smtp, mail_account, etag }, ...rest }: FormProps) {
  const [chosen, choose] = useState(mail_account && !smtp ? 'shared' : 'separate')
  const form = { request: 'PATCH /settings', submit: 'Save', ...rest } as const
  return (
    <>
      {mail_account && (
        <div class="fields">
          <Select label="Account" options={choices} value={chosen} onChange={choose} />
        </div>
      )}
      {chosen === 'shared' ? (
        <Form key="shared" {...form} initial={{}} draft={{ smtp_uses_mail_account: true }}>
          <p class="field-wide">
            Alerts are sent from {mail_account?.address}. A changed login applies to both, and both count
            towards the provider’s sending limit.
          </p>
        </Form>
      ) : (
        <Form key="separate" {...form} initial={{ smtp, etag }} draft={smtp ? {} : { smtp: {} }}>
          <Field name="smtp.host" label="Host" hint="The provider’s server for outgoing mail" />
          <Field name="smtp.from" label="Sender address" />
          <Field name="smtp.user" label="User (optional)" />
          <LoginMethod
            prefix="smtp."
            password={{ label: 'Password (optional)', hint: 'Enter it again if you change the host' }}
          />
          <Folded title="Port and TLS" openIfSet={['smtp.port']}>
            <Field name="smtp.port" label="Port (optional)" placeholder="587, or 465 with implicit TLS" />
            <Field name="smtp.tls" none="The usual one for the port" />
            <VerifySwitch server="smtp" />
          </Folded>
        </Form>
      )}
    </>
  )
}
