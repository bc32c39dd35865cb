/**
 * Vantages whose address the target refuses by policy (a block list, a rule about senders). While another
 * location passes, that is no outage (counting.ts), and their tests count for nothing until somebody lets
 * them through. A notice is shown from the first refusal until a mail passes again.
 */
import type { Effect, Evidence, LocationEvidence, MonitorState } from './evidence.ts'
import { isPass } from './verdict.ts'

type Blocked = MonitorState['blocked']

export function findBlocked(before: Blocked, evidence: Evidence): { blocked: Blocked; effects: Effect[] } {
  const found = evidence.vantages.flatMap(({ planned, probe_id, tests }) => {
    const block = planned ? blockOf(tests, before[probe_id]) : undefined
    if (block === undefined) return []
    // Kept in the state: the pass may be that of a spare probe, whose tests are soon out of sight.
    const passed = block.passed_elsewhere || firstPassSince(block.since_ms, evidence) !== null
    return [[probe_id, passed ? { ...block, passed_elsewhere: true as const } : block] as const]
  })
  const blocked = Object.fromEntries(found)
  const begun = found.filter(([probe_id]) => before[probe_id] === undefined)
  // A block ends when a mail passes, or when nobody tests from there any more.
  const ended = Object.keys(before).filter((probe_id) => blocked[probe_id] === undefined)
  return {
    blocked,
    effects: [
      ...begun.map(([probe_id, { test_id }]): Effect => ({ kind: 'sender_blocked', probe_id, test_id })),
      ...ended.map((probe_id): Effect => ({ kind: 'block_ended', probe_id })),
    ],
  }
}

/**
 * Blocked if a test was refused since the last pass. Other outcomes change nothing. `tests`: newest first.
 */
function blockOf(
  tests: LocationEvidence['tests'],
  before: Blocked[string] | undefined,
): Blocked[string] | undefined {
  const passed = tests.findIndex(({ outcome }) => isPass(outcome))
  const refusals = (passed < 0 ? tests : tests.slice(0, passed)).filter(
    ({ outcome }) => outcome === 'blocked',
  )
  const [newest] = refusals
  const status = (before?.since_ms ?? 0) > (tests[passed]?.started_ms ?? 0) ? before : undefined
  if (newest === undefined) return status
  return { since_ms: refusals.at(-1)?.started_ms ?? newest.started_ms, ...status, test_id: newest.id }
}

/** The start of the first passed test of any location since then; null: there is none. */
export function firstPassSince(sinceMs: number, { vantages }: Pick<Evidence, 'vantages'>): number | null {
  const starts = vantages.flatMap(
    ({ tests }) =>
      tests.findLast(({ outcome, started_ms }) => isPass(outcome) && started_ms >= sinceMs)?.started_ms ?? [],
  )
  return starts.length === 0 ? null : Math.min(...starts)
}

/** A refusal as it is shown; `text`: what the server said. */
export type SeenBlock = { region: string; sender: string | null; server: string | null; words: string | null }

/** What a mail server said, to stand behind a sentence; nothing if it said nothing. */
export const serverSaid = (text: string | null): string =>
  text === null ? '' : `: ${text.replace(/[.\s]+$/, '')}`

/** Says what to do. The server itself names the address that it refuses. */
export function blockedNotification({ region, sender, server, words }: SeenBlock): string {
  const refusal = `${server ?? 'the mail server'} rejects our probe in ${region} by policy`
  const remedy = `allowlist ${sender ?? 'our probe'} and the IP address in the SMTP response`
  return `${refusal}${serverSaid(words)}. These tests count only if all locations are rejected: ${remedy}`
}
