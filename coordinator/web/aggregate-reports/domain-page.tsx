/** Reports that no customer has yet. Those of a customer are on the page of their domain. */
import { useEffect } from 'preact/hooks'
import { inUnicode } from '../../core/text/international-domains.ts'
import { apiUrl } from '../api/routes.ts'
import { domainHref, withQuery } from '../links.ts'
import { LoadingPage } from '../parts/loading-page.tsx'
import { Page } from '../parts/page.tsx'
import { useLoad, useRound } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Actions, suggestionText } from './actions.tsx'
import { Period } from './period.tsx'
import { reloadMs } from './senders-tab.tsx'

export function ReportDomainPage({ id }: { id: string }) {
  const { api, route } = useSession()
  const path = apiUrl('/report-domains/:id', { id })
  const [loading, reload] = useLoad(() => api.get(path), path, useRound(reloadMs))
  const domain = loading.state === 'ready' ? loading.value : null
  useEffect(() => {
    if (domain?.customer_id == null) return
    const params = { ...route.params, tab: 'senders' }
    location.replace(withQuery(domainHref(domain.customer_id, domain.name), params))
  }, [domain?.customer_id])
  if (domain?.customer_id !== null)
    return <LoadingPage what="the reports" loading={loading} onRetry={reload} />
  const about = `No customer sees these reports until you assign them. ${suggestionText(domain)}`
  return (
    <Page title={inUnicode(domain.name)} about={about} tools={<Actions domain={domain} />}>
      <Period domain={domain} />
    </Page>
  )
}
