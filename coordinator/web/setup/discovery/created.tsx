/** Shows how to set the delivery test up, and waits for each new monitor's first passing test. */

import { hasSetup, setupOf } from '../../../../common/monitor-types/kinds.ts'
import type { Monitor } from '../../api/resources.ts'
import { monitorHref, withQuery } from '../../links.ts'
import { Empty, Loaded } from '../../parts/panel.tsx'
import { useSession } from '../../state/session.tsx'
import { setupOutcome } from '../../text/setup.ts'
import { ForwardGuide } from '../../views/monitors/forward-guide.tsx'
import { Guide } from '../../views/monitors/responder-guide.tsx'
import { Reasons } from '../monitors/first-mail.tsx'
import { NewMonitors, setupTitle, useNewMonitors } from '../monitors/new-monitors.tsx'
import { Question, Step } from '../steps.tsx'

/** The responder's instructions include the probes' domains, so locations must be assigned first. */
const needsSetup = ({ kind, decision, verdicts }: Monitor): boolean =>
  decision === 'pending' && hasSetup(kind) && (setupOf(kind) !== 'responder' || verdicts.length > 0)

export function Created({ ids }: { ids: readonly string[] }) {
  return (
    <Step at="First tests">
      <Loaded of={useNewMonitors(ids)} what="the monitors">
        {(monitors) => <FirstTests monitors={monitors} />}
      </Loaded>
    </Step>
  )
}

function FirstTests({ monitors }: { monitors: readonly Monitor[] }) {
  const { params } = useSession().route
  const [first] = monitors
  const toSetUp = monitors.find(needsSetup)
  if (first === undefined) return <Empty title="These monitors have been deleted." />
  const next = (
    <a
      class="button button-primary"
      href={withQuery(`${monitorHref(first.id)}/finish`, { ...params, from: 'domain' })}
    >
      Next: test the alert
    </a>
  )
  if (toSetUp !== undefined)
    return (
      <Question title={setupTitle(toSetUp)}>
        {toSetUp.kind === 'forward' ? <ForwardGuide monitor={toSetUp} /> : <Guide monitor={toSetUp} />}
        <div class="actions waiting-for">
          {next}
          <Reasons monitor={toSetUp} />
        </div>
      </Question>
    )
  const { title, about } = setupOutcome(monitors, 'All first tests passed')
  const isWaiting = monitors.some(({ decision }) => decision === 'pending')
  return (
    <Question title={isWaiting ? 'Waiting for the first tests…' : title} about={about}>
      <NewMonitors monitors={monitors} />
      <p class="actions">{next}</p>
    </Question>
  )
}
