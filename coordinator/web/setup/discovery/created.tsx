/** Waits for each new monitor's first passing test, and shows how to install the responder. */
import { monitorHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { useMonitor } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { evaluatedStatusMark } from '../../text/verdicts.ts'
import { Guide } from '../../views/monitors/responder-guide.tsx'
import { Reasons, Remedies } from '../monitors/first-mail.tsx'
import { Progress, Step } from '../steps.tsx'

export function Created({ ids }: { ids: readonly string[] }) {
  const { monitors } = useSession().state
  const isWaiting = (id: string) => (monitors.get(id)?.decision ?? 'pending') === 'pending'
  const done = !ids.some(isWaiting)
  const roundTrips = ids.filter(isWaiting).flatMap((id) => {
    const monitor = monitors.get(id)
    // The instructions include the probes' domains, so locations must be assigned first.
    return monitor?.kind === 'roundtrip' && monitor.verdicts.length > 0 ? [monitor] : []
  })
  const whatToDo =
    roundTrips.length > 0 ? 'Install the responder as shown below.' : 'You can leave this page.'
  return (
    <Step at="First tests">
      <Progress done={done} title={done ? 'All first tests passed' : 'Waiting for the first tests…'}>
        <p>
          {done
            ? 'These monitors now alert when they fail.'
            : `A monitor starts alerting once a test has passed. ${whatToDo}`}
        </p>
        <p class="actions">
          <a
            class={done ? 'button button-primary' : 'button'}
            href={`${monitorHref(ids[0] ?? '')}/finish?from=domain`}
          >
            Next: test the alert
          </a>
        </p>
      </Progress>
      {roundTrips.map((monitor) => (
        <Panel key={monitor.id} title="Install the responder">
          <Guide monitor={monitor} />
        </Panel>
      ))}
      <Panel title="New monitors">
        <ul class="rows">
          {ids.map((id) => (
            <Row key={id} id={id} />
          ))}
        </ul>
      </Panel>
    </Step>
  )
}

function Row({ id }: { id: string }) {
  const { monitor } = useMonitor(id)
  if (monitor === undefined) return null
  return (
    <li>
      <a href={monitorHref(id)}>{monitor.name}</a>
      <Mark mark={evaluatedStatusMark(monitor.decision, monitor.kind)} />
      {monitor.decision === 'pending' && (
        <div class="stack row-detail">
          <Reasons monitor={monitor} />
          <div class="actions">
            <Remedies monitor={monitor} />
          </div>
        </div>
      )}
    </li>
  )
}
