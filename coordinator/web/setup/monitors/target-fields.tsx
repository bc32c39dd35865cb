/** The name of a monitor and the fields of its target, as its monitor type lists them. */

import { type Kind, monitorTypes, tlsModesOf } from '../../../../common/monitor-types/kinds.ts'
import { AllowHosts } from '../../forms/allow-address.tsx'
import { Field, Switch } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { choiceLabel, labelOf } from '../../forms/labels.ts'
import { Folded, Group } from '../../forms/layout.tsx'
import { TextArea } from '../../forms/text-area.tsx'
import { nodeAt, type Values, valueAt } from '../../forms/values.ts'
import { hostsOf } from './hosts.ts'
import { LoginFields } from './login-fields.tsx'

export function TargetFields({ kind }: { kind: Kind }) {
  const { fields, form } = monitorTypes[kind]
  const { target } = useForm().values
  const rest = fields.filter((name) => !form.first.includes(name))
  const renderField = (name: string) => <TargetField key={name} kind={kind} name={`target.${name}`} />
  return (
    <>
      <Field name="name" hint="Each alert begins with it" />
      {form.first.map(renderField)}
      <Folded title={foldTitle(kind, rest, (target ?? {}) as Values)}>
        {rest.map(renderField)}
        {kind === 'roundtrip' && (
          <Switch
            name="accept_echo"
            hint="Without a responder. A monitor of the type Forward is easier to set up"
          />
        )}
      </Folded>
      <AllowHosts hosts={hostsOf(target)} />
    </>
  )
}

/** It names a fixed server, which would otherwise be hidden. */
function foldTitle(kind: Kind, rest: readonly string[], { host }: Values): string {
  if (!rest.includes('host')) return 'Port, TLS and more'
  const title = kind === 'mailbox' ? 'Server that accepts the test message' : 'Server, port and TLS'
  return `${title}${typeof host === 'string' ? ` (${host.replace(/^.*@/s, '')})` : ''}`
}

/** By the field's name within the target. */
const hints: Record<string, string> = {
  domain: 'Instead of a host: checks the servers in its MX records',
  dns_only: 'Looks up the domain’s MX records without connecting, for a probe whose port 25 is blocked',
  implicit_mx: 'For a domain that receives mail at its own IP address',
  verify_tls: 'Fail if the certificate has expired, has another name or is not trusted',
  legacy_tls: 'TLS 1.0 and 1.1 are insecure. Only for a server that cannot be upgraded',
  ca: 'Paste its certificate, or the server’s self-signed one, from -----BEGIN CERTIFICATE-----',
  protocol: 'IMAP sees new mail at once',
}
const groupTitles: Record<string, string> = { messages: 'Number of messages in the mailbox' }
/** Few servers need these, so they are folded within a group too. */
const rare = ['port', 'tls', 'folder', 'verify_tls', 'ca', 'legacy_tls']

function TargetField({ kind, name }: { kind: Kind; name: string }) {
  const { schema, values } = useForm()
  const { properties, type } = nodeAt(schema, name)
  const { form } = monitorTypes[kind]
  const member = name.slice(name.lastIndexOf('.') + 1)
  const isOfTarget = name === `target.${member}`
  // Mail to an address goes to its MX on port 25, unless the user says otherwise.
  const isDelivery = isOfTarget && !form.first.includes('host')
  const field = { name, hint: hints[member] ?? '' }
  if (member === 'address')
    return <Field name={name} label={form.addressLabel ?? 'Test address'} hint={form.addressHint ?? ''} />
  if (member === 'host' && isDelivery) return <Field name={name} placeholder="The MX of the address" />
  if (member === 'host' && isOfTarget && kind !== 'smtp')
    return <Field name={name} placeholder="e.g. mail.acme.example" />
  if (member === 'port')
    return <Field name={name} placeholder={isDelivery ? '25' : 'The usual one for the TLS mode'} />
  if (member === 'folder') return <Field name={name} placeholder="INBOX" />
  if (member === 'auth') return <LoginFields name={name} isOptional={isOfTarget && kind !== 'outgoing'} />
  if (member === 'ca') return <TextArea {...field} />
  if (member === 'tls') {
    const options = isOfTarget ? tlsModesOf(kind).map((id) => ({ id, name: choiceLabel(id) })) : undefined
    return (
      <Field
        name={name}
        none={isDelivery ? 'Default (STARTTLS if offered)' : 'The usual one for the port'}
        {...(options && { options })}
      />
    )
  }
  if (member === 'verify_tls')
    return <Switch {...field} byDefault={!isOfTarget || verifiesByDefault(kind, values)} />
  if (type === 'boolean') return <Switch {...field} />
  if (properties === undefined) return <Field {...field} />
  const renderFields = (isRare: boolean) =>
    Object.keys(properties)
      .filter((inner) => rare.includes(inner) === isRare)
      .map((inner) => <TargetField key={inner} kind={kind} name={`${name}.${inner}`} />)
  return (
    <Group title={groupTitles[member] ?? labelOf(name)}>
      {renderFields(false)}
      {'ca' in properties && (
        <Folded title={`Port and TLS of the ${member === 'mailbox' ? 'mailbox' : 'outgoing server'}`}>
          {renderFields(true)}
        </Folded>
      )}
    </Group>
  )
}

/** Senders do not verify an MX on port 25, and neither does an SMTP check without a login. */
function verifiesByDefault(kind: Kind, values: Values): boolean {
  const { port, tls = 'starttls', auth } = (valueAt(values, 'target') ?? {}) as Values
  return !(kind === 'smtp' && tls === 'starttls' && (port ?? 25) === 25 && auth === undefined)
}
