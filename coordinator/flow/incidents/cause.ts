/** What is wrong with the mail, from all that is known about the tests behind an incident. */

import { type Cause, describeCause, leadingFailures } from '../../core/alerts/cause.ts'
import type { TestEvidence } from '../../core/alerts/diagnosis.ts'
import type { VoteView } from '../../core/evaluation/evidence.ts'
import { legRunOf, readLegs, windowMs } from '../../core/history/legs.ts'
import { listStampedTests } from '../../store/history/legs.ts'
import { readTestEvidence } from '../../store/history/results.ts'
import type { ClaimedMonitor } from '../../store/incidents/evaluation.ts'
import type { Transaction } from '../context.ts'

/** The failure that most vantages report, in words, with what the mail server answered one of them. */
export async function findCause(tx: Transaction, monitor: ClaimedMonitor, votes: VoteView[]): Promise<Cause> {
  const failures = leadingFailures(votes)
  const passing = votes.flatMap(({ vote, region }) => (vote === 'pass' ? [region] : []))
  return describeCause(failures, await readEvidence(tx, monitor, failures), monitor.rules.timeout_s, [
    ...new Set(passing),
  ])
}

/** By test id. The legs are computed only if a mail came back late, as nothing else depends on them. */
export async function readEvidence(
  tx: Transaction,
  { customer_id, monitor_id, now_ms }: ClaimedMonitor,
  votes: readonly VoteView[],
): Promise<Map<string, TestEvidence>> {
  const found = await readTestEvidence(
    tx.sql,
    customer_id,
    votes.flatMap(({ test_id }) => test_id ?? []),
  )
  if (![...found.values()].some(({ late }) => late !== null)) return found
  const tests = await listStampedTests(tx.sql, { customer_id, id: monitor_id }, now_ms - windowMs)
  const { legs } = readLegs(tests.map(legRunOf), now_ms)
  const withLegs = [...found].map(([id, { late, ...test }]): [string, TestEvidence] => [
    id,
    { ...test, late: late === null ? null : { ...late, legs: legs.get(id) ?? null } },
  ])
  return new Map(withLegs)
}
