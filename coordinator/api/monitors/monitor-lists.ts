/** Lists and searches monitors, and counts them by status. */

import { domainToASCII } from 'node:url'
import { type Static, Type } from 'typebox'
import { Counts, type Decision, decisions, Monitor } from '../../contract/monitors/monitors.ts'
import { field, listOf, OwnedListQuery, OwnerFilter, oneOf, query } from '../../contract/schemas.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { countMonitors, type MonitorCount } from '../../store/monitors/monitor-counts.ts'
import { listMonitors, listMonitorsWorstFirst, type MonitorRow } from '../../store/monitors/monitor-rows.ts'
import type { MonitorFilter } from '../../store/monitors/monitor-search.ts'
import { type ApiContext, type ApiServer, read, showList, whoseList } from '../context.ts'
import { limitOf, readWorstCursor, writeWorstCursor } from '../cursor.ts'
import { isoOrNull } from '../views.ts'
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
        'id, status (`decision`), customer name or incident code',
      examples: ['acme down'],
    }),
  ),
  decision: Type.Optional(anyOf(decisions, 'Filter by evaluated status')),
  standing: Type.Optional(anyOf(statuses, 'Filter by displayed status')),
  order: Type.Optional(
    field(
      oneOf('newest', 'worst_first'),
      'The sort order. `worst_first`: monitors that are not up, by severity, then the rest by customer. ' +
        'Default: `newest`',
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
        summary: 'List or search monitors',
        querystring: MonitorsQuery,
        response: { 200: listOf(Monitor) },
      },
    },
    async (request) => {
      const filter = filterOf(request.query)
      const installation = await context.backing()
      const show = (row: MonitorRow) => showMonitor(row, installation)
      if (request.query.order !== 'worst_first')
        return showList(
          context,
          request,
          (sql, whose, paging) => listMonitors(sql, whose, filter, paging),
          show,
        )
      const whose = whoseList(request, request.query.customer_id)
      const { cursor } = request.query
      const paging = {
        after: cursor === undefined ? undefined : readWorstCursor(cursor),
        limit: limitOf(request.query),
      }
      const { rows, next } = await read(context, whose, (sql) =>
        listMonitorsWorstFirst(sql, whose, filter, paging),
      )
      return { data: rows.map(show), next_cursor: next === null ? null : writeWorstCursor(next) }
    },
  )

  app.get(
    '/monitors/counts',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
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

const filterOf = ({ search = '', decision, standing }: MonitorsQuery): MonitorFilter => ({
  words: searchWords(search).map((text) => ({ text, ascii: asciiOf(text) })),
  decisions: decision?.split(/, ?/),
  statuses: standing?.split(/, ?/),
})

/** Domains are stored in Punycode (xn--…), but users type them in Unicode. */
function asciiOf(word: string): string {
  const at = word.lastIndexOf('@') + 1
  const domain = domainToASCII(word.slice(at))
  return domain === '' ? word : word.slice(0, at) + domain
}

function showCounts(counts: readonly MonitorCount[]): Static<typeof Counts> {
  const sum = (of: readonly MonitorCount[], what: 'monitors' | 'flapping' = 'monitors') =>
    of.reduce((total, count) => total + count[what], 0)
  const firstOf = (of: readonly MonitorCount[]): number | null =>
    of.reduce<number | null>(
      (first, { since_ms }) => (since_ms === null ? first : Math.min(first ?? since_ms, since_ms)),
      null,
    )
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
        since: isoOrNull(firstOf(alike)),
        flapping: sum(alike, 'flapping'),
      }
      return alike.length === 0 ? [] : [shown]
    }),
  }
}
