/** Keeps the cause of an open outage in step with how its tests fail now. This notifies nobody. */
import type { VoteView } from '../../core/evaluation/evidence.ts'
import { type Cause, clearestFailure, leadingFailures, publicCause } from '../../core/incidents/cause.ts'
import {
  causeChangesLoggedMax,
  failureKey,
  hasChanged,
  locationFailureKey,
} from '../../core/incidents/failure-change.ts'
import type { Key } from '../../store/db/batch.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { readTestEvidence } from '../../store/history/results.ts'
import { countCauseChanges, replaceCauses } from '../../store/incidents/cause-changes.ts'
import { readIncidents } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'
import { findCauses, testKeysOf } from './cause.ts'
import { announceIncidents } from './incident.ts'
import { type IncidentEvent, logIncidentEvents } from './incident-log.ts'

type Outage = Key & { monitor: ClaimedMonitor; votes: readonly VoteView[] }

const failing = (votes: readonly VoteView[]) => votes.filter(({ vote }) => vote === 'fail')

/** Returns how each location of a monitor fails, so that ingest can tell news from repetition. */
export async function followCauses(
  tx: Transaction,
  all: readonly Outage[],
): Promise<Map<ClaimedMonitor, string[]>> {
  const outages = all.filter(({ votes }) => failing(votes).length > 0)
  const stored = await readIncidents(tx.sql, outages)
  const votesBehind = ({ id }: Outage) => leadingFailures(stored.get(id)?.vantages ?? [])
  const testOf = await readTestEvidence(
    tx.sql,
    outages.flatMap((one) => testKeysOf(one.customer_id, [...failing(one.votes), ...votesBehind(one)])),
  )
  const testsOf = ({ customer_id }: Outage, votes: readonly VoteView[]) =>
    votes.flatMap(({ probe_id, test_id }) => {
      const test = testOf(customer_id, test_id ?? '')
      return test === undefined ? [] : { ...test, probe_id }
    })
  const changed = outages.filter((outage) => {
    const before = new Map(testsOf(outage, votesBehind(outage)).map((test) => [test.id, test]))
    const described = clearestFailure(votesBehind(outage), before)?.test
    const now = testsOf(outage, failing(outage.votes)).map(failureKey)
    return described !== undefined && hasChanged(failureKey(described), now, outage.monitor.rules.quorum)
  })
  if (changed.length > 0) {
    const explained = await findCauses(tx, changed)
    await replaceCauses(tx.sql, explained)
    await logCauseChanges(
      tx,
      explained.filter(({ id, cause }) => cause.text !== stored.get(id)?.cause.text),
    )
    await announceIncidents(tx, explained)
  }
  const keysOf = (outage: Outage) =>
    testsOf(outage, failing(outage.votes)).map((test) => locationFailureKey(test.probe_id, test))
  return new Map(outages.map((outage) => [outage.monitor, keysOf(outage)]))
}

export async function logCauseChanges(
  tx: Transaction,
  changes: readonly (Key & { monitor: ClaimedMonitor; cause: Cause })[],
): Promise<void> {
  const countOf = await countCauseChanges(tx.sql, changes)
  const events = changes.flatMap((incident): IncidentEvent[] => {
    const left = causeChangesLoggedMax - countOf(incident)
    const detail = { cause: publicCause(incident.cause), ...(left === 1 && { is_last: true }) }
    return left > 0 ? [{ incident, at_ms: incident.monitor.now_ms, type: 'cause_changed', detail }] : []
  })
  await logIncidentEvents(tx, events)
}
