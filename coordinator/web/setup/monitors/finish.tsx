/** The last step of "Add monitor": proof that alerts arrive, a way back in, and who reports a dead host. */
import { SetPassword } from '../../account/set-password.tsx'
import type { Monitor } from '../../api/resources.ts'
import { monitorHref, overviewHref, withQuery } from '../../links.ts'
import { Mark } from '../../parts/mark.tsx'
import { ActionError, Loaded } from '../../parts/panel.tsx'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { setupOutcome } from '../../text/setup.ts'
import { Recipients } from '../../views/incidents/escalation.tsx'
import { HeartbeatForm } from '../settings/heartbeat.tsx'
import { Question, Step } from '../steps.tsx'
import { NewMonitors, useNewMonitors } from './new-monitors.tsx'

const outcomes = {
  alert: 'The test alert arrived',
  password: 'Your password is set',
  heartbeat: 'The heartbeat is set',
  dead_host: 'ntfy alerts you if this host fails',
}

export function Finish({ monitor }: { monitor: Monitor }) {
  const { params } = useSession().route
  return (
    <Step at="Finish" isByHand={params.from !== 'domain'}>
      <Task monitor={monitor} />
    </Step>
  )
}

/** What is done or skipped is kept in the URL, so that it survives a reload. */
function Task({ monitor }: { monitor: Monitor }) {
  const { me, route, setParams } = useSession()
  const { params } = route
  const done = (task: keyof typeof outcomes) => () => setParams({ [task]: 'done' })
  const skip = (task: keyof typeof outcomes) => (
    <button type="button" class="button" onClick={() => setParams({ [task]: 'skipped' })}>
      Skip
    </button>
  )
  if (!params.alert)
    return (
      <Question title="Does an alert reach you?" about="Send a test alert now, not during an outage.">
        {monitor.escalation_policy_id === null ? (
          <NoPolicy monitor={monitor} />
        ) : (
          <Recipients policyId={monitor.escalation_policy_id ?? ''} onArrived={done('alert')} />
        )}
        <p class="actions">
          <button type="button" class="button button-primary" onClick={() => setParams({ alert: 'skipped' })}>
            Next
          </button>
        </p>
      </Question>
    )
  if (!params.password && me.may_set_password)
    return (
      <Question
        title="Which password do you want?"
        about="With it you can sign in from your phone, or from any other device."
      >
        <SetPassword onDone={done('password')} beside={skip('password')} />
      </Question>
    )
  const ids = params.monitors?.split(',') ?? [monitor.id]
  return !params.heartbeat && me.scope === 'operator' ? <WhoWatches ids={ids} /> : <Outcome ids={ids} />
}

/** Asks only if nothing would report the death of this host, and the operator has not declined that. */
function WhoWatches({ ids }: { ids: readonly string[] }) {
  const { api, setParams } = useSession()
  const loading = useLoad(() => Promise.all([api.get('/settings'), api.get('/readiness')]), '')
  const [declining, decline] = useAction(async () => {
    await api.send('PATCH', '/settings', { dead_host_alert_declined: true })
    setParams({ heartbeat: 'declined' })
  })
  return (
    <Loaded of={loading} what="the settings">
      {([settings, { items }]) => {
        const item = items.find(({ id }) => id === 'heartbeat')
        const hasChosen = settings.heartbeat_url !== null || settings.dead_host_alert_declined
        if (item?.status !== 'warning') return <Outcome ids={ids} isScheduled={!!item && !hasChosen} />
        return (
          <Question
            title="Who watches Mailscout?"
            about={`${item.finding} A service that expects a heartbeat can alert you.`}
          >
            <HeartbeatForm
              settings={settings}
              onDone={() => setParams({ heartbeat: 'done' })}
              beside={
                <button type="button" class="button" onClick={decline}>
                  Do without
                </button>
              }
            />
            <ActionError of={[declining]} />
          </Question>
        )
      }}
    </Loaded>
  )
}

function Outcome({ ids, isScheduled = false }: { ids: readonly string[]; isScheduled?: boolean }) {
  const { params } = useSession().route
  return (
    <Loaded of={useNewMonitors(ids)} what="the monitors">
      {(monitors) => (
        <Question {...setupOutcome(monitors, 'The setup is complete')}>
          <NewMonitors monitors={monitors} />
          {Object.entries(outcomes).map(
            ([task, word]) =>
              (task === 'dead_host' ? isScheduled : params[task] === 'done') && (
                <Mark key={task} mark={{ tone: 'good', shape: 'check', word, meaning: '' }} />
              ),
          )}
          <p class="actions">
            <a class="button button-primary" href={overviewHref}>
              Go to overview
            </a>
          </p>
        </Question>
      )}
    </Loaded>
  )
}

function NoPolicy({ monitor }: { monitor: Monitor }) {
  const { params } = useSession().route
  if (monitor.alerts_team) return <p>Only the team is alerted. Each of its contacts has a test button.</p>
  return (
    <p>
      Nobody is alerted yet.{' '}
      <a href={withQuery(`${monitorHref(monitor.id)}/woken`, params)}>Choose who is alerted</a>.
    </p>
  )
}
