import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { dayMs, hourMs } from '../../../../common/durations.ts'
import { type ApiServer, type RouteContext, read, readHistory } from '../../../api/context.ts'
import { pageOf, pagingOf } from '../../../api/cursor.ts'
import { RateLimited } from '../../../api/problem.ts'
import { TokenBuckets } from '../../../api/rate-limit.ts'
import { type SmallRequestIf, whoseData } from '../../../api/small-requests.ts'
import { CustomerId, field, listOf, query } from '../../../contract/schemas.ts'
import { addMonths, countDays, type Days, dateAt, daysOfMonth, monthAt } from '../../../core/time/days.ts'
import type { TaskContext } from '../../../flow/heavy-work.ts'
import { smallSizes } from '../../../flow/small-work.ts'
import { fieldError, found } from '../../../manage/errors.ts'
import type { Paging, Whose } from '../../../store/db/listing.ts'
import { readBranding } from '../../../store/settings/branding.ts'
import {
  type AskedDays,
  CustomerUsage,
  MonthlyReport,
  MonthlyReportQuery,
  UsageQuery,
} from '../contract/monthly-reports.ts'
import { monthlyReportLimits } from '../core/limits.ts'
import { periodName } from '../core/text.ts'
import { buildMonthlyReport } from '../flow/build.ts'
import { csvType, reportCsv, usageCsv } from '../flow/csv.ts'
import { pageHeaders, renderMonthlyReport } from '../flow/page.ts'
import type { Read } from '../flow/pasts.ts'
import { usageOf } from '../flow/usage.ts'
import { findReportCustomer, listReportCustomers } from '../store/customers.ts'

/** Per customer, because a large report takes seconds. Operator keys have only the general rate limit. */
export const customerRate = { burst: 30, perSecond: 1 / 10 }
/** The largest offset of any time zone ahead of UTC. */
const aheadMsMax = 14 * hourMs
/** The time zone in which a day ends last. */
const lastZone = 'Etc/GMT+12'
const csvRowsAtOnce = 200
const smallDaysMax = 35

export function registerMonthlyReports(app: ApiServer, context: RouteContext): void {
  const rates = new TokenBuckets(customerRate)

  const ofAll = {
    tags: ['reports'],
    operationId: 'listReports',
    summary: 'List the uptime and usage of all customers',
    description: "For billing. Each customer's days are those of its own time zone.",
    querystring: UsageQuery,
    produces: ['application/json', 'text/csv'],
    response: { 200: listOf(CustomerUsage) },
  }
  app.get('/reports', { config: { needs: 'operator' }, schema: ofAll }, async ({ query }, reply) => {
    const nowMs = await context.database.nowMs()
    const days = daysOf(query, 'UTC', nowMs)
    // One task for each page, so that the CSV of any number of customers stays within the time limit.
    const task = { module: import.meta.url, run: usagePage }
    const turn = { owner: 'operator', name: 'GET /v1/reports', smallIf: smallMonth(query, null, nowMs) }
    const pageAt: PageAt = (paging) =>
      context.heavyWork.run(turn, task, () => ({
        asked: { ...query },
        nowMs,
        paging,
        ids: query.ids?.split(/, ?/),
      }))
    if (query.format === 'csv')
      return sendCsv(reply, `customers-${periodName(days)}`, Readable.from(usageAsCsv(pageAt)))
    return await pageAt(pagingOf(query))
  })

  const ofOne = {
    tags: ['reports'],
    operationId: 'getReport',
    summary: 'Show the report on a customer',
    description: "Uptime, delivery times, incidents and maintenance in the customer's time zone.",
    params: query({ id: field(CustomerId, 'The id of the customer') }),
    querystring: MonthlyReportQuery,
    produces: ['application/json', 'text/html', 'text/csv'],
    response: { 200: MonthlyReport },
  }
  const onRequest = async ({ identity: { customer_id } }: Pick<FastifyRequest, 'identity'>) => {
    const allowed = customer_id === null ? null : rates.take(customer_id, context.runtime.monotonicMs())
    if (allowed?.taken === false)
      throw new RateLimited('This customer asks for too many reports', allowed.retryAfterS)
  }
  const smallIf: SmallRequestIf = (request) => {
    const whose = whoseData(request, (request.params as { id: string }).id)
    return smallMonth(request.query as AskedDays, whose, context.runtime.wallMs())
  }
  const config = { needs: 'read', heavy: true, smallIf } as const
  app.get('/reports/:id', { config, schema: ofOne, onRequest }, async (request, reply) => {
    const whose = request.identity.customer_id
    const { format, table = 'monitors' } = request.query
    const readIts: Read = (work) => read(context, whose, work)
    const customer = found(
      await readIts((sql) => findReportCustomer(sql, whose, request.params.id)),
      'customer',
    )
    const days = daysOf(request.query, customer.time_zone, customer.now_ms)
    const report = await buildMonthlyReport((work) => readHistory(context, whose, work), customer, days)
    if (format === 'csv') return sendCsv(reply, `${table}-${periodName(days)}`, reportCsv(report, table))
    if (format === 'html')
      return send(reply, pageHeaders, renderMonthlyReport(report, await readIts(readBranding)))
    return report
  })
}

/** The sizes are for about a month, and a range of days can be a year. */
function smallMonth({ first_day, last_day }: AskedDays, whose: Whose, nowMs: number) {
  const endMs = last_day === undefined ? nowMs : Date.parse(last_day)
  const isShort = first_day === undefined || endMs - Date.parse(first_day) <= smallDaysMax * dayMs
  return isShort ? { whose, rowsMax: smallSizes.uptime } : undefined
}

/** Bypasses the response schema, which describes only the JSON format. */
const send = (reply: FastifyReply, headers: Record<string, string>, body: string | Readable): never =>
  reply.headers(headers).send(body) as never

const sendCsv = (reply: FastifyReply, name: string, body: string | Readable): never =>
  send(reply, { 'content-type': csvType, 'content-disposition': `attachment; filename="${name}.csv"` }, body)

export function daysOf({ month, first_day, last_day }: AskedDays, timeZone: string, nowMs: number): Days {
  if (month !== undefined && (first_day ?? last_day) !== undefined)
    throw fieldError('month', 'cannot be combined with first_day or last_day')
  if (first_day === undefined && last_day !== undefined)
    throw fieldError('first_day', 'is required with last_day')
  // It may be tomorrow already for another customer in the same table.
  const today = dateAt(timeZone, nowMs)
  const days =
    first_day === undefined
      ? daysOfMonth(month ?? addMonths(monthAt(timeZone, nowMs), -1))
      : { first_day, last_day: last_day ?? (first_day > today ? first_day : today) }
  const asked = month === undefined ? 'first_day' : 'month'
  if (days.first_day > dateAt('UTC', nowMs + aheadMsMax)) throw fieldError(asked, 'must not be in the future')
  if (days.first_day < '2000') throw fieldError(asked, 'must not be before the year 2000')
  if (days.first_day > days.last_day) throw fieldError('first_day', 'must not be after last_day')
  if (countDays(days) > monthlyReportLimits.days)
    throw fieldError('first_day', `is too early: a report covers at most ${monthlyReportLimits.days} days`)
  return days
}

type PageAt = (paging: Paging) => ReturnType<typeof usagePage>

export async function usagePage(
  context: TaskContext,
  {
    asked,
    nowMs,
    paging,
    ids,
  }: { asked: AskedDays; nowMs: number; paging: Paging; ids: string[] | undefined },
) {
  const readAll: Read = (work) => readHistory(context, null, work)
  const sinceMs = Date.parse(daysOf(asked, lastZone, nowMs).first_day) - aheadMsMax
  const customers = await readAll((sql) => listReportCustomers(sql, paging, sinceMs, ids))
  const { data, next_cursor } = pageOf(customers, paging.limit, (customer) => customer)
  const rows: CustomerUsage[] = []
  // Today and the last complete month, which are the defaults, depend on the time zone.
  for (const [zone, theirs] of Map.groupBy(data, ({ time_zone }) => time_zone))
    rows.push(...(await usageOf(readAll, theirs, daysOf(asked, zone, nowMs))))
  const byId = Map.groupBy(rows, ({ customer_id }) => customer_id)
  return { data: data.flatMap(({ id }) => byId.get(id) ?? []), next_cursor }
}

async function* usageAsCsv(pageAt: PageAt): AsyncGenerator<string> {
  let cursor: string | null = null
  do {
    const page = await pageAt(pagingOf({ limit: csvRowsAtOnce, ...(cursor && { cursor }) }))
    yield usageCsv(page.data, cursor === null)
    cursor = page.next_cursor
  } while (cursor !== null)
}
