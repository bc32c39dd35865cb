/** Builds the body of a batch from spooled records. Pure. */
import { isMailscoutError } from '../../common/errors.ts'
import type { ResultBatch } from '../../common/wire/documents.ts'
import {
  AttemptNote,
  LateReturn,
  Overdue,
  RouteTest,
  SelfCheck,
  TestResult,
} from '../../common/wire/results.ts'
import { checker } from '../../common/wire/schema.ts'
import type { SpooledRecord } from './spool.ts'

type SortedRecords = {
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
