/**
 * The status of each route to a target. A route is one mail server over one address family. Ordinary tests
 * fall back to the next route, as mail servers do, so they never reveal a broken backup MX. Route checks test
 * each route separately, and their results neither alert nor vote.
 */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { isFailure } from '../../../common/outcomes.ts'
import type { MailRoute, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { responseSuffix } from '../evaluation/blocked.ts'
import { greylistMemoryMs, isPass } from '../evaluation/verdict.ts'
import { shortTime } from '../notifications/short-time.ts'

export type RouteFact = {
  id: string
  job_id: string
  probe_id: string
  started_ms: number
  outcome: Outcome
}

/** A summary of a route's tests. Times are when the tests started. */
export type RouteRecord = {
  /** The newest test, whatever its outcome. */
  tested_ms: number
  /** The newest conclusive test, and its id. */
  spoke_ms: number | null
  test_id: string | null
  /** The newest passing test. */
  passed_ms: number | null
  /** The first failure since then, if the last two route checks failed. */
  failing_since_ms: number | null
}

/** A route with its latest conclusive check. The last five fields are null if it has none. */
export type CheckedRoute = MailRoute &
  Omit<RouteRecord, 'test_id'> & {
    probe_id: string | null
    region: string | null
    outcome: Outcome | null
    words: string | null
    detail: ResultDetail | null
  }

export type RouteStatus = 'ok' | 'failing' | 'unknown'

/** One failed check is not enough, because the mail server may just be restarting. */
const routeChecksToFail = 2
/** A route's status is unknown after this long without a conclusive check, which some probes cannot make. */
export const routeStaleMs = 6 * hourMs
/** A route that no route check has found for this long no longer leads to the target. */
export const routeGoneMs = dayMs

/**
 * `facts`: the tests since the last pass, including it, newest first. `passedOf`: when a probe last passed
 * over this route, which distinguishes a real deferral from initial greylisting.
 */
export function recordOf(
  facts: readonly [RouteFact, ...RouteFact[]],
  passedOf: (probeId: string) => number | null,
): RouteRecord {
  const conclusive = facts.filter((fact, at) =>
    isConclusive(fact, facts.slice(at + 1), passedOf(fact.probe_id)),
  )
  const passAt = conclusive.findIndex(({ outcome }) => isPass(outcome))
  const failures = passAt < 0 ? conclusive : conclusive.slice(0, passAt)
  const routeChecks = new Set(failures.map(({ job_id }) => job_id)).size
  const [newest] = conclusive
  return {
    tested_ms: facts[0].started_ms,
    spoke_ms: newest?.started_ms ?? null,
    test_id: newest?.id ?? null,
    passed_ms: conclusive[passAt]?.started_ms ?? null,
    failing_since_ms: routeChecks >= routeChecksToFail ? (failures.at(-1)?.started_ms ?? null) : null,
  }
}

/**
 * A test is inconclusive if the probe was rejected by policy, could not run it, or may have been greylisted.
 * A deferral that repeats one from an earlier route check is not greylisting: a Postfix that is not a backup
 * for the domain defers forever (454, relay access denied). `before`: older tests.
 */
function isConclusive(
  { outcome, started_ms, probe_id, job_id }: RouteFact,
  before: readonly RouteFact[],
  passedMs: number | null,
): boolean {
  if (outcome !== 'deferred') return isPass(outcome) || isFailure(outcome)
  if (passedMs !== null && passedMs >= started_ms - greylistMemoryMs) return true
  return before.some(
    (fact) => fact.outcome === 'deferred' && fact.probe_id === probe_id && fact.job_id !== job_id,
  )
}

export function statusOf(
  { spoke_ms, passed_ms, failing_since_ms }: Omit<RouteRecord, 'tested_ms' | 'test_id'>,
  nowMs: number,
): RouteStatus {
  if (spoke_ms === null || nowMs - spoke_ms > routeStaleMs) return 'unknown'
  if (failing_since_ms !== null) return 'failing'
  // A single failure does not outweigh an earlier pass.
  return passed_ms === null ? 'unknown' : 'ok'
}

/** A failing route as it is shown to users. `words` is the server's response. */
export type SeenRoute = MailRoute & {
  since_ms: number
  region: string
  outcome: Outcome
  words: string | null
  /** The check only connects, and sends no message. */
  is_service?: boolean
}

/** `arrives`: ordinary tests, which may use any route, still pass. */
export function routeWarning(
  { mx, family, since_ms, region, outcome, words, is_service }: SeenRoute,
  arrives: boolean,
  timeZone?: string,
): string {
  const otherwise = is_service
    ? 'the service still works for other clients'
    : 'mail still arrives by other routes'
  const rest = arrives ? `; ${otherwise}` : ''
  const route = `${mx} over ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`
  const failure = is_service ? 'has been failing' : (failureTexts[outcome] ?? 'has not accepted mail')
  const lastTry = `last tried from ${region}${responseSuffix(words)}`
  return `${route} ${failure} since ${shortTime(since_ms, timeZone)}, ${lastTry}${rest}`
}

/** Outcomes in which the server accepted the message, but no proper reply came back. */
const failureTexts: Partial<Record<Outcome, string>> = {
  timeout: 'has accepted mail without a reply',
  bounced: 'has accepted and then bounced mail',
  echo: 'has returned mail that bypassed the responder',
}
