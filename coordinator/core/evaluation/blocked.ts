/**
 * Tracks locations whose address the target rejects by policy, such as a blocklist or a sender rule. While
 * another location passes, this is not an outage (counting.ts), and their tests do not count. A warning is
 * shown from the first rejection until a test from that location passes. A deferral without a reason is a
 * rejection only if it lasts while another location passes.
 */
import { minuteMs } from '../../../common/durations.ts'
import { deferralLastsMs } from '../../../common/greylisting.ts'
import type { EvaluationEffect, Evidence, LocationEvidence, MonitorState } from './evidence.ts'
import { isPass, type TestFact } from './verdict.ts'

type Blocked = MonitorState['blocked']

/** Updates the list of locations that the target rejects, from their newest tests. */
export function findBlocked(
  before: Blocked,
  evidence: Evidence,
): { blocked: Blocked; effects: EvaluationEffect[] } {
  const found = evidence.locations.flatMap((location) => {
    const { planned, probe_id } = location
    const block = planned ? blockOf(location, before[probe_id], evidence) : undefined
    if (block === undefined) return []
    // Stored in the state, because the pass may come from a spare probe, whose tests soon leave the evidence.
    const passed = block.passed_elsewhere || firstPassSince(block.since_ms, evidence) !== null
    return [[probe_id, passed ? { ...block, passed_elsewhere: true as const } : block] as const]
  })
  const blocked = Object.fromEntries(found)
  const begun = found.filter(([probe_id]) => before[probe_id] === undefined)
  // A block ends when a test passes, or when the location is no longer assigned.
  const ended = Object.keys(before).filter((probe_id) => blocked[probe_id] === undefined)
  return {
    blocked,
    effects: [
      ...begun.map(
        ([probe_id, { test_id }]): EvaluationEffect => ({ kind: 'sender_blocked', probe_id, test_id }),
      ),
      ...ended.map((probe_id): EvaluationEffect => ({ kind: 'block_ended', probe_id })),
    ],
  }
}

/** A location is blocked if a test was rejected since its last pass. */
function blockOf(
  { tests }: LocationEvidence,
  before: Blocked[string] | undefined,
  evidence: Evidence,
): Blocked[string] | undefined {
  const passed = tests.findIndex(({ outcome }) => isPass(outcome))
  const failures = passed < 0 ? tests : tests.slice(0, passed)
  const deferrals = failures.filter(({ unexplained }) => unexplained)
  const isSingledOut = outlastsPass(deferrals, evidence)
  const rejections = failures.filter(
    (test) => test.outcome === 'blocked' || (isSingledOut && test.unexplained),
  )
  const [newest] = rejections
  const ongoing = (before?.since_ms ?? 0) > (tests[passed]?.started_ms ?? 0) ? before : undefined
  if (newest === undefined) return ongoing
  return { since_ms: rejections.at(-1)?.started_ms ?? newest.started_ms, ...ongoing, test_id: newest.id }
}

/** A test ends up to this long after its last attempt. */
const lastAttemptMs = 2 * minuteMs

/** These deferrals of one location, newest first, have outlasted greylisting and a pass at another. */
function outlastsPass(deferrals: readonly TestFact[], { locations }: Evidence): boolean {
  const sinceMs = deferrals.at(-1)?.started_ms ?? Number.POSITIVE_INFINITY
  const untilMs = Math.max(...deferrals.map(({ finished_ms }) => finished_ms))
  if (untilMs - sinceMs < deferralLastsMs) return false
  // A later pass may only show a repair. But a spare is asked only afterwards.
  return locations.some(({ planned, tests }) => {
    const endMs = planned ? untilMs - lastAttemptMs : untilMs + minuteMs
    return tests.some(
      (test) => isPass(test.outcome) && test.started_ms >= sinceMs && test.finished_ms <= endMs,
    )
  })
}

/** Whether the server defers this location while it takes mail from the others, as far as they are known. */
export function defersOnly(
  { probe_id }: LocationEvidence,
  blocked: Blocked,
  { locations }: Evidence,
): boolean {
  if (!blocked[probe_id]?.passed_elsewhere) return false
  const others = locations.flatMap((other) => (other.probe_id === probe_id ? [] : (other.tests[0] ?? [])))
  // A dead filter hits them too.
  return others.some(({ outcome }) => isPass(outcome)) || !others.some(({ unexplained }) => unexplained)
}

/** The start of the first passing test from any location since `sinceMs`, or null. */
export function firstPassSince(sinceMs: number, { locations }: Pick<Evidence, 'locations'>): number | null {
  const starts = locations.flatMap(
    ({ tests }) =>
      tests.findLast(({ outcome, started_ms }) => isPass(outcome) && started_ms >= sinceMs)?.started_ms ?? [],
  )
  return starts.length === 0 ? null : Math.min(...starts)
}

/** A rejection as it is shown to users. `words` is the server's response. */
export type SeenBlock = { region: string; sender: string | null; server: string | null; words: string | null }

/** Formats a server's response for the end of a sentence. Empty if there is none. */
export const responseSuffix = (text: string | null): string =>
  text === null ? '' : `: ${text.replace(/[.\s]+$/, '')}`

/** The text leaves out the probe's IP address, because the server's response names it. */
export function blockedWarning({ region, sender, server, words }: SeenBlock): string {
  const rejection = `${server ?? 'the mail server'} rejects our probe in ${region} by policy`
  const remedy = `allowlist ${sender ?? 'our probe'} and the IP address in the SMTP response`
  const effect = 'These tests count only if all locations are rejected'
  return `${rejection}${responseSuffix(words)}. ${effect}: ${remedy}`
}
