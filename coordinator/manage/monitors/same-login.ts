/**
 * Gives a new login to the monitors that had the old one. The request names them, because a secret must not
 * go to a server that nobody has looked at, and two servers may change their passwords at different times.
 */
import type { Static } from 'typebox'
import { accessOf, type MonitorTarget } from '../../../common/wire/assignment.ts'
import type { MonitorChange } from '../../contract/monitors/monitors.ts'
import { sameLoginsMax } from '../../contract/monitors/same-login.ts'
import type { ApiTarget } from '../../contract/monitors/target.ts'
import { previousLoginWarnings } from '../../core/monitors/same-login.ts'
import { findBareMonitor, type MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { lockMonitorForChange } from '../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { listMonitorsOfUser, type MonitorWithSecret } from '../../store/monitors/same-login.ts'
import type { Actor, ById, Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import { loginOf, showTarget, takeTarget, withLogin } from './login.ts'
import { changeMonitor } from './monitors.ts'

/** The other monitors of its customer with the same user and secret, and that secret. */
export async function findSameLogins(
  { sql, secretKeys }: Pick<Tx, 'sql' | 'secretKeys'>,
  monitor: MonitorKey & { target: MonitorTarget },
): Promise<{ others: MonitorWithSecret[]; text?: string | undefined }> {
  const { auth } = accessOf(monitor.target)
  const all = auth === undefined ? [] : await listMonitorsOfUser(sql, monitor, auth.user)
  const own = all.find(({ id }) => id === monitor.id)
  if (own === undefined || all.length === 1) return { others: [] }
  const keys = secretKeys()
  const open = ({ secret }: MonitorWithSecret) =>
    keys.ids.includes(secret.key_id) ? keys.decrypt(secret) : undefined
  const text = open(own)
  const others = text === undefined ? [] : all.filter((one) => one !== own && open(one) === text)
  return { others: others.slice(0, sameLoginsMax), text }
}

export async function changeWithSameLogins(
  tx: Tx,
  actor: Actor,
  { same_login_ids = [], ...change }: ById & Static<typeof MonitorChange>,
): Promise<MonitorRow> {
  const { id, target } = change
  const ids = new Set(same_login_ids)
  const login = target && loginOf(target)
  if (login === undefined && ids.size === 0) return await changeMonitor(tx, actor, change)
  // Lock in a fixed order, so that two requests cannot deadlock.
  for (const one of [id, ...ids].toSorted()) await lockMonitorForChange(tx.sql, actor.customer_id, one)
  const before = found(await findBareMonitor(tx.sql, actor.customer_id, id), 'monitor')
  const secret = target && takeTarget(before.kind, target, () => id, before.target).secret
  if (secret === undefined && ids.size > 0)
    throw fieldError('same_login_ids', 'can get the login only if its password or secret is entered')
  const { others, text } = secret === undefined ? { others: [] } : await findSameLogins(tx, before)
  const named = others.filter((one) => ids.has(one.id))
  if (named.length < ids.size)
    throw fieldError('same_login_ids', 'must all have the same user and password as this monitor has now')
  const changed = await changeMonitor(
    tx,
    actor,
    change,
    named.map((one) => ({ id: one.id, target: withLogin(showTarget(one.target), login) as ApiTarget })),
  )
  const left = secret?.text === text ? [] : others.filter((one) => !ids.has(one.id))
  return { ...changed, sharing: [...(changed.sharing ?? []), ...previousLoginWarnings(left)] }
}
