/**
 * Ingests a batch of results. It is acknowledged only after the commit.
 *
 *   signed batch ─► admit ─► insert (each once) ─► health evidence ─► mark for evaluation ─► commit
 *   ─► what the other features need (after-ingest.ts) ─► ack
 */

import { domainOf } from '../../../common/mail/headers.ts'
import { isPossibleFailure } from '../../../common/outcomes.ts'
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { SelfCheck, TestResult } from '../../../common/wire/results.ts'
import { isRequestedFailure } from '../../core/evaluation/expected-failures.ts'
import { repeatsFailure } from '../../core/evaluation/long-outage.ts'
import { isDelayedResult } from '../../core/evaluation/past-outage.ts'
import { mailSystemOfHost } from '../../core/evaluation/self-checks/witnesses.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import { estimateOffsetMs } from '../../core/fleet/probe-clock.ts'
import { locationFailureKey } from '../../core/incidents/failure-change.ts'
import {
  admitResult,
  type BatchSender,
  type Rejection,
  type ServicePort,
} from '../../core/ingest/admission.ts'
import { announce } from '../../store/db/announce.ts'
import { preferIndexes } from '../../store/db/batch.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { markForEvaluation } from '../../store/evaluation/evaluation-queue.ts'
import { recordFailures } from '../../store/fleet/probe-failures.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import { insertResults } from '../../store/history/insert-results.ts'
import { shortenLostTime } from '../../store/history/lost-time.ts'
import {
  type Answered,
  findGivenJobs,
  findHoldings,
  findMonitorOwners,
  type HealthEvidence,
  insertLateReturns,
  insertOverdues,
  insertSelfChecks,
  recordGreetings,
  recordHealthEvidence,
} from '../../store/ingest/ingest.ts'
import type { DatabaseContext } from '../context.ts'
import { afterIngest } from './after-ingest.ts'

type Admitted = AdmittedResult & {
  target_domain: string | null
  port: ServicePort
  /** A failure that was reported late (core/evaluation/past-outage.ts). */
  isDelayedFailure: boolean
  /** The probe is not assigned to the monitor, and was asked whether it could be (core/fleet/handover.ts). */
  isTrial: boolean
}

/**
 * Estimates the probe's clock offset if the probe did not report one, so that evaluation, slots and delivery
 * times all use the same value. Unlike an NTP reading, an estimate has no `clock_error_ms`.
 */
export async function withClockKnown(sql: Sql, batch: ResultBatch, sealedAtMs: number): Promise<ResultBatch> {
  const { health, results } = batch
  const isKnown =
    health.clock_offset_ms !== null && results.every((result) => result.clock_offset_ms !== null)
  if (isKnown) return batch
  const clock_offset_ms =
    health.clock_offset_ms ?? estimateOffsetMs({ sealedAtMs, receivedAtMs: await databaseNowMs(sql) })
  return {
    ...batch,
    health: { ...health, clock_offset_ms },
    results: results.map((result) =>
      result.clock_offset_ms === null ? estimated(result, clock_offset_ms) : result,
    ),
  }
}

function estimated(result: TestResult, clock_offset_ms: number | null): TestResult {
  const { clock_error_ms: _, ...detail } = result.detail
  return { ...result, clock_offset_ms, detail }
}

const withMailSystem = (result: Admitted) => ({
  ...result,
  mail_system:
    result.target_domain === null ? null : mailSystemOfHost(result.target_domain, result.detail.mx),
})

/** Commits the batch and returns the rejected records. All others are durable when it resolves. */
export async function ingestBatch(
  context: DatabaseContext,
  probe: BatchSender,
  batch: ResultBatch,
): Promise<Rejection[]> {
  const { system } = context.database
  context.precedence?.noteBatch(batch.results.length)
  const refused: Rejection[] = []
  const admitted: Admitted[] = []
  const { lates, overdues, attempts } = await system.begin(async (sql) => {
    admitted.push(...(await admitResults(sql, probe, batch.results, refused)))
    // Pipelined to save network round trips. The database still runs them in order.
    const [told, notes, proved] = await Promise.all([
      insertResults(sql, probe, admitted),
      writeNotes(sql, probe, batch, refused),
      storeHealthEvidence(sql, probe, admitted, batch),
    ])
    const failures = admitted.filter(({ outcome }) => isPossibleFailure(outcome))
    // After the statements above, so that rows are always locked in the same order.
    await recordFailures(sql, probe.id, failures.filter(({ isTrial }) => !isTrial).map(withMailSystem))
    // Correct for the clock offset, as votes do. If the clock is ahead, the other locations' tests from that
    // time would otherwise be missed.
    const late = failures
      .filter((failure) => failure.isDelayedFailure)
      .map(({ monitor_id, started_at, clock_offset_ms }) => ({
        monitor_id,
        started_at: started_at + (clock_offset_ms ?? 0),
      }))
    const troubled = [...admitted.filter((result) => result.outcome !== 'ok'), ...notes.overdues]
    const marked = await markForEvaluation(sql, {
      probeId: probe.id,
      told,
      troubled,
      changed: admitted.filter((result) => !repeatsFailure(result)),
      failures: failures.map(({ monitor_id, outcome, detail }) => ({
        monitor_id,
        key: locationFailureKey(probe.id, { outcome, detail }),
      })),
      unexpected: [...admitted.filter((result) => !isRequestedFailure(result)), ...notes.overdues],
      returned: notes.returned,
      late,
      proved,
    })
    await shortenLostTime(sql, probe.id, spooledStartsMs(admitted, context.runtime.wallMs()))
    if (marked > 0) await announce(sql, 'judge')
    return notes
  })
  const routes = (batch.routes ?? []).map((test) => ({
    ...test,
    clock_offset_ms: test.clock_offset_ms ?? batch.health.clock_offset_ms,
  }))
  refused.push(
    ...(await afterIngest(context, probe, { results: admitted, lates, overdues, attempts, routes })),
  )
  for (const refusal of refused) context.logger.warn({ probe: probe.id, ...refusal }, 'a record was rejected')
  return refused
}

async function admitResults(
  sql: Sql,
  probe: BatchSender,
  results: TestResult[],
  refused: Rejection[],
): Promise<Admitted[]> {
  if (results.length === 0) return []
  const [, holdings, jobs, nowMs] = await Promise.all([
    preferIndexes(sql),
    findHoldings(sql, probe.id, unique(results.map((result) => result.monitor_id))),
    findGivenJobs(sql, probe.id, unique(results.flatMap((result) => result.job_id ?? []))),
    databaseNowMs(sql),
  ])
  const holdingsOf = Map.groupBy(holdings, (holding) => holding.monitor_id)
  const admitted: Admitted[] = []
  for (const result of results) {
    const admission = admitResult(result, holdingsOf.get(result.monitor_id) ?? [], jobs, nowMs)
    if ('code' in admission) refused.push({ id: result.id, ...admission })
    else {
      const port = result.detail.port ?? admission.port
      const isTrial =
        jobs.get(result.job_id ?? '')?.cause === 'test_now' &&
        !holdingsOf.get(result.monitor_id)?.some(({ last_slot }) => last_slot === null)
      admitted.push({ ...result, ...admission, port, isTrial, isDelayedFailure: isAboutPast(result, nowMs) })
    }
  }
  return admitted
}

/** A restore takes longer than this, so a fresher result did not wait for one, and costs no statement. */
const spooledMsMin = 10_000

const spooledStartsMs = (results: readonly TestResult[], nowMs: number): number[] =>
  results
    .filter(({ finished_at, clock_offset_ms }) => nowMs - finished_at - (clock_offset_ms ?? 0) > spooledMsMin)
    .map(({ started_at, clock_offset_ms }) => started_at + (clock_offset_ms ?? 0))

const isAboutPast = ({ outcome, finished_at, clock_offset_ms }: TestResult, nowMs: number): boolean =>
  isPossibleFailure(outcome) && isDelayedResult(finished_at + (clock_offset_ms ?? 0), nowMs)

/** Stores late replies and overdue messages. `returned`: the replies that are new. */
async function writeNotes(sql: Sql, probe: BatchSender, batch: ResultBatch, refused: Rejection[]) {
  const { attempts = [] } = batch
  const monitorIds = unique([...batch.lates, ...batch.overdues, ...attempts].map((note) => note.monitor_id))
  const owners = await findMonitorOwners(sql, probe.id, monitorIds)
  const owned = <T extends { monitor_id: string; test_id: string }>(notes: T[]) =>
    notes.flatMap((note) => {
      const customer_id = owners.get(note.monitor_id)
      if (customer_id !== undefined) return { ...note, customer_id }
      refused.push({
        id: note.test_id,
        code: 'RESULT_FOREIGN',
        detail: 'That monitor was never assigned to this probe',
      })
      return []
    })
  const lates = owned(batch.lates)
  const returned = await insertLateReturns(sql, probe.id, lates)
  const overdues = owned(batch.overdues)
  await insertOverdues(sql, probe.id, overdues)
  return { overdues, lates, returned, attempts: owned(attempts) }
}

/**
 * Stores verified replies as evidence that the probe is healthy when other tests fail. Only the newest and
 * strongest are kept. Returns true if this may settle votes that are waiting for such evidence.
 */
async function storeHealthEvidence(
  sql: Sql,
  probe: BatchSender,
  admitted: Admitted[],
  batch: ResultBatch,
): Promise<boolean> {
  const proofs = [
    ...admitted
      .filter(({ port }) => port === null)
      .flatMap((result) => healthEvidenceOf(result, result.target_domain, false)),
    ...batch.controls.flatMap((selfCheck) =>
      healthEvidenceOf(selfCheck, domainOf(selfCheck.reference), true),
    ),
  ]
  // A reply from before a reboot says nothing about tests after it.
  const ofThisBoot = proofs.filter(({ boot_id }) => boot_id === batch.boot_id)
  const newest = ofThisBoot.toSorted((a, b) => b.started_uptime_ms - a.started_uptime_ms)
  const strongest = [newest, newest.filter(({ reached }) => reached?.includes('verified_tls'))].flatMap(
    ofTwoDomains,
  )
  await recordHealthEvidence(sql, probe.id, [...new Set(strongest)])
  const greetings = greetingsIn(admitted, batch.boot_id)
  await recordGreetings(sql, probe.id, greetings)
  // After the health evidence, because a lost self-check is stored with the replies that arrived at that
  // time.
  await insertSelfChecks(sql, probe.id, batch.controls)
  return (
    newest.length > 0 ||
    greetings.length > 0 ||
    batch.controls.some(({ reached }) => reached?.includes('ehlo'))
  )
}

/**
 * For each port, the newest check that a service answered and the newest one from another mail system,
 * regardless of their outcome.
 */
function greetingsIn(admitted: Admitted[], bootId: string): Answered[] {
  const ofServices = admitted.filter(({ port }) => port !== null)
  const answered = ofServices.flatMap(({ port, target_domain, reached = [], ...test }) =>
    port !== null && target_domain !== null && reached.includes('ehlo') && test.boot_id === bootId
      ? [{ ...test, port, domain: target_domain, reached }]
      : [],
  )
  const newest = answered.toSorted((a, b) => b.started_uptime_ms - a.started_uptime_ms)
  return [...Map.groupBy(newest, ({ port }) => port).values()].flatMap(ofTwoDomains)
}

/** The health evidence from a test of this domain. Empty if no reply arrived or the domain is unknown. */
function healthEvidenceOf(
  test: Admitted | SelfCheck,
  domain: string | null,
  control: boolean,
): HealthEvidence[] {
  const { outcome, started_at, returned_at, boot_id, started_uptime_ms, reached = null } = test
  if (!isPass(outcome) || returned_at === null || domain === null) return []
  return [{ domain, started_at, returned_at, control, boot_id, started_uptime_ms, reached }]
}

/**
 * The newest entry and the newest from another domain, so that for any target at least one comes from a
 * different mail system.
 */
const ofTwoDomains = <T extends { domain: string }>([first, ...others]: T[]): T[] =>
  first === undefined ? [] : [first, ...others.filter(({ domain }) => domain !== first.domain).slice(0, 1)]

const unique = (values: string[]): string[] => [...new Set(values)]
