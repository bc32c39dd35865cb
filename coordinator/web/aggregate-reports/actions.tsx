/** Assigning and deleting a domain's reports. */
import { useState } from 'preact/hooks'
import type { ReportDomain } from '../../features/aggregate-reports/contract/domains.ts'
import { apiUrl } from '../api/routes.ts'
import { reportDomainHref } from '../links.ts'
import { Confirm, Dialog } from '../parts/dialog.tsx'
import { ActionError, Loaded } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { useAction } from '../state/hooks.ts'
import { useAll } from '../state/lists.ts'
import { servesSeveral } from '../state/select.ts'
import { useSession } from '../state/session.tsx'

export function Actions({ domain }: { domain: ReportDomain }) {
  const session = useSession()
  const remove = async () => {
    await session.api.sendSlow('DELETE', apiUrl('/report-domains/:id', { id: domain.id }), undefined)
    location.assign(reportDomainHref(''))
  }
  return (
    <>
      {(servesSeveral(session) || domain.customer_id === null) && (
        <Dialog button="Assign" title={`Whose domain is ${domain.name}?`}>
          {(close) => <Assign domain={domain} close={close} />}
        </Dialog>
      )}
      <Confirm button="Delete reports" title={`Delete the reports on ${domain.name}?`} act={remove}>
        <p>
          {domain.last_day === null
            ? 'It has no reports, so this ends its assignment.'
            : 'Their messages stay in the mailbox, and new reports are stored as before.'}
        </p>
      </Confirm>
    </>
  )
}

/** Empty without a suggestion. */
export function suggestionText({ suggested_customers }: ReportDomain): string {
  if (suggested_customers.length === 0) return ''
  return `Monitored by ${suggested_customers.map(({ name }) => name).join(' and ')}.`
}

const onlySuggested = ({ suggested_customers: [first, second] }: ReportDomain) =>
  second === undefined ? first?.id : undefined

function Assign({ domain, close }: { domain: ReportDomain; close: () => void }) {
  const { api } = useSession()
  const [customer_id, choose] = useState(domain.customer_id ?? onlySuggested(domain) ?? '')
  const [doing, assign] = useAction(async () => {
    const { id } = await api.sendSlow('POST', apiUrl('/report-domains/:id/assign', { id: domain.id }), {
      customer_id,
    })
    close()
    location.replace(reportDomainHref(id))
  })
  return (
    <>
      <p>
        The customer gets these reports, and later ones that are not sent to a customer’s own address. Anybody
        can add a monitor for any domain, so make sure that it owns this one.
      </p>
      {domain.customer_name !== null && (
        <p class="strong">
          If you choose another, {domain.customer_name} keeps only what it uploaded or got at its own address.
        </p>
      )}
      {domain.suggested_customers.length > 0 && <p class="strong">{suggestionText(domain)}</p>}
      <Loaded of={useAll('/customers')} what="the customers">
        {(customers) => (
          <Select label="Customer" none="Choose…" options={customers} value={customer_id} onChange={choose} />
        )}
      </Loaded>
      <div class="actions">
        <button type="button" class="button button-primary" disabled={customer_id === ''} onClick={assign}>
          Assign now
        </button>
        <button type="button" class="button" onClick={close}>
          Cancel
        </button>
        <ActionError of={[doing]} />
      </div>
    </>
  )
}
