/**
 * Tracks locations whose address the target rejects by policy, such as a blocklist or a sender rule. While
 * another location passes, this is not an outage (counting.ts), and their tests do not count. A warning is
 * shown from the first rejection until a test from that location passes.
 */
import type { EvaluationEffect, Evidence, LocationEvidence, MonitorState } from './evidence.ts'
import { isPass } from './verdict.ts'

type Blocked = MonitorState['blocked']

/** Updates the list of locations that the target rejects, from their newest tests. */
export function findBlocked(
  before: Blocked,
  evidence: Evidence,
): { blocked: Blocked; effects: EvaluationEffect[] } {
  const found = evidence.locations.flatMap(({ planned, probe_id, tests }) => {
    const block = planned ? blockOf(tests, before[probe_id]) : undefined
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

/** A location is blocked if a test was rejected since its last pass. `tests` is sorted newest first. */
function blockOf(
  tests: LocationEvidence['tests'],
  before: Blocked[string] | undefined,
): Blocked[string] | undefined {
  const passed = tests.findIndex(({ outcome }) => isPass(outcome))
  const rejections = (passed < 0 ? tests : tests.slice(0, passed)).filter(
    ({ outcome }) => outcome === 'blocked',
  )
  const [newest] = rejections
  const ongoing = (before?.since_ms ?? 0) > (tests[passed]?.started_ms ?? 0) ? before : undefined
  if (newest === undefined) return ongoing
  return { since_ms: rejections.at(-1)?.started_ms ?? newest.started_ms, ...ongoing, test_id: newest.id }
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
