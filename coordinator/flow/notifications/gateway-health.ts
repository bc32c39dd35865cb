/**
 * Records what attempts and receipts show about the SMS gateways and the other accounts, and says whether a
 * failure is left for the destination. `gatewayStatus` draws the conclusion.
 */
import type { Outlets, Sent } from '../../channels/channel.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { accountKeys, publicNtfyKey, withoutAddress } from '../../core/notifications/accounts.ts'
import {
  type AttemptOutcome,
  type Cause,
  countsAgainstDestination,
  isAccountCause,
  isWidespread,
  type Weight,
  weightOf,
  whoseFailure,
  withSuspect,
} from '../../core/notifications/blame.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { DeliveryChange } from '../../core/notifications/receipts.ts'
import {
  type AccountEvidence,
  type GatewayEvidence,
  isConsole,
  isGatewaysFault,
  lastArrivalMs,
  withFailure,
} from '../../core/notifications/sms/delivery.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type DestinationKey, destinationKeyOf } from '../../store/notifications/destinations.ts'
import {
  type KnownGateway,
  listFailedWithinDay,
  lockState,
  noteAcceptance,
  noteBlock,
  noteDelivery,
  readGatewayEvidence,
  saveFailures,
  saveUndelivered,
} from '../../store/notifications/gateway-states.ts'
import type { DueNotification } from '../../store/notifications/receipts.ts'
import type { DatabaseContext } from '../context.ts'
import { optOut } from './opt-outs.ts'

/** Those that can reach a phone. */
export const knownGateways = (gateways: readonly Gateway[]): KnownGateway[] =>
  gateways
    .filter((gateway) => !isConsole(gateway))
    .map(({ name, kind, fingerprint }) => ({ name, kind, fingerprint: fingerprint?.() ?? name }))

export const readGateways = (sql: Sql, settings: Pick<Outlets, 'gateways'>): Promise<GatewayEvidence[]> =>
  readGatewayEvidence(sql, knownGateways(settings.gateways))

/**
 * The accounts other than the SMS gateways. An ntfy server, or an account that is not set up, may never be
 * tried again, so it is left out a day after its last failure.
 */
export async function readAccounts(sql: Sql, { smtp, voice, gateways }: Outlets): Promise<AccountEvidence[]> {
  const failed = await listFailedWithinDay(sql)
  const known = failed
    .filter((key) => key.startsWith(accountKeys.ntfy))
    .map((fingerprint): KnownGateway => {
      const name = fingerprint === publicNtfyKey ? 'ntfy.sh' : 'A self-hosted ntfy server'
      return { name, kind: 'ntfy', fingerprint }
    })
  if (gateways.every(isConsole) && failed.includes(accountKeys.sms))
    known.push({ name: 'SMS gateway', kind: 'sms', fingerprint: accountKeys.sms })
  if (smtp || failed.includes(accountKeys.email))
    known.push({ name: 'Account for alert e-mails', kind: 'email', fingerprint: accountKeys.email })
  if (voice || failed.includes(accountKeys.voice))
    known.push({ name: 'Account for phone calls', kind: 'voice', fingerprint: accountKeys.voice })
  return (await readGatewayEvidence(sql, known)) as AccountEvidence[]
}

type Message = DestinationKey & {
  channel: ChannelKind
  is: 'operators_test' | 'test' | 'first_attempt' | 'retry'
}

/** `carrier` is null if no shared account was used. */
type Try = { carrier: string | null; outcome: AttemptOutcome; cause?: Cause | undefined; said: string }

function triesOf({ attempts, gateways = [], carrier, outcome, cause, said }: Sent): Try[] {
  if (attempts === undefined)
    return [{ carrier: carrier ?? null, outcome: outcome === 'gone' ? 'refused' : outcome, cause, said }]
  const known = knownGateways(gateways)
  return attempts.map(({ gateway, outcome, cause, error = outcome }) => ({
    carrier:
      cause === 'missing' && known.length === 0
        ? accountKeys.sms
        : (known.find(({ name }) => name === gateway)?.fingerprint ?? null),
    outcome,
    cause,
    said: error,
  }))
}

/** `carrier`: the account that has the message, or may have it. */
type Conclusion = { carrier: string | null; blamesDestination: boolean; blamesAccount: boolean }

/**
 * Call it outside a transaction, because concurrent messages share these rows. It asks the database nothing
 * about a notification that was accepted at once: `recordSent` notes the acceptance.
 */
export async function recordAttempts(
  { database: { system }, settings }: DatabaseContext,
  sent: Sent,
  message: Message,
): Promise<Conclusion> {
  const { address, channel, is } = message
  const conclusion: Conclusion = { carrier: null, blamesDestination: false, blamesAccount: false }
  for (const one of triesOf(sent)) {
    const { carrier, outcome, cause } = one
    conclusion.carrier = outcome === 'refused' || outcome === 'unavailable' ? null : carrier
    if (outcome === 'accepted' || cause === 'opt_out') continue
    const weight = weightOf(one, is === 'operators_test' && channel === 'sms')
    const isAccounts =
      carrier !== null &&
      weight !== null &&
      (await system.begin((sql) => noteFailure(sql, carrier, one, weight, message)))
    conclusion.blamesAccount ||= isAccounts
    conclusion.blamesDestination ||= !isAccounts && countsAgainstDestination(cause)
  }
  const refuser = sent.attempts?.find(({ cause }) => cause === 'opt_out')
  if (refuser !== undefined) await optOut({ sql: system, settings }, address, refuser.gateway)
  if (sent.outcome === 'accepted' && conclusion.carrier !== null && isTest(message)) {
    await noteAcceptance(system, conclusion.carrier)
    // A test call has no receipt, and would otherwise be unable to end a fault.
    if (channel === 'voice') await noteDelivery(system, conclusion.carrier)
  }
  return conclusion
}

const isTest = ({ is }: Message): boolean => is === 'operators_test' || is === 'test'

/** Returns whether the failure is the account's. */
async function noteFailure(sql: Sql, carrier: string, one: Try, weight: Weight, message: Message) {
  const state = await lockState(sql, carrier, message)
  const isSuspect = weight === 'suspect'
  // The retries for dead destinations would otherwise undo every acceptance.
  if (isSuspect && message.is === 'retry') return state.failures !== null && isGatewaysFault(state.failures)
  const at_ms = state.now_ms
  const rejected = isSuspect ? withSuspect(state.rejected, { ...state.hashes, at_ms }) : state.rejected
  const failures = withFailure(state.failures, {
    at_ms,
    said: withoutAddress(one.said, message.address),
    cause: isAccountCause(one.cause) ? one.cause : null,
    weight: isSuspect && isWidespread(rejected, state.is_only_owner) ? 'certain' : weight,
    affects_alerts: !isTest(message),
  })
  await saveFailures(sql, carrier, failures, rejected)
  return !isSuspect || isGatewaysFault(failures)
}

/** Returns whether a failure is the account's. Call it before changing the destination's state. */
export async function recordReceipt(
  sql: Sql,
  notification: DueNotification,
  { delivery, gateway, cause, said }: DeliveryChange,
): Promise<boolean> {
  const { carrier, accepted_ms: at_ms, channel, address } = notification
  if (carrier === null || gateway !== notification.gateway || delivery === 'missing') return false
  if (delivery !== 'failed') {
    await noteDelivery(sql, carrier, at_ms)
    return false
  }
  if (whoseFailure(cause) === 'destination') return false
  const block = { at_ms, said: withoutAddress(said ?? delivery, address), cause: null }
  if (isAccountCause(cause)) {
    await noteBlock(sql, carrier, { ...block, cause })
    return true
  }
  const state = await lockState(sql, carrier, { ...destinationKeyOf(notification), channel })
  const [evidence] = await readGatewayEvidence(sql, [{ name: gateway, kind: channel, fingerprint: carrier }])
  // Receipts of failures can take hours, so it is the order of sending that counts.
  const sinceMs = evidence === undefined ? 0 : lastArrivalMs(evidence)
  if (at_ms <= sinceMs) return false
  if ((evidence?.blocked?.at_ms ?? 0) > sinceMs) return true
  const recent = state.undelivered.filter((one) => one.at_ms > sinceMs)
  const undelivered = withSuspect(recent, { ...state.hashes, at_ms })
  await saveUndelivered(sql, carrier, undelivered)
  if (!isWidespread(undelivered, state.is_only_owner)) return false
  await noteBlock(sql, carrier, block)
  return true
}
