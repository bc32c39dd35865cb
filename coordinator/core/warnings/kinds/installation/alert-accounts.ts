/** An account fails real notifications. Whoever sends a test sees its failure at once. */
import { type AccountChannel, remedyOf } from '../../../notifications/accounts.ts'
import type { AccountCause } from '../../../notifications/blame.ts'
import { notesOf } from '../../../notifications/brief.ts'
import { type GatewayEvidence, gatewayStatus } from '../../../notifications/sms/delivery.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault, type Sighting } from '../../fault.ts'

const words: Record<AccountChannel, { messages: string; test: string }> = {
  sms: { messages: 'SMS', test: 'Then send a test SMS under Settings > SMS gateways.' },
  email: { messages: 'e-mails', test: 'Then send a test message by e-mail.' },
  voice: { messages: 'calls', test: 'Then send a test call.' },
  ntfy: { messages: 'messages', test: 'The next message that it accepts ends this fault.' },
}

const lossText = (messages: string, cause: AccountCause | null): string =>
  cause === 'sender' || cause === 'filter'
    ? `Carriers block its ${messages}`
    : `Its ${messages} do not arrive`

function sightingOf(account: GatewayEvidence, channel: AccountChannel, name = account.name): Sighting[] {
  const key = account.name
  const state = gatewayStatus(account)
  if (state.status === 'proven' || state.status === 'accepting') return []
  const fails = (state.status === 'refusing' || state.status === 'lost') && state.affects_alerts
  // Changed settings end the fault only when they have worked.
  if (!fails) return [{ key, name, text: null }]
  const { messages, test } = words[channel]
  const what = state.status === 'lost' ? lossText(messages, state.cause) : `It does not accept ${messages}`
  const remedy = remedyOf(channel, state.cause)
  const brief = { forms: [what], quote: state.said, notes: notesOf(remedy ?? undefined) }
  return [
    {
      key,
      name,
      text: `${what}: ${state.said}`,
      brief,
      ...(remedy && { advice: `${remedy}. ${test}` }),
    },
  ]
}

export const smsGatewayFailing = fault<InstallationEvidence>({
  title: 'SMS gateway failing',
  advice: 'Check its login, credit and sender under Settings > SMS gateways, and send a test SMS there.',
  find: ({ sms_gateways }) =>
    sms_gateways.flatMap((gateway) => sightingOf(gateway, 'sms', `Gateway ${gateway.name}`)),
})

export const alertAccountFailing = fault<InstallationEvidence>({
  title: 'Account for alerts failing',
  advice: "Check the account and the provider's status, and send a test message through it.",
  find({ alert_accounts = [] }) {
    const all = alert_accounts.flatMap((one) => sightingOf(one, one.kind))
    // Self-hosted ntfy servers share a name, so that customers cannot open any number of faults.
    return [...Map.groupBy(all, ({ key }) => key).values()].flatMap(
      (same) => same.find(({ text }) => text !== null) ?? same.slice(0, 1),
    )
  },
})
