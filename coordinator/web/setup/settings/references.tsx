import { Entries } from '../../forms/entries.tsx'
import { Field } from '../../forms/fields.tsx'
import type { FieldSection } from './section.ts'

export const references: FieldSection = {
  path: 'references',
  member: 'references',
  title: 'Reference servers',
  about:
    'Mail servers of your own that run the responder. After a failed test, a probe tests one of them to ' +
    'rule out a fault on its own side. Without any, the probes check themselves against each other.',
  blank: () => [{}],
  value: ({ references }) => references.map(({ address }) => address).join(', '),
  Fields: () => (
    <Entries name="references" one="server" blank={{}}>
      {(entry) => (
        <>
          <div class="field-wide">
            <Field
              name={`${entry}.address`}
              label="Test address"
              hint="An address that its responder answers"
            />
          </div>
          <Field name={`${entry}.host`} label="Host (optional)" placeholder="The MX of the address" />
          <Field name={`${entry}.port`} label="Port (optional)" placeholder="25" />
        </>
      )}
    </Entries>
  ),
}
