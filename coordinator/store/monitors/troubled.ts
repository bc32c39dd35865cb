/** The monitors that are not up, from which the status of a domain or customer follows. They are few. */
import { statuses } from '../../core/monitors/display-status.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import type { Maintained } from './maintenance.ts'
import { failingRegions, groupName, targetDomain } from './monitor-columns.ts'
import { asDecided, isNotUp, statusOf } from './monitor-search.ts'

/** A status's position, worst first. 1-based, like PostgreSQL arrays. */
export const placeOf = (status: (typeof statuses)[number]): number => statuses.indexOf(status) + 1

/** `place` is that of the displayed status. */
export const troubledMonitors = (sql: Sql, whose: Whose, maintained: Maintained): Part => sql`
  select m.customer_id, m.id, s.incident_id, ${groupName(sql)} as group_name, ${targetDomain(sql)} as domain,
    ${failingRegions(sql)} as failing_regions,
    array_position(${[...statuses]}::text[], ${statusOf(sql, asDecided(sql), maintained)}) as place
  from monitor_states s join monitors m on m.customer_id = s.customer_id and m.id = s.monitor_id
  where ${isNotUp(sql)} and ${ofCustomer(sql, whose, 'm.customer_id')} and m.deleted_at is null`
