/** The reports page: all customers in one table, or one customer's main figures and downloads. */

import { addMonths, daysOfMonth, monthAt } from '../../core/monthly-reports/period.ts'
import {
  doubtText,
  lengthText,
  lossText,
  periodText,
  targetText,
  uptimeText,
} from '../../core/monthly-reports/text.ts'
import { amount } from '../../core/text/numbers.ts'
import type { CustomerUsage, MonthlyReport } from '../api/resources.ts'
import { type Params, withQuery } from '../links.ts'
import { CustomerFilter, TextFilter } from '../parts/filters.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { Empty, Loaded, Panel } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'

const monthsOffered = 36
const range = 'range'

export function MonthlyReportsPage() {
  const { me, state, route, setParams, hasOneCustomer } = useSession()
  const customers = useCustomers()
  const monthOf = (ms: number) => monthAt(Intl.DateTimeFormat().resolvedOptions().timeZone, ms)
  const thisMonth = monthOf(useNow())
  const { first_day, last_day, customer } = route.params
  const monitors = [...state.monitors.values()].filter(
    ({ customer_id }) => (customer ?? customer_id) === customer_id,
  )
  const isFirstMonth =
    state.listed.next === null &&
    monitors.every(({ created_at }) => monthOf(Date.parse(created_at)) >= thisMonth)
  const month = route.params.month ?? addMonths(thisMonth, isFirstMonth ? 0 : -1)
  const asked = month === range ? { first_day, last_day } : { month }
  const months = Array.from({ length: monthsOffered }, (_, n) => addMonths(thisMonth, -n)).map((id) => ({
    id,
    name: periodText(daysOfMonth(id)) + (id === thisMonth ? ' so far' : ''),
  }))
  const isOfAll = me.customer_id === null && !hasOneCustomer && customer === undefined
  const customerId = me.customer_id ?? customer ?? customers[0]?.id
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
        <AllCustomers asked={asked} />
      ) : (
        customerId && <OneCustomer id={customerId} asked={asked} />
      )}
    </Page>
  )
}

const fileHref = (path: string, params: Params) => withQuery(`./v1/reports${path}`, params)

function OneCustomer({ id, asked }: { id: string; asked: Params }) {
  const { api } = useSession()
  const own = `/${encodeURIComponent(id)}`
  const path = withQuery(`/reports${own}`, asked)
  const href = (params: Params) => fileHref(own, { ...asked, ...params })
  return (
    <Loaded of={useLoad(() => api.get<MonthlyReport>(path), path)} what="the report">
      {(report) => (
        <Panel title={`${report.customer_name}, ${periodText(report)}`} note={report.time_zone}>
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
  return (
    <>
      <dl class="report-figures num">
        <Figure term="Uptime" value={uptimeText(uptime)} />
        <Figure term="Outages" value={amount(merged_outages)} />
        <Figure term="Downtime, at most" value={merged_down_s === 0 ? 'None' : lengthText(merged_down_s)} />
        <Figure term="Monitors" value={amount(monitors.length)} />
      </dl>
      <Target of={report} />
      {loss && <p class="tone-warn strong">{loss}</p>}
      {doubt && <p class="tone-unsure strong">{doubt}</p>}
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

const countNames = ['Outages', 'Monitors', 'SMS', 'Team SMS', 'Calls']

function AllCustomers({ asked }: { asked: Params }) {
  const { route } = useSession()
  const path = withQuery('/reports', asked)
  const row = (one: CustomerUsage) => (
    <tr key={one.customer_id}>
      <th scope="row">
        <a href={withQuery('#/reports', { ...route.params, customer: one.customer_id })}>
          {one.customer_name}
        </a>
        {one.deleted && <span class="quiet"> deleted</span>}
        {one.mail_state && (
          <p class="quiet">
            {mailText[one.mail_state]}
            {one.mail_response && !/^2\d\d\b/.test(one.mail_response) && `: ${one.mail_response}`}
          </p>
        )}
      </th>
      <td data-label="Uptime">
        {uptimeText(one.uptime)}
        {one.target_met === false && <Target of={one} />}
      </td>
      {[one.merged_outages, one.monitors, one.sms + one.test_sms, one.team_sms, one.calls].map((count, n) => (
        <td key={n} data-label={countNames[n]}>
          {count === null ? '–' : amount(count)}
        </td>
      ))}
    </tr>
  )
  return (
    <>
      <PagedList<CustomerUsage> key={path} path={path} pageSize={100} empty="No customers yet.">
        {(rows) => (
          <table class="usage num" aria-label="All customers">
            <thead>
              <tr>
                {['Customer', 'Uptime', ...countNames].map((name) => (
                  <th key={name} scope="col" class="quiet">
                    {name}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>{rows.toSorted((a, b) => a.customer_name.localeCompare(b.customer_name)).map(row)}</tbody>
          </table>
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
