import { type LoggedAlert, ladderKinds } from '../../core/alerting/ladder.ts'
import type { Sql } from '../db/connection.ts'
import { contactNameOf } from '../history/former-versions.ts'

/**
 * An owner's alerts about an incident in the first and the latest round, since a policy may repeat for
 * months. Of several to one destination in one step, it is the first that was sent, or else the latest.
 */
export async function readLoggedAlerts(
  sql: Sql,
  ownerId: string,
  incidentId: string,
  rights: 'operator' | 'customer',
): Promise<{ alerts: LoggedAlert[]; omitted_rounds: number }> {
  const alerts = await sql<(LoggedAlert & { rounds: number })[]>`
    with own as (
      select id, customer_id, merged_into, kind, step, round, recipient, contact_id, channel, address,
        created_at
      from pages
      where customer_id = ${ownerId} and incident_id = ${incidentId}
        and kind = any(${[...ladderKinds]}::text[])
        and ${rights === 'operator' ? sql`true` : sql`recipient <> 'operator'`})
    select distinct on (p.kind, p.round, p.step, p.address) p.kind, p.round, p.step, p.channel, p.address,
      case when p.recipient = 'operator' then 'The operator' else ${contactNameOf(sql, 'p', 'm')} end as name,
      m.state, m.delivery, m.attempts, m.last_error as error,
      coalesce(m.accepted_at, m.created_at) as at_ms,
      (select count(distinct round)::int from own) as rounds
    from own p
    join pages m on m.id = coalesce(p.merged_into, p.id)
    where p.round in ((select min(round) from own), (select max(round) from own))
    order by p.kind, p.round, p.step, p.address,
      case when m.state = 'accepted' and m.delivery is distinct from 'failed' then m.accepted_at end,
      m.state = 'cancelled', m.created_at desc`
  return { alerts, omitted_rounds: Math.max(0, (alerts[0]?.rounds ?? 0) - 2) }
}
