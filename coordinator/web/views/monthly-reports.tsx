/** The reports page: all customers in one table, or one customer's main figures and downloads. */

import type { ComponentChildren } from 'preact'
import { amount } from '../../core/text/numbers.ts'
import { addMonths, monthAt } from '../../core/time/days.ts'
import {
  correctionsText,
  doubtText,
  excludedText,
  excludedTimes,
  lengthText,
  lossText,
  periodText,
  targetText,
  uptimeText,
} from '../../features/monthly-reports/core/text.ts'
import type { CustomerUsage, MonthlyReport } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { type Params, withQuery } from '../links.ts'
import { CustomerFilter, TextFilter } from '../parts/filters.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { Empty, Loaded, Panel } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { lastReportMonth, monthText } from '../state/report-month.ts'
import { useSession } from '../state/session.tsx'
import { browserZone } from '../text/time.ts'
import { SendToMe } from './report-mail-preview.tsx'

const monthsOffered = 36
const range = 'range'

export function MonthlyReportsPage() {
  const { me, state, route, setParams, hasOneCustomer } = useSession()
  const customers = useCustomers()
  const now = useNow()
  const { first_day, last_day, customer } = route.params
  const isOfAll = me.customer_id === null && !hasOneCustomer && customer === undefined
  const customerId = me.customer_id ?? customer ?? customers[0]?.id
  // The table of all customers has one month, which each of them has in its own time zone.
  const zone =
    (isOfAll ? undefined : customers.find(({ id }) => id === customerId)?.time_zone) ?? browserZone()
  const isOwn = (id: string) => (customer ?? id) === id
  // The oldest monitor is known only if all are loaded. None is older than its customer.
  const beginnings =
    state.listed.next === null
      ? [...state.monitors.values()].filter(({ customer_id }) => isOwn(customer_id))
      : customers.filter(({ id }) => isOwn(id))
  const sinceMs = beginnings.reduce((first, { created_at }) => Math.min(first, Date.parse(created_at)), now)
  const month = route.params.month ?? lastReportMonth(customers.rest ? 0 : sinceMs, now, zone)
  const asked = month === range ? { first_day, last_day } : { month }
  const months = Array.from({ length: monthsOffered }, (_, n) => addMonths(monthAt(zone, now), -n)).map(
    (id) => ({
      id,
      name: monthText(id, now, zone),
    }),
  )
  return (
    <Page title="Monthly reports" about="Uptime, delivery times and incidents for a month or other period.">
      <div class="filters">
        <CustomerFilter customers={customers} />
        <Select
          label="Period"
          options={[...months, { id: range, name: 'Other dates…' }]}
          value={month}
          onChange={(chosen) => setParams({ month: chosen })}
        />
        {month === range && <TextFilter name="first_day" label="First day" type="date" />}
        {month === range && <TextFilter name="last_day" label="Last day" type="date" />}
      </div>
      {month === range && !first_day ? (
        <Empty title="Choose the first day." />
      ) : isOfAll ? (
        customers.length > 0 && <AllCustomers asked={asked} />
      ) : (
        customerId && <OneCustomer id={customerId} asked={asked} />
      )}
    </Page>
  )
}

const fileHref = (path: string, params: Params) => withQuery(`./v1/reports${path}`, params)

export function OneCustomer({ id, asked, tools }: { id: string; asked: Params; tools?: ComponentChildren }) {
  const { api } = useSession()
  const own = `/${encodeURIComponent(id)}`
  const path = apiUrl('/reports/:id', { ...asked, id })
  const href = (params: Params) => fileHref(own, { ...asked, ...params })
  return (
    <Loaded of={useLoad(() => api.get(path), path)} what="the report">
      {(report) => (
        <Panel title={`${report.customer_name}, ${periodText(report)}`} note={report.time_zone} tools={tools}>
          <Figures report={report} />
          <div class="actions">
            <a class="button button-primary" href={href({ format: 'html' })} target="_blank" rel="noopener">
              Open the report
            </a>
            <a class="button" href={href({ format: 'csv' })}>
              Monitors as CSV
            </a>
            <a class="button" href={href({ format: 'csv', table: 'incidents' })}>
              Incidents as CSV
            </a>
            <a class="button" href={href({})} download="report.json">
              JSON
            </a>
          </div>
          <p class="quiet">For a PDF, open the report and print it.</p>
          {asked.month && <SendToMe key={path} id={id} month={asked.month} />}
        </Panel>
      )}
    </Loaded>
  )
}

function Figures({ report }: { report: MonthlyReport }) {
  const { uptime, merged_outages, merged_down_s, monitors } = report
  if (monitors.length === 0) return <Empty title="There were no monitors in this period." />
  const doubt = doubtText(report)
  const loss = lossText(report)
  const corrected = correctionsText(report)
  const leftOut = excludedText(report)
  return (
    <>
      <dl class="report-figures num">
        <Figure term="Uptime" value={uptimeText(uptime)} />
        <Figure term="Outages" value={amount(merged_outages)} />
        <Figure term="Downtime, at most" value={merged_down_s === 0 ? 'None' : lengthText(merged_down_s)} />
        <Figure term="Monitors" value={amount(monitors.length)} />
      </dl>
      <Target of={report} />
      {corrected && <p>{corrected}</p>}
      {loss && <p class="tone-warn strong">{loss}</p>}
      {doubt && <p class="tone-unsure strong">{doubt}</p>}
      {leftOut && <p class="quiet">{leftOut}</p>}
    </>
  )
}

const Figure = ({ term, value }: { term: string; value: string }) => (
  <div>
    <dt class="quiet">{term}</dt>
    <dd>{value}</dd>
  </div>
)

function Target({ of }: { of: MonthlyReport | CustomerUsage }) {
  const text = targetText(of)
  return text === null ? null : <p class={of.target_met === false ? 'tone-bad strong' : 'quiet'}>{text}</p>
}

const mailText: Record<string, string> = {
  pending: 'Not e-mailed yet',
  sent: 'E-mailed',
  unknown: 'Perhaps e-mailed',
  failed: 'E-mail failed',
}

const count = (label: string, of: (one: CustomerUsage) => number | null): Column<CustomerUsage> => ({
  label,
  isFigure: true,
  cell(one) {
    const value = of(one)
    return value === null ? '–' : amount(value)
  },
})

const figureColumns: Column<CustomerUsage>[] = [
  {
    label: 'Uptime',
    isFigure: true,
    cell: (one) => (
      <>
        {uptimeText(one.uptime)}
        {one.target_met === false && <Target of={one} />}
      </>
    ),
  },
  {
    label: 'Not counted',
    isFigure: true,
    cell({ times }) {
      const totalS =
        times === null ? 0 : excludedTimes(times).reduce((sum, [, , lengthS]) => sum + lengthS, 0)
      return times === null || totalS === 0 ? (
        '–'
      ) : (
        <span title={excludedText(times) ?? ''}>{lengthText(totalS)}</span>
      )
    },
  },
  count('Outages', (one) => one.merged_outages),
  count('Monitors', (one) => one.monitors),
  count('SMS', (one) => one.sms + one.test_sms),
  count('Team SMS', (one) => one.team_sms),
  count('Calls', (one) => one.calls),
]

function AllCustomers({ asked }: { asked: Params }) {
  const { route } = useSession()
  const path = apiUrl('/reports', asked)
  const name = (one: CustomerUsage) => (
    <>
      <a href={withQuery('#/reports', { ...route.params, customer: one.customer_id })}>{one.customer_name}</a>
      {one.deleted && <span class="quiet"> deleted</span>}
      {one.mail_state && (
        <span class="fact-note">
          {mailText[one.mail_state]}
          {one.mail_response && !/^2\d\d\b/.test(one.mail_response) && `: ${one.mail_response}`}
        </span>
      )}
    </>
  )
  return (
    <>
      <PagedList key={path} path={path} pageSize={100} empty="No customers yet.">
        {(rows) => (
          <Table
            label="All customers"
            columns={[{ label: 'Customer', cell: name }, ...figureColumns]}
            rows={rows.toSorted((a, b) => a.customer_name.localeCompare(b.customer_name))}
            keyOf={({ customer_id }) => customer_id}
          />
        )}
      </PagedList>
      <div class="actions">
        <a class="button" href={fileHref('', { ...asked, format: 'csv' })}>
          All customers as CSV
        </a>
      </div>
    </>
  )
}
