/** Builds the body of a batch from spooled records. Pure. */
import { isMailscoutError } from '../../common/errors.ts'
import { type Capabilities, type Capability, capabilities } from '../../common/wire/capabilities.ts'
import type { ResultBatch } from '../../common/wire/documents.ts'
import { knowsFieldsOf02 } from '../../common/wire/knows.ts'
import {
  AttemptNote,
  type Health,
  LateReturn,
  Overdue,
  type ResultDetail,
  RouteTest,
  SelfCheck,
  TestResult,
} from '../../common/wire/results.ts'
import { checker } from '../../common/wire/schema.ts'
import type { SpooledRecord } from './spool.ts'

export type SortedRecords = {
  body: Pick<ResultBatch, 'results' | 'overdues' | 'lates' | 'controls' | 'routes' | 'attempts'>
  /** The sequence numbers of the records in `body`. */
  seqs: number[]
  malformed: { seq: number; id: string; why: string }[]
}

const checkResult = checker(TestResult, 'RESULT_MALFORMED')
const checkOverdue = checker(Overdue, 'RESULT_MALFORMED')
const checkAttempt = checker(AttemptNote, 'RESULT_MALFORMED')
const checkLate = checker(LateReturn, 'RESULT_MALFORMED')
const checkControl = checker(SelfCheck, 'RESULT_MALFORMED')
const checkRoute = checker(RouteTest, 'RESULT_MALFORMED')

/** Validates every record, because a single malformed one would get its whole batch rejected. */
export function sortRecords(records: readonly SpooledRecord[]): SortedRecords {
  const body: SortedRecords['body'] = { results: [], overdues: [], lates: [], controls: [] }
  const seqs: number[] = []
  const malformed: SortedRecords['malformed'] = []
  for (const record of records) {
    try {
      add(body, record)
      seqs.push(record.seq)
    } catch (error) {
      if (!isMailscoutError(error)) throw error
      malformed.push({ seq: record.seq, id: record.id, why: error.message })
    }
  }
  return { body, seqs, malformed }
}

/** The coordinator at the other end of a session. */
export type Receiver = { version: string | undefined; capabilities: Capabilities }

/** Omits the fields that this coordinator does not know, because it would reject the whole batch. */
export function understoodBy(
  { version, capabilities }: Receiver,
  { attempts, ...body }: SortedRecords['body'],
): SortedRecords['body'] {
  const known = knowsFieldsOf02(version) ? body : asOf01(body)
  // During a rolling upgrade, an older coordinator may receive the result of a newer one's plan.
  const withCause = (result: TestResult): TestResult =>
    result.cause !== 'follow_up' || capabilities.includes('follow_ups')
      ? result
      : { ...result, cause: result.job_id === null ? 'open' : 'job' }
  const withKnownFailure = ({ failure, ...note }: AttemptNote): AttemptNote => ({
    ...note,
    failure: failure && withDetailFor(capabilities, failure),
  })
  return {
    ...known,
    ...(attempts && capabilities.includes('attempts') && { attempts: attempts.map(withKnownFailure) }),
    results: known.results.map((result) => withDetailFor(capabilities, withCause(result))),
    ...(known.routes && { routes: known.routes.map((test) => withDetailFor(capabilities, test)) }),
  }
}

const detailOfCapability: Partial<Record<Capability, readonly (keyof ResultDetail)[]>> = {
  login_backoff: ['login_skipped', 'login_delay_s'],
  abilities: ['relay', 'direction'],
  deliverability: ['hops'],
  follow_ups: ['short_timeout_s'],
  service_routes: ['key_type'],
  control_lookup: ['network_ok'],
  peer_checks: ['peer_check'],
  mx_answer: ['mx_answer'],
  more_evidence: ['preferred_mx', 'mx_accepts', 'dsn_host', 'dsn_recipient'],
  reason_codes: ['reason_code', 'relay_per_hour'],
  attempt_times: ['last_failed_attempt', 'other_failed_attempt'],
}

const healthOfCapability: Partial<Record<Capability, readonly (keyof Health)[]>> = {
  abilities: ['abilities'],
  deliverability: ['sending'],
  network: ['network'],
  central_mail: ['mail'],
  address_change: ['address'],
  relay_cap: ['relay_per_hour'],
  inbox_source: ['inbox_source'],
  forwards: ['forward_mailbox_problem'],
  peer_checks: ['peer_checks'],
  impairments: ['storage_problem', 'traffic', 'return_domain_missing_s'],
}

function withKnownFields<T extends object>(
  shared: Capabilities,
  fieldsOf: Partial<Record<Capability, readonly (keyof T)[]>>,
  value: T,
): T {
  const unknown = capabilities.flatMap((name) => (shared.includes(name) ? [] : (fieldsOf[name] ?? [])))
  if (unknown.length === 0) return value
  const known = { ...value }
  for (const name of unknown) delete known[name]
  return known
}

export const withDetailFor = <T extends { detail: ResultDetail }>(shared: Capabilities, report: T): T => ({
  ...report,
  detail: withKnownFields(shared, detailOfCapability, report.detail),
})

export const healthFor = ({ capabilities }: Receiver, health: Health): Health =>
  withKnownFields(capabilities, healthOfCapability, health)

const asOf01 = ({ results, controls, routes, ...body }: SortedRecords['body']): SortedRecords['body'] => ({
  ...body,
  results: results.map(({ reached: _, ...result }) => withKnownDetail(result)),
  controls: controls.map(({ reached: _, ...test }) => test),
  ...(routes === undefined ? {} : { routes: routes.map(withKnownDetail) }),
})

function withKnownDetail<T extends { detail: ResultDetail }>(test: T): T {
  const { filed_as_junk: _, certificate: __, mailbox_wait_ms: ___, ...detail } = test.detail
  return { ...test, detail }
}

function add(body: SortedRecords['body'], record: SpooledRecord): void {
  const value: unknown = JSON.parse(record.json)
  switch (record.kind) {
    case 'result':
      body.results.push(checkResult(value))
      return
    case 'overdue':
      body.overdues.push(checkOverdue(value))
      return
    case 'attempt':
      body.attempts = [...(body.attempts ?? []), checkAttempt(value)]
      return
    case 'late':
      body.lates.push(checkLate(value))
      return
    case 'control':
      body.controls.push(checkControl(value))
      return
    case 'route':
      body.routes = [...(body.routes ?? []), checkRoute(value)]
      return
  }
}
