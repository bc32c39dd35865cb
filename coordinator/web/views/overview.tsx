/** The start page: is mail working, where is it stuck, and who knows? */
import { useState } from 'preact/hooks'
import { inUnicode } from '../../core/text/international-domains.ts'
import { amount } from '../../core/text/numbers.ts'
import { StateShape } from '../parts/mark.tsx'
import { Panel } from '../parts/panel.tsx'
import { GroupPath } from '../path/picture.tsx'
import { useNow } from '../state/hooks.ts'
import { byOutage } from '../state/incident-groups.ts'
import { hasSeveralProbes } from '../state/probe-summaries.ts'
import { groupKey, hasOneHost, isInMaintenance, openIncidents, showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { freshnessSentence, probeSentence, statusSentence, whyUnconfirmed } from '../text/headline.ts'
import { IncidentCard } from './incidents/incident-card.tsx'
import { IncidentGroup } from './incidents/incident-group.tsx'
import { IncidentRow } from './incidents/incident-row.tsx'
import { UnwellProbes } from './locations/unwell-probes.tsx'
import { MonitorList } from './monitors/monitor-list.tsx'
import { ReadinessList, useReadiness } from './readiness.tsx'
import { TeamQuestion } from './team-question.tsx'

export function Overview() {
  const { state } = useSession()
  const { readiness, reload } = useReadiness()
  const isCalm = [...state.incidents.values()].every(({ resolved_at }) => resolved_at !== null)
  // With no monitors yet, the prompt to add one comes first.
  const isUrgent = readiness?.status === 'failing' && state.counts.monitors > 0
  const checklist = readiness && (isCalm || readiness.status !== 'ok') && (
    <ReadinessList readiness={readiness} onChange={reload} />
  )
  return (
    <main class="page">
      <Status />
      {isCalm ? <OnlyPath /> : <OpenIncidents />}
      {isUrgent && checklist}
      {readiness && <TeamQuestion readiness={readiness} onAnswered={reload} />}
      <MonitorList />
      {!isUrgent && checklist}
    </main>
  )
}

/** With a single domain, there is room for its path even when nothing is wrong. */
function OnlyPath() {
  const { monitors, listed } = useSession().state
  const [first, ...others] = monitors.values()
  if (first === undefined || listed.next !== null || others.some((one) => groupKey(one) !== groupKey(first)))
    return null
  return (
    <Panel title="Mail path" note={inUnicode(first.group)}>
      <GroupPath of={first} />
    </Panel>
  )
}

/** More cards would push the monitors out of sight; further incidents have a row each. */
const cardsShown = 3
const rowsFirst = 6
const rowsStep = 20

function OpenIncidents() {
  const session = useSession()
  const { state } = session
  const [rowsShown, setRowsShown] = useState(rowsFirst)
  const now = useNow()
  const open = openIncidents(state, now)
  const together = byOutage(open, (incident) => isInMaintenance(state, incident, now))
  const groups = together.filter(({ length }) => length > 1)
  const single = together.filter(({ length }) => length === 1).flat()
  const rows = single.slice(cardsShown)
  const left = rows.length - rowsShown
  const orMore = state.moreOpen ? '+' : ''
  return (
    <>
      <h2 class="hidden">Open incidents</h2>
      {groups.map((group, index) => (
        <IncidentGroup key={group.at(-1)?.id} incidents={group} hasPath={index === 0} />
      ))}
      {single.slice(0, cardsShown).map((incident, index) => (
        <IncidentCard key={incident.id} incident={incident} hasPath={groups.length + index === 0} />
      ))}
      {rows.length > 0 && (
        <Panel title="More open incidents" note={`${amount(rows.length)}${orMore}`}>
          <ul class="incident-rows">
            {rows.slice(0, rowsShown).map((incident) => (
              <IncidentRow
                key={incident.id}
                incident={incident}
                named
                customer={showsCustomers(session) ? incident.customer_name : undefined}
              />
            ))}
          </ul>
          {left > 0 && (
            <button
              type="button"
              class="button button-wide"
              onClick={() => setRowsShown(rowsShown + rowsStep)}
            >
              Show {Math.min(left, rowsStep)} more ({amount(left)}
              {orMore} left)
            </button>
          )}
          {left <= 0 && state.moreOpen && (
            <p class="quiet">Older open incidents are listed under Incidents.</p>
          )}
        </Panel>
      )}
    </>
  )
}

function Status() {
  const { state } = useSession()
  const now = useNow()
  const [only] = state.monitors.values()
  const sentence = statusSentence(state.counts, now, only)
  const probes = probeSentence(state.probes === null ? null : [...state.probes.values()])
  const facts = [
    sentence.status === 'unconfirmed' ? whyUnconfirmed(openIncidents(state, now)) : null,
    sentence.rest,
  ].filter((fact) => fact !== null)
  // While disconnected, a good status may be out of date.
  const lastKnown = state.link.state !== 'live' && sentence.tone === 'good'
  const text = lastKnown ? `Last known status: ${sentence.text}` : sentence.text
  return (
    <section class={`headline tone-${lastKnown ? 'idle' : sentence.tone}`} aria-label="Status">
      <StateShape shape={sentence.shape} />
      <div>
        <h1>{text}</h1>
        <p class="status-facts">
          {facts.map((fact) => (
            <span key={fact}>{fact}</span>
          ))}
          {probes !== null && (probes.tone !== 'good' || !hasOneHost(state)) && (
            <span>
              <a class={probes.tone === 'good' ? 'quiet' : `tone-${probes.tone} strong`} href="#/probes">
                {probes.text}
              </a>
            </span>
          )}
          {hasSeveralProbes(state) && <UnwellProbes />}
          {state.counts.monitors > 0 && (
            <span class="num">{freshnessSentence(state.lastResultAtMs, now)}</span>
          )}
        </p>
      </div>
    </section>
  )
}
