/** Labels for SMS providers and their settings. Anything missing here keeps its API name. */
import type { GatewayStatus } from '../../core/notifications/sms/delivery.ts'
import { senderRegistration } from '../../core/notifications/sms/gateway-text.ts'
import { humanise, type Mark } from './verdicts.ts'

type FieldText = { label: string; hint?: string; example?: string; none?: string; byDefault?: boolean }
type Fields = Record<string, Partial<FieldText>>

const common: Fields = {
  name: { hint: 'Needed for two gateways of the same provider. Lowercase letters, digits, - and _' },
  sender: {
    hint: `One of your numbers, or a name of up to 11 characters where allowed. ${senderRegistration}`,
  },
  url: { label: 'API server', hint: 'Replaces the provider’s own URL' },
  links: {
    label: 'Links in messages',
    hint: 'Switch off if a carrier blocks SMS with a link. Domains are then written as acme(.)example',
    byDefault: true,
  },
  receipts: {
    label: 'Delivery receipts',
    none: 'If the provider can reach the public URL',
  },
  signature_secret: { hint: 'Only if the provider signs receipts and replies with a separate secret' },
}

const login = (account: string, secret: string): Fields => ({
  account: { label: account },
  secret: { label: secret },
})

const kinds: Record<string, { title: string; fields?: Fields }> = {
  twilio: { title: 'Twilio', fields: login('Account SID', 'Auth token') },
  vonage: { title: 'Vonage', fields: login('API key', 'API secret') },
  clickatell: { title: 'Clickatell', fields: { secret: { label: 'API key' } } },
  messagebird: { title: 'MessageBird', fields: { secret: { label: 'Live access key' } } },
  bulksms: { title: 'BulkSMS', fields: login('Token ID', 'Token secret') },
  '46elks': { title: '46elks', fields: login('API username', 'API password') },
  kannel: {
    title: 'Kannel',
    fields: {
      ...login('Username', 'Password'),
      url: { label: 'URL of smsbox', hint: 'Default: http://127.0.0.1:13013' },
    },
  },
  smstools: {
    title: 'SMS Server Tools',
    fields: { folder: { label: 'Outgoing folder', hint: 'Default: /var/spool/sms/outgoing' } },
  },
  http: {
    title: 'Other HTTP API',
    fields: {
      method: { none: 'Default (POST with a body, otherwise GET)' },
      url: {
        label: 'URL',
        hint: 'Here and below, {to} or {digits} stands for the number, and {text} for the message',
        example: 'https://sms.example/send?to={digits}&text={text}',
      },
      headers: { hint: 'A JSON object', example: '{"Authorization": "Bearer …"}' },
      body: { hint: 'A JSON object, or plain text', example: '{"to": "{to}", "message": "{text}"}' },
      success: {
        label: 'Success condition',
        hint: 'JSON with status codes, a regular expression for the response, or both. Default: any 2xx',
        example: '{"status": [200], "body": "^OK"}',
      },
      provider_id: { label: 'Message ID', hint: 'A regular expression that finds it in the response' },
    },
  },
  console: { title: 'Console (only prints)' },
}

export const gatewayTitle = (kind: string): string => kinds[kind]?.title ?? kind

export const gatewayFieldText = (kind: string, member: string): FieldText => ({
  label: humanise(member),
  ...common[member],
  ...kinds[kind]?.fields?.[member],
})

export const gatewayTones: Record<GatewayStatus['status'], Mark['tone']> = {
  untested: 'warn',
  accepting: 'warn',
  unanswered: 'warn',
  proven: 'good',
  doubtful: 'warn',
  lost: 'bad',
  refusing: 'bad',
}

type Entry = Record<string, unknown>

const nameOf = ({ name, kind }: Entry) => String(name ?? kind).trim()

export const gatewayNameErrors = (typed: readonly Entry[]) =>
  typed.flatMap((gateway, index) => {
    const first = typed.findIndex((one) => nameOf(one) === nameOf(gateway))
    const message = `must be filled in, and differ from that of gateway ${first + 1}`
    return first < index ? { field: `sms_gateways.${index}.name`, message } : []
  })

/** The names of the typed gateways that are new or changed, and can reach a phone. */
export function changedGateways(stored: readonly Entry[], typed: readonly Entry[]): string[] {
  const textOf = (entry: Entry) =>
    JSON.stringify(Object.entries({ ...entry, name: nameOf(entry) }).toSorted())
  const known = stored.map(textOf)
  return typed.filter((one) => one.kind !== 'console' && !known.includes(textOf(one))).map(nameOf)
}

/** A number gets only a few tests a day, so those that are proven are left out if another needs one. */
export function gatewaysToTest<G extends { name: string; kind: string; status?: string | null }>(
  gateways: readonly G[],
  changed: readonly string[],
): G[] {
  const real = gateways.filter(({ kind }) => kind !== 'console')
  const unproven = real.filter(({ name, status }) => changed.includes(name) || status !== 'proven')
  return unproven.length > 0 ? unproven : real
}
