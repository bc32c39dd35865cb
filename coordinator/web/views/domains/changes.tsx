/** Changes to a domain's DNS records, shown on the domain page and the incident page. */
import { recordTitles } from '../../../../common/deliverability/checks.ts'
import { minuteMs } from '../../../../common/durations.ts'
import type { DomainChange, DomainDetail, Incident, IncidentChange } from '../../api/resources.ts'
import { domainHref } from '../../links.ts'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const changesMax = 20

function Values({ change: { name, before, after } }: { change: DomainChange }) {
  return (
    <dl class="change-values">
      {Object.entries({ Name: [name], Before: before, After: after }).map(([label, values]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            {values.length === 0 ? <span class="quiet small">no record</span> : <Lines values={values} />}
          </dd>
        </div>
      ))}
    </dl>
  )
}

export const Lines = ({ values }: { values: readonly string[] }) =>
  values.map((value, index) => (
    <p key={index} class="words record-value">
      {value}
    </p>
  ))

export function ChangesPanel({ domain: { id, checked_at } }: { domain: DomainDetail }) {
  const { api } = useSession()
  const read = () => api.list<DomainChange>(`/domains/${id}/changes`, changesMax)
  return (
    <Panel title="Changes">
      <Loaded of={useLoad(read, `${id} ${checked_at}`)} what="the changes">
        {({ items, complete }) => (
          <>
            {items.length === 0 && <p class="quiet">No record has changed since the first check.</p>}
            <ul class="record-rows">
              {items.map((change) => (
                <li key={change.id}>
                  <h3>
                    {recordTitles[change.kind]}{' '}
                    <span class="quiet small">
                      noticed <Moment time={change.noticed_at} />
                    </span>
                  </h3>
                  <Values change={change} />
                </li>
              ))}
            </ul>
            {!complete && <p class="quiet small">The API lists the older ones.</p>}
          </>
        )}
      </Loaded>
    </Panel>
  )
}

/** Empty without changes. Polls, because the check triggered by the incident may still find one. */
export function IncidentChanges({ incident }: { incident: Incident }) {
  const { api } = useSession()
  const round = Math.floor(useNow() / (minuteMs / 4))
  const [loading] = useLoad(
    () => api.get<{ data: IncidentChange[] }>(`/incidents/${encodeURIComponent(incident.id)}/domain-changes`),
    `${incident.id} ${incident.resolved_at ?? round}`,
  )
  if (loading.state !== 'ready' || loading.value.data.length === 0) return null
  return (
    <Panel title="Recent DNS changes">
      <ul class="record-rows">
        {loading.value.data.map((change) => (
          <li key={change.id}>
            <h3>
              <a href={domainHref(change.domain_id)}>{change.text}</a>
            </h3>
            <Values change={change} />
          </li>
        ))}
      </ul>
    </Panel>
  )
}
