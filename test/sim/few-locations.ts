/** The oracle for lost locations: MAYBE DOWN is a duty, and a healthy monitor has no incident. */
import type { Notification } from './notifications.ts'
import {
  type Account,
  boundMs,
  type History,
  independentCount,
  promisedIn,
  type Span,
  totalOutages,
} from './oracle.ts'
import type { WorldSetting } from './setting.ts'
import type { Watch } from './watch.ts'

/** `remaining`: the healthy locations while all other probes are offline, and otherwise none. */
export type FewHistory = History & { remaining: readonly Watch[] }
export type FewCounts = {
  /** Outages that required MAYBE DOWN. */
  due: number
  /** MAYBE DOWN for a fault of the last location, which had neither a reference server nor a peer. */
  unprovable: number
}
type Violations = Account['violations']

/** A probe counts as offline after a minute, which the evaluation sees within half a minute. */
const offlineMs = 90_000

export function evaluateFewLocations(history: FewHistory): { counts: FewCounts; violations: Violations } {
  const { setting, troubles, pages } = history
  const duties = totalOutages(troubles).flatMap((outage) => dutyOf(history, outage) ?? [])
  const unfounded = pages.filter(({ maybeDown }) => maybeDown && !showsFault(history, maybeDown.votes))
  const provable = unfounded.filter(
    ({ maybeDown }) =>
      setting.references > 0 ||
      locationsOf(setting, maybeDown?.votes.map(({ probe_id }) => probe_id) ?? []) > 1,
  )
  const faults = (kind: Violations[number]['kind'], what: string, some: Notification[]): Violations =>
    some.map(({ atMs }) => ({ kind, atMs, what }))
  return {
    counts: { due: duties.length, unprovable: unfounded.length - provable.length },
    violations: [
      ...duties.flatMap((duty) => breachesOf(duty, pages)),
      ...faults('false_page', 'MAYBE DOWN, although no mail failed', provable),
      ...faults(
        'baseless_operator_page',
        'a healthy location passed',
        pages.filter((page) => isNeedless(history, page)),
      ),
    ],
  }
}

const locationsOf = ({ probes }: WorldSetting, ids: readonly string[]): number =>
  independentCount(probes.filter(({ id }) => ids.includes(id)).map(({ domain }) => domain))

type Duty = { outage: Span; byMs: number; isFromStart: boolean }

function dutyOf({ setting, troubles, remaining }: FewHistory, outage: Span): Duty | null {
  for (const [index, { fromMs, coordinating, healthy }] of remaining.entries()) {
    const count = locationsOf(
      setting,
      healthy.map(({ probeId }) => probeId),
    )
    if (!coordinating || count === 0 || count >= setting.rules.quorum) continue
    const startMs = Math.max(index === 0 ? fromMs : fromMs + offlineMs, outage.fromMs)
    const byMs = startMs + twoFailuresMs(promisedIn(setting, troubles), healthy)
    if (byMs <= Math.min(remaining[index + 1]?.fromMs ?? byMs, outage.toMs))
      return { outage, byMs, isFromStart: index === 0 }
  }
  return null
}

/** As in Retry first. Further locations begin their two tests when the first has failed or is overdue. */
function twoFailuresMs(setting: WorldSetting, healthy: Watch['healthy']): number {
  const { timeout_s, overdue_s = null } = setting.rules
  const followsUp = overdue_s !== null && 2 * overdue_s + 120 <= timeout_s
  const rules = {
    ...setting.rules,
    quorum: 1,
    mode: 'seed',
    overdue_s: followsUp ? overdue_s : null,
  } as const
  const othersS = healthy.length === 1 ? 0 : followsUp ? overdue_s : timeout_s
  return boundMs({ ...setting, rules }, healthy) + othersS * 1000
}

/** After other faults, the incident may already be one that the operator gets to see first. */
function breachesOf({ outage, byMs, isFromStart }: Duty, pages: readonly Notification[]): Violations {
  const alertsMs = pages
    .filter(({ resolvedMs }) => resolvedMs === null || resolvedMs > outage.fromMs)
    .flatMap(({ kind, atMs, maybeDown, corroboratedMs }) =>
      kind === 'down' ? atMs : ((isFromStart ? maybeDown?.atMs : corroboratedMs) ?? []),
    )
  if (alertsMs.length === 0) return [{ kind: 'missed', atMs: outage.fromMs, what: 'no MAYBE DOWN' }]
  const lateS = Math.ceil((Math.min(...alertsMs) - byMs) / 1000)
  return lateS > 0 ? [{ kind: 'late', atMs: outage.fromMs, what: `MAYBE DOWN was ${lateS} s late` }] : []
}

const showsFault = ({ failedMails }: History, votes: Notification['votes']): boolean =>
  votes.some(({ test_id, outcome }) => outcome === 'blocked' || failedMails.has(test_id ?? ''))

/** No mail failed, and one location was healthy for as long as a result lasts. */
function isNeedless(
  { setting, watches, failedMails }: History,
  { kind, atMs, votes }: Notification,
): boolean {
  const hasRejection = votes.some(({ outcome, vote }) => outcome === 'blocked' && vote !== 'abstain')
  if (kind !== 'unconfirmed' || failedMails.size > 0 || hasRejection) return false
  const fromMs = atMs - (setting.rules.period_s + setting.rules.timeout_s + 60) * 1000
  const during = watches.filter(
    (watch, index) => watch.fromMs <= atMs && (watches[index + 1]?.fromMs ?? atMs) > fromMs,
  )
  return setting.probes.some(({ id }) =>
    during.every(({ healthy }) => healthy.some(({ probeId }) => probeId === id)),
  )
}
