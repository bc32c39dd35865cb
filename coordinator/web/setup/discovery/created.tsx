/** Shows how to set the delivery test up, and waits for each new monitor's first passing test. */

import { hasSetup, setupOf } from '../../../../common/monitor-types/kinds.ts'
import type { Monitor } from '../../api/resources.ts'
import { monitorHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { useMonitor } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { evaluatedStatusMark } from '../../text/verdicts.ts'
import { ForwardGuide } from '../../views/monitors/forward-guide.tsx'
import { Guide } from '../../views/monitors/responder-guide.tsx'
import { Reasons, Remedies } from '../monitors/first-mail.tsx'
import { Question, Step } from '../steps.tsx'

/** The responder's instructions include the probes' domains, so locations must be assigned first. */
const needsSetup = ({ kind, decision, verdicts }: Monitor): boolean =>
  decision === 'pending' && hasSetup(kind) && (setupOf(kind) !== 'responder' || verdicts.length > 0)

export function Created({ ids }: { ids: readonly string[] }) {
  const { monitors } = useSession().state
  const done = ids.every((id) => (monitors.get(id)?.decision ?? 'pending') !== 'pending')
  const toSetUp = ids.flatMap((id) => monitors.get(id) ?? []).find(needsSetup)
  const next = (
    <a class="button button-primary" href={`${monitorHref(ids[0] ?? '')}/finish?from=domain`}>
      Next: test the alert
    </a>
  )
  if (toSetUp !== undefined)
    return (
      <Step at="First tests">
        <Question title={toSetUp.kind === 'forward' ? 'Set up the forward' : 'Install the responder'}>
          {toSetUp.kind === 'forward' ? <ForwardGuide monitor={toSetUp} /> : <Guide monitor={toSetUp} />}
          <div class="actions waiting-for">
            {next}
            <Reasons monitor={toSetUp} />
          </div>
        </Question>
      </Step>
    )
  return (
    <Step at="First tests">
      <Question
        title={done ? 'All first tests passed' : 'Waiting for the first tests…'}
        about={
          done
            ? 'These monitors now alert when they fail.'
            : 'A monitor starts alerting once a test has passed. You can leave this page.'
        }
      >
        <ul class="rows" aria-label="New monitors">
          {ids.map((id) => (
            <Row key={id} id={id} />
          ))}
        </ul>
        <p class="actions">{next}</p>
      </Question>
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
