/** The status of an SMS gateway or another account, and whether this installation can send SMS. */
import { minuteMs } from '../../../../common/durations.ts'
import type { AccountChannel } from '../accounts.ts'
import type { AccountCause, Weight } from '../blame.ts'

export type GatewayName = { name: string; kind: string }

export const isConsole = ({ kind }: GatewayName): boolean => kind === 'console'

/** An account's failures since it last accepted a message. Those of a destination are left out. */
export type GatewayFailures = {
  /** Of the latest. */
  at_ms: number
  /** Of the latest among those that tell most. */
  said: string
  cause: AccountCause | null
  /** They are certainly the account's, and will not pass by themselves. */
  is_certain: boolean
  /** The first time that it was unreachable or busy. */
  unavailable_since_ms: number | null
  /** Not all were tests. */
  affects_alerts: boolean
}

/** What has happened with a gateway's present settings. The time of a message is when it was sent. */
export type GatewayEvidence = GatewayName & {
  failures: GatewayFailures | null
  accepted_ms: number | null
  /** The newest test that it took, unless a customer's wrong number could explain its loss. */
  test: {
    id: string
    at_ms: number
    is_accepted: boolean
    arrived: boolean | null
    said: string | null
  } | null
  /** The newest notification whose receipt counts against the account. */
  blocked: Block | null
  /** The newest message that is known to have arrived, for each way of knowing. */
  arrivals: Record<Proof, number | null>
}

export type Block = Pick<GatewayFailures, 'at_ms' | 'said' | 'cause'>

export type AccountEvidence = GatewayEvidence & { kind: AccountChannel }

const proofs = ['test', 'answer', 'receipt'] as const
type Proof = (typeof proofs)[number]

export const gatewayStatuses = [
  'untested',
  'accepting',
  'unanswered',
  'proven',
  'doubtful',
  'lost',
  'refusing',
] as const

export type GatewayStatus =
  | { status: 'untested' }
  | { status: 'accepting'; at_ms: number }
  | { status: 'unanswered'; at_ms: number; is_accepted: boolean }
  | { status: 'proven'; at_ms: number; by: Proof }
  | ({ status: 'lost'; said: string | null } & Failed)
  /** `doubtful`: it may be a passing failure, or be due to the number. */
  | ({ status: 'refusing' | 'doubtful'; said: string } & Failed)

type Failed = Pick<GatewayFailures, 'at_ms' | 'cause' | 'affects_alerts'>

/** By then an SMS has been tried several times. */
const lastingMs = 2 * minuteMs

export const isGatewaysFault = (failures: GatewayFailures): boolean =>
  failures.is_certain || failures.at_ms - (failures.unavailable_since_ms ?? failures.at_ms) >= lastingMs

export function withFailure(
  before: GatewayFailures | null,
  { weight, ...added }: Failed & { said: string; weight: Weight },
): GatewayFailures {
  // A customer's dead number must not replace the response that names the remedy.
  const rankOf = (cause: AccountCause | null) => (cause === null ? 0 : cause === 'outage' ? 1 : 2)
  const { said, cause } = before !== null && rankOf(before.cause) > rankOf(added.cause) ? before : added
  return {
    at_ms: added.at_ms,
    said,
    cause,
    is_certain: weight === 'certain' || before?.is_certain === true,
    unavailable_since_ms: before?.unavailable_since_ms ?? (weight === 'passing' ? added.at_ms : null),
    affects_alerts: added.affects_alerts || before?.affects_alerts === true,
  }
}

/** When the newest message that is known to have arrived was sent. 0 if there is none. */
export const lastArrivalMs = ({ arrivals }: GatewayEvidence): number =>
  Math.max(...proofs.map((by) => arrivals[by] ?? 0))

export function gatewayStatus(gateway: GatewayEvidence): GatewayStatus {
  const known = fateOfNewest(gateway)
  const { failures, accepted_ms } = gateway
  // A message can arrive although its attempt had no clear outcome.
  if (failures !== null && !(known?.status === 'proven' && known.at_ms > failures.at_ms)) {
    const { at_ms, said, cause, affects_alerts } = failures
    if (isGatewaysFault(failures)) return { status: 'refusing', at_ms, said, cause, affects_alerts }
    if (known?.status !== 'lost') return { status: 'doubtful', at_ms, said, cause, affects_alerts }
  }
  return (
    known ?? (accepted_ms === null ? { status: 'untested' } : { status: 'accepting', at_ms: accepted_ms })
  )
}

/** An acceptance alone does not end a loss, because the lost message was accepted too. */
function fateOfNewest({ test, blocked, arrivals }: GatewayEvidence) {
  const fates = proofs.flatMap((by): Extract<GatewayStatus, { at_ms: number }>[] => {
    const at_ms = arrivals[by]
    return at_ms === null ? [] : [{ status: 'proven', at_ms, by }]
  })
  if (blocked !== null) fates.push({ status: 'lost', ...blocked, affects_alerts: true })
  if (test?.arrived === false)
    fates.push({ status: 'lost', at_ms: test.at_ms, said: test.said, cause: null, affects_alerts: false })
  if (test?.arrived === null)
    fates.push({ status: 'unanswered', at_ms: test.at_ms, is_accepted: test.is_accepted })
  return fates.toSorted((a, b) => b.at_ms - a.at_ms)[0]
}

export const isFailing = (gateway: GatewayEvidence): boolean =>
  ['refusing', 'lost'].includes(gatewayStatus(gateway).status)

/**
 * `terminal`: messages are only printed, but somebody is watching, as in the demo. `console`: they are
 * printed, and perhaps nobody sees them.
 */
export type SmsDelivery = 'gateway' | 'terminal' | 'console' | 'failing'

/** `gateways`: all but the console. */
export function smsDelivery(gateways: readonly GatewayEvidence[], isDemo: boolean): SmsDelivery {
  if (gateways.length === 0) return isDemo ? 'terminal' : 'console'
  return gateways.every(isFailing) ? 'failing' : 'gateway'
}
