/**
 * Checks that an outage that ended before the coordinator received its results is reported. A report is due
 * if a quorum of independent locations each really lost a message and its confirmation in that outage, and
 * all those results arrived afterwards. Uses the tests' true times and outcomes, and none of the product's
 * rules.
 */
import { minuteMs, secondMs } from '../../common/durations.ts'
import { isLost, isReturned, type KnownTest } from './known-tests.ts'
import type { Loss } from './mail.ts'
import type { Notification } from './notifications.ts'
import { independentCount, type OutageAccount, type Span } from './oracle.ts'
import type { Trouble, WorldSetting } from './setting.ts'

/**
 * Why an outage need not be reported as a past outage:
 * - `seen`: the maximum time to alert applies to it.
 * - `heard_meanwhile`: some results arrived before it was over.
 * - `too_little`: no quorum lost enough messages to confirm it.
 * - `replaced`: the locations that saw it have been replaced since.
 * - `own_side`: the probes that saw it had faults of their own.
 * - `other_failures`: other messages were lost too, which shifts the confirmation round.
 * - `too_many_tests`: the simulator loads at most 60 tests per location.
 * - `disturbed`: another fault came before it could be evaluated.
 * - `cut_short`: the history ends before that.
 */
export const unasked = [
  'seen',
  'heard_meanwhile',
  'too_little',
  'replaced',
  'own_side',
  'other_failures',
  'too_many_tests',
  'disturbed',
  'cut_short',
] as const
export type Unasked = (typeof unasked)[number]

export type PastCounts = {
  due: number
  missed: number
  unasked: Record<Unasked, number>
}

export type PastViolation = { kind: 'past_missed'; atMs: number; what: string }

export type PastHistory = {
  setting: WorldSetting
  troubles: readonly Trouble[]
  outages: readonly OutageAccount[]
  pages: readonly Notification[]
  tests: readonly KnownTest[]
  losses: ReadonlyMap<string, Loss>
  /** The probes assigned to the monitor at the end, and since when. */
  holders: readonly { probeId: string; assignedMs: number }[]
  endMs: number
}

export const emptyPastCounts = (): PastCounts => ({
  due: 0,
  missed: 0,
  unasked: {
    seen: 0,
    heard_meanwhile: 0,
    too_little: 0,
    replaced: 0,
    own_side: 0,
    other_failures: 0,
    too_many_tests: 0,
    disturbed: 0,
    cut_short: 0,
  },
})

export function addPastCounts(into: PastCounts, counts: PastCounts): void {
  for (const name of ['due', 'missed'] as const) into[name] += counts[name]
  for (const why of unasked) into.unasked[why] += counts.unasked[why]
}

export function evaluatePastOutages(history: PastHistory): {
  counts: PastCounts
  violations: PastViolation[]
} {
  const counts = emptyPastCounts()
  const violations: PastViolation[] = []
  for (const outage of history.outages) {
    const asked = dueOf(history, outage)
    if (typeof asked === 'string') {
      counts.unasked[asked] += 1
      continue
    }
    counts.due += 1
    if (history.pages.some((notification) => covers(notification, outage, asked))) continue
    counts.missed += 1
    violations.push({ kind: 'past_missed', atMs: outage.fromMs, what: missing(outage, asked) })
  }
  return { counts, violations }
}

const missing = ({ fromMs, toMs }: Span, { decidedMs, byMs }: Due): string =>
  `an outage of ${Math.round((toMs - fromMs) / 1000)} s that a quorum had lost mail in by ${new Date(decidedMs).toISOString()} ` +
  `was not told of by ${new Date(byMs).toISOString()}`

/** A quorum had the evidence at `decidedMs`, and the outage must be reported by `byMs`. */
type Due = { decidedMs: number; arrivedMs: number; byMs: number }

/** Notification times come from the probes' clocks, corrected as far as their offsets are known. */
const slackMs = 10 * secondMs
const overlap = (a: Span, b: Span): boolean => a.fromMs < b.toMs + slackMs && a.toMs > b.fromMs - slackMs

function covers(notification: Notification, outage: Span, { byMs }: Due): boolean {
  if (notification.kind === 'unconfirmed' || notification.atMs > byMs || notification.atMs < outage.fromMs)
    return false
  const toMs =
    notification.kind === 'past'
      ? (notification.endedMs ?? notification.atMs)
      : (notification.resolvedMs ?? Number.POSITIVE_INFINITY)
  return overlap({ fromMs: notification.sinceMs, toMs }, outage)
}

/** The number of tests that an evaluation reads per location, less room for jobs requested meanwhile. */
const testsMax = 58
/** Results are evaluated within this time of their arrival. */
const evaluatedMs = 10 * secondMs
/** A result reported this long after its test ended counts as delayed. */
const lateMs = 70 * secondMs

function dueOf(history: PastHistory, outage: OutageAccount): Due | Unasked {
  const { setting, tests, losses, troubles, endMs } = history
  if (outage.must !== null) return 'seen'
  const failed = tests.filter(({ outcome }) => isLost(outcome))
  const met = failed.filter(({ id }) => {
    const loss = losses.get(id)
    return loss?.why === 'mail' && loss.atMs >= outage.fromMs && loss.atMs <= outage.toMs
  })
  const heardMs = Math.min(...met.map(({ toldMs }) => toldMs))
  const isWell = (test: KnownTest) => !troubles.some((trouble) => isIllOf(trouble, test))
  if (shown(history, met, () => true) === null) return 'too_little'
  if (shown(history, met, (test) => isSeated(history, test)) === null) return 'replaced'
  const due = shown(history, met, (test) => isSeated(history, test) && isWell(test))
  if (due === null) return 'own_side'
  const { first, decidedMs } = due
  if (heardMs < Math.max(outage.toMs, decidedMs + lateMs)) return 'heard_meanwhile'
  const arrivedMs = Math.max(...met.filter(({ endedMs }) => endedMs <= decidedMs).map(({ toldMs }) => toldMs))
  const shifts = (test: KnownTest) =>
    test.beganMs < outage.toMs && !met.includes(test) && !isPassedAgain(tests, test, first)
  if (failed.some(shifts)) return 'other_failures'
  const readMs = arrivedMs + 5 * minuteMs
  const counted = Map.groupBy(
    tests.filter(({ beganMs, toldMs }) => beganMs >= first.beganMs && toldMs <= readMs),
    ({ probeId }) => probeId,
  )
  if ([...counted.values()].some(({ length }) => length > testsMax)) return 'too_many_tests'
  if (troubles.some((trouble) => disturbs(trouble, heardMs))) return 'disturbed'
  const restMs = Math.max(arrivedMs, ...troubles.filter(isCut).map(({ toMs }) => toMs))
  if (endMs < restMs + evaluatedMs) return 'cut_short'
  return { decidedMs, arrivedMs, byMs: restMs + 30 * minuteMs + 2 * setting.rules.period_s * 1000 }
}

/** Whether the probe passed a test between that failure and the outage's first failure. */
const isPassedAgain = (tests: readonly KnownTest[], failure: KnownTest, first: KnownTest): boolean =>
  tests.some(
    ({ probeId, outcome, beganMs, endedMs }) =>
      probeId === failure.probeId &&
      isReturned(outcome) &&
      beganMs >= failure.endedMs &&
      endedMs <= first.beganMs,
  )

const isCut = (trouble: Trouble): boolean =>
  trouble.kind === 'coordinator' || (trouble.kind === 'link' && trouble.direction === 'both')

/** Whether the fault is active after `heardMs`, ignoring the disconnection, which may end probe by probe. */
const disturbs = (trouble: Trouble, heardMs: number): boolean =>
  trouble.toMs > heardMs &&
  trouble.kind !== 'responder_clock' &&
  trouble.kind !== 'responder_state' &&
  !(isCut(trouble) && trouble.fromMs < heardMs)

/** Whether the fault affected the test's probe just before the test, during it, or during its self-check. */
const isIllOf = (trouble: Trouble, { probeId, beganMs, endedMs }: KnownTest): boolean =>
  overlap(trouble, { fromMs: beganMs - minuteMs, toMs: endedMs + 2 * minuteMs }) &&
  (trouble.kind === 'references' ||
    trouble.kind === 'blocked' ||
    ('probe' in trouble && trouble.probe === probeId && !isCut(trouble) && trouble.kind !== 'glitch'))

/** Whether the probe has been assigned since before the first fault. */
const isSeated = ({ holders, troubles }: PastHistory, { probeId: id }: KnownTest): boolean =>
  holders.some(
    ({ probeId, assignedMs }) =>
      probeId === id && assignedMs < Math.min(...troubles.map(({ fromMs }) => fromMs)),
  )

/**
 * The first moment at which the counted tests show an outage at a quorum of independent locations, or null. A
 * confirmation is valid until it is too old to be a vote. The result must hold whichever failure opened the
 * confirmation round, because an uncounted one may have.
 */
function shown(
  { setting, tests }: PastHistory,
  met: readonly KnownTest[],
  counts: (test: KnownTest) => boolean,
): { first: KnownTest; decidedMs: number } | null {
  const { rules } = setting
  const counted = met.filter(counts).sort((a, b) => a.endedMs - b.endedMs)
  const first = counted[0]
  if (first === undefined) return null
  const openers = met.filter(({ endedMs }) => endedMs <= first.endedMs)
  const sinceMs = Math.max(...openers.map(({ beganMs }) => beganMs))
  const isSeed = rules.vantages === 1 || rules.mode === 'seed'
  const moment = counted.find(({ endedMs: decidedMs }) => {
    const known = tests.filter(({ beganMs, endedMs }) => beganMs >= sinceMs && endedMs <= decidedMs)
    if (known.some(({ outcome }) => isReturned(outcome))) return false
    const freshMs = decidedMs - (rules.period_s + rules.timeout_s) * 1000
    const failing = latestOf(known, freshMs).filter((test) => counted.includes(test))
    const confirms = (test: KnownTest) => known.includes(test) && counted.includes(test)
    const isConfirmed = ({ probeId, beganMs }: KnownTest) => {
      const own = met.filter(
        (test) => test.probeId === probeId && test.beganMs >= beganMs && test.endedMs >= freshMs,
      )
      return own.some(({ endedMs }) => own.some((test) => test.beganMs >= endedMs && confirms(test)))
    }
    const lasted = failing.some(
      ({ outcome, beganMs }) =>
        outcome === 'timeout' || beganMs >= sinceMs + rules.hard_confirm_s * 1000 + slackMs,
    )
    const domains = setting.probes
      .filter(({ id }) => failing.some(({ probeId }) => probeId === id))
      .map(({ domain }) => domain)
    return lasted && independentCount(domains) >= rules.quorum && (!isSeed || openers.every(isConfirmed))
  })
  return moment === undefined ? null : { first, decidedMs: moment.endedMs }
}

/** The newest test of each probe, unless it is older than `sinceMs`. */
const latestOf = (tests: readonly KnownTest[], sinceMs: number): KnownTest[] =>
  [...Map.groupBy(tests, ({ probeId }) => probeId).values()]
    .map((own) => own.reduce((newest, test) => (test.beganMs > newest.beganMs ? test : newest)))
    .filter(({ endedMs }) => endedMs >= sinceMs)
