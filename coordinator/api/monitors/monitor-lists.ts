/** Lists and searches monitors, and counts them by status. */

import { domainToASCII } from 'node:url'
import { type Static, Type } from 'typebox'
import { mapInTurns } from '../../../common/in-turns.ts'
import { identifierFilters } from '../../contract/labels.ts'
import { Counts, type Decision, decisions } from '../../contract/monitors/monitors.ts'
import { ListedMonitor } from '../../contract/monitors/summary.ts'
import {
  DomainName,
  field,
  Ids,
  listOf,
  OwnedListQuery,
  OwnerFilter,
  oneOf,
  query,
} from '../../contract/schemas.ts'
import { readLabelFilter } from '../../core/access/labels.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { readByKeyAs } from '../../store/db/read-as.ts'
import { countMonitors, type MonitorCount } from '../../store/monitors/monitor-counts.ts'
import {
  listMonitors,
  listMonitorsWorstFirst,
  type MonitorRow,
  withLatestTests,
} from '../../store/monitors/monitor-rows.ts'
import type { MonitorFilter, SearchWord } from '../../store/monitors/monitor-search.ts'
import { type ApiContext, type ApiServer, read, whoseList } from '../context.ts'
import { limitOf, pageOf, pagingOf, readWorstCursor, writeWorstCursor } from '../cursor.ts'
import { isoOrNull } from '../views.ts'
import { loadSummaries, summariesMax } from './monitor-summaries.ts'
import { showMonitor } from './monitor-view.ts'

/** A comma-separated list of alternatives, such as `down,unconfirmed`. */
const anyOf = (values: readonly string[], description: string) =>
  Type.String({
    pattern: `^(${values.join('|')})(, ?(${values.join('|')}))*$`,
    description: `${description}. One or more of these, separated by commas: ${values.join(', ')}`,
    expects: `one of ${values.join(', ')}, or several with commas between them`,
    examples: [values.slice(0, 2).join(',')],
  })

const MonitorsQuery = query({
  ...OwnedListQuery.properties,
  search: Type.Optional(
    Type.String({
      maxLength: 400,
      expects:
        "words, all of which are in the monitor's name, test address, host, id or customer's name, the " +
        'code of its incident, or its status',
      description:
        "Search words, such as `acme down`. Each must appear in the monitor's name, test address, host, " +
        'id, status (`decision`), mail system, customer name or incident code',
      examples: ['acme down'],
    }),
  ),
  ...identifierFilters,
  decision: Type.Optional(anyOf(decisions, 'Filter by evaluated status')),
  standing: Type.Optional(anyOf(statuses, 'Filter by displayed status')),
  order: Type.Optional(
    field(
      oneOf('newest', 'worst_first', 'grouped'),
      'The sort order. `worst_first`: monitors that are not up, by severity, then the rest by customer. ' +
        '`grouped`: the same, then by `group`. Default: `newest`',
    ),
  ),
  group: Type.Optional(
    field(
      Type.String({ maxLength: 255, expects: 'a domain, or the name of a mail system' }),
      'Only those with this `group`',
      'acme.example',
    ),
  ),
  domain: Type.Optional(DomainName('Only those that test this domain, or have it as their `group`')),
  ids: Type.Optional(Ids('Only those')),
  include: Type.Optional(
    field(
      Type.String({ pattern: '^summary$', expects: 'what to add', examples: ['summary'] }),
      `Add the uptime and recent tests of each. A page then has at most ${summariesMax} monitors`,
    ),
  ),
})
type MonitorsQuery = Static<typeof MonitorsQuery>

export function registerMonitorLists(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'listMonitors',
        summary: 'List or search monitors',
        querystring: MonitorsQuery,
        response: { 200: listOf(ListedMonitor) },
      },
    },
    async (request) => {
      const whose = whoseList(request, request.query.customer_id)
      const hasSummary = request.query.include === 'summary'
      const limit = Math.min(limitOf(request.query), hasSummary ? summariesMax : Number.POSITIVE_INFINITY)
      const installation = await context.backing()
      const page = await read(context, whose, (sql) => readPage(sql, whose, { ...request.query, limit }))
      const [rows, summaries] = await Promise.all([
        readByKeyAs(context.database, whose, (sql) => withLatestTests(sql, page.data)),
        loadSummaries(context, whose, hasSummary ? page.data : []),
      ])
      const show = (row: MonitorRow) => {
        const summary = summaries.get(row.id)
        return { ...showMonitor(row, installation), ...(summary && { summary }) }
      }
      return { ...page, data: await mapInTurns(rows, show) }
    },
  )

  app.get(
    '/monitors/counts',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'countMonitors',
        summary: 'Count monitors by status',
        querystring: query({ customer_id: OwnerFilter }),
        response: { 200: Counts },
      },
    },
    async (request) => {
      const whose = whoseList(request, request.query.customer_id)
      return showCounts(await read(context, whose, (sql) => countMonitors(sql, whose)))
    },
  )
}

async function readPage(sql: Sql, whose: Whose, asked: MonitorsQuery & { limit: number }) {
  const { order = 'newest', cursor, limit } = asked
  const filter = filterOf(asked)
  if (order === 'newest')
    return pageOf(await listMonitors(sql, whose, filter, pagingOf(asked)), limit, (row) => row)
  const after = cursor === undefined ? undefined : readWorstCursor(cursor)
  const paging = { after, limit, isGrouped: order === 'grouped' }
  const { rows, next } = await listMonitorsWorstFirst(sql, whose, filter, paging)
  return { data: rows, next_cursor: next && writeWorstCursor(next) }
}

const filterOf = ({
  search = '',
  decision,
  standing,
  ids,
  group,
  domain,
  external_id,
  label = '',
}: MonitorsQuery): MonitorFilter => ({
  words: searchWords(search).map((text) => ({ text, ascii: asciiOf(text) })),
  decisions: decision?.split(/, ?/),
  statuses: standing?.split(/, ?/),
  ids: ids?.split(/, ?/),
  group,
  domain: domainFilter(domain),
  external_id,
  labels: readLabelFilter(label),
})

export const domainFilter = (name: string | undefined): SearchWord | undefined =>
  name === undefined ? undefined : { text: inUnicode(name), ascii: asciiOf(name) }

/** Domains are stored in Punycode (xn--…), but users type them in Unicode. */
export function asciiOf(word: string): string {
  const at = word.lastIndexOf('@') + 1
  const domain = domainToASCII(word.slice(at))
  return domain === '' ? word : word.slice(0, at) + domain
}

function showCounts(counts: readonly MonitorCount[]): Static<typeof Counts> {
  const sum = (of: readonly MonitorCount[], what: 'monitors' | 'flapping' = 'monitors') =>
    of.reduce((total, count) => total + count[what], 0)
  const firstOf = (timesMs: readonly (number | null)[]): string | null =>
    isoOrNull(timesMs.reduce((first, ms) => (ms === null ? first : Math.min(first ?? ms, ms)), null))
  const byRegion = (of: readonly MonitorCount[]) =>
    [...new Set(of.flatMap(({ failing_regions }) => failing_regions))]
      .map((region) => ({ region, monitors: sum(of.filter((one) => one.failing_regions.includes(region))) }))
      .sort((a, b) => b.monitors - a.monitors || a.region.localeCompare(b.region))
  const decided = decisions.map((decision) => [
    decision,
    sum(counts.filter((count) => count.decision === decision)),
  ])
  return {
    monitors: sum(counts),
    decisions: Object.fromEntries(decided) as Record<Decision, number>,
    standings: statuses.flatMap((standing) => {
      const alike = counts.filter((count) => count.standing === standing)
      const shown = {
        standing,
        monitors: sum(alike),
        since: firstOf(alike.map(({ since_ms }) => since_ms)),
        ...(standing === 'down' && { outage_started_at: firstOf(alike.map(({ outage_ms }) => outage_ms)) }),
        ...(standing === 'maintenance' && { down: sum(alike.filter(({ decision }) => decision === 'down')) }),
        ...(standing === 'partial' && { failing_regions: byRegion(alike) }),
        flapping: sum(alike, 'flapping'),
      }
      return alike.length === 0 ? [] : [shown]
    }),
  }
}
