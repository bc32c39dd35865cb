import { isoTime } from '../../../../common/durations.ts'
import { type ApiServer, type RouteContext, read } from '../../../api/context.ts'
import { type PageQuery, pageOf, pagingOf } from '../../../api/cursor.ts'
import { asStored } from '../../../api/domains/domains.ts'
import { resourceRoutes } from '../../../api/resource.ts'
import { ListQuery, listOf } from '../../../contract/schemas.ts'
import { searchWords } from '../../../core/monitors/search-words.ts'
import { countDays, type Days } from '../../../core/time/days.ts'
import { fieldError, found } from '../../../manage/errors.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import { Assignment, ReportDomain, ReportDomainsQuery } from '../contract/domains.ts'
import { AggregateReport } from '../contract/reports.ts'
import { ReportSummary, SummaryQuery } from '../contract/summary.ts'
import { aggregateLimits } from '../core/limits.ts'
import { unassigned } from '../core/owners.ts'
import { addDays, dateOf, showHead } from '../core/report.ts'
import { summarize } from '../core/summary.ts'
import { assignReportDomain, removeReportDomain } from '../manage/domains.ts'
import { readDays } from '../store/days.ts'
import { findReportDomain, listReportDomains, type ReportDomainRow } from '../store/domains.ts'
import { listReports, type StoredReport, shortenPage } from '../store/reports.ts'

const name = 'report domain'

export function registerReportDomains(app: ApiServer, context: RouteContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'report-domains',
    name,
    Shown: ReportDomain,
    view: () => showReportDomain,
  })
  routes.list(
    { summary: 'List the domains that have DMARC or TLS reports', querystring: ReportDomainsQuery },
    (sql, whose, paging, { search = '', related_to, ...filter }) =>
      listReportDomains(sql, whose, paging, {
        ...filter,
        search: searchWords(search).map(asStored),
        ...(related_to && { related_to: asStored(related_to.toLowerCase()) }),
      }),
  )
  routes.show({ summary: 'Show a report domain' }, findReportDomain)
  routes.change(
    {
      verb: 'assign',
      summary: "Give a domain's reports to a customer",
      description:
        'A previous customer keeps only its uploads, and what was sent to its own address. ' +
        "The new one also gets later reports that are not sent to a customer's own address. " +
        'The response has the id under which the reports are now.',
      needs: 'operator',
      heavy: true,
      body: Assignment,
    },
    assignReportDomain,
  )
  routes.remove(
    {
      summary: "Delete a domain's reports",
      description: 'An assigned domain stays, until it is deleted again while it has no reports.',
      heavy: true,
    },
    removeReportDomain,
  )

  const summary = {
    operationId: 'getReportSummary',
    summary: "Summarize a domain's reports",
    description: 'Who sends as the domain, who fails and why, and what `p=reject` would have rejected.',
    heavy: true as const,
    querystring: SummaryQuery,
    response: { 200: ReportSummary },
  }
  type Asked = Partial<Days> & { trusted?: boolean }
  routes.route<unknown, Asked>('GET', '/:id/summary', summary, ({ identity, params, query }) =>
    read(context, identity.customer_id, async (sql): Promise<ReportSummary> => {
      const domain = found(await findReportDomain(sql, identity.customer_id, params.id), name)
      const period = periodOf(query, await databaseNowMs(sql))
      const days = await readDays(sql, domain.id, period, query.trusted ? 'trusted' : 'all')
      return { ...period, ...summarize(domain.name, days) }
    }),
  )

  const reports = {
    operationId: 'listAggregateReports',
    summary: "List a domain's reports with their records",
    description: 'Exports all that is stored. The last one stored comes first. Large ones end a page early.',
    heavy: true as const,
    querystring: ListQuery,
    response: { 200: listOf(AggregateReport) },
  }
  routes.route<unknown, PageQuery>('GET', '/:id/reports', reports, ({ identity, params, query }) =>
    read(context, identity.customer_id, async (sql) => {
      const { id } = found(await findReportDomain(sql, identity.customer_id, params.id), name)
      const paging = await shortenPage(sql, id, pagingOf(query))
      return pageOf(await listReports(sql, id, paging), paging.limit, showReport)
    }),
  )
}

function periodOf(asked: Partial<Days>, nowMs: number): Days {
  const { last_day = dateOf(nowMs), first_day = addDays(last_day, -29) } = asked
  const count = countDays({ first_day, last_day })
  if (count < 1) throw fieldError('first_day', `must not be after the last day, ${last_day}`)
  if (count > aggregateLimits.summaryDays)
    throw fieldError(
      'first_day',
      `is too early: a summary covers at most ${aggregateLimits.summaryDays} days`,
    )
  return { first_day, last_day }
}

function showReportDomain(row: ReportDomainRow): ReportDomain {
  const hasCustomer = row.customer_id !== unassigned
  return {
    id: row.id,
    customer_id: hasCustomer ? row.customer_id : null,
    customer_name: hasCustomer ? row.customer_name : null,
    name: row.name,
    assigned: row.is_assigned,
    first_day: row.first_day,
    last_day: row.last_day,
    monitored: row.has_monitor,
    suggested_customers: row.suggested,
    reviewed: row.are_trends_current,
  }
}

const showReport = (report: StoredReport): AggregateReport => ({
  id: report.id,
  ...showHead(report),
  signer: report.signer,
  trust: report.trust,
  received_at: isoTime(report.received_ms),
  policy: report.policy,
  rows: report.kind === 'dmarc' ? report.rows : [],
  failures: report.kind === 'tls' ? report.rows : [],
})
