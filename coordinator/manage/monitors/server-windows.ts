/** Opens, extends and ends server windows. Their audit log entries belong to no customer. */
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { EndTime } from '../../contract/end-time.ts'
import { serverWindowMsMax } from '../../contract/monitors/server-windows.ts'
import { type Selector, selectorText } from '../../core/monitors/server-windows.ts'
import { applyServerWindow, isOpen } from '../../flow/monitors/server-windows.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  findServerWindow,
  insertServerWindow,
  lockOpenWindowOf,
  lockServerWindow,
  renameServerWindow,
  type ServerWindowRow,
} from '../../store/monitors/server-windows.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { endMsOf } from '../end-time.ts'
import { fieldError, found } from '../errors.ts'

type Opening = Selector & EndTime & { name?: string; addresses: string[] }

/** If the selector has an open window, that lasts at least as long as requested, and `isNew` is false. */
export async function openServerWindow(
  tx: Tx,
  actor: Actor,
  input: Opening,
): Promise<{ row: ServerWindowRow; isNew: boolean }> {
  const { labels, server, addresses } = input
  if (server === null && Object.keys(labels).length === 0)
    throw fieldError('server', 'is missing: name a server, labels or both')
  const open = await lockOpenWindowOf(tx.sql, input)
  const { name = open?.name ?? 'Server maintenance' } = input
  const now_ms = await databaseNowMs(tx.sql)
  const ends_at = endMsOf(input, now_ms, serverWindowMsMax)
  if (open !== undefined && name !== open.name) await renameServerWindow(tx.sql, open.id, name)
  if (open !== undefined)
    return {
      row: await moveEnd(tx, actor, { ...open, name, now_ms }, Math.max(ends_at, open.ends_at)),
      isNew: false,
    }
  const id = uuidv7(tx.runtime)
  const window = {
    id,
    name,
    labels,
    server,
    addresses,
    starts_at: now_ms,
    ends_at,
    monitors: 0,
    customers: 0,
    now_ms,
  }
  await insertServerWindow(tx.sql, window)
  const row = await applyServerWindow(tx, window)
  if (row.monitors === 0)
    throw fieldError(
      server === null ? 'labels' : 'server',
      `must match a monitor, but none matches ${selectorText(input)}. No window was opened`,
    )
  await record(tx, actor, 'open', row)
  return { row, isNew: true }
}

export async function extendServerWindow(
  tx: Tx,
  actor: Actor,
  { id, ...end }: ById & EndTime,
): Promise<ServerWindowRow> {
  const window = await locked(tx.sql, id)
  if (!isOpen(window)) throw new MailscoutError('CONFLICT', 'This window has ended: open a new one')
  return await moveEnd(tx, actor, window, endMsOf(end, window.now_ms, serverWindowMsMax))
}

/** One that has already ended stays as it is. */
export async function endServerWindow(tx: Tx, actor: Actor, { id }: ById): Promise<ServerWindowRow> {
  const window = await locked(tx.sql, id)
  if (!isOpen(window)) return window
  const ended = { ...window, ends_at: window.now_ms }
  await record(tx, actor, 'end', ended)
  return await applyServerWindow(tx, ended)
}

async function moveEnd(
  tx: Tx,
  actor: Actor,
  window: ServerWindowRow,
  ends_at: number,
): Promise<ServerWindowRow> {
  const hasNewEnd = ends_at !== window.ends_at
  if (hasNewEnd) await record(tx, actor, 'extend', { ...window, ends_at })
  return await applyServerWindow(tx, { ...window, ends_at }, { hasNewEnd })
}

/** The log shows the selector as the name, because most windows have the default one. */
const record = (tx: Tx, actor: Actor, verb: 'open' | 'extend' | 'end', window: ServerWindowRow) =>
  audit(tx, actor, `server_window.${verb}`, window, {
    name: selectorText(window),
    ends_at: isoTime(window.ends_at),
    monitors: window.monitors,
  })

async function locked(sql: Sql, id: string): Promise<ServerWindowRow> {
  await lockServerWindow(sql, id)
  return found(await findServerWindow(sql, id), 'server window')
}
