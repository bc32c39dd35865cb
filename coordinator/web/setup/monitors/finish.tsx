/** The last step of "Add monitor": proof that alerts arrive, a way back in, and a heartbeat. */
import type { ComponentChildren } from 'preact'
import { SetPassword } from '../../account/set-password.tsx'
import type { Monitor, Settings } from '../../api/resources.ts'
import { monitorHref, overviewHref } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Recipients } from '../../views/incidents/escalation.tsx'
import { HeartbeatForm } from '../settings/heartbeat.tsx'
import { Step } from '../steps.tsx'

export function Finish({ monitor }: { monitor: Monitor }) {
  const { api, me, route } = useSession()
  const [settings] = useLoad(() => api.get<Settings>('/settings'), me.scope === 'operator' ? '' : null)
  const lacksHeartbeat = settings.state === 'ready' && !settings.value.heartbeat_url
  return (
    <Step at="Finish" isByHand={route.params.from !== 'domain'}>
      <Task
        id="alert"
        title="Send a test alert"
        about="Make sure now that an alert reaches you."
        outcome="The test alert arrived"
        isOffered
      >
        {(done) =>
          monitor.escalation_policy_id === null ? (
            <NoPolicy monitor={monitor} />
          ) : (
            <Recipients monitor={monitor} onArrived={done} />
          )
        }
      </Task>
      <Task
        id="password"
        title="Set a password"
        about="With it you can sign in from your phone, or from any other device."
        outcome="Your password is set"
        isOffered={me.may_set_password}
      >
        {(done) => <SetPassword onDone={done} />}
      </Task>
      <Task
        id="heartbeat"
        title="Add a heartbeat (optional)"
        about="If this host fails, Mailscout cannot alert you. A service that expects a heartbeat can."
        outcome="The heartbeat is set"
        isOffered={lacksHeartbeat}
      >
        {(done) => lacksHeartbeat && <HeartbeatForm settings={settings.value} onDone={done} />}
      </Task>
      <p class="actions">
        <a class="button button-primary" href={overviewHref}>
          Go to overview
        </a>
      </p>
    </Step>
  )
}

function NoPolicy({ monitor }: { monitor: Monitor }) {
  if (monitor.alerts_team) return <p>Only the team is alerted. Each of its contacts has a test button.</p>
  return (
    <p>
      Nobody is alerted yet. <a href={`${monitorHref(monitor.id)}/woken`}>Choose who is alerted</a>.
    </p>
  )
}

type TaskProps = {
  id: string
  title: string
  about: string
  outcome: string
  isOffered: boolean
  children: (done: () => void) => ComponentChildren
}

/** What is done is kept in the URL, so that it survives a reload. */
function Task({ id, title, about, outcome, isOffered, children }: TaskProps) {
  const { route, setParams } = useSession()
  if (route.params[id] === 'done')
    return (
      <p class="panel" role="status">
        <Mark mark={{ tone: 'good', shape: 'check', word: outcome, meaning: '' }} />
      </p>
    )
  if (!isOffered) return null
  return (
    <Panel title={title}>
      <div class="stack">
        <p class="quiet">{about}</p>
        {children(() => setParams({ [id]: 'done' }))}
      </div>
    </Panel>
  )
}
