/** Who has heard of an incident, as conditions on `pages`. */
import { systemChannels } from '../../core/alerts/channels.ts'
import type { Sql } from '../db/connection.ts'

/** A program gets every event, so nothing is withdrawn from it (core/alerts/channels.ts). */
export const isToPerson = (sql: Sql) => sql`channel <> all(${systemChannels as string[]}::text[])`

/** The recipient of the page has been told, may have been told, or is being told right now. */
export const isHeard = (sql: Sql) => sql`(state in ('accepted', 'sending') or doubts > 0)`

/**
 * True for a page `trouble` of an incident whose pages spoke for incident `i`, and said how it stood: they
 * did so since it opened.
 */
export const isToldWith = (sql: Sql) => sql`
  trouble.incident_id = any(i.told_with) and trouble.kind in ('down', 'resolved')
    and trouble.created_at >= i.opened_at`

/** Incident `i` is acknowledged by the side that `page` goes to: the customer's, or the team. */
export const isAcknowledged = (sql: Sql, page: string) => sql`(
  case when ${sql(page)}.team_incident_id is null then i.acknowledged_at else i.team_acknowledged_at end
    is not null)`
