/** A gateway's status in words, for readiness, the settings and the notes of onboarding. */
import { ago } from '../../operations/readiness/item.ts'
import type { Reader } from '../../text/remedies.ts'
import { type GatewayEvidence, gatewayStatus, isFailing } from './delivery.ts'

const ended = (text: string): string => (/[.?!]$/.test(text) ? text : `${text}.`)

export function gatewayText(gateway: GatewayEvidence, nowMs: number): string {
  const { name } = gateway
  const state = gatewayStatus(gateway)
  if (state.status === 'untested') return `${name} has not been tested with its present settings.`
  const when = ago(state.at_ms, nowMs)
  const what = 'affects_alerts' in state && state.affects_alerts ? 'an alert' : 'a test SMS'
  switch (state.status) {
    case 'refusing':
      return ended(`${name} did not accept ${what} ${when}: ${state.said}`)
    case 'doubtful':
      return ended(`${name} did not accept ${what} ${when}, which may be an isolated case: ${state.said}`)
    case 'lost':
      return ended(
        `${name} accepted ${what} ${when}, but it did not arrive${state.said ? `: ${state.said}` : ''}`,
      )
    case 'unanswered':
      return `${name} ${state.is_accepted ? 'accepted' : 'may have sent'} a test SMS ${when}: has it arrived?`
    case 'accepting':
      return `${name} accepts SMS, but none is known to have arrived.`
    case 'proven':
      return {
        test: `A test SMS through ${name} arrived ${when}.`,
        answer: `An alert or drill through ${name}, sent ${when}, was answered.`,
        receipt: `An SMS through ${name} was reported as delivered ${when}.`,
      }[state.by]
  }
}

export const senderRegistration =
  'Register the sender with your provider for Australia (names), the United States (10DLC or toll-free ' +
  'verification) and India.'

export const lostSmsAdvice =
  'If an SMS is accepted but does not arrive, check the number and the log at your provider. Carriers may ' +
  `block an unregistered sender. ${senderRegistration} If a carrier drops messages with links, turn off ` +
  "the gateway's links."

/** For somebody who sets up alerts by SMS. Empty if every gateway is proven, and without any. */
export function gatewayNotes(gateways: readonly GatewayEvidence[], reader: Reader, nowMs: number): string[] {
  const unproven = gateways.filter((one) => gatewayStatus(one).status !== 'proven')
  const [first] = unproven
  if (first === undefined) return []
  const isBroken = gateways.every(isFailing)
  if (reader.customer_id !== null) {
    if (isBroken) return ['Alerts by SMS cannot be sent at present: ask your provider.']
    const isUnverified = unproven.length === gateways.length
    return isUnverified ? ['Alerts by SMS are not known to arrive yet: send a contact a test SMS.'] : []
  }
  const what = unproven.some(isFailing) ? 'failing' : 'not known to work'
  const lead = isBroken
    ? 'Alerts by SMS cannot be sent at present.'
    : `Alerts by SMS depend on a gateway that is ${what}.`
  const states = unproven.map((one) => gatewayText(one, nowMs)).join(' ')
  const request = JSON.stringify({
    gateway: (unproven.find(isFailing) ?? first).name,
    address: 'YOUR_NUMBER',
  })
  return [`${lead} ${states} Test it under Settings > SMS gateways, or with POST /v1/sms-tests ${request}.`]
}
