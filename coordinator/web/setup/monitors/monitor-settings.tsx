import { useEffect, useRef, useState } from 'preact/hooks'
import type { Monitor } from '../../api/resources.ts'
import { monitorCosts, previewChange } from '../../costs/monitors.ts'
import { Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { IdentifierFields } from '../../forms/identifier-fields.tsx'
import { Ask } from '../../forms/layout.tsx'
import type { Values } from '../../forms/values.ts'
import { monitorHref, withQuery } from '../../links.ts'
import { MonitorPlace } from '../../parts/monitor-place.tsx'
import { Page } from '../../parts/page.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { DeleteMonitor } from './delete-monitor.tsx'
import { nameAfter } from './hosts.ts'
import { MonitorPolicyFields } from './policy-fields.tsx'
import { SameLogin } from './same-login.tsx'
import { SpeedFields } from './speed-fields.tsx'
import { withoutDerived, withSetFields } from './speeds.ts'
import { TargetFields } from './target-fields.tsx'

export function MonitorSettings({ monitor }: { monitor: Monitor }) {
  const { api, dispatch, route } = useSession()
  const { id, name } = monitor
  const onSaved = (changed: Monitor) => {
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
    const tab = route.params.show === 'speed' ? 'alerts' : undefined
    location.assign(
      changed.decision === 'pending' && !changed.pause
        ? withQuery(`${monitorHref(id)}/install`, route.params)
        : withQuery(monitorHref(id), { tab }),
    )
  }
  const costs = async (body: Values) => {
    const asked = (await api.forms()).requests['POST /monitors/preview']?.properties ?? {}
    const change = Object.fromEntries(Object.entries(body).filter(([name]) => name in asked))
    return Object.keys(change).length === 0
      ? []
      : monitorCosts(await previewChange(api, { ...change, monitor_ids: [id] }))
  }
  return (
    <Page
      title={`Edit ${name}`}
      about={<MonitorPlace monitor={monitor} />}
      tools={<DeleteMonitor monitor={monitor} />}
    >
      <div class="panel">
        <Form
          request="PATCH /monitors/:id"
          id={id}
          initial={withoutDerived(monitor)}
          prepare={async (change, values) => withSetFields(change, values)}
          costs={costs}
          submit="Save"
          onDone={onSaved}
          beside={
            <a class="button" href={monitorHref(id)}>
              Back to monitor
            </a>
          }
        >
          <Fields monitor={monitor} />
        </Form>
      </div>
    </Page>
  )
}

/** A name that has a host in it follows that host, until the user types another name. */
function useNameOfHost(monitor: Monitor): void {
  const { values, set } = useForm()
  const [saved] = useState(monitor)
  const proposed = nameAfter(saved.name, saved.target, values.target)
  const last = useRef(proposed)
  useEffect(() => {
    if (values.name === last.current) set('name', proposed)
    last.current = proposed
  }, [proposed])
}

function Fields({ monitor }: { monitor: Monitor }) {
  const { kind, customer_id, alerts_team } = monitor
  useNameOfHost(monitor)
  return (
    <>
      <Ask
        title="What is tested?"
        about="Another address, server, user or folder starts the monitor afresh, and closes its incident."
      >
        <TargetFields kind={kind} />
        <SameLogin monitor={monitor} />
      </Ask>
      <MonitorPolicyFields customerId={customer_id} alertsTeam={alerts_team} />
      <SpeedFields kind={kind} customerId={customer_id} monitor={monitor} />
      <Ask title="Where does it belong?">
        <Loaded of={useAll('/mail-systems', customer_id)} what="the mail systems">
          {(systems) =>
            systems.length > 0 && (
              <Field
                name="mail_system_id"
                options={systems}
                none="None"
                hint="Its monitors share one alert when they fail together"
              />
            )
          }
        </Loaded>
        <IdentifierFields />
      </Ask>
    </>
  )
}
