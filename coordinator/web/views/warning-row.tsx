/** One warning, with the button that mutes it. */
import { asSentence } from '../api/problem.ts'
import type { Finding } from '../api/resources.ts'
import { browser } from '../browser.ts'
import { monitorHref } from '../links.ts'
import { StateShape } from '../parts/mark.tsx'
import { ActionFault } from '../parts/panel.tsx'
import { Moment } from '../parts/time.tsx'
import { useAction } from '../state/hooks.ts'
import { showsCustomers } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { closedBecause, warningKinds } from '../words/warnings.ts'

function toneOf({ state, muted, urgency }: Finding) {
  if (state === 'closed' || muted) return 'idle'
  return urgency === 'highest' ? 'bad' : 'warn'
}

/** `named`: with the name of its monitor. */
export function WarningRow({ finding, named = false }: { finding: Finding; named?: boolean }) {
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
      <MuteButton finding={finding} />
    </li>
  )
}

function History({ finding }: { finding: Finding }) {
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
      {muted_by !== null && ` · muted by ${muted_by}`}
    </p>
  )
}

function MuteButton({ finding: { id, muted, state } }: { finding: Finding }) {
  const { api, dispatch, mayAct } = useSession()
  const [doing, toggle] = useAction(async () => {
    const resource = await api.post<Finding>(`/findings/${id}/${muted ? 'unmute' : 'mute'}`)
    dispatch({ type: 'events', events: [{ kind: 'finding', resource }], nowMs: browser.wallMs() })
  })
  if (!mayAct || state === 'closed') return null
  return (
    <div>
      <button
        type="button"
        class="button button-small"
        aria-disabled={doing.state === 'busy'}
        onClick={toggle}
      >
        {muted ? 'Unmute' : 'Mute'}
      </button>
      <ActionFault of={[doing]} />
    </div>
  )
}
