/** Drains a probe for service. The review of assignments (flow/fleet/assign.ts) then moves its monitors. */
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import type { EndTime } from '../../contract/end-time.ts'
import { drainMsMax } from '../../core/fleet/drain.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { setDrain } from '../../store/fleet/drains.ts'
import type { ProbeRow } from '../../store/fleet/probes.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { endMsOf } from '../end-time.ts'
import { lockedProbe } from './probes.ts'

export async function drainProbe(tx: Tx, actor: Actor, { id, ...end }: ById & EndTime): Promise<ProbeRow> {
  const row = await lockedProbe(tx.sql, id)
  if (row.retired_at !== null)
    throw new MailscoutError('CONFLICT', 'This probe is retired, and has no monitors')
  if (row.enrolled_at === null && row.drained_until === null)
    throw new MailscoutError('CONFLICT', 'This probe has not enrolled yet, so there is nothing to drain')
  const untilMs = endMsOf(end, await databaseNowMs(tx.sql), drainMsMax)
  await audit(tx, actor, 'probe.drain', row, { ends_at: isoTime(untilMs) })
  return await saveDrain(tx.sql, row, untilMs)
}

/** A probe that is not drained stays as it is, so a script may end a drain that has just run out. */
export async function endDrain(tx: Tx, actor: Actor, { id }: ById): Promise<ProbeRow> {
  const row = await lockedProbe(tx.sql, id)
  if (row.drained_until === null) return row
  await audit(tx, actor, 'probe.end_drain', row)
  return await saveDrain(tx.sql, row, null)
}

async function saveDrain(sql: Sql, row: ProbeRow, drained_until: number | null): Promise<ProbeRow> {
  await setDrain(sql, row.id, drained_until)
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id: row.id })
  return { ...row, drained_until }
}
