import { isService, setupOf } from '../../../../common/monitor-types/kinds.ts'
import type { Setup } from '../../../../common/monitor-types/monitor-type.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field, Group } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { IdentifierFields } from '../../forms/identifier-fields.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { Page } from '../../parts/page.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useAll } from '../../state/lists.ts'
import { hasOneHost } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { TeamPolicyField } from '../team-policy-field.tsx'
import { PaceFields } from './pace-fields.tsx'
import { Preview } from './preview.tsx'
import { TargetFields } from './target-fields.tsx'

const leftBehind: Record<Setup, string> = {
  responder: ' The responder stays on the mail server until you remove it.',
  forward: ' The forwarding rule stays until you remove it.',
  nothing: '',
}

export function MonitorSettings({ monitor }: { monitor: Monitor }) {
  const { api, dispatch, reload, backHref, route } = useSession()
  const { id, name, kind } = monitor
  const onSaved = (changed: Monitor) => {
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
    location.assign(
      `${monitorHref(id)}${changed.decision === 'pending' ? withQuery('/install', route.params) : ''}`,
    )
  }
  const remove = async () => {
    await api.send('DELETE', apiUrl('/monitors/:id', { id }))
    // Wait until this page is left, or it would request the deleted monitor again.
    addEventListener('hashchange', () => dispatch({ type: 'deleted', id }), { once: true })
    location.replace(backHref)
    reload()
  }
  const deletion = (
    <Confirm button="Delete" title={`Delete ${name}?`} act={remove}>
      <p>
        This stops all tests and deletes the monitor’s settings, password and charts.
        {monitor.incident_id !== null &&
          ' Its open incident is closed, and everyone who was alerted is notified.'}{' '}
        Past incidents are kept.
        {leftBehind[setupOf(kind)]}
      </p>
    </Confirm>
  )
  return (
    <Page
      title={`Edit ${name}`}
      about="Changing the address, host or port resets the monitor to Pending and closes any open incident."
      tools={deletion}
    >
      <div class="panel">
        <Form
          request="PATCH /monitors/:id"
          id={id}
          initial={monitor}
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

/** Settings with a custom field. Every other setting in the schema automatically gets a generic one. */
const customFields = [
  'name',
  'kind',
  'target',
  'preset',
  'daily_budget',
  'escalation_policy_id',
  'team_policy_id',
  'mail_system_id',
  'external_id',
  'labels',
]

function Fields({ monitor: { id, kind, customer_id, detection_bound_s, vantages } }: { monitor: Monitor }) {
  const { me, state } = useSession()
  const isOperator = me.customer_id === null
  const unused = hasOneHost(state) && vantages === 1 ? ['vantages', 'quorum', 'mode'] : []
  const { schema, values } = useForm()
  const setByBudget = values.daily_budget === undefined ? [] : ['open_period_s', 'follow_up']
  const rules = Object.keys(schema.properties ?? {}).filter(
    (name) =>
      ![...customFields, ...unused, ...setByBudget].includes(name) &&
      (name !== 'accept_echo' || kind === 'roundtrip') &&
      (name !== 'follow_up' || !isService(kind)),
  )
  return (
    <>
      <Field name="name" />
      <TargetFields kind={kind} />
      <Group title="Alerting">
        <Loaded of={useAll('/escalation-policies', customer_id)} what="the escalation policies">
          {(policies) => (
            <Field name="escalation_policy_id" options={policies} none="None (no alerts)" hint="" />
          )}
        </Loaded>
        {isOperator && (
          <TeamPolicyField none="That of the service level" hint="Runs beside the customer's own policy" />
        )}
        <Loaded of={useAll('/mail-systems', customer_id)} what="the mail systems">
          {(systems) => (
            <Field
              name="mail_system_id"
              options={systems}
              none="None"
              hint="Monitors in one mail system share an alert when they fail together"
            />
          )}
        </Loaded>
      </Group>
      <Group title="Tests and evaluation">
        <PaceFields kind={kind} customerId={customer_id} monitorId={id} />
        {rules.map((name) => (
          <Field key={name} name={name} />
        ))}
      </Group>
      <IdentifierFields />
      <Preview monitorId={id} customerId={customer_id} beforeS={detection_bound_s} />
    </>
  )
}
