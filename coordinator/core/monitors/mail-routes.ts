/**
 * How each route to a target stands: one mail server over one address family. Tests that vote fall back from
 * one route to the next, as mail servers do, so they never show a backup that refuses mail. Surveys test each
 * route by itself; what they find wakes nobody and never votes.
 */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { MailRoute, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { isFailure } from '../../../common/wire/results.ts'
import { shortTime } from '../alerts/short-time.ts'
import { serverSaid } from '../evaluation/blocked.ts'
import { isPass, passMemoryMs } from '../evaluation/verdict.ts'

export type RouteFact = {
  id: string
  /** The survey. */
  job_id: string
  probe_id: string
  started_ms: number
  outcome: Outcome
}

/** What the tests of a route say. Times are those at which the tests were sent. */
export type RouteRecord = {
  /** The newest test, whatever its outcome. */
  tested_ms: number
  /** The newest test that says something about the route, and its id. */
  spoke_ms: number | null
  test_id: string | null
  /** The newest test whose mail came back. */
  passed_ms: number | null
  /** The first failure since then, if the last two surveys failed. */
  failing_since_ms: number | null
}

/** A route with its latest conclusive check. The last five members are null if it has none. */
export type CheckedRoute = MailRoute &
  Omit<RouteRecord, 'test_id'> & {
    probe_id: string | null
    region: string | null
    outcome: Outcome | null
    words: string | null
    detail: ResultDetail | null
  }

export type RouteStatus = 'ok' | 'failing' | 'unknown'

/** One survey is a single moment: a mail server that is being restarted has not failed. */
const routeChecksToFail = 2
/**
 * The next surveys may come from probes that learn nothing about the route. After this long its state is
 * unknown.
 */
export const routeStaleMs = 6 * hourMs
/** A route that no survey has found for this long no longer leads to the target. */
export const routeGoneMs = dayMs

/**
 * `facts`: the tests since the last pass, that one included, newest first. `passedOf`: when a probe's mail
 * last passed over this route, which tells a deferral from a first greylisting.
 */
export function recordOf(
  facts: readonly [RouteFact, ...RouteFact[]],
  passedOf: (probeId: string) => number | null,
): RouteRecord {
  const telling = facts.filter((fact, at) =>
    saysSomething(fact, facts.slice(at + 1), passedOf(fact.probe_id)),
  )
  const passAt = telling.findIndex(({ outcome }) => isPass(outcome))
  const failures = passAt < 0 ? telling : telling.slice(0, passAt)
  const routeChecks = new Set(failures.map(({ job_id }) => job_id)).size
  const [newest] = telling
  return {
    tested_ms: facts[0].started_ms,
    spoke_ms: newest?.started_ms ?? null,
    test_id: newest?.id ?? null,
    passed_ms: telling[passAt]?.started_ms ?? null,
    failing_since_ms: routeChecks >= routeChecksToFail ? (failures.at(-1)?.started_ms ?? null) : null,
  }
}

/**
 * Whether the test says something about the route. It does not if the server refuses our address by policy,
 * if the test could not run, or if it met a first greylisting. A probe that an earlier survey saw deferred
 * too is not greylisted for the first time: a Postfix that is no backup for the domain defers for ever (454,
 * relay access denied). `before`: older tests.
 */
function saysSomething(
  { outcome, started_ms, probe_id, job_id }: RouteFact,
  before: readonly RouteFact[],
  passedMs: number | null,
): boolean {
  if (outcome !== 'deferred') return isPass(outcome) || isFailure(outcome)
  if (passedMs !== null && passedMs >= started_ms - passMemoryMs) return true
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

/** A failing route as it is shown; `words`: what the mail server said. */
export type SeenRoute = MailRoute & {
  since_ms: number
  region: string
  outcome: Outcome
  words: string | null
}

/** For a person at three in the morning. `arrives`: mail that may take any route still arrives. */
export function routeNotice(
  { mx, family, since_ms, region, outcome, words }: SeenRoute,
  arrives: boolean,
): string {
  const rest = arrives ? '; mail still arrives by other routes' : ''
  const route = `${mx} over ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`
  const deed = deeds[outcome] ?? 'has not accepted mail'
  return `${route} ${deed} since ${shortTime(since_ms)}, last tried from ${region}${serverSaid(words)}${rest}`
}

/** What a mail server does that takes the mail but does not answer as it should. */
const deeds: Partial<Record<Outcome, string>> = {
  timeout: 'has accepted mail without a reply',
  bounced: 'has accepted and then bounced mail',
  echo: 'has returned mail that bypassed the responder',
}
