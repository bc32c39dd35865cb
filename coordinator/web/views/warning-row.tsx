import { asSentence } from '../api/problem.ts'
import type { Warning } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { browser } from '../browser.ts'
import { HelpLink } from '../help/help-link.tsx'
import { warningHelpHref } from '../help/links.ts'
import { failurePeriodsHref, monitorHref, overviewHref, reporterHref, settingsHref } from '../links.ts'
import { StateShape } from '../parts/mark.tsx'
import { ActionError } from '../parts/panel.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { Moment } from '../parts/time.tsx'
import { ReplaceLostHost } from '../setup/probes/enroll-again.tsx'
import { useAction } from '../state/hooks.ts'
import { showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { closedBecause } from '../text/warnings.ts'

function toneOf({ state, muted, urgency }: Warning) {
  if (state === 'closed' || muted) return 'idle'
  return urgency === 'highest' ? 'bad' : 'warn'
}

const shapeOf = ({ state }: Warning) => (state === 'open' ? 'alert' : 'check')

/** On the page of its subject. */
export const WarningRow = ({ warning }: { warning: Warning }) => (
  <li class={`warning-row tone-${toneOf(warning)}`}>
    <StateShape shape={shapeOf(warning)} />
    <Description warning={warning} />
    <Actions warning={warning} />
  </li>
)

export function WarningTable({ warnings }: { warnings: readonly Warning[] }) {
  const session = useSession()
  const subject = (warning: Warning) => (
    <div class={`warning-subject tone-${toneOf(warning)}`}>
      <StateShape shape={shapeOf(warning)} />
      <div>
        <a href={subjectHref(warning)}>{warning.name}</a>
        {showsCustomers(session) && <span class="fact-note">{warning.customer_name}</span>}
      </div>
    </div>
  )
  const columns: (Column<Warning> | false)[] = [
    { label: 'About', cell: subject },
    { label: 'Warning', cell: (warning) => <Description warning={warning} /> },
    session.mayAct && { label: 'Actions', cell: (warning) => <Actions warning={warning} />, isFigure: true },
  ]
  return <Table label="Warnings" columns={columns} rows={warnings} keyOf={byId} />
}

const Description = ({ warning }: { warning: Warning }) => (
  <div>
    <p>{asSentence(warning.text)}</p>
    <History warning={warning} />
  </div>
)

/** Where its subject is shown, or can be repaired. */
function subjectHref({
  kind,
  subject,
  monitor_id,
  reporter_id,
  probe_id,
  contact_id,
  customer_id,
}: Warning): string {
  if (monitor_id !== null) return monitorHref(monitor_id)
  if (reporter_id !== null) return reporterHref(reporter_id)
  if (probe_id !== null) return `#/probes/${probe_id}`
  if (kind === 'shared_cause') return '#/probes'
  if (subject === 'installation') return overviewHref
  if (contact_id === null) return settingsHref('destinations')
  return customer_id === null ? '#/team' : `#/contacts/${contact_id}`
}

function History({ warning }: { warning: Warning }) {
  const { title, since, flapping, unobserved_since, close_reason, closed_at, muted_by } = warning
  return (
    <p class="quiet small">
      {title} · since <Moment time={since} />
      {flapping && ' · comes and goes'}
      {close_reason === null && unobserved_since !== null && (
        <>
          {' '}
          · {warning.subject === 'monitor' ? 'tests could not check it' : 'not seen'} since{' '}
          <Moment time={unobserved_since} />
        </>
      )}
      {close_reason !== null && (
        <>
          {' '}
          · {closedBecause[close_reason]}: <Moment time={closed_at} />
        </>
      )}
      {warning.escalating && ' · escalating'}
      {warning.acknowledged_by !== null && ` · acknowledged by ${warning.acknowledged_by}`}
      {muted_by !== null && ` · muted by ${muted_by}`} ·{' '}
      <HelpLink href={warningHelpHref(warning.kind)}>What to do</HelpLink>
      {warning.kind === 'mail_loss' && warning.monitor_id !== null && (
        <>
          {' '}
          · <a href={failurePeriodsHref(warning.monitor_id)}>Periods and corrections</a>
        </>
      )}
    </p>
  )
}

function Actions({ warning }: { warning: Warning }) {
  if (!useSession().mayAct || warning.state === 'closed') return null
  const awaitsAnswer = warning.escalating || (warning.costs_quorum && warning.acknowledged_at === null)
  return (
    <div class="warning-actions">
      {awaitsAnswer && <ActionButton id={warning.id} verb="acknowledge" label="Acknowledge" />}
      <ReplaceLostHost id={warning.probe_id} />
      <ActionButton
        id={warning.id}
        verb={warning.muted ? 'unmute' : 'mute'}
        label={warning.muted ? 'Unmute' : 'Mute'}
      />
    </div>
  )
}

type Verb = 'acknowledge' | 'mute' | 'unmute'

function ActionButton({ id, verb, label }: { id: string; verb: Verb; label: string }) {
  const { api, dispatch } = useSession()
  const [doing, act] = useAction(async () => {
    const resource = await api.post(apiUrl(`/findings/:id/${verb}`, { id }))
    dispatch({ type: 'events', events: [{ kind: 'finding', resource }], nowMs: browser.wallMs() })
  })
  return (
    <div>
      <button type="button" class="button button-small" aria-disabled={doing.state === 'busy'} onClick={act}>
        {label}
      </button>
      <ActionError of={[doing]} />
    </div>
  )
}
