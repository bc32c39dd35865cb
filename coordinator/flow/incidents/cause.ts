import type { VoteView } from '../../core/evaluation/evidence.ts'
import { legRunOf, readLegs, windowMs } from '../../core/history/legs.ts'
import { type Cause, clearestFailure, describeCause, leadingFailures } from '../../core/incidents/cause.ts'
import { type Delay, delayOf } from '../../core/incidents/delay.ts'
import { type CauseEvidence, explainCause, otherMonitors } from '../../core/incidents/explain.ts'
import type { TestEvidence } from '../../core/incidents/failure-stage.ts'
import { ownCustomerId } from '../../core/operations/built-in.ts'
import { listStampedTests } from '../../store/history/legs.ts'
import { readTestEvidence } from '../../store/history/results.ts'
import { readDiagnosed } from '../../store/incidents/diagnoses.ts'
import type { ClaimedMonitor } from '../../store/incidents/evaluation.ts'
import { readMembers } from '../../store/incidents/mail-systems.ts'
import { readReporters } from '../../store/incidents/reported-tests.ts'
import type { Transaction } from '../context.ts'

/**
 * Describes the failure that most locations report, with its diagnosis. `before`: the cause of the incident
 * that these votes have opened.
 */
export async function findCause(
  tx: Transaction,
  monitor: ClaimedMonitor,
  votes: VoteView[],
  before?: Cause,
): Promise<Cause> {
  const failures = leadingFailures(votes)
  const passing = new Set(votes.flatMap(({ vote, region }) => (vote === 'pass' ? [region] : [])))
  const tests = await readEvidence(tx, monitor, failures)
  const plain = describeCause(failures, tests, monitor.rules.timeout_s, [...passing])
  const { vote, test, stage } = clearestFailure(failures, tests) ?? {}
  if (!vote || !test || !stage) return plain
  const failed = { id: vote.test_id, outcome: test.outcome, place: stage.place, detail: test.detail }
  return explainCause(plain, failed, await readSurroundings(tx, monitor, [...tests.keys()]), before)
}

async function readSurroundings(
  { sql }: Transaction,
  monitor: ClaimedMonitor,
  testIds: string[],
): Promise<CauseEvidence> {
  const { customer_id, monitor_id, mail_system_id, now_ms } = monitor
  const { system_name, since_ms: firstMs, ...tested } = await readDiagnosed(sql, monitor, testIds)
  const since_ms = firstMs ?? now_ms
  const known = { monitor: tested, since_ms, now_ms }
  if (monitor.port !== null) return { ...known, reporters: [], others: [] }
  const [reporters, members] = await Promise.all([
    readReporters(sql, monitor, since_ms),
    mail_system_id === null ? [] : readMembers(sql, customer_id, mail_system_id),
  ])
  return {
    ...known,
    reporters: reporters.map(({ customer_id: owner, ...reporter }) => ({
      ...reporter,
      is_customers: (owner ?? ownCustomerId) === customer_id,
    })),
    others: otherMonitors({ name: system_name ?? '', members }, { monitor_id, since_ms, now_ms }),
  }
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
