/** Which locations can run a monitor's extra tests, and the sending limits that they share with others. */

import { arrivalOf } from '../../../common/monitor-types/kinds.ts'
import type { ForwardMailbox } from '../../../common/wire/assignment.ts'
import { accountKey, quotasOf } from '../../core/monitors/quotas/providers.ts'
import { type SpareTests, spareTests } from '../../core/monitors/quotas/spare-tests.ts'
import type { Sql } from '../db/connection.ts'
import type { ClaimedMonitor } from '../evaluation/evaluation.ts'
import { isConnected, listLoadedProbes } from '../fleet/probes.ts'
import { listRelayLoads } from '../fleet/relay-caps.ts'
import { readForwardLoad } from '../monitors/forwards.ts'
import { findMailboxUse, listAccountUses } from '../monitors/volumes.ts'
import type { Tables } from '../tables.ts'
import type { OfMonitor } from '../warnings/reviews.ts'

/** The connected ones that the server does not reject. */
export async function listUsableProbes(sql: Sql, monitor: ClaimedMonitor): Promise<string[]> {
  const rows = await sql<Pick<Tables['probes'], 'id'>[]>`
    select id from probes where ${isConnected(sql)} and id in (
      select probe_id from assignments
      where customer_id = ${monitor.customer_id} and monitor_id = ${monitor.monitor_id}
        and withdrawn_at is null and last_slot is null)
    order by id`
  return rows.map(({ id }) => id).filter((id) => monitor.state.blocked[id] === undefined)
}

/** `hosts`: the mail servers that recent tests have reached, which may reveal the provider. */
export async function readSpareTests(
  sql: Sql,
  { customer_id, monitor_id }: OfMonitor,
  probeIds: readonly string[],
  hosts: readonly string[],
  forwardMailbox: ForwardMailbox | null,
): Promise<SpareTests> {
  const stored = await findMailboxUse(sql, customer_id, monitor_id)
  if (stored === undefined) return { per_day: 0, per_hour: 0 }
  const use = { ...stored, hosts: [...stored.hosts, ...hosts] }
  const [account_uses, probes, relayLoads] = await Promise.all([
    quotasOf(use).length === 0 ? [] : listAccountUses(sql, customer_id, accountKey(use.address)),
    listLoadedProbes(sql),
    listRelayLoads(sql, [customer_id]),
  ])
  return spareTests(use, {
    account_uses,
    forward_load: await readForwardLoad(
      sql,
      arrivalOf(use.kind) === 'forward_mailbox' ? forwardMailbox : null,
    ),
    probes: probes.filter(({ id }) => probeIds.includes(id)),
    relay_loads: relayLoads.filter(({ probe }) => probeIds.includes(probe.id)),
  })
}
