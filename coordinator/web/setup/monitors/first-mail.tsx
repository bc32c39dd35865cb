/** A step of "Add monitor": shows what to install and waits for the first passing test. */

import { hasSetup, setupOf } from '../../../../common/monitor-types/kinds.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { AllowHosts } from '../../forms/allow-address.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { Panel } from '../../parts/panel.tsx'
import { usePoll } from '../../state/hooks.ts'
import { useFetchMonitor } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { whyStillWaiting } from '../../text/first-mail.ts'
import { timeToAlertSentence } from '../../text/time-to-alert.ts'
import { ForwardPanel, needsForward } from '../../views/monitors/forward-panel.tsx'
import { TestNow } from '../../views/monitors/monitor-actions.tsx'
import { Guide } from '../../views/monitors/responder-guide.tsx'
import { Progress, Step } from '../steps.tsx'
import { hostsOf } from './hosts.ts'

export function FirstMail({ monitor }: { monitor: Monitor }) {
  const { id, kind, decision, verdicts } = monitor
  const { params } = useSession().route
  const done = decision !== 'pending'
  return (
    <Step at="First test">
      <Progress done={done} title={done ? 'The first test passed' : 'Waiting for the first test…'}>
        {done ? <p>{timeToAlertSentence(monitor)}</p> : <Reasons monitor={monitor} />}
        {!done && <AllowItsHosts monitor={monitor} />}
        <div class="actions">
          {!done && <Remedies monitor={monitor} />}
          <a
            class={done ? 'button button-primary' : 'button'}
            href={withQuery(`${monitorHref(id)}/finish`, params)}
          >
            {params.alert ? 'Next' : 'Next: test the alert'}
          </a>
        </div>
      </Progress>
      {!done && needsForward(monitor) && <ForwardPanel monitor={monitor} title="Set up the forward" />}
      {/* The instructions include the probes' domains, so locations must be assigned first. */}
      {!done && setupOf(kind) === 'responder' && !needsForward(monitor) && verdicts.length > 0 && (
        <Panel title="Install the responder">
          <Guide monitor={monitor} />
        </Panel>
      )}
    </Step>
  )
}

export function AllowItsHosts({ monitor: { id, target } }: { monitor: Monitor }) {
  const { api } = useSession()
  return (
    <AllowHosts hosts={hostsOf(target)} onAllowed={() => api.post(apiUrl('/monitors/:id/test', { id }))} />
  )
}

export function Remedies({ monitor }: { monitor: Monitor }) {
  const { me, route } = useSession()
  return (
    <>
      {/* The set-up steps of a round trip or forward request its tests. */}
      {!hasSetup(monitor.kind) && monitor.verdicts.length > 0 && <TestNow monitor={monitor} />}
      {!monitor.pause && monitor.verdicts.length < monitor.quorum && me.scope === 'operator' && (
        <a class="button" href="#/probes/new">
          Add probe
        </a>
      )}
      <a class="button" href={withQuery(`${monitorHref(monitor.id)}/settings`, route.params)}>
        Edit monitor
      </a>
    </>
  )
}

/** A test's progress has no event, so it is polled. */
const pollMs = 2000

export function Reasons({ monitor }: { monitor: Monitor }) {
  const { api } = useSession()
  const fetchMonitor = useFetchMonitor(monitor.id)
  const [loading] = usePoll(
    () =>
      Promise.all([
        api.list(apiUrl('/monitors/:id/results', { id: monitor.id }), 20),
        api.get(apiUrl('/monitors/:id/progress', { id: monitor.id })),
        fetchMonitor(),
      ]),
    monitor.id,
    pollMs,
  )
  const [results, progress] = loading.state === 'ready' ? loading.value : []
  const reasons = whyStillWaiting(monitor, results?.items.toReversed() ?? [], progress?.tests ?? [])
  return (
    <ul aria-live="polite">
      {reasons.map((reason) => (
        <li key={reason}>{reason}</li>
      ))}
    </ul>
  )
}
