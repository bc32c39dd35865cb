/** Whether a probe is ready, with the next thing to do on top. */

import { useEffect } from 'preact/hooks'
import { minuteMs } from '../../../../common/durations.ts'
import type { ProbeChecks } from '../../../contract/fleet/probe-checks.ts'
import type { Probe } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { probeHref, withQuery } from '../../links.ts'
import { Mark, StateShape } from '../../parts/mark.tsx'
import { ActionError, Panel } from '../../parts/panel.tsx'
import { Age } from '../../parts/time.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { timeOf } from '../../text/time.ts'
import type { Mark as MarkText } from '../../text/verdicts.ts'

type Check = ProbeChecks['checks'][number]

const headings: Record<ProbeChecks['status'], Omit<MarkText, 'meaning'>> = {
  waiting: { word: 'Waiting for the probe to connect…', tone: 'idle', shape: 'ring' },
  unchecked: { word: 'Connected', tone: 'idle', shape: 'ring' },
  not_ready: { word: 'Not ready', tone: 'bad', shape: 'cross' },
  service_checks_only: { word: 'Ready for service checks', tone: 'good', shape: 'check' },
  ready: { word: 'Ready', tone: 'good', shape: 'check' },
}

const marks: Record<Check['status'], MarkText> = {
  ok: { word: 'OK', tone: 'good', shape: 'check', meaning: '' },
  note: { word: 'Note', tone: 'idle', shape: 'dash', meaning: '' },
  fault: { word: 'Fault', tone: 'bad', shape: 'cross', meaning: '' },
}

const freshMs = 2 * minuteMs

/** `isBelowHealth`: the page lists the probe's problems already. */
type Props = { probe: Probe; setup: ProbeChecks; reload: () => void; isBelowHealth: boolean }

export function Checks({ probe, setup, reload, isBelowHealth }: Props) {
  const { api, mayAct } = useSession()
  const { status, next, checks, due, checked_at } = setup
  const [starting, start] = useAction(() =>
    api.post(apiUrl('/probes/:id/checks', { id: probe.id })).then(reload),
  )
  useEffect(() => {
    if (due && mayAct) start()
  }, [due, checked_at])
  const now = useNow()
  // Only on opening the page, because a tab that stays open must not repeat a wrong password all night.
  useEffect(() => {
    const isOld = checked_at !== null && now - timeOf(checked_at) > freshMs
    if (isOld && !due && mayAct && probe.state === 'connected') start()
  }, [])
  const isRunning = setup.running || starting.state === 'busy'
  const { word, tone, shape } = headings[status]
  const faults = checks.filter((check) => check.status === 'fault')
  const nextStep = next !== null && (
    <p>
      {next.text} <strong>{next.remedy}</strong>
    </p>
  )
  const content = (
    <>
      {!(isBelowHealth && faults.length > 0) && nextStep}
      {!isBelowHealth && faults.length > 1 && <CheckList checks={faults.slice(1)} />}
      {isBelowHealth && status !== 'ready' && probe.abilities?.return_mail === false && (
        <p>
          <a href={withQuery(probeHref(probe.id), { tab: 'mail' })}>Set up its test messages</a>
        </p>
      )}
      {checks.length > 1 && (
        <details class="disclose">
          <summary>All {checks.length} checks</summary>
          <CheckList checks={checks} />
        </details>
      )}
      {probe.state === 'connected' && mayAct && (
        <p class="actions">
          <button type="button" class="button" aria-disabled={isRunning} onClick={start}>
            {isRunning ? 'Checking…' : 'Run the checks'}
          </button>
          {checked_at !== null && !isRunning && (
            <span class="quiet small action-note">
              Last run <Age time={checked_at} />
            </span>
          )}
        </p>
      )}
      <ActionError of={[starting]} />
    </>
  )
  if (isBelowHealth)
    return (
      <Panel title="Checks" tools={faults.length === 0 && <Mark mark={{ word, tone, shape, meaning: '' }} />}>
        <div class="stack probe-checks">{content}</div>
      </Panel>
    )
  return (
    <section class={`status progress probe-checks tone-${tone}`} aria-label="Checks">
      <StateShape shape={shape} />
      <div class="stack">
        <h2 aria-live="polite">{word}</h2>
        {content}
      </div>
    </section>
  )
}

const CheckList = ({ checks }: { checks: readonly Check[] }) => (
  <ul class="rows">
    {checks.map(({ status, text, remedy }) => (
      <li key={text}>
        <span>{text}</span>
        <Mark mark={marks[status]} />
        {remedy !== null && <p class="small quiet row-detail">{remedy}</p>}
      </li>
    ))}
  </ul>
)
