/** The page of a domain or mail system: the mail's path, and the monitors that test it. */
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { BackLink, LoadingPage } from '../parts/loading-page.tsx'
import { Badge } from '../parts/mark.tsx'
import { Page } from '../parts/page.tsx'
import { Panel } from '../parts/panel.tsx'
import { useGroup } from '../state/monitors.ts'
import { type Group, showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { statusMark, statusOf } from '../text/verdicts.ts'
import { DeliverabilityPanel } from '../views/domains/domain-list.tsx'
import { IncidentCard } from '../views/incidents/incident-card.tsx'
import { MonitorTable } from '../views/monitors/monitor-table.tsx'
import { MailPath } from './picture.tsx'

const incidentsShown = 3

export function GroupPage({ of }: { of: Group }) {
  const session = useSession()
  const { monitors, more, loading, reload } = useGroup(of)
  const worst = monitors.find(({ pause }) => !pause) ?? monitors[0]
  if (loading !== null) return <LoadingPage what="the monitors" loading={loading} onRetry={reload} />
  if (worst === undefined) return <Page title={inUnicode(of.group)} about="It has no monitors." />
  const incidents = monitors.flatMap(
    ({ incident_id }) => session.state.incidents.get(incident_id ?? '') ?? [],
  )
  const sending = monitors.find(({ kind }) => sendsMail(kind))
  return (
    <main class="page">
      <BackLink />
      <header class="title">
        <h1>{inUnicode(of.group)}</h1>
        <Badge mark={statusMark(statusOf(worst), worst.kind)} />
        {showsCustomers(session) && <p class="quiet">{worst.customer_name}</p>}
      </header>
      <Panel title="Mail path">
        <MailPath monitors={monitors} />
      </Panel>
      {incidents.slice(0, incidentsShown).map((incident) => (
        <IncidentCard key={incident.id} incident={incident} />
      ))}
      <Panel title="Monitors">
        <MonitorTable list={{ monitors, more }} />
        {more && (
          <button type="button" class="button button-wide" onClick={more}>
            Show more
          </button>
        )}
      </Panel>
      {sending && <DeliverabilityPanel monitor={sending} />}
    </main>
  )
}
