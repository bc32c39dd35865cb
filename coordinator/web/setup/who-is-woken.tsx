/** The third step of "Add monitor". A contact and a policy that are missing are made here. */
import { useMemo, useState } from 'preact/hooks'
import type { Contact, EscalationPolicy, Monitor } from '../api/resources.ts'
import { browser } from '../browser.ts'
import { blankDestination, DestinationFields } from '../forms/destination-fields.tsx'
import { Field, Group } from '../forms/fields.tsx'
import { Form } from '../forms/form.tsx'
import { monitorHref, withQuery } from '../links.ts'
import { useShowSecrets } from '../parts/new-secrets.tsx'
import { ActionFault, Loaded } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { useAction } from '../state/hooks.ts'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { Step } from './steps.tsx'

export function WhoIsWoken({ monitor }: { monitor: Monitor }) {
  const policies = useAll<EscalationPolicy>('/escalation-policies', monitor.customer_id)
  const contacts = useAll<Contact>('/contacts', monitor.customer_id)
  return (
    <Step at="Alerting">
      <div class="panel stack">
        <Loaded of={policies} what="the escalation policies">
          {(policies) => (
            <Loaded of={contacts} what="the contacts">
              {(contacts) => <Choice monitor={monitor} policies={policies} contacts={contacts} />}
            </Loaded>
          )}
        </Loaded>
      </div>
    </Step>
  )
}

type Props = { monitor: Monitor; policies: EscalationPolicy[]; contacts: Contact[] }

function Choice({ monitor: { id, customer_id, escalation_policy_id }, policies, contacts }: Props) {
  const { api, route, dispatch, hasSmsGateway, reload } = useSession()
  const showSecrets = useShowSecrets()
  const hasOwnPolicy = (contact: Contact) =>
    policies.some(({ steps }) => steps.flatMap((step) => step.contact_ids).join() === contact.id)
  const options = [
    ...policies.map((policy) => ({ id: policy.id, name: `Policy: ${policy.name}` })),
    ...contacts.filter((contact) => !hasOwnPolicy(contact)),
    { id: 'new', name: 'New contact' },
    { id: '', name: 'No one (dashboard only)' },
  ]
  const [chosen, choose] = useState(escalation_policy_id ?? options[0]?.id)
  const once = useMemo(browser.randomId, [])
  const follow = async (policyId: string | null) => {
    const changed = await api.send<Monitor>('PATCH', `/monitors/${id}`, { escalation_policy_id: policyId })
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
    location.assign(withQuery(`${monitorHref(id)}/install`, route.params))
  }
  const wake = async (contact: Contact) => {
    const policy = { customer_id, name: contact.name, steps: [{ after_s: 0, contact_ids: [contact.id] }] }
    await follow(
      (await api.send<EscalationPolicy>('POST', '/escalation-policies', policy, once + contact.id)).id,
    )
  }
  const onCreated = (contact: Contact) => {
    showSecrets(contact.methods)
    return wake(contact).finally(reload)
  }
  const contact = contacts.find((one) => one.id === chosen)
  const [doing, goOn] = useAction(() => (contact ? wake(contact) : follow(chosen || null)))
  return (
    <>
      <div class="fields">
        <Select label="Send alerts to" options={options} value={chosen} onChange={choose} />
      </div>
      {chosen === 'new' ? (
        <Form
          request="POST /contacts"
          initial={{ customer_id, methods: [blankDestination(hasSmsGateway)] }}
          submit="Next"
          onDone={onCreated}
        >
          <Field name="name" label="Contact name" />
          <Group title="How to alert them">
            <DestinationFields name="methods.0" />
          </Group>
        </Form>
      ) : (
        <div class="actions">
          <button type="button" class="button button-primary" onClick={goOn}>
            Next
          </button>
          <ActionFault of={[doing]} />
        </div>
      )}
    </>
  )
}
