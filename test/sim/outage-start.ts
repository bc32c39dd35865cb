/**
 * Checks that an incident states its outage's start correctly: after the last passing test was sent, and
 * before the first failing one. Uses the tests' true start times and outcomes, and none of the product's
 * rules.
 */
import { hourMs } from '../../common/durations.ts'
import { isLost, isReturned, type KnownTest } from './known-tests.ts'
import type { Loss } from './mail.ts'
import type { Notification } from './notifications.ts'
import { type Span, totalOutages } from './oracle.ts'
import type { ProbeSetting, Trouble, WorldSetting } from './setting.ts'

/** Reasons why an incident's first failing test may have failed before the outage and independently of it. */
export const precedents = ['region', 'brownout', 'chance', 'greylist', 'blocked', 'own_side'] as const
export type Precedent = (typeof precedents)[number]

export type StartCounts = {
  /** Starts that were checked, whatever the verdict. */
  checked: number
  /** The first failing test was sent just before the outage, and its message was still in transit. */
  in_flight: number
  /** The first failing test was lost for another reason, and was being confirmed when the outage began. */
  preceded: Record<Precedent, number>
  /** No earlier passing test is known, so the range has no beginning. */
  without_good: number
  /** A reported passing or failing test could have narrowed the range. */
  wider: { good: number; failing: number }
  /**
   * One of the two tests came from a probe that does not know its clock offset, and its time is off by more
   * than a batch's transit time.
   */
  unknown_clock: number
}

export type StartViolation = { kind: 'wrong_start'; atMs: number; what: string }

export type StartHistory = {
  setting: WorldSetting
  troubles: readonly Trouble[]
  pages: readonly Notification[]
  tests: readonly KnownTest[]
  losses: ReadonlyMap<string, Loss>
}

export const emptyStartCounts = (): StartCounts => ({
  checked: 0,
  in_flight: 0,
  preceded: { region: 0, brownout: 0, chance: 0, greylist: 0, blocked: 0, own_side: 0 },
  without_good: 0,
  wider: { good: 0, failing: 0 },
  unknown_clock: 0,
})

export function addStartCounts(into: StartCounts, counts: StartCounts): void {
  for (const name of ['checked', 'in_flight', 'without_good', 'unknown_clock'] as const)
    into[name] += counts[name]
  for (const why of precedents) into.preceded[why] += counts.preceded[why]
  into.wider.good += counts.wider.good
  into.wider.failing += counts.wider.failing
}

export function evaluateStarts(history: StartHistory): { counts: StartCounts; violations: StartViolation[] } {
  const counts = emptyStartCounts()
  const outages = totalOutages(history.troubles)
  const violations = history.pages
    .filter(({ kind }) => kind !== 'unconfirmed')
    .flatMap((notification) =>
      startFaults(history, outages, notification, counts).map((what) => violation(notification, what)),
    )
  return { counts, violations }
}

const violation = ({ atMs, sinceMs }: Notification, what: string): StartViolation => ({
  kind: 'wrong_start',
  atMs,
  what: `since ${new Date(sinceMs).toISOString()}: ${what}`,
})

/** Returns the errors in the start that this notification states, or none if no outage is behind it. */
function startFaults(
  history: StartHistory,
  outages: readonly Span[],
  notification: Notification,
  counts: StartCounts,
): string[] {
  const known = history.tests.filter(({ toldMs }) => toldMs <= notification.atMs)
  // A server that rejects all regions by policy is failing from the first rejection on.
  const fails = (outcome: KnownTest['outcome']) => isLost(outcome) || outcome === 'blocked'
  const failing = known.find(({ startedMs, outcome }) => startedMs === notification.sinceMs && fails(outcome))
  if (failing === undefined) return ['no failing test that is known began then']
  const loss = history.losses.get(failing.id)
  const outage = outageBehind(outages, failing, loss, notification)
  if (outage === undefined) return []
  counts.checked += 1
  const goodMs = notification.lastGoodMs
  // A pass sent with or after the failing test says nothing about the start, and must not be stored as its
  // bound.
  const isIt = ({ startedMs, outcome }: KnownTest) =>
    startedMs === goodMs && startedMs < notification.sinceMs && isReturned(outcome)
  const good = known.find(isIt)
  if (goodMs === null) counts.without_good += 1
  else if (good === undefined) return ['no good test that is known began at its earliest']
  countWidth(known, good, failing, outage, history, counts)
  const named = good === undefined ? [failing] : [good, failing]
  return [
    ...named.flatMap((test) => clockFaults(history, test, counts)),
    ...orderFaults(history, outage, good, failing, counts),
  ]
}

/**
 * The outage that affected the message. Failing that, the one during which the test began, or one that began
 * before the notification was sent.
 */
function outageBehind(
  outages: readonly Span[],
  failing: KnownTest,
  loss: Loss | undefined,
  notification: Notification,
): Span | undefined {
  const at = (ms: number) => outages.find(({ fromMs, toMs }) => fromMs <= ms && ms <= toMs)
  const met = loss?.why === 'mail' ? at(loss.atMs) : undefined
  return (
    met ??
    at(failing.beganMs) ??
    outages.find(({ fromMs }) => fromMs > failing.beganMs && fromMs <= notification.atMs)
  )
}

/** Checks that the outage began between the two tests, in true time. */
function orderFaults(
  { setting, losses, troubles }: StartHistory,
  outage: Span,
  good: KnownTest | undefined,
  failing: KnownTest,
  counts: StartCounts,
): string[] {
  const timeoutMs = setting.rules.timeout_s * 1000
  const loss = losses.get(failing.id)
  if (failing.beganMs < outage.fromMs) {
    const earlyMs = Math.round(outage.fromMs - failing.beganMs)
    const metIt = loss?.why === 'mail' && loss.atMs >= outage.fromMs && loss.atMs <= outage.toMs
    if (metIt && earlyMs <= timeoutMs) counts.in_flight += 1
    else if (metIt)
      return [
        `the first failing test began ${earlyMs} ms before the outage, longer than a mail is waited for`,
      ]
    else {
      const why = wasBlocked(troubles, failing, timeoutMs) ? 'blocked' : precedentOf(loss)
      if (why === 'own_side' && !isIll(troubles, failing, timeoutMs))
        return ['the first failing test was lost for no reason']
      counts.preceded[why] += 1
    }
    return []
  }
  if (good === undefined || good.beganMs <= outage.fromMs) return []
  return [`the last good test began ${Math.round(good.beganMs - outage.fromMs)} ms after the outage`]
}

const precedentOf = (loss: Loss | undefined): Precedent =>
  loss === undefined ? 'own_side' : loss.why === 'mail' ? 'region' : loss.why

/** The server really rejected senders by policy while the test ran. */
const wasBlocked = (
  troubles: readonly Trouble[],
  { outcome, beganMs }: KnownTest,
  timeoutMs: number,
): boolean =>
  outcome === 'blocked' &&
  troubles.some(
    ({ kind, fromMs, toMs }) => kind === 'blocked' && fromMs <= beganMs + timeoutMs && toMs > beganMs,
  )

/** The probe itself had a fault while the test ran. */
const isIll = (troubles: readonly Trouble[], { probeId, beganMs }: KnownTest, timeoutMs: number): boolean =>
  troubles.some(
    (trouble) =>
      ['crash', 'uplink', 'inbox', 'port', 'resolver'].includes(trouble.kind) &&
      'probe' in trouble &&
      trouble.probe === probeId &&
      trouble.fromMs <= beganMs + timeoutMs &&
      trouble.toMs > beganMs,
  )

/** Checks that a test's time is correct within the known error of its probe's clock. */
function clockFaults({ setting }: StartHistory, test: KnownTest, counts: StartCounts): string[] {
  const probe = setting.probes.find(({ id }) => id === test.probeId)
  const offMs = test.startedMs - test.beganMs
  const bound = probe === undefined ? 0 : clockErrorMs(probe)
  if (bound === null) {
    if (Math.abs(offMs) > unknownClockMs) counts.unknown_clock += 1
    return []
  }
  return Math.abs(offMs) <= bound
    ? []
    : [`${test.id} is dated ${Math.round(offMs)} ms off, and its clock ${Math.round(bound)} ms`]
}

/** Without NTP, a clock is assumed correct within a batch's transit time plus its one-second resolution. */
export const unknownClockMs = 6_000

/** The NTP error, plus the drift until the next reading, plus rounding. Null if NTP does not answer. */
const clockErrorMs = ({ clock: { driftPpm, readingErrorMs } }: ProbeSetting): number | null =>
  readingErrorMs === null ? null : Math.abs(readingErrorMs) + (2 * hourMs * Math.abs(driftPpm)) / 1e6 + 2

/** Counts ranges that other reported tests could have narrowed. */
function countWidth(
  known: readonly KnownTest[],
  good: KnownTest | undefined,
  failing: KnownTest,
  outage: Span,
  { losses }: StartHistory,
  counts: StartCounts,
): void {
  const between = known.filter(
    ({ beganMs, id }) =>
      beganMs > (good?.beganMs ?? 0) && beganMs < failing.beganMs && id !== good?.id && id !== failing.id,
  )
  if (between.some(({ outcome, beganMs }) => isReturned(outcome) && beganMs < outage.fromMs))
    counts.wider.good += 1
  const met = ({ id, outcome }: KnownTest): boolean => isLost(outcome) && losses.get(id)?.why === 'mail'
  if (between.some((test) => met(test) && test.beganMs >= outage.fromMs)) counts.wider.failing += 1
}
