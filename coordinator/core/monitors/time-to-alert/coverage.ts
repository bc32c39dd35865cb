/** What a monitor's saved settings provide: how soon it alerts, from where, and whether more than once. */

import type { TestPlan } from '../../../../common/wire/assignment.ts'
import { independentCount } from '../../evaluation/failure-domain.ts'
import { needsMailAccount } from '../../fleet/can-run.ts'
import { chooseHolders, type HeldPhase, type ProbeCandidate } from '../../fleet/succession.ts'
import type { ChannelKind } from '../../notifications/channels.ts'
import type { SettingWarning } from '../setting-warnings.ts'
import { deriveSettings, type Level, presetOf } from '../settings/derive.ts'
import { areRelayed } from '../settings/locations.ts'
import type { Preset, Wish } from '../settings/wish.ts'
import type { Timing } from './detection-bound.ts'
import { contractS, type Reach } from './time-to-alert.ts'

export type SavedMonitor = Timing &
  Pick<TestPlan, 'kind' | 'target'> & {
    id: string
    name: string
    customer: string
    follow_up: boolean
    /** Also while follow-up tests are off. */
    overdue_s: number
    is_paused: boolean
    wish: Wish
    level: Level
    daily_budget: number | null
    /** As in settings/derive.ts. */
    locations: number
    /** It has its interval because of a sending limit. */
    is_slowed: boolean
    /** About its sending limits, and the probes that have not joined it. */
    warnings: SettingWarning[]
    /** Its assignments. */
    held: HeldPhase[]
    /** They are for its present target. */
    is_placed: boolean
    /** Its own first, then the team's. They run side by side. */
    policies: { steps: NonNullable<Reach>; repeats: boolean }[]
    now_ms: number
  }

export type Coverage = Pick<
  SavedMonitor,
  'id' | 'name' | 'kind' | 'customer' | 'vantages' | 'quorum' | 'is_paused' | 'warnings'
> & {
  preset: Preset | null
  period_s: number
  detection_bound_s: number
  locations: string[]
  independent_locations: number
  alerts: 'no_policy' | 'nobody' | 'once' | 'again'
  /** The channels of its contacts for which the installation has no gateway or account. */
  missing_channels: ChannelKind[]
  uses_sms: boolean
  /** It sends test messages, and no probe can send them and receive the replies. */
  lacks_mail_account: boolean
  /** Null unless Quick is faster, and nobody has chosen a speed. */
  quick: { detection_bound_s: number } | null
}

export function coverageOf(
  monitor: SavedMonitor,
  probes: readonly ProbeCandidate[],
  notSetUp: readonly ChannelKind[],
): Coverage {
  const { id, name, kind, customer, vantages, quorum, is_paused, follow_up, overdue_s, policies } = monitor
  const holders = is_paused ? [] : holdersOf(monitor, probes)
  const working = holders.filter(({ healthy }) => healthy)
  const reach = policies[0]?.steps ?? null
  const relayed = areRelayed(monitor, holders)
  const detection_bound_s = contractS({ ...monitor, relayed, overdue_s: follow_up ? overdue_s : null }, reach)
  const quick = withQuick({ ...monitor, relayed }, reach)
  const used = new Set(policies.flatMap(({ steps }) => steps.flatMap(channelsOf)))
  return {
    id,
    name,
    kind,
    customer,
    vantages,
    quorum,
    is_paused,
    preset: presetOf(kind, monitor.wish, monitor.level),
    period_s: monitor.period_s,
    warnings: monitor.warnings,
    detection_bound_s,
    locations: working.map(({ region }) => region).toSorted(),
    independent_locations: independentCount(working.map((domain) => ({ domain }))),
    alerts: alertsOf(policies, notSetUp),
    missing_channels: notSetUp.filter((channel) => used.has(channel)),
    uses_sms: used.has('sms'),
    lacks_mail_account: probes.length > 0 && probes.every((probe) => needsMailAccount(probe, monitor)),
    quick: quick !== null && quick.detection_bound_s < detection_bound_s ? quick : null,
  }
}

/** Probes are assigned only after the commit, so open places are filled here by the same rule. */
function holdersOf(monitor: SavedMonitor, probes: readonly ProbeCandidate[]): ProbeCandidate[] {
  const { id, held, is_placed, vantages } = monitor
  const holders: readonly { probe_id: string }[] =
    is_placed && held.length === vantages
      ? held
      : chooseHolders({ ...monitor, plan: { ...monitor, monitor_id: id } }, held, probes).holders
  return probes.filter((probe) => holders.some(({ probe_id }) => probe_id === probe.probe_id))
}

function withQuick(monitor: SavedMonitor, reach: Reach): Coverage['quick'] {
  const { wish, level, is_slowed, period_s, overdue_s, relayed = false } = monitor
  if (wish.preset ?? level.preset) return null
  const quick = deriveSettings(
    { ...wish, preset: 'quick' },
    { ...monitor, allowed_period_s: is_slowed ? period_s : 0 },
  )
  return quick.follow_up ? { detection_bound_s: contractS({ ...quick, relayed, overdue_s }, reach) } : null
}

const channelsOf = ({ has_phone, channels = [] }: NonNullable<Reach>[number]): readonly ChannelKind[] =>
  has_phone ? ['sms', ...channels] : channels

/** Alerts at the same moment count as one, because nothing follows if all of them are missed. */
function alertsOf(policies: SavedMonitor['policies'], notSetUp: readonly ChannelKind[]): Coverage['alerts'] {
  if (policies.length === 0) return 'no_policy'
  const timesS = new Set<number>()
  for (const { steps, repeats } of policies) {
    let waitS = 0
    for (const step of steps) {
      waitS += step.after_s
      if (channelsOf(step).every((channel) => notSetUp.includes(channel))) continue
      if (repeats) return 'again'
      timesS.add(waitS)
    }
  }
  if (timesS.size === 0) return 'nobody'
  return timesS.size === 1 ? 'once' : 'again'
}
