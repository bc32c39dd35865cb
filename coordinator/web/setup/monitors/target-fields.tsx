/** The form fields of a target, as its monitor type lists them. */

import { useState } from 'preact/hooks'
import { type Kind, monitorTypes, tlsModesOf } from '../../../../common/monitor-types/kinds.ts'
import { Field, Group } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { choiceLabel, labelOf } from '../../forms/labels.ts'
import { TextArea } from '../../forms/text-area.tsx'
import { nodeAt, valueAt } from '../../forms/values.ts'
import { LoginFields } from './login-fields.tsx'

export function TargetFields({ kind }: { kind: Kind }) {
  const { values } = useForm()
  const { fields, form } = monitorTypes[kind]
  const rest = fields.filter((name) => !form.first.includes(name))
  const [open, setOpen] = useState(rest.some((name) => valueAt(values, `target.${name}`) !== undefined))
  const renderField = (name: string) => {
    if (name === 'address')
      return (
        <Field
          key={name}
          name="target.address"
          label={form.addressLabel ?? 'Test address'}
          hint={form.addressHint ?? ''}
        />
      )
    if (name === 'tls')
      return (
        <Field
          key={name}
          name="target.tls"
          none="Default"
          hint=""
          options={tlsModesOf(kind).map((id) => ({ id, name: choiceLabel(id) }))}
        />
      )
    return <TargetField key={name} name={`target.${name}`} />
  }
  return (
    <>
      {form.first.map(renderField)}
      <details
        class="disclose field-wide"
        open={open}
        onToggle={(event) => setOpen(event.currentTarget.open)}
      >
        <summary>Advanced settings</summary>
        <div class="fields">{rest.map(renderField)}</div>
      </details>
    </>
  )
}

/** Few servers need these, so they are collapsed within a group too. */
const rare = ['verify_tls', 'ca', 'legacy_tls']

function TargetField({ name }: { name: string }) {
  const { schema, values } = useForm()
  const { properties } = nodeAt(schema, name)
  const [wasSet] = useState(rare.some((inner) => valueAt(values, `${name}.${inner}`) !== undefined))
  if (name.endsWith('.auth')) return <LoginFields name={name} />
  if (name.endsWith('.ca')) return <TextArea name={name} />
  if (properties === undefined)
    return name.endsWith('tls') ? <Field name={name} none="Default" /> : <Field name={name} />
  const renderFields = (isRare: boolean) =>
    Object.keys(properties)
      .filter((inner) => rare.includes(inner) === isRare)
      .map((inner) => <TargetField key={inner} name={`${name}.${inner}`} />)
  return (
    <Group title={labelOf(name)}>
      {renderFields(false)}
      {'ca' in properties && (
        <details class="disclose field-wide" open={wasSet}>
          <summary>Certificate and TLS options</summary>
          <div class="fields">{renderFields(true)}</div>
        </details>
      )}
    </Group>
  )
}
