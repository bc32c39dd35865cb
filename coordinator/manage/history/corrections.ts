/** An operator marks a past incident, or a period of failures without one, as an outage or as none. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { NewCorrection } from '../../contract/history/corrections.ts'
import { insertAudit } from '../../store/access/audit-log.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  type CorrectionRow,
  correctionsDuring,
  deleteCorrection,
  findCorrection,
  findCorrections,
  insertCorrection,
  lockCorrections,
  readLostMail,
  type StoredCorrection,
} from '../../store/history/corrections.ts'
import { readBriefFailures } from '../../store/history/past.ts'
import { findIncident } from '../../store/incidents/incidents.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import { readTime } from '../read-time.ts'

type Subject = Omit<StoredCorrection, 'id' | 'is_outage'>

/** Catches a mistyped month or year, which would cost the customer weeks of uptime. */
const periodDaysMax = 31

/** Replaces an earlier correction of the same incident or period. */
export async function correct(tx: Tx, actor: Actor, input: NewCorrection): Promise<CorrectionRow> {
  const { sql } = tx
  const { incident_id, counts_as, reason } = input
  const subject =
    incident_id === undefined ? await clearPeriod(sql, input) : await clearIncident(sql, incident_id, input)
  const correction = { ...subject, id: uuidv7(tx.runtime), is_outage: counts_as === 'outage' }
  const { kind, id, times } = objectOf(correction)
  await insertAudit(sql, {
    id: correction.id,
    customer_id: correction.customer_id,
    actor: actor.name,
    api_key_id: actor.key_id,
    action: `${kind}.correct`,
    object: `${kind} ${id}`,
    detail: { ...times, counts_as, reason },
  })
  await insertCorrection(sql, correction)
  await announceChange(sql, correction)
  return found(await findCorrection(sql, null, correction.id), 'correction')
}

export async function undoCorrection(tx: Tx, actor: Actor, input: ById): Promise<void> {
  const { sql } = tx
  const correction = await readLocked(
    async () => found(await findCorrection(sql, null, input.id), 'correction'),
    ({ monitor_id }) => lockCorrections(sql, monitor_id),
  )
  const { kind, id, times } = objectOf(correction)
  const { customer_id } = correction
  await deleteCorrection(sql, correction.id)
  await audit(tx, actor, `${kind}.undo_correction`, { id, customer_id }, { ...times, id: correction.id })
  await announceChange(sql, correction)
}

/** Checks that the incident can be corrected, and deletes its earlier correction. */
async function clearIncident(sql: Sql, incident_id: string, input: NewCorrection): Promise<Subject> {
  const other = (['monitor_id', 'from', 'to'] as const).find((name) => input[name] !== undefined)
  if (other !== undefined) throw fieldError(other, 'cannot be combined with incident_id')
  const { customer_id, monitor_id, resolved_at } = found(
    await findIncident(sql, null, incident_id),
    'incident',
  )
  if (resolved_at === null)
    throw fieldError('incident_id', 'is still open: correct it once it has ended', 'CONFLICT')
  found(await lockCorrections(sql, monitor_id), 'incident')
  for (const { id } of await findCorrections(sql, null, 'incident_id', [incident_id]))
    await deleteCorrection(sql, id)
  return { customer_id, monitor_id, incident_id, starts_at: null, ends_at: null }
}

/** The same for a period of lost mail or brief failures. */
async function clearPeriod(sql: Sql, { monitor_id, from, to }: NewCorrection): Promise<Subject> {
  if (monitor_id === undefined)
    throw fieldError('incident_id', 'is required, or else monitor_id, from and to')
  if (from === undefined || to === undefined)
    throw fieldError(from === undefined ? 'from' : 'to', 'is required with monitor_id')
  const monitor = found(await lockCorrections(sql, monitor_id), 'monitor')
  const period = { start_ms: readTime('from', from), end_ms: readTime('to', to) }
  const { start_ms, end_ms } = period
  if (end_ms > monitor.now_ms) throw fieldError('to', 'must be in the past')
  if (start_ms >= end_ms) throw fieldError('to', 'must be after the start')
  if (end_ms - start_ms > periodDaysMax * dayMs)
    throw fieldError('to', `must be at most ${periodDaysMax} days after the start`)
  for (const { id, starts_at, ends_at } of await correctionsDuring(sql, monitor, period)) {
    if (starts_at !== start_ms || ends_at !== end_ms)
      throw fieldError(
        'from',
        'begins a period that overlaps another correction: undo that first',
        'CONFLICT',
      )
    await deleteCorrection(sql, id)
  }
  const hasLostMail = (await readLostMail(sql, monitor, period, 1)).length > 0
  if (!hasLostMail && (await readBriefFailures(sql, monitor, period)).length === 0)
    throw fieldError('from', 'begins a period in which this monitor lost no mail and had no brief failure')
  const { customer_id } = monitor
  return { customer_id, monitor_id, incident_id: null, starts_at: start_ms, ends_at: end_ms }
}

/** What the audit log names. */
const objectOf = ({ incident_id, monitor_id, starts_at, ends_at }: Subject) =>
  incident_id === null
    ? { kind: 'monitor', id: monitor_id, times: { from: isoTime(starts_at ?? 0), to: isoTime(ends_at ?? 0) } }
    : { kind: 'incident', id: incident_id, times: {} }

/** To the dashboards. A trigger refreshes the status pages. */
const announceChange = (sql: Sql, { customer_id, incident_id, monitor_id }: Subject) =>
  announce(sql, 'live', {
    kind: incident_id === null ? 'monitor' : 'incident',
    customer_id,
    id: incident_id ?? monitor_id,
  })
