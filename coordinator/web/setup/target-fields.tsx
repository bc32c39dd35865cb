/** What is tested. The coordinator says which members the target of each kind has. */

import { useState } from 'preact/hooks'
import { Field, Group } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { choiceLabel, labelOf } from '../forms/labels.ts'
import { TextArea } from '../forms/text-area.tsx'
import { nodeAt, valueAt } from '../forms/values.ts'
import { isService, type Kind } from '../words/kinds.ts'
import { LoginFields } from './login-fields.tsx'

const addressHints: Partial<Record<Kind, string>> = {
  roundtrip: 'A dedicated address on your mail server, delivered to the responder',
  mailbox: 'An address that delivers to the mailbox below',
  smtp: 'Checked with RCPT TO; no message is sent',
}

export function TargetFields({ kind }: { kind: Kind }) {
  const { forms, values } = useForm()
  const { known, tls } = forms.targets[kind]
  const first = isService(kind) ? ['host', 'auth'] : ['address', 'mailbox', 'submission']
  const rest = known.filter((name) => !first.includes(name))
  const [open, setOpen] = useState(rest.some((name) => valueAt(values, `target.${name}`) !== undefined))
  const member = (name: string) => {
    if (name === 'address')
      return <Field key={name} name="target.address" label="Test address" hint={addressHints[kind] ?? ''} />
    if (name === 'tls')
      return (
        <Field
          key={name}
          name="target.tls"
          none="Default"
          hint=""
          options={tls.map((id) => ({ id, name: choiceLabel(id) }))}
        />
      )
    return <Member key={name} name={`target.${name}`} />
  }
  return (
    <>
      {first.filter((name) => known.includes(name)).map(member)}
      <details
        class="disclose field-wide"
        open={open}
        onToggle={(event) => setOpen(event.currentTarget.open)}
      >
        <summary>Advanced settings</summary>
        <div class="fields">{rest.map(member)}</div>
      </details>
    </>
  )
}

/** Few servers need these, so within a group they are folded away too. */
const rare = ['verify_tls', 'ca', 'legacy_tls']

function Member({ name }: { name: string }) {
  const { schema, values } = useForm()
  const { properties } = nodeAt(schema, name)
  const [wasSet] = useState(rare.some((inner) => valueAt(values, `${name}.${inner}`) !== undefined))
  if (name.endsWith('.auth')) return <LoginFields name={name} />
  if (name.endsWith('.ca')) return <TextArea name={name} />
  if (properties === undefined)
    return name.endsWith('tls') ? <Field name={name} none="Default" /> : <Field name={name} />
  const members = (isRare: boolean) =>
    Object.keys(properties)
      .filter((inner) => rare.includes(inner) === isRare)
      .map((inner) => <Member key={inner} name={`${name}.${inner}`} />)
  return (
    <Group title={labelOf(name)}>
      {members(false)}
      {'ca' in properties && (
        <details class="disclose field-wide" open={wasSet}>
          <summary>Certificate and TLS options</summary>
          <div class="fields">{members(true)}</div>
        </details>
      )}
    </Group>
  )
}
