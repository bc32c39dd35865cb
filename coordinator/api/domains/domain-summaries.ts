import { DomainSummariesQuery, DomainSummary } from '../../contract/domains/domain-summaries.ts'
import { listOf } from '../../contract/schemas.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import {
  type DomainSummaryRow,
  listDomainSummaries,
  placeOfHealthy,
} from '../../store/domains/domain-summaries.ts'
import { type ApiContext, type ApiServer, read, whoseList } from '../context.ts'
import { pageOf, worstFirstPagingOf, writeWorstCursor } from '../cursor.ts'
import { showDomain } from './domain-view.ts'
import { asStored } from './domains.ts'

export function registerDomainSummaries(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['domains'],
    operationId: 'listDomainSummaries',
    summary: 'List domains with their status, worst first',
    querystring: DomainSummariesQuery,
    response: { 200: listOf(DomainSummary) },
  }
  app.get('/domain-summaries', { config: { needs: 'read' }, schema }, async (request) => {
    const { customer_id, search = '', name, problem } = request.query
    const whose = whoseList(request, customer_id)
    const paging = worstFirstPagingOf(request.query)
    const filter = {
      search: searchWords(search).map(asStored),
      name: name && asStored(name.toLowerCase()),
      problem,
    }
    const rows = await read(context, whose, (sql) => listDomainSummaries(sql, whose, filter, paging))
    return pageOf(rows, paging.limit, show, writeWorstCursor)
  })
}

const show = (row: DomainSummaryRow): DomainSummary => ({
  ...showDomain(row),
  standing: statuses[row.monitor_place - 1] ?? 'up',
  failing_regions: [...new Set(row.failing_regions?.flat())].sort(),
  has_problem: row.place < placeOfHealthy,
  pass_rate: row.pass_rate,
})
