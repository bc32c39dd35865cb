import { isoTime } from '../../../common/durations.ts'
import {
  resultsPerTypeMax,
  resultTypes,
  SearchQuery,
  SearchResults,
} from '../../contract/operations/search.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { search } from '../../store/operations/search.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { asciiOf } from '../monitors/monitor-lists.ts'

export function registerSearch(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'searchEverything',
    summary: 'Search everything by name or address',
    description:
      'It finds domains, customers, monitors, probes, contacts and incidents. ' +
      'A customer is also found by its domains, a contact by its address, and a monitor by its address ' +
      'and hosts. A probe is also found by its region, provider, relay and addresses, but not with ' +
      "a customer's key.",
    querystring: SearchQuery,
    response: { 200: SearchResults },
  }
  app.get('/search', { config: { needs: 'read' }, schema }, async ({ identity, query: { q = '' } }) => {
    const words = searchWords(q).map((text) => ({ text, ascii: asciiOf(text) }))
    const whose = identity.customer_id
    const matches =
      words.length === 0
        ? []
        : await read(context, whose, (sql) => search(sql, whose, { typed: q.trim(), words }))
    const ofType = (type: string) => matches.filter((match) => match.type === type)
    return {
      data: resultTypes
        .flatMap((type) => ofType(type).slice(0, resultsPerTypeMax))
        .map(({ customer_ms, ...match }) => ({ ...match, customer_since: isoTime(customer_ms) })),
      more: resultTypes.filter((type) => ofType(type).length > resultsPerTypeMax),
    }
  })
}
