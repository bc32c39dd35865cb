import { Entries, Field } from '../../forms/fields.tsx'
import type { Section } from './section.ts'

export const references: Section = {
  path: 'references',
  member: 'references',
  title: 'Reference servers',
  about:
    'Mail servers of your own that run the responder. After a failed test, a probe tests one of them to ' +
    'rule out a fault on its own side.',
  add: 'Add reference server',
  blank: () => [{}],
  Summary: ({ settings }) =>
    settings.references.map(({ address, host, port }, index) => (
      <p key={index} class="destination">
        <span>
          <strong>{address}</strong>
          {host !== undefined && ` at ${host}`}
          {port !== undefined && `, port ${port}`}
        </span>
      </p>
    )),
  Fields: () => (
    <Entries name="references" one="server" blank={{}}>
      {(entry) => (
        <>
          <Field name={`${entry}.address`} label="Test address" />
          <Field name={`${entry}.host`} label="Host (optional)" />
          <Field name={`${entry}.port`} label="Port (optional)" hint="Default: 25" />
        </>
      )}
    </Entries>
  ),
}
