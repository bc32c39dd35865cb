import { minuteMs } from '../../../../common/durations.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { domainHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { domainMark } from '../../text/domains.ts'
import { CheckSummary } from './checks.tsx'

/** Empty for a monitor of a fixed host, which has no domain. */
export function DeliverabilityPanel({ monitor }: { monitor: Monitor }) {
  const { api } = useSession()
  const [loading] = useLoad(
    () => api.get(apiUrl('/domains', { monitor_id: monitor.id })),
    monitor.id,
    `${monitor.notices.length} ${useRound(minuteMs)}`,
  )
  const [domain] = loading.state === 'ready' ? loading.value.data : []
  if (domain === undefined) return null
  const link = <a href={domainHref(domain.customer_id, domain.name, 'dns')}>{inUnicode(domain.name)}</a>
  return (
    <Panel title="Deliverability" tools={link}>
      <div class="stack domain-state">
        <Mark mark={domainMark(domain)} />
        {domain.summary.length > 0 && <CheckSummary summary={domain.summary} />}
      </div>
    </Panel>
  )
}
