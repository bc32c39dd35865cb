import type { VoteView } from '../../core/evaluation/evidence.ts'
import { legRunOf, readLegs, windowMs } from '../../core/history/legs.ts'
import {
  type Cause,
  clearestFailure,
  describeCause,
  lacksQuorum,
  leadingFailures,
  withMissingVotes,
} from '../../core/incidents/cause.ts'
import { type Delay, delayOf } from '../../core/incidents/delay.ts'
import { type CauseEvidence, explainCause, otherMonitors } from '../../core/incidents/explain.ts'
import { ownCustomerId } from '../../core/operations/built-in.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { listStampedTests } from '../../store/history/legs.ts'
import { type DatedEvidence, readTestEvidence } from '../../store/history/results.ts'
import { readIncidents } from '../../store/incidents/incident-log.ts'
import { readMembers } from '../../store/incidents/mail-systems.ts'
import { readProbeNames } from '../../store/incidents/probe-names.ts'
import { readReporters } from '../../store/incidents/reported-tests.ts'
import { readLastPasses } from '../../store/incidents/servers.ts'
import type { Transaction } from '../context.ts'

type Voted = { monitor: ClaimedMonitor; votes: readonly VoteView[] }
type Tests = ReadonlyMap<string, DatedEvidence>

/**
 * Adds to each the failure that most locations report, with its diagnosis, and the `tests` of all votes by
 * id. `before`: the cause of the incident that these votes have opened.
 */
export async function findCauses<T extends Voted & { before?: Cause | undefined }>(
  tx: Transaction,
  all: readonly T[],
): Promise<(T & { cause: Cause; tests: Tests })[]> {
  const failed = (await withTests(tx, all)).map((voted) => {
    const { customer_id, monitor_id, now_ms } = voted.monitor
    const failures = leadingFailures(voted.votes)
    const startsMs = failures.flatMap(({ test_id }) => voted.tests.get(test_id ?? '')?.started_ms ?? [])
    const since_ms = startsMs.length === 0 ? now_ms : Math.min(...startsMs)
    return { voted, failures, customer_id, monitor_id, since_ms }
  })
  const sending = failed.filter(({ voted, failures }) => voted.monitor.port === null && failures.length > 0)
  const viaBackup = sending.filter(({ voted }) =>
    [...voted.tests.values()].some(({ detail }) => detail.preferred_mx),
  )
  const isUnconfirmed = ({ votes, monitor }: Voted) => lacksQuorum(votes, monitor.rules.quorum)
  const probeIds = all.filter(isUnconfirmed).flatMap(({ votes }) => votes.map(({ probe_id }) => probe_id))
  const [names, reportersOf, lastPassOf, membersOf] = await Promise.all([
    readProbeNames(tx.sql, probeIds),
    readReporters(tx.sql, sending),
    readLastPasses(tx.sql, viaBackup),
    readMembers(
      tx.sql,
      sending.flatMap(({ voted }) => voted.monitor.mail_system_id ?? []),
    ),
  ])
  return failed.map((outage) => {
    const { voted, failures, customer_id, monitor_id, since_ms } = outage
    const { monitor, votes, tests, before } = voted
    const { kind, target, port, now_ms, mail_system_id, system_name } = monitor
    const passing = new Set(votes.flatMap(({ vote, region }) => (vote === 'pass' ? [region] : [])))
    const described = describeCause(failures, tests, monitor.rules.timeout_s, [...passing])
    const plain = isUnconfirmed(voted) ? withMissingVotes(described, votes, names) : described
    const { vote, test, failure } = clearestFailure(failures, tests) ?? {}
    if (!vote || !test || !failure) return { ...voted, cause: plain }
    const members = port === null && mail_system_id !== null ? membersOf(mail_system_id) : []
    const surroundings: CauseEvidence = {
      monitor: { kind, target },
      since_ms,
      now_ms,
      reporters: reportersOf(outage).map(({ customer_id: owner, ...reporter }) => ({
        ...reporter,
        is_customers: (owner ?? ownCustomerId) === customer_id,
      })),
      last_passed_mx: lastPassOf(outage)[0]?.mx,
      others: otherMonitors({ name: system_name ?? '', members }, { monitor_id, since_ms, now_ms }),
    }
    const failedTest = { id: vote.test_id, outcome: test.outcome, place: failure.stage, detail: test.detail }
    return { ...voted, cause: explainCause(plain, failedTest, surroundings, before) }
  })
}

/** `findCauses` for stored incidents. Without `votes`, those that opened the incident apply. */
export async function reviseCauses<T extends Partial<Voted> & { monitor: ClaimedMonitor; id: string }>(
  tx: Transaction,
  changes: readonly T[],
) {
  const stored = await readIncidents(
    tx.sql,
    changes.map(({ monitor, id }) => ({ customer_id: monitor.customer_id, id })),
  )
  return await findCauses(
    tx,
    changes.map((change) => ({
      ...change,
      votes: change.votes ?? stored.get(change.id)?.vantages ?? [],
      before: stored.get(change.id)?.cause,
    })),
  )
}

export const testKeysOf = (customer_id: string, votes: readonly VoteView[]) =>
  votes.flatMap(({ test_id: id }) => (id === null ? [] : { customer_id, id }))

/** Delivery and return times are computed only if a reply arrived late, because nothing else needs them. */
async function withTests<T extends Voted>({ sql }: Transaction, all: readonly T[]) {
  const testOf = await readTestEvidence(
    sql,
    all.flatMap(({ monitor, votes }) => testKeysOf(monitor.customer_id, votes)),
  )
  const complete = async (voted: T): Promise<T & { tests: Tests }> => {
    const { customer_id, monitor_id, now_ms } = voted.monitor
    const found = testKeysOf(customer_id, voted.votes).flatMap(({ id }) => testOf(customer_id, id) ?? [])
    const stamped = found.some(({ late }) => late !== null)
      ? await listStampedTests(sql, { customer_id, id: monitor_id }, now_ms - windowMs)
      : null
    const legs = stamped && readLegs(stamped.map(legRunOf), now_ms).legs
    const withLegs = (test: DatedEvidence): DatedEvidence =>
      test.late === null ? test : { ...test, late: { ...test.late, legs: legs?.get(test.id) ?? null } }
    return { ...voted, tests: new Map(found.map((test) => [test.id, withLegs(test)])) }
  }
  return await Promise.all(all.map(complete))
}

/** `opening` and `votes`: the votes that opened and that end an incident. */
type Ended = { customer_id: string; opening: readonly VoteView[]; votes: readonly VoteView[] }

export async function findDelays(
  { sql }: Transaction,
  all: readonly Ended[],
): Promise<(ended: Ended) => Delay | null> {
  const overdueOf = ({ customer_id, opening }: Ended) =>
    testKeysOf(
      customer_id,
      opening.filter(({ outcome }) => outcome === 'timeout'),
    )
  const passesOf = ({ customer_id, votes }: Ended) =>
    testKeysOf(
      customer_id,
      votes.filter(({ vote }) => vote === 'pass'),
    )
  const delayed = all.filter((ended) => overdueOf(ended).length > 0)
  const testOf = await readTestEvidence(sql, [...delayed.flatMap(overdueOf), ...delayed.flatMap(passesOf)])
  const testsOf = (keys: ReturnType<typeof testKeysOf>) =>
    keys.flatMap(({ customer_id, id }) => testOf(customer_id, id) ?? [])
  return (ended) =>
    delayed.includes(ended) ? delayOf(testsOf(overdueOf(ended)), testsOf(passesOf(ended))) : null
}
