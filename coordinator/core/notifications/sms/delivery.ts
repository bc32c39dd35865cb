/** Whether this installation can send SMS, based on its settings and on what its gateways have done. */
import { minuteMs } from '../../../../common/durations.ts'

export type GatewayName = { name: string; kind: string }

export const isConsole = ({ kind }: GatewayName): boolean => kind === 'console'

/** A gateway's failures since it last accepted an SMS. Rejections that are about the number are left out. */
export type GatewayFailures = {
  /** The time and the error of the latest. */
  at_ms: number
  said: string
  /** One of them was certainly the gateway's, and will not pass by itself. */
  is_certain: boolean
  /** The first time that it was unreachable, busy or unclear. */
  unavailable_since_ms: number | null
  /** How many numbers it has rejected without a known reason. */
  rejected_numbers: number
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
  /** The newest notification that a carrier blocked because of its sender. */
  blocked: { at_ms: number; said: string } | null
  /** The newest message that is known to have arrived, for each way of knowing. */
  arrivals: Record<Proof, number | null>
}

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
  | { status: 'lost'; at_ms: number; said: string | null; affects_alerts: boolean }
  /** `doubtful`: it may be a passing failure, or be due to the number. */
  | { status: 'refusing' | 'doubtful'; at_ms: number; said: string; affects_alerts: boolean }

/** By then an SMS has been tried several times. */
const lastingMs = 2 * minuteMs
/** One customer may well have two dead numbers. */
export const rejectedNumbersMin = 3

export const isGatewaysFault = (failures: GatewayFailures): boolean =>
  failures.is_certain ||
  failures.rejected_numbers >= rejectedNumbersMin ||
  failures.at_ms - (failures.unavailable_since_ms ?? failures.at_ms) >= lastingMs

export function gatewayStatus(gateway: GatewayEvidence): GatewayStatus {
  const known = fateOfNewest(gateway)
  const { failures, accepted_ms } = gateway
  // A message can arrive although its attempt had no clear outcome.
  if (failures !== null && !(known?.status === 'proven' && known.at_ms > failures.at_ms)) {
    const { at_ms, said, affects_alerts } = failures
    if (isGatewaysFault(failures)) return { status: 'refusing', at_ms, said, affects_alerts }
    if (known?.status !== 'lost') return { status: 'doubtful', at_ms, said, affects_alerts }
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
    fates.push({ status: 'lost', at_ms: test.at_ms, said: test.said, affects_alerts: false })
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
