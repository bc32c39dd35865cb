import type { VoteView } from '../../core/evaluation/evidence.ts'
import { legRunOf, readLegs, windowMs } from '../../core/history/legs.ts'
import { type Cause, describeCause, leadingFailures } from '../../core/incidents/cause.ts'
import { type Delay, delayOf } from '../../core/incidents/delay.ts'
import type { TestEvidence } from '../../core/incidents/failure-stage.ts'
import { listStampedTests } from '../../store/history/legs.ts'
import { readTestEvidence } from '../../store/history/results.ts'
import type { ClaimedMonitor } from '../../store/incidents/evaluation.ts'
import type { Transaction } from '../context.ts'

/** Describes the failure that most locations report, with the mail server's response to one of them. */
export async function findCause(tx: Transaction, monitor: ClaimedMonitor, votes: VoteView[]): Promise<Cause> {
  const failures = leadingFailures(votes)
  const passing = votes.flatMap(({ vote, region }) => (vote === 'pass' ? [region] : []))
  return describeCause(failures, await readEvidence(tx, monitor, failures), monitor.rules.timeout_s, [
    ...new Set(passing),
  ])
}

/**
 * Returns the evidence by test id. Delivery and return times are computed only if a reply arrived late,
 * because nothing else needs them.
 */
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

/** `opening` and `ending`: the votes that opened and that end an incident. */
export async function findDelay(
  { sql }: Transaction,
  customerId: string,
  opening: readonly VoteView[],
  ending: readonly VoteView[],
): Promise<Delay | null> {
  const overdue = opening.filter(({ outcome }) => outcome === 'timeout')
  if (overdue.length === 0) return null
  const testsOf = async (votes: readonly VoteView[]) => {
    const testIds = votes.flatMap(({ test_id }) => test_id ?? [])
    return [...(await readTestEvidence(sql, customerId, testIds)).values()]
  }
  return delayOf(await testsOf(overdue), await testsOf(ending.filter(({ vote }) => vote === 'pass')))
}
