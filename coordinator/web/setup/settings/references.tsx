import { Entries, Field } from '../../forms/fields.tsx'
import type { Section } from './section.ts'

export const references: Section = {
  path: 'references',
  member: 'references',
  title: 'Reference servers',
  about:
    'Mail servers of your own that run the responder. After a failed test, a probe tests one of them to ' +
    'rule out a fault on its own side. Without any, the probes check themselves against each other.',
  blank: () => [{}],
  isForProviders: true,
  value: ({ references }) => references.map(({ address }) => address).join(', '),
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
