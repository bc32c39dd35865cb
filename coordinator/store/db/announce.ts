/**
 * NOTIFY messages between the workers of all coordinators, delivered on commit. Due work is always stored as
 * a row, so a message only avoids the wait for the next poll.
 */
import type { Sql } from './connection.ts'

export type LiveKind =
  'result' | 'monitor' | 'incident' | 'page' | 'probe' | 'finding' | 'server_finding' | 'installation_warning'

/** The positions at which assignments have changed (hub/assignment-chunks.ts). */
export type Spots = readonly number[] | 'all'

export type Channels = {
  /** Monitors are marked for evaluation. */
  judge: undefined
  alerts: undefined
  /** Notifications are due. */
  pages: undefined
  settings: undefined
  /** `mailscout sign-in` asks for an attempt to get the certificate. */
  https: undefined
  /** This status page or its updates have changed. A null id means that the shared branding has changed. */
  status_page: { id: string | null }
  /** Monitors need assignments. */
  assign: undefined
  /** A probe or its jobs changed, and its session must reload them. `orders`: so have its assignments. */
  probe: { probe_id: string; orders?: Spots; discoveries?: true; domains?: true; requests?: true }
  /** Something that the dashboards show has changed. */
  live:
    | { kind: LiveKind; customer_id: string | null; id: string; monitor_id?: string }
    | { kind: 'results'; customer_id: string; results: { id: string; monitor_id: string }[] }
}

export async function announce<C extends keyof Channels>(
  sql: Sql,
  channel: C,
  ...payload: Channels[C] extends undefined ? [] : [Channels[C]]
) {
  await sql`select pg_notify(${channel}, ${payload.length === 0 ? '' : JSON.stringify(payload[0])})`
}

export async function announceAll<C extends keyof Channels>(sql: Sql, channel: C, payloads: Channels[C][]) {
  if (payloads.length === 0) return
  const texts = payloads.map((payload) => JSON.stringify(payload))
  await sql`select pg_notify(${channel}, payload) from unnest(${texts}::text[]) payload`
}

/** A payload is limited to 8,000 bytes, and a result takes 97. */
const resultsPerPayload = 80

/**
 * Announces committed results to the dashboards in batches, because a busy probe reports hundreds at once.
 * Commits with NOTIFY are serialized until each is flushed to disk. This one stores nothing, so it skips the
 * flush.
 */
export async function announceResults(
  sql: Sql,
  results: readonly { customer_id: string; id: string; monitor_id: string }[],
): Promise<void> {
  const payloads: string[] = []
  for (const [customer_id, theirs] of Map.groupBy(results, (result) => result.customer_id)) {
    const named = theirs.map(({ id, monitor_id }) => ({ id, monitor_id }))
    for (let first = 0; first < named.length; first += resultsPerPayload) {
      const payload: Channels['live'] = {
        kind: 'results',
        customer_id,
        results: named.slice(first, first + resultsPerPayload),
      }
      payloads.push(JSON.stringify(payload))
    }
  }
  if (payloads.length === 0) return
  await sql`
    select set_config('synchronous_commit', 'off', true), pg_notify('live', payload)
    from unnest(${payloads}::text[]) as told (payload)`
}
