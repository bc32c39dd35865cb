/** What a monitor's saved settings provide: how soon it alerts, from where, and whether more than once. */

import { followUpTimes } from '../../../../common/follow-up.ts'
import { monitorTypes, sendsMail } from '../../../../common/monitor-types/kinds.ts'
import type { TestPlan } from '../../../../common/wire/assignment.ts'
import { independentCount } from '../../evaluation/failure-domain.ts'
import { needsMailAccount } from '../../fleet/can-run.ts'
import { chooseHolders, countAble, type HeldPhase, type ProbeCandidate } from '../../fleet/succession.ts'
import type { ChannelKind } from '../../notifications/channels.ts'
import { quickPeriodS } from '../quotas/quick-interval.ts'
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
    /** Of its service level. */
    period_min_s: number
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
  'id' | 'name' | 'kind' | 'customer' | 'vantages' | 'quorum' | 'is_paused'
> & {
  detection_bound_s: number
  locations: string[]
  independent_locations: number
  alerts: 'no_policy' | 'nobody' | 'once' | 'again'
  /** The channels of its contacts for which the installation has no gateway or account. */
  missing_channels: ChannelKind[]
  uses_sms: boolean
  /** It sends test messages, and no probe can send them and receive the replies. */
  lacks_mail_account: boolean
  /** Null unless Quick is faster. It has `period_s` if that is shorter, which a sending limit may forbid. */
  quick: { detection_bound_s: number; period_s?: number } | null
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
  const detection_bound_s = contractS({ ...monitor, overdue_s: follow_up ? overdue_s : null }, reach)
  const quick = withQuick({ ...monitor, able: countAble(probes, monitor) }, overdue_s, reach)
  const used = new Set(policies.flatMap(({ steps }) => steps.flatMap(channelsOf)))
  return {
    id,
    name,
    kind,
    customer,
    vantages,
    quorum,
    is_paused,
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

function withQuick(
  monitor: SavedMonitor & { able: number },
  overdue_s: number | null,
  reach: Reach,
): Coverage['quick'] {
  const { kind, follow_up, daily_budget, vantages, period_min_s, able } = monitor
  if (!sendsMail(kind) || daily_budget || followUpTimes(monitor) === null) return null
  const usual = { vantages, period_s: monitorTypes[kind].defaults.period_s }
  // With follow-up tests, any other interval was chosen by hand or for a sending limit.
  if (follow_up && monitor.period_s !== usual.period_s) return null
  const period_s = Math.max(quickPeriodS(usual, able), period_min_s)
  const shorter = period_s < monitor.period_s && { period_s }
  return { detection_bound_s: contractS({ ...monitor, ...shorter, overdue_s }, reach), ...shorter }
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
