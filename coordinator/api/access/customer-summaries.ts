import { CustomerSummariesQuery, CustomerSummary } from '../../contract/access/customer-summaries.ts'
import { listOf } from '../../contract/schemas.ts'
import { readLabelFilter } from '../../core/access/labels.ts'
import { statuses } from '../../core/monitors/display-status.ts'
import { type CustomerSummaryRow, listCustomerSummaries } from '../../store/access/customer-summaries.ts'
import { type ApiContext, type ApiServer, read, whoseList } from '../context.ts'
import { pageOf, worstFirstPagingOf, writeWorstCursor } from '../cursor.ts'

export function registerCustomerSummaries(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['customers'],
    operationId: 'listCustomerSummaries',
    summary: 'List customers with their status, worst first',
    querystring: CustomerSummariesQuery,
    response: { 200: listOf(CustomerSummary) },
  }
  app.get('/customer-summaries', { config: { needs: 'read' }, schema }, async (request) => {
    const { customer_id, search = '', label = '' } = request.query
    const whose = whoseList(request, customer_id)
    const paging = worstFirstPagingOf(request.query)
    const filter = { search, labels: readLabelFilter(label) ?? {} }
    const rows = await read(context, whose, (sql) => listCustomerSummaries(sql, whose, filter, paging))
    return pageOf(rows, paging.limit, show, writeWorstCursor)
  })
}

const show = ({ place, suspended_at, ...row }: CustomerSummaryRow): CustomerSummary => ({
  ...row,
  suspended: suspended_at !== null,
  standing: statuses[place - 1] ?? null,
})
