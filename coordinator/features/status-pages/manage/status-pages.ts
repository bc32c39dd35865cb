import type { Static } from 'typebox'
import { MailscoutError } from '../../../../common/errors.ts'
import { uuidv7 } from '../../../../common/runtime.ts'
import { requireCustomer } from '../../../manage/access/known-customer.ts'
import { withinLimits } from '../../../manage/access/limits.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from '../../../manage/actor.ts'
import { fieldError, found } from '../../../manage/errors.ts'
import { announce } from '../../../store/db/announce.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { isDuplicate } from '../../../store/db/errors.ts'
import { withSavepoint } from '../../../store/db/savepoint.ts'
import { monitorsUnder } from '../../../store/monitors/maintenance.ts'
import type { NewStatusPage, StatusPageChange } from '../contract/status-pages.ts'
import { isReservedHost } from '../core/address.ts'
import { formerListingsAfter } from '../core/listings.ts'
import {
  deleteStatusPage,
  findStatusPage,
  lockStatusPage,
  readFormerListings,
  type StatusPageRow,
  saveFormerListings,
  saveStatusPage,
} from '../store/pages.ts'

export async function createStatusPage(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewStatusPage>,
): Promise<StatusPageRow> {
  const customer_id = customerOf(actor, input.customer_id)
  await requireCustomer(tx.sql, customer_id)
  const blank = { id: uuidv7(tx.runtime), published: false, slug: null, host: null, token: newToken(tx) }
  const page = { ...blank, ...input, customer_id }
  if (page.host !== null) checkHost(tx, actor, page.host)
  await checkMonitors(tx.sql, page)
  await audit(tx, actor, 'status_page.create', page, input)
  return await withinLimits(tx, page, ['status_pages'], () => save(tx.sql, actor, page))
}

export async function changeStatusPage(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof StatusPageChange>,
): Promise<StatusPageRow> {
  const before = await lockedStatusPage(tx.sql, actor, id)
  const page = { ...before, ...change }
  if (page.host !== before.host) checkHost(tx, actor, page.host)
  if (change.monitors !== undefined) await checkMonitors(tx.sql, page)
  await audit(tx, actor, 'status_page.change', page, change)
  return await replace(tx.sql, actor, before, page)
}

export async function renewLink(tx: Tx, actor: Actor, { id }: ById): Promise<StatusPageRow> {
  const page = await lockedStatusPage(tx.sql, actor, id)
  if (page.slug !== null)
    throw new MailscoutError('CONFLICT', 'This page is public: remove its slug to put it behind a link')
  await audit(tx, actor, 'status_page.renew_link', page)
  return await replace(tx.sql, actor, page, { ...page, token: newToken(tx) })
}

export async function removeStatusPage(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const page = await lockedStatusPage(tx.sql, actor, id)
  // Without its page, the host would lead to the dashboard.
  if (page.host !== null && actor.scope !== 'operator')
    throw new MailscoutError(
      'FORBIDDEN',
      'This page has its own host name: unpublish it, or ask the operator to delete it',
    )
  await deleteStatusPage(tx.sql, page)
  await announce(tx.sql, 'status_page', { id })
  await audit(tx, actor, 'status_page.delete', page)
}

const known = async (sql: Sql, actor: Actor, id: string): Promise<StatusPageRow> =>
  found(await findStatusPage(sql, actor.customer_id, id), 'status page')

export const lockedStatusPage = (sql: Sql, actor: Actor, id: string): Promise<StatusPageRow> =>
  readLocked(
    () => known(sql, actor, id),
    (page) => lockStatusPage(sql, page),
  )

/** 128 random bits. It cannot collide with a slug, because slugs have no underscore. */
const newToken = ({ runtime }: Tx): string => `p_${Buffer.from(runtime.randomBytes(16)).toString('hex')}`

async function replace(sql: Sql, actor: Actor, before: StatusPageRow, page: StatusPageRow) {
  const former = await readFormerListings(sql, before)
  const saved = await save(sql, actor, page)
  await saveFormerListings(
    sql,
    page,
    formerListingsAfter(former, before, saved.monitors, await databaseNowMs(sql)),
  )
  return saved
}

async function save(sql: Sql, actor: Actor, page: Omit<StatusPageRow, 'created_at'>): Promise<StatusPageRow> {
  try {
    // An apply continues after a refusal, to report all errors.
    await withSavepoint(sql, () => saveStatusPage(sql, page))
  } catch (error) {
    const taken = ['slug', 'host'].find((field) => isDuplicate(error, `status_pages_${field}`))
    throw taken === undefined ? error : fieldError(taken, 'is taken by another status page', 'CONFLICT')
  }
  await announce(sql, 'status_page', { id: page.id })
  return await known(sql, actor, page.id)
}

function checkHost({ setup }: Tx, actor: Actor, host: string | null): void {
  if (actor.scope !== 'operator') throw fieldError('host', 'can only be changed by an operator', 'FORBIDDEN')
  if (host !== null && isReservedHost(host, setup?.publicUrl ?? 'http://localhost'))
    throw fieldError('host', "must not be the installation's own host name, localhost or an IP address")
}

async function checkMonitors(
  sql: Sql,
  { customer_id, monitors }: Pick<StatusPageRow, 'customer_id' | 'monitors'>,
): Promise<void> {
  const ids = monitors.map(({ monitor_id }) => monitor_id)
  const own = await monitorsUnder(sql, customer_id, ids)
  for (const [index, { monitor_id, name }] of monitors.entries()) {
    const error = (field: string, message: string) => fieldError(`monitors.${index}.${field}`, message)
    if (!own.includes(monitor_id)) throw error('monitor_id', 'is not a monitor of this customer')
    if (ids.indexOf(monitor_id) < index) throw error('monitor_id', 'is already on the page')
    if (monitors.findIndex((other) => other.name === name) < index)
      throw error('name', 'is taken by another monitor on the page')
  }
}
