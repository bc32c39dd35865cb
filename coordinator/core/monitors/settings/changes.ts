/** Why a monitor's time to alert has changed, for its history. */
import { detectionBoundS, type Timing } from '../time-to-alert/detection-bound.ts'

export const changeReasons = [
  'edit',
  'locations',
  'sending_limit',
  'service_level',
  'reply_times',
  'defaults',
  'relay',
] as const
export type ChangeReason = (typeof changeReasons)[number]

export type TimeChange = { before_s: number; after_s: number; reason: ChangeReason }

/** As a field of an audit entry's detail. Empty if the time stays. */
export function timeChange(
  before: Timing,
  after: Timing,
  reason: ChangeReason,
): { time_to_alert?: TimeChange } {
  const before_s = Math.ceil(detectionBoundS(before))
  const after_s = Math.ceil(detectionBoundS(after))
  return before_s === after_s ? {} : { time_to_alert: { before_s, after_s, reason } }
}

type Facts = {
  locations: number
  vantages: number
  quorum: number
  period_s: number
  slowed_by: object | null
  relayed?: boolean
}

/** For a change that nobody made by hand. `defaults`: its locations had not been counted before. */
export function reasonOf(before: Facts, after: Facts): ChangeReason {
  const hasOtherLocations = before.vantages !== after.vantages || before.quorum !== after.quorum
  if (hasOtherLocations && before.locations !== after.locations) return 'locations'
  if (!hasOtherLocations && before.period_s !== after.period_s && (before.slowed_by ?? after.slowed_by))
    return 'sending_limit'
  if (before.locations === 0 && after.locations > 0) return 'defaults'
  if (before.relayed !== after.relayed) return 'relay'
  return before.locations === after.locations ? 'service_level' : 'locations'
}
