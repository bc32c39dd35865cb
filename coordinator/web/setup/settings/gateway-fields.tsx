/** The form of one SMS gateway, generated from the schema of its kind. */
import { jsonError } from '../../../../common/json.ts'
import type { Node } from '../../../contract/expectation.ts'
import type { Forms } from '../../api/resources.ts'
import { Field, Switch } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { JsonField } from '../../forms/json-field.tsx'
import { Folded } from '../../forms/layout.tsx'
import { type FieldError, type Values, valueAt } from '../../forms/values.ts'
import { optionsFrom } from '../../parts/select.tsx'
import { gatewayFieldText, gatewayNameErrors, gatewayTitle } from '../../text/gateways.ts'

const takesObject = ({ type, anyOf = [] }: Node): boolean => type === 'object' || anyOf.some(takesObject)

const rareMembers = ['name', 'url', 'links', 'receipts', 'signature_secret', 'success', 'provider_id']
const alwaysOrNever = optionsFrom({ true: 'Always', false: 'Never' })

export function GatewayFields({ name }: { name: string }) {
  const { forms, values, set } = useForm()
  const kind = String(valueAt(values, `${name}.kind`))
  const { properties = {}, required = [] } = forms.gateways[kind] ?? {}
  const members = Object.keys(properties).filter((member) => member !== 'kind')
  const isUsual = (member: string) =>
    required.includes(member) || !rareMembers.includes(member) || (member === 'url' && kind === 'kannel')
  const rare = members.filter((member) => !isUsual(member))
  const renderField = (member: string) => {
    const schema = properties[member] ?? {}
    const { label, hint = '', example, none = 'Default', byDefault } = gatewayFieldText(kind, member)
    const choices = schema.anyOf?.flatMap((one) => ('const' in one ? [one.const] : [])) ?? []
    const node: Node = {
      ...(schema.type === 'boolean' && { type: 'boolean' }),
      ...(choices.length > 0 && { enum: choices }),
      ...(example !== undefined && { examples: [example] }),
      ...(member.includes('secret') && { verbatim: true }),
    }
    const field = { key: `${kind} ${member}`, name: `${name}.${member}`, label, hint, node }
    if (byDefault !== undefined) return <Switch {...field} byDefault={byDefault} />
    if (schema.type === 'boolean') return <Field {...field} none={none} options={alwaysOrNever} />
    const titled = { ...field, label: required.includes(member) ? label : `${label} (optional)` }
    return takesObject(schema) ? <JsonField {...titled} /> : <Field {...titled} none={none} />
  }
  return (
    <>
      <Field
        name={`${name}.kind`}
        label="Provider"
        node={{}}
        options={Object.keys(forms.gateways).map((id) => ({ id, name: gatewayTitle(id) }))}
        // One provider's credentials must not be sent to another.
        onChoose={(chosen) => set(name, { kind: chosen })}
      />
      {members.filter(isUsual).map(renderField)}
      <Folded
        key={kind}
        title="More options"
        openIfSet={rare.filter((member) => member !== 'name').map((member) => `${name}.${member}`)}
      >
        {rare.map(renderField)}
      </Folded>
    </>
  )
}

/** The coordinator runs the same checks, but its messages are worded for a configuration file. */
export function gatewayErrors(values: Values, forms: Forms): FieldError[] {
  const gateways = (values.sms_gateways ?? []) as Values[]
  return [...memberErrors(gateways, forms), ...gatewayNameErrors(gateways)]
}

function memberErrors(gateways: readonly Values[], forms: Forms): FieldError[] {
  return gateways.flatMap((gateway, index) => {
    const { properties = {}, required = [] } = forms.gateways[String(gateway.kind)] ?? {}
    return Object.entries(properties).flatMap(([member, node]) => {
      const field = `sms_gateways.${index}.${member}`
      const value = gateway[member]
      if (value === undefined && required.includes(member)) return [{ field, message: 'must not be empty' }]
      if (typeof value !== 'string' || !takesObject(node)) return []
      // A body may be a template in any format, but only together with its content type.
      const hasType = Object.keys(gateway.headers ?? {}).some((name) => name.toLowerCase() === 'content-type')
      if (node.type !== 'object' && (hasType || !/^\s*\{/.test(value))) return []
      const error = jsonError(value)
      return [{ field, message: `must be a JSON object${error === undefined ? '' : `: ${error}`}` }]
    })
  })
}
