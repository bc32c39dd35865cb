/**
 * A batch of results: admit, write, mark for judging, commit, and only then acknowledge.
 *
 *   signed batch ─► admit ─► insert (each once) ─► proofs of health ─► mark ─► commit ─► ack
 */

import { domainOf } from '../../../common/mail/headers.ts'
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { SelfCheck, TestResult } from '../../../common/wire/results.ts'
import { mailSystemOf } from '../../core/evaluation/contradiction.ts'
import { isLateNews } from '../../core/evaluation/past-outage.ts'
import { isPass, mayFail } from '../../core/evaluation/verdict.ts'
import { admit, type Refusal, type ReportingProbe, type ServicePort } from '../../core/fleet/admission.ts'
import { estimateLackMs } from '../../core/fleet/probe-clock.ts'
import { suggestsWarning } from '../../core/warnings/kinds.ts'
import { announce, announceResults } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { recordFailures } from '../../store/fleet/fleet.ts'
import {
  type Answered,
  findGivenJobs,
  findHoldings,
  findMonitorOwners,
  type HealthEvidence,
  insertLateReturns,
  insertOverdues,
  insertSelfChecks,
  markForEvaluation,
  recordGreetings,
  recordHealthEvidence,
} from '../../store/fleet/ingest.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import { insertResults } from '../../store/history/insert-results.ts'
import { requestReviews } from '../../store/warnings/reviews.ts'
import type { DatabaseContext } from '../context.ts'
import { noteJunkReturns } from '../monitors/junk-returns.ts'
import { ingestRouteTests } from '../monitors/route-tests.ts'
import { noteRelayCaps } from './relay-caps.ts'

/** `isLateNews`: a failure that was reported late (core/evaluation/past-outage.ts). */
type Admitted = AdmittedResult & {
  target_domain: string | null
  port: ServicePort
  isLateNews: boolean
}

/**
 * Fills in the error of the probe's clock if the probe did not know it. Judging, slots and legs then all
 * use the same figure. An estimate has no `clock_error_ms`, which tells it from a reading of NTP.
 */
export async function withClockKnown(sql: Sql, batch: ResultBatch, sealedAtMs: number): Promise<ResultBatch> {
  const { health, results } = batch
  const isKnown =
    health.clock_offset_ms !== null && results.every((result) => result.clock_offset_ms !== null)
  if (isKnown) return batch
  const clock_offset_ms =
    health.clock_offset_ms ?? estimateLackMs({ sealedAtMs, receivedAtMs: await databaseNowMs(sql) })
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
  mail_system: result.target_domain === null ? null : mailSystemOf(result.target_domain, result.detail.mx),
})

/** Commits the batch, and returns the records that were refused. All others are durable when it resolves. */
export async function ingestBatch(
  context: DatabaseContext,
  probe: ReportingProbe,
  batch: ResultBatch,
): Promise<Refusal[]> {
  const { system } = context.database
  const refused: Refusal[] = []
  const admitted: Admitted[] = []
  await system.begin(async (sql) => {
    admitted.push(...(await admitResults(sql, probe, batch.results, refused)))
    // Sent together, though the database runs them one by one: that saves waiting for the network.
    const [told, notes, proved] = await Promise.all([
      insertResults(sql, probe, admitted),
      writeNotes(sql, probe, batch, refused),
      prove(sql, probe, admitted, batch),
    ])
    const failures = admitted.filter(({ outcome }) => mayFail(outcome))
    // After the others, so that rows are always locked in the same order.
    await recordFailures(sql, probe.id, failures.map(withMailSystem))
    // Put right as for the votes. By a clock that is ahead, the other vantages' tests of that time would be
    // missed.
    const late = failures
      .filter((failure) => failure.isLateNews)
      .map(({ monitor_id, started_at, clock_offset_ms }) => ({
        monitor_id,
        started_at: started_at + (clock_offset_ms ?? 0),
      }))
    const troubled = [...admitted.filter((result) => result.outcome !== 'ok'), ...notes.overdues]
    const marked = await markForEvaluation(sql, {
      probeId: probe.id,
      told,
      troubled,
      returned: notes.returned,
      late,
      proved,
    })
    if (marked > 0) await announce(sql, 'judge')
  })
  // Outside the transaction, because commits that notify wait for each other. If this fails, the probe
  // sends the batch again, and the dashboards are told then.
  await announceResults(system, admitted)
  const ofPresentTarget = admitted.filter(({ target_domain }) => target_domain !== null)
  await noteJunkReturns(context, probe, ofPresentTarget)
  await noteRelayCaps(context, probe.id, admitted)
  // After the junk returns, which the review reads.
  const suspected = ofPresentTarget.filter((result) =>
    suggestsWarning(result, result.finished_at + (result.clock_offset_ms ?? 0)),
  )
  await requestReviews(system, { ifOpen: ofPresentTarget.map(({ monitor_id }) => monitor_id), suspected })
  refused.push(...(await ingestRouteTests(context, probe, batch)))
  for (const refusal of refused) context.logger.warn({ probe: probe.id, ...refusal }, 'a record was rejected')
  return refused
}

async function admitResults(
  sql: Sql,
  probe: ReportingProbe,
  results: TestResult[],
  refused: Refusal[],
): Promise<Admitted[]> {
  if (results.length === 0) return []
  const [holdings, jobs, nowMs] = await Promise.all([
    findHoldings(sql, probe.id, unique(results.map((result) => result.monitor_id))),
    findGivenJobs(sql, probe.id, unique(results.flatMap((result) => result.job_id ?? []))),
    databaseNowMs(sql),
  ])
  const holdingsOf = Map.groupBy(holdings, (holding) => holding.monitor_id)
  const admitted: Admitted[] = []
  for (const result of results) {
    const admission = admit(result, holdingsOf.get(result.monitor_id) ?? [], jobs, nowMs)
    if ('code' in admission) refused.push({ id: result.id, ...admission })
    else {
      const port = result.detail.port ?? admission.port
      admitted.push({ ...result, ...admission, port, isLateNews: isAboutPast(result, nowMs) })
    }
  }
  return admitted
}

const isAboutPast = ({ outcome, finished_at, clock_offset_ms }: TestResult, nowMs: number): boolean =>
  mayFail(outcome) && isLateNews(finished_at + (clock_offset_ms ?? 0), nowMs)

/** Writes late returns and overdue mails. Returns the overdue ones, and the late returns that are new. */
async function writeNotes(sql: Sql, probe: ReportingProbe, batch: ResultBatch, refused: Refusal[]) {
  const monitorIds = unique([...batch.lates, ...batch.overdues].map((note) => note.monitor_id))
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
  const returned = await insertLateReturns(sql, probe.id, owned(batch.lates))
  const overdues = owned(batch.overdues)
  await insertOverdues(sql, probe.id, overdues)
  return { overdues, returned }
}

/**
 * Stores verified returns, which prove the probe's health when mail fails elsewhere. The newest that prove
 * the most are enough. True if this may settle votes that wait for a proof.
 */
async function prove(
  sql: Sql,
  probe: ReportingProbe,
  admitted: Admitted[],
  batch: ResultBatch,
): Promise<boolean> {
  const proofs = [
    ...admitted
      .filter(({ port }) => port === null)
      .flatMap((result) => proofOf(result, result.target_domain, false)),
    ...batch.controls.flatMap((selfCheck) => proofOf(selfCheck, domainOf(selfCheck.reference), true)),
  ]
  // A return from before a reboot cannot vouch for tests after it.
  const ofThisBoot = proofs.filter(({ boot_id }) => boot_id === batch.boot_id)
  const newest = ofThisBoot.toSorted((a, b) => b.started_uptime_ms - a.started_uptime_ms)
  const telling = [newest, newest.filter(({ reached }) => reached?.includes('verified_tls'))].flatMap(
    ofTwoDomains,
  )
  await recordHealthEvidence(sql, probe.id, [...new Set(telling)])
  const greetings = greetingsIn(admitted, batch.boot_id)
  await recordGreetings(sql, probe.id, greetings)
  // After the proofs, because a lost trip is stored with what came back at that time.
  await insertSelfChecks(sql, probe.id, batch.controls)
  return (
    newest.length > 0 ||
    greetings.length > 0 ||
    batch.controls.some(({ reached }) => reached?.includes('ehlo'))
  )
}

/**
 * The newest answer of a service for each port, and the newest of another mail system, however the check
 * ended.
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

/**
 * What a mail that came back from this domain proves; nothing if it did not, or if the domain is not known.
 */
function proofOf(test: Admitted | SelfCheck, domain: string | null, control: boolean): HealthEvidence[] {
  const { outcome, started_at, returned_at, boot_id, started_uptime_ms, reached = null } = test
  if (!isPass(outcome) || returned_at === null || domain === null) return []
  return [{ domain, started_at, returned_at, control, boot_id, started_uptime_ms, reached }]
}

/**
 * The newest, and the newest of another domain: for any target, at least one of them is of another mail
 * system.
 */
const ofTwoDomains = <T extends { domain: string }>([first, ...others]: T[]): T[] =>
  first === undefined ? [] : [first, ...others.filter(({ domain }) => domain !== first.domain).slice(0, 1)]

const unique = (values: string[]): string[] => [...new Set(values)]
