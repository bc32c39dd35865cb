/** Who sends as a domain, by its DMARC and TLS reports, and the records that ask for those. */

import { inUnicode } from '../../core/text/international-domains.ts'
import type { ReportDomain } from '../../features/aggregate-reports/contract/domains.ts'
import { apiUrl } from '../api/routes.ts'
import { domainHref, reportDomainHref, withQuery } from '../links.ts'
import { Empty, Loaded } from '../parts/panel.tsx'
import { useLoad, useRound } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import type { TabProps } from '../views/domains/subject.ts'
import { Actions } from './actions.tsx'
import { Period } from './period.tsx'
import { RecordsPanel } from './records.tsx'

/** Reports have no events, so they are polled. */
export const reloadMs = 5000
const relatedMax = 500

export function SendersTab({ of, checks: [checked] }: TabProps) {
  const { api } = useSession()
  const domain = checked.state === 'ready' ? checked.value : null
  const name = inUnicode(domain?.name ?? of.group)
  const path = apiUrl('/report-domains', { customer_id: of.customer_id, related_to: name })
  const related = useLoad(() => api.list(path, relatedMax), path, useRound(reloadMs))
  return (
    <Loaded of={related} what="the reports">
      {({ items }) => {
        const own = items.find((one) => inUnicode(one.name) === name)
        return (
          <>
            <Related domains={items.filter((one) => one !== own)} />
            {own ? <Period domain={own} /> : <NoReports customerId={of.customer_id} name={name} />}
            {domain && <RecordsPanel domainId={domain.id} />}
            {own && (
              <div class="actions">
                <Actions domain={own} />
              </div>
            )}
          </>
        )
      }}
    </Loaded>
  )
}

const Related = ({ domains }: { domains: ReportDomain[] }) =>
  domains.length > 0 && (
    <p class="words">
      Parent domains and subdomains with reports of their own:{' '}
      {domains.map(({ id, customer_id, name }, index) => (
        <span key={id}>
          {index > 0 && ', '}
          <a href={domainHref(customer_id ?? '', name, 'senders')}>{inUnicode(name)}</a>
        </span>
      ))}
    </p>
  )

function NoReports({ customerId, name }: { customerId: string; name: string }) {
  const { mayAct, me } = useSession()
  const customer = me.customer_id === null ? customerId : undefined
  return (
    <div class="panel">
      <Empty title={`No reports on ${name} yet.`}>
        <p>Other providers report who sends as a domain, and whether TLS to it works.</p>
        {mayAct && (
          <a class="button" href={withQuery(reportDomainHref(''), { customer })}>
            Upload reports
          </a>
        )}
      </Empty>
    </div>
  )
}
