/** One run per seed: years of one monitor, with its faults simulated in turn and checked by the oracle. */

import { dayMs, hourMs } from '../../common/durations.ts'
import { drawSetting, drawTroubles, type Weather } from './draw.ts'
import { evaluateFewLocations, type FewCounts } from './few-locations.ts'
import type { Notification } from './notifications.ts'
import { type Account, evaluateHistory, type OutageAccount } from './oracle.ts'
import {
  addEndCounts,
  type EndCounts,
  type EndViolation,
  emptyEndCounts,
  evaluateEnds,
} from './outage-end.ts'
import {
  addStartCounts,
  emptyStartCounts,
  evaluateStarts,
  type StartCounts,
  type StartViolation,
} from './outage-start.ts'
import {
  addPastCounts,
  emptyPastCounts,
  evaluatePastOutages,
  type PastCounts,
  type PastViolation,
} from './past-duty.ts'
import { type CrashCounts, emptyCrashCounts } from './probe-crashes.ts'
import type { ProbeViolation } from './probe-promises.ts'
import { Random } from './random.ts'
import { type ClockReport, type ClockViolation, simulateRemoteClock } from './remote-clock.ts'
import type { Trouble, WorldSetting } from './setting.ts'
import { type StampViolation, stampFaults } from './stamps.ts'
import { World } from './world.ts'

export type RunOptions = {
  seed: bigint
  years: number
  weather: Weather
  log?: (line: string) => void
}

export type Violation =
  | Account['violations'][number]
  | ProbeViolation
  | ClockViolation
  | StampViolation
  | StartViolation
  | EndViolation
  | PastViolation
  | { kind: 'stuck' | 'false_loss_warning'; atMs: number; what: string }

export type RunReport = {
  seed: bigint
  setting: WorldSetting
  years: number
  stretches: number
  events: number
  outages: Account['outages']
  pages: { down: number; past: number; unconfirmed: number }
  maybeDown: FewCounts
  lossWarnings: number
  /** The remote clock estimator, in separate simulations from the same seed. */
  clock: ClockReport
  /** The outage starts and ends that incidents stated. */
  starts: StartCounts
  ends: EndCounts
  /** Outages that ended before the coordinator received their results. */
  past: PastCounts
  /** Probe crashes between recording an action and performing it. */
  probeCrashes: CrashCounts
  violations: Violation[]
}

const yearMs = 365.25 * dayMs
/** Problem periods per year, each with one or more faults. */
const stretchesPerYear = 40
/** Simulated time before the first fault of a problem period. */
const leadMs = 60_000
/** Everything must settle within this time after the last fault. */
export const restMs = ({ rules }: WorldSetting): number =>
  2 * hourMs + 4 * (rules.period_s + rules.timeout_s + rules.retest_wait_s) * 1000

/** Called before the first problem period. Also runs the separate remote clock simulations. */
function beginReport(
  { seed, years, log }: Pick<RunOptions, 'seed' | 'years'> & { log: RunOptions['log'] | undefined },
  random: Random,
  setting: WorldSetting,
): RunReport {
  const clock = simulateRemoteClock(random.stream('remote clock'), setting.startMs, years, { log })
  return {
    seed,
    setting,
    years,
    stretches: 0,
    events: 0,
    outages: [],
    pages: { down: 0, past: 0, unconfirmed: 0 },
    maybeDown: { due: 0, unprovable: 0 },
    lossWarnings: 0,
    clock,
    starts: emptyStartCounts(),
    ends: emptyEndCounts(),
    past: emptyPastCounts(),
    probeCrashes: emptyCrashCounts(),
    violations: [...clock.violations],
  }
}

/** When the next problem period's first fault begins. */
const nextStretchMs = ({ events }: World, pacing: Random): number =>
  Math.ceil(events.nowMs + leadMs + pacing.exponential(yearMs / stretchesPerYear))

const stuckSince = ({ coordinator, setting }: World, lastMs: number): Violation => ({
  kind: 'stuck',
  atMs: lastMs,
  what: `still ${coordinator.decision} after ${restMs(setting) / 1000} s`,
})

export const stampFaultsIn = (
  { setting, mail, returned }: World,
  troubles: readonly Trouble[],
): StampViolation[] => stampFaults({ setting, troubles, deliveries: mail.responder.deliveries, returned })

/** Checks that the incidents of a problem period state their outages' starts and ends correctly. */
function accountForRanges(
  report: RunReport,
  world: World,
  troubles: readonly Trouble[],
  pages: readonly Notification[],
): void {
  const { setting, tests, mail } = world
  const history = { setting, troubles, pages, tests: tests.all, losses: mail.losses }
  const starts = evaluateStarts(history)
  const ends = evaluateEnds(history)
  addStartCounts(report.starts, starts.counts)
  addEndCounts(report.ends, ends.counts)
  report.violations.push(...starts.violations, ...ends.violations)
}

/** Checks that the past outages of a finished problem period were reported. */
function accountForPast(
  report: RunReport,
  world: World,
  troubles: readonly Trouble[],
  outages: readonly OutageAccount[],
): void {
  const { setting, pages, tests, mail, coordinator, events } = world
  const told = { pages, tests: tests.all, losses: mail.losses }
  const known = { holders: coordinator.seats.all, endMs: events.nowMs }
  const { counts, violations } = evaluatePastOutages({ setting, troubles, outages, ...told, ...known })
  addPastCounts(report.past, counts)
  report.violations.push(...violations)
}

function accountForFew(report: RunReport, world: World, troubles: readonly Trouble[]): void {
  const { setting, pages, watches, remaining, failedMails } = world
  const { counts, violations } = evaluateFewLocations({
    setting,
    troubles,
    pages,
    watches,
    remaining,
    failedMails,
  })
  report.maybeDown.due += counts.due
  report.maybeDown.unprovable += counts.unprovable
  report.violations.push(...violations)
}

/**
 * A warning needs a fault that loses mail. One of its messages may be the probe's own loss, because nothing
 * shows an inbox fault that ends between the reply and the self-checks that were sent with it.
 */
function falseLossWarnings({ coordinator, failedMails }: World, troubles: readonly Trouble[]): Violation[] {
  const losesMail = troubles.some(({ kind }) => kind === 'brownout' || kind === 'mail' || kind === 'glitch')
  return coordinator.losses.warnings
    .filter(({ testIds }) => !losesMail || testIds.filter((id) => !failedMails.has(id)).length > 1)
    .map(({ atMs, testIds }) => ({ kind: 'false_loss_warning', atMs, what: testIds.join(', ') }))
}

/** The guarantees that the probes violated. */
function brokenPromises({ promises }: World, rested: boolean): ProbeViolation[] {
  if (rested) promises.rested()
  return promises.violations
}

export function simulate({ seed, years, weather, log }: RunOptions): RunReport {
  const random = new Random(seed)
  const setting = drawSetting(random.stream('setting'), weather)
  const world = new World(setting, random, { probesDie: true, ...(log === undefined ? {} : { log }) })
  const pacing = random.stream('pacing')
  const endMs = setting.startMs + years * yearMs
  // The backlog of a lost probe is awaited for a day, so nothing would come to rest before.
  const earliestMs = setting.startMs + (setting.lostProbe === undefined ? 0 : dayMs)
  const report = beginReport({ seed, years, log }, random, setting)
  log?.(`seed ${seed}: ${JSON.stringify(setting.rules)}, ${setting.probes.length} probes`)

  for (;;) {
    const atMs = Math.max(nextStretchMs(world, pacing), earliestMs)
    if (atMs > endMs) break
    world.fold(atMs - leadMs)
    const troubles = drawTroubles(random.stream(`stretch ${report.stretches}`), setting, atMs, weather)
    const lastMs = Math.max(...troubles.map((trouble) => trouble.toMs))
    const rested = world.play(troubles, lastMs + restMs(setting))
    const account = evaluateHistory({
      setting,
      troubles,
      pages: world.pages,
      watches: world.watches,
      failedMails: world.failedMails,
    })
    accountForRanges(report, world, troubles, world.pages)
    accountForFew(report, world, troubles)
    accountForPast(report, world, troubles, account.outages)
    report.violations.push(...stampFaultsIn(world, troubles))
    report.violations.push(...falseLossWarnings(world, troubles))
    report.lossWarnings += world.coordinator.losses.warnings.length
    report.stretches += 1
    report.outages.push(...account.outages)
    report.violations.push(...account.violations, ...brokenPromises(world, rested))
    for (const { kind } of world.pages) report.pages[kind] += 1
    if (!rested) {
      report.violations.push(stuckSince(world, lastMs))
      break
    }
  }
  return { ...report, probeCrashes: world.crashes.counts, events: world.events.made }
}
