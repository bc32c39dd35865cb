/** One warning, with the buttons that acknowledge or mute it. */
import { asSentence } from '../api/problem.ts'
import type { Warning } from '../api/resources.ts'
import { browser } from '../browser.ts'
import { monitorHref } from '../links.ts'
import { StateShape } from '../parts/mark.tsx'
import { ActionError } from '../parts/panel.tsx'
import { Moment } from '../parts/time.tsx'
import { useAction } from '../state/hooks.ts'
import { showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { closedBecause, warningKinds } from '../text/warnings.ts'

function toneOf({ state, muted, urgency }: Warning) {
  if (state === 'closed' || muted) return 'idle'
  return urgency === 'highest' ? 'bad' : 'warn'
}

/** With `named`, the row includes the monitor's name. */
export function WarningRow({ finding, named = false }: { finding: Warning; named?: boolean }) {
  const session = useSession()
  return (
    <li class={`warning-row tone-${toneOf(finding)}`}>
      <StateShape shape={finding.state === 'open' ? 'alert' : 'check'} />
      <div>
        {named && (
          <h3>
            <a href={monitorHref(finding.monitor_id)}>{finding.monitor_name}</a>{' '}
            {showsCustomers(session) && <span class="quiet small">{finding.customer_name}</span>}
          </h3>
        )}
        <p>{asSentence(finding.text)}</p>
        <History finding={finding} />
      </div>
      <Actions finding={finding} />
    </li>
  )
}

function History({ finding }: { finding: Warning }) {
  const { kind, since, flapping, unobserved_since, close_reason, closed_at, muted_by } = finding
  return (
    <p class="quiet small">
      {warningKinds[kind]} · since <Moment time={since} />
      {flapping && ' · comes and goes'}
      {close_reason === null && unobserved_since !== null && (
        <>
          {' '}
          · tests could not check it since <Moment time={unobserved_since} />
        </>
      )}
      {close_reason !== null && (
        <>
          {' '}
          · {closedBecause[close_reason]}: <Moment time={closed_at} />
        </>
      )}
      {finding.escalating && ' · escalating'}
      {finding.acknowledged_by !== null && ` · acknowledged by ${finding.acknowledged_by}`}
      {muted_by !== null && ` · muted by ${muted_by}`}
    </p>
  )
}

function Actions({ finding }: { finding: Warning }) {
  if (!useSession().mayAct || finding.state === 'closed') return null
  return (
    <div class="warning-actions">
      {finding.escalating && <ActionButton id={finding.id} verb="acknowledge" label="Acknowledge" />}
      <ActionButton
        id={finding.id}
        verb={finding.muted ? 'unmute' : 'mute'}
        label={finding.muted ? 'Unmute' : 'Mute'}
      />
    </div>
  )
}

function ActionButton({ id, verb, label }: { id: string; verb: string; label: string }) {
  const { api, dispatch } = useSession()
  const [doing, act] = useAction(async () => {
    const resource = await api.post<Warning>(`/findings/${id}/${verb}`)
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
