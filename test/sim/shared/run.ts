/** One run per seed: years of a fleet's causes, each in a fresh world, checked by the simulator's oracle. */

import { minuteMs } from '../../../common/durations.ts'
import type { Notification } from '../notifications.ts'
import { type Account, evaluateHistory, independentCount } from '../oracle.ts'
import { Random } from '../random.ts'
import type { Trouble } from '../setting.ts'
import { type Excuse, excuseFor } from './excuses.ts'
import type { MonitorRow } from './monitor-row.ts'
import { type Cause, describeCause, drawCauses, drawFleet, type Fleet } from './setting.ts'
import { SharedWorld, warmMs } from './world.ts'

export type SharedOptions = { seed: bigint; years: number; quick: boolean; log?: (line: string) => void }

export type SharedViolation = {
  kind: Account['violations'][number]['kind'] | 'stuck' | 'not_moved' | 'false_block'
  what: string
  excuse?: Excuse | undefined
}
export type SharedReport = {
  monitorYears: number
  outages: Account['outages']
  violations: SharedViolation[]
}

const causesPerYear = 40

export function simulateShared({ seed, years, quick, log }: SharedOptions): SharedReport {
  const random = new Random(seed)
  const fleet = drawFleet(random.stream('fleet'), quick)
  const report: SharedReport = { monitorYears: years * fleet.monitors.length, outages: [], violations: [] }
  log?.(JSON.stringify({ ...fleet, monitors: fleet.monitors.map(({ plan: _, ...monitor }) => monitor) }))
  for (let period = 0; period < years * causesPerYear; period++) {
    const own = random.stream(`period ${period}`)
    const causes = drawCauses(own, fleet, warmMs + own.whole(0, 600_000))
    const world = new SharedWorld(fleet, own, log && ((line) => log(`${period} ${line}`)))
    const hasRested = world.play(causes)
    const about = `period ${period} (${causes.map(describeCause).join(', then ')})`
    if (!hasRested) report.violations.push({ kind: 'stuck', what: about })
    for (const row of world.monitors) {
      const { outages, violations } = accountFor(row, world, fleet, causes)
      report.outages.push(...outages)
      // Whatever keeps an outage from being confirmed, the operator must hear of it in time.
      const isTold = outages.every(
        ({ must }) => must === null || row.pages.some(({ atMs }) => atMs <= must.fromMs + must.boundMs),
      )
      for (const { kind, what } of [
        ...violations,
        ...falseBlock(row, causes),
        ...notMoved(row, world, fleet, causes),
      ])
        report.violations.push({
          kind,
          what: `${row.monitor.id}: ${what}, ${about}`,
          excuse: excuseFor(kind, row.monitor, world, fleet, isTold),
        })
    }
  }
  return report
}

function accountFor(
  row: MonitorRow,
  world: SharedWorld,
  { probes }: Fleet,
  causes: readonly Cause[],
): Account {
  const outage = causes.find(({ monitors }) => monitors.includes(row.monitor))
  const fault = outage?.fault === 'deferred' ? 'deferred' : 'dropped'
  // A bounce comes back through a relay, and an MX that turns mail away tells a probe that can ask it.
  const isBounced = ['refused', 'blocked', 'bounced', 'no_name'].includes(outage?.fault ?? '')
  const isAtMx = ['full', 'dropped', 'closed', 'no_dns'].includes(outage?.fault ?? '')
  const hidden = probes.filter(({ provider, hasPort25 }) => provider && !isBounced && !(isAtMx && hasPort25))
  const troubles = causes.flatMap(({ fromMs, toMs, monitors, probes: hit }): Trouble[] => [
    ...(monitors.includes(row.monitor)
      ? [{ kind: 'mail', fault, regions: null, fromMs, toMs } as const]
      : []),
    ...hit.map(({ id }) => ({ kind: 'uplink', probe: id, fromMs, toMs }) as const),
  ])
  return evaluateHistory({
    setting: {
      rules: row.monitor.rules,
      probes,
      greylistMs: null,
      hidden: hidden.map(({ id }) => id),
      ...(outage?.deferral && { deferral: outage.deferral }),
    },
    troubles,
    pages: row.monitor.rules.quorum === 1 ? withLoneRejections(row.pages) : row.pages,
    watches: world.watches.get(row) ?? [],
    failedMails: new Set(),
  })
}

/** If the only probe is rejected and no spare can vote yet, the alert is MAYBE DOWN. A DOWN may update it. */
function withLoneRejections(pages: readonly Notification[]): Notification[] {
  const isLone = (page?: Notification) => page?.maybeDown?.votes.every(({ outcome }) => outcome === 'blocked')
  const updates = (index: number) =>
    isLone(pages[index - 1]) && pages[index - 1]?.resolvedMs === pages[index]?.atMs
  return pages.flatMap((page, index): Notification[] => {
    if (updates(index)) return []
    const { resolvedMs } = (updates(index + 1) && pages[index + 1]) || page
    return [isLone(page) ? { ...page, ...page.maybeDown, resolvedMs, kind: 'down' } : page]
  })
}

const falseBlock = ({ wasBlocked }: MonitorRow, causes: readonly Cause[]) =>
  wasBlocked && !causes.some(({ fault }) => fault === 'blocked')
    ? [{ kind: 'false_block' as const, what: 'no server has rejected a probe' }]
    : []

/** After two tests without a result and a trial, a working monitor has all the locations that there are. */
function notMoved(row: MonitorRow, world: SharedWorld, { probes }: Fleet, causes: readonly Cause[]) {
  const [own, outage] = causes
  const { period_s, timeout_s, vantages } = row.monitor.rules
  if (own?.at !== 'probes' || own.ownFault === 'intercepted') return []
  const dueMs = own.fromMs + (3 * period_s + timeout_s) * 1000 + 3 * minuteMs
  if (dueMs > (outage?.fromMs ?? own.toMs)) return []
  const possible = independentCount(
    probes.filter((probe) => !own.probes.includes(probe)).map(({ domain }) => domain),
  )
  const working = world.watches.get(row)?.findLast(({ fromMs }) => fromMs <= dueMs)?.healthy.length ?? 0
  return working < Math.min(vantages, possible)
    ? [{ kind: 'not_moved' as const, what: `${working} locations work` }]
    : []
}
