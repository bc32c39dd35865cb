/** Whether a domain receives mail: its open incidents, the mail's path, and the monitors that test it. */

import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Incident, Monitor } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { Empty, Panel } from '../../parts/panel.tsx'
import { MailPath } from '../../path/picture.tsx'
import { useNow } from '../../state/hooks.ts'
import { byOutage } from '../../state/incident-groups.ts'
import { isInMaintenance, openIncidents } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { IncidentCard } from '../incidents/incident-card.tsx'
import { IncidentGroup } from '../incidents/incident-group.tsx'
import { MonitorTable } from '../monitors/monitor-table.tsx'
import { ComingMaintenance } from './coming-maintenance.tsx'
import type { TabProps } from './subject.ts'

/** The table shows every monitor that is down, so further cards would only push it out of sight. */
const incidentsShown = 3

export function StatusTab({ of, list }: TabProps) {
  const { state, mayAct } = useSession()
  const { monitors, more } = list
  const now = useNow()
  const ids = new Set(monitors.map(({ id }) => id))
  const open = openIncidents(state, now).filter(({ monitor_id }) => ids.has(monitor_id))
  const outages = byOutage(open, (incident) => isInMaintenance(state, incident, now))
  const add = mayAct && (
    <a
      class="button"
      href={withQuery('#/monitors/new', { customer: of.customer_id, subject: inUnicode(of.group) })}
    >
      Add monitor
    </a>
  )
  if (monitors.length === 0)
    return (
      <div class="panel">
        <Empty title="It has no monitors.">{add}</Empty>
      </div>
    )
  return (
    <>
      <ComingMaintenance customerId={of.customer_id} monitors={monitors} />
      <Panel title="Mail path">
        <MailPath monitors={monitors} />
      </Panel>
      {outages.slice(0, incidentsShown).map((incidents) => (
        <OutageCard key={incidents.at(-1)?.id} incidents={incidents} />
      ))}
      <Panel title="Monitors" tools={<Related monitors={monitors} />}>
        <MonitorTable list={list} />
        {more && (
          <button type="button" class="button button-wide" onClick={more}>
            Show more
          </button>
        )}
      </Panel>
    </>
  )
}

function OutageCard({ incidents }: { incidents: Incident[] }) {
  const [only, second] = incidents
  return only && !second ? (
    <IncidentCard incident={only} />
  ) : (
    <IncidentGroup incidents={incidents} hasPath={false} />
  )
}

function Related({ monitors }: { monitors: readonly Monitor[] }) {
  const systems = new Map(monitors.map((monitor) => [monitor.mail_system_id, monitor.mail_system_name]))
  systems.delete(null)
  return (
    <p class="actions small">
      {[...systems].map(([id, name]) => (
        <a key={id} href={`#/mail-systems/${id}`}>
          Mail system{systems.size > 1 && ` ${name}`}
        </a>
      ))}
      <a href="#/reporters">Mail queues</a>
    </p>
  )
}
