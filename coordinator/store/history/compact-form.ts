/**
 * Splits a passing result into its shape, which repeats, and the values of a row of `compact_results`. The
 * view `unpacked_results` of migration 0059 is the inverse.
 */
import { hash } from 'node:crypto'
import { dayMs } from '../../../common/durations.ts'
import { storable } from '../../../common/storable.ts'
import type { ResultDetail, TestResult } from '../../../common/wire/results.ts'

export type AdmittedResult = TestResult & { customer_id: string }

export type Shape = {
  customer_id: string
  monitor_id: string
  week_until: number
  /** Hexadecimal. */
  digest: string
  id: number
  /** The other columns of `result_shapes` that the digest covers, as JSON. */
  fields: string
  words: string | null
}

export type Packed = { result: AdmittedResult; shape: Shape; values: ReturnType<typeof valuesOf> }

/**
 * The fields of `detail` that change only when the server or its setup does. Any other stays in the row, so
 * that it cannot cause a new shape for every test.
 */
const stableFields: ReadonlySet<string> = new Set<keyof ResultDetail>([
  'mx',
  'address',
  'port',
  'attempts',
  'via',
  'responder_version',
  'certificate',
  'other_certificates',
  'relay',
  'direction',
  'filed_as_junk',
  'clock_suspect',
  'login_delay_s',
])

const weekMs = 7 * dayMs
/** 1970 began on a Thursday, and weeks begin on Monday. */
const firstMondayMs = 4 * dayMs
/** With the limited range of weeks open to compact results, this keeps `ingested_ms` within its 24 days. */
export const idErrorMsMax = 2 * dayMs

/** Null if the result must be stored in full, as it is not a plain pass or would not read back exactly. */
export function pack(result: AdmittedResult, region: string): Packed | null {
  if (result.outcome !== 'ok' || result.job_id !== null || result.first_test_id !== null) return null
  if (result.detail.last_failed_attempt !== undefined) return null
  const idMs = Number.parseInt(result.id.slice(0, 8) + result.id.slice(9, 13), 16)
  if (Math.abs(idMs - result.started_at) > idErrorMsMax) return null
  // The database would accept unstorable text here, and fail only when it is read as JSON.
  if (storable(result.detail) !== result.detail) return null

  const { words, shared, own } = splitDetail(result.detail)
  const stageTimes = result.stages.map(({ ms }) => microseconds(ms))
  if (stageTimes.some(Number.isNaN)) return null
  const values = valuesOf(result, stageTimes, own)
  if (Object.values(values).some(Number.isNaN)) return null
  const weekUntil = firstMondayMs + (Math.floor((idMs - firstMondayMs) / weekMs) + 1) * weekMs
  return { result, shape: shapeOf(result, region, weekUntil, shared, words), values }
}

/** `clock_error_ms` is left out, because it has its own column. */
function splitDetail(detail: ResultDetail) {
  const shared: Record<string, unknown> = {}
  const own: Record<string, unknown> = {}
  for (const name of Object.keys(detail) as (keyof ResultDetail)[]) {
    if (stableFields.has(name)) shared[name] = detail[name]
    else if (name !== 'server_words' && name !== 'clock_error_ms') own[name] = detail[name]
  }
  const { server_words } = detail
  if (server_words === undefined) return { words: null, shared, own }
  // Only ASCII has the same character offsets in every database encoding.
  const isAscii = Buffer.byteLength(server_words) === server_words.length
  return isAscii
    ? { words: server_words, shared, own }
    : { words: null, shared, own: { ...own, server_words } }
}

function shapeOf(
  result: AdmittedResult,
  region: string,
  week_until: number,
  detail: object,
  words: string | null,
): Shape {
  const { customer_id, monitor_id, generation, cause, attempt, boot_id } = result
  const stage_names = result.stages.map(({ name }) => name)
  const fields = JSON.stringify({ region, generation, cause, attempt, boot_id, stage_names, detail })
  const hashed = `${customer_id} ${monitor_id} ${week_until} ${words === null} ${fields}`
  const digest = hash('sha256', hashed).slice(0, 32)
  const id = Number.parseInt(digest.slice(0, 8), 16) | 0
  return { customer_id, monitor_id, week_until, digest, id, fields, words }
}

/** A value that its column cannot hold exactly is NaN. */
function valuesOf(result: TestResult, stageTimes: number[], own: object) {
  const since = (at: number | null, fromMs: number, bits: number) =>
    at === null ? null : signed(at - fromMs, bits)
  const { started_at, finished_at, rtt_ms } = result
  const started_uptime_us = microseconds(result.started_uptime_ms)
  const uptimeUs = microseconds(result.finished_uptime_ms) - started_uptime_us
  // A probe computes `finished_at` from its uptime, so that field needs no column.
  const endsAlike = uptimeUs >= 0 && finished_at === started_at + Math.round(uptimeUs / 1000)
  const ownJson = JSON.stringify(own)
  return {
    started_uptime_us,
    clock_error_ms: result.detail.clock_error_ms ?? null,
    rtt_us: rtt_ms === null ? null : signed(microseconds(rtt_ms), 32),
    uptime_us: endsAlike ? signed(uptimeUs, 32) : Number.NaN,
    sent_ms: since(result.sent_at, started_at, 16),
    stamp_ms: since(result.stamp_at, started_at, 32),
    slot_ms: since(result.slot_at, started_at, 16),
    returned_ms: since(result.returned_at, finished_at, 16),
    stage_times: leb128(stageTimes),
    own_detail: ownJson === '{}' ? '' : ownJson,
  }
}

function microseconds(ms: number): number {
  const us = Math.round(ms * 1000)
  return us >= 0 && us / 1000 === ms ? us : Number.NaN
}

const signed = (value: number, bits: number): number =>
  Number.isInteger(value) && Math.abs(value) < 2 ** (bits - 1) ? value : Number.NaN

/** Returns hex. Uses division, because the numbers may exceed the 32 bits of a shift. */
function leb128(numbers: number[]): string {
  const bytes: number[] = []
  for (let rest of numbers) {
    for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128))
    bytes.push(rest)
  }
  return Buffer.from(bytes).toString('hex')
}

/** Encodes the difference for `words_change`, in hex. Usually only a queue id or a time differs. */
export function changeOfText(stored: string | null, text: string | null): string {
  if (stored === null || text === null || stored === text) return ''
  const shorter = Math.min(stored.length, text.length)
  let head = 0
  let tail = 0
  while (head < Math.min(shorter, 255) && stored[head] === text[head]) head++
  while (tail < Math.min(shorter - head, 255) && stored.at(-1 - tail) === text.at(-1 - tail)) tail++
  const between = Buffer.from(text.slice(head, text.length - tail))
  return Buffer.from([head, tail, ...between]).toString('hex')
}
