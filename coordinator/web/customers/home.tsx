/** A customer's page: its domains, incidents, contacts and last report. */
import { minuteMs } from '../../../common/durations.ts'
import { several } from '../../core/text/numbers.ts'
import type { Contact, Customer, CustomerSummary } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { customerHref, withQuery } from '../links.ts'
import { LoadingPage } from '../parts/loading-page.tsx'
import { Badge } from '../parts/mark.tsx'
import { PagedList } from '../parts/page.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { contacts } from '../setup/contacts.tsx'
import { customers } from '../setup/customers.tsx'
import { PauseButtons } from '../setup/monitors/pause.tsx'
import { SuspensionButtons } from '../setup/suspension.tsx'
import { useLoad, useNow, useRound } from '../state/hooks.ts'
import { lastReportMonth } from '../state/report-month.ts'
import { versionOf } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { standingMark } from '../text/verdicts.ts'
import { DomainTable } from '../views/domains/domain-table.tsx'
import { Incidents } from '../views/incidents/incident-table.tsx'
import { OneCustomer } from '../views/monthly-reports.tsx'

export function CustomerHome({ id }: { id: string }) {
  const { api, state, mayAct } = useSession()
  const now = useNow()
  const version = `${versionOf(state)} ${useRound(minuteMs)}`
  const link = (page: string, text: string) => <a href={withQuery(page, { customer: id })}>{text}</a>
  const load = async () => {
    const customer = await api.get(apiUrl('/customers/:id', { id }))
    const { items } = await api.list(apiUrl('/customer-summaries', { customer_id: id }), 1)
    return { customer, summary: items[0] }
  }
  const [loading, reload] = useLoad(load, id, version)
  if (loading.state !== 'ready') return <LoadingPage what="the customer" loading={loading} onRetry={reload} />
  const { customer, summary } = loading.value
  return (
    <main class="page">
      <Head customer={customer} summary={summary} reload={reload} />
      <PagedList
        title="Domains"
        tools={
          <p class="actions">
            {link('#/', 'Show monitors')} {mayAct && link('#/monitors/new', 'Add monitor')}
          </p>
        }
        path={apiUrl('/domain-summaries', { customer_id: id })}
        pageSize={20}
        version={version}
        empty="No monitor tests a domain."
      >
        {(domains, isPartial) => <DomainTable domains={domains} isPartial={isPartial} />}
      </PagedList>
      <Incidents
        title="Incidents"
        tools={link('#/incidents', 'All incidents')}
        path={apiUrl('/incidents', { customer_id: id })}
        pageSize={10}
        empty="No incidents."
      />
      <PagedList
        title="Contacts"
        tools={mayAct && link('#/contacts/new', 'Add contact')}
        path={apiUrl('/contacts', { customer_id: id })}
        pageSize={10}
        empty="No contacts, so nobody at this customer is alerted."
      >
        {(rows) => <Table label="Contacts" columns={contactColumns} rows={rows} keyOf={byId} />}
      </PagedList>
      <OneCustomer
        id={id}
        asked={{ month: lastReportMonth(Date.parse(customer.created_at), now, customer.time_zone) }}
        tools={link('#/reports', 'Show reports')}
      />
    </main>
  )
}

type HeadProps = { customer: Customer; summary: CustomerSummary | undefined; reload: () => void }

function Head({ customer, summary, reload }: HeadProps) {
  const { mayAct } = useSession()
  const { id, name, monitors, monitors_paused, suspension } = customer
  const warnings = summary?.open_warnings ?? 0
  return (
    <header class="page-head">
      <div class="title">
        <h1>{name}</h1>
        {summary && <Badge mark={standingMark(summary.standing)} />}
        {warnings > 0 && (
          <a class="tone-warn strong" href={withQuery('#/warnings', { customer: id })}>
            {several(warnings, 'warning')}
          </a>
        )}
        <p class="quiet">
          <customers.Summary item={customer} />
        </p>
      </div>
      <div class="actions">
        <a class="button" href={`${customerHref(id)}/edit`}>
          {mayAct ? 'Edit' : 'Settings'}
        </a>
        {monitors > 0 && !suspension && (
          <PauseButtons
            of="customers"
            id={id}
            name={`all monitors of ${name}`}
            pause={monitors_paused > 0 ? {} : null}
            onChange={reload}
          />
        )}
        <SuspensionButtons customer={customer} onChange={reload} />
      </div>
    </header>
  )
}

const contactColumns: Column<Contact>[] = [
  { label: 'Name', cell: ({ id, name }) => <a href={`#/contacts/${id}`}>{name}</a> },
  { label: 'Destinations', cell: (contact) => <contacts.Summary item={contact} /> },
]
