/** Chooses who is alerted about new monitors, and creates a contact and a policy if needed. */
import type { ComponentChildren } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { Contact, EscalationPolicy, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { browser } from '../../browser.ts'
import { blankDestination, DestinationFields } from '../../forms/destination-fields.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { useShowSecrets } from '../../parts/new-secrets.tsx'
import { ActionError, Loaded } from '../../parts/panel.tsx'
import { Select } from '../../parts/select.tsx'
import { useAction } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { Step } from '../steps.tsx'

/** The third step of adding a monitor by hand. */
export function WhoIsAlerted({ monitor: { id, customer_id, escalation_policy_id } }: { monitor: Monitor }) {
  const { api, route, dispatch } = useSession()
  const assignPolicy = async (policyId: string | null) => {
    const changed = await api.send('PATCH', apiUrl('/monitors/:id', { id }), {
      escalation_policy_id: policyId,
    })
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
    location.assign(withQuery(`${monitorHref(id)}/install`, route.params))
  }
  return (
    <Step at="Alerts" isByHand>
      <div class="panel stack">
        <ChooseAlerting
          customerId={customer_id}
          policyId={escalation_policy_id}
          submit="Next"
          onChosen={assignPolicy}
        />
      </div>
    </Step>
  )
}

type Props = {
  customerId: string
  policyId: string | null
  submit: string
  beside?: ComponentChildren
  /** If it rejects, the reason is shown and the choice can be submitted again. */
  onChosen: (policyId: string | null) => Promise<void>
}

export function ChooseAlerting(props: Props) {
  const policies = useAll('/escalation-policies', props.customerId)
  const contacts = useAll('/contacts', props.customerId)
  return (
    <Loaded of={policies} what="the escalation policies">
      {(policies) => (
        <Loaded of={contacts} what="the contacts">
          {(contacts) => <Choice {...props} policies={policies} contacts={contacts} />}
        </Loaded>
      )}
    </Loaded>
  )
}

function Choice(props: Props & { policies: EscalationPolicy[]; contacts: Contact[] }) {
  const { customerId: customer_id, policyId, submit, beside, onChosen, policies, contacts } = props
  const { api, hasSmsGateway, reload } = useSession()
  const showSecrets = useShowSecrets()
  const hasOwnPolicy = (contact: Contact) =>
    policies.some(({ steps }) => steps.flatMap((step) => step.contact_ids).join() === contact.id)
  const options = [
    ...policies.map((policy) => ({ id: policy.id, name: `Policy: ${policy.name}` })),
    ...contacts.filter((contact) => !hasOwnPolicy(contact)),
    { id: 'new', name: 'New contact' },
    { id: '', name: 'No one (dashboard only)' },
  ]
  const [chosen, choose] = useState(policyId ?? options[0]?.id)
  const idempotencyKey = useMemo(browser.randomId, [])
  const firstDestination = useMemo(() => withRandomTopic(blankDestination(hasSmsGateway)), [])
  const createPolicyFor = async (contact: Contact) => {
    const policy = {
      customer_id,
      name: contact.name,
      steps: [{ after_s: 0, contact_ids: [contact.id] }],
      repeat_until_acknowledged: true,
    }
    await onChosen((await api.send('POST', '/escalation-policies', policy, idempotencyKey + contact.id)).id)
  }
  const onCreated = (contact: Contact) => {
    showSecrets(contact.methods)
    return createPolicyFor(contact).finally(reload)
  }
  const contact = contacts.find((one) => one.id === chosen)
  const [doing, goOn] = useAction(() => (contact ? createPolicyFor(contact) : onChosen(chosen || null)))
  return (
    <>
      <div class="fields">
        <Select label="Send alerts to" options={options} value={chosen} onChange={choose} />
      </div>
      {chosen === 'new' ? (
        <Form
          request="POST /contacts"
          initial={{
            customer_id,
            ...(contacts.length === 0 && { name: 'Administrator' }),
            methods: [firstDestination],
          }}
          submit={submit}
          onDone={onCreated}
          beside={beside}
        >
          <Field name="name" label="Contact name" />
          <DestinationFields name="methods.0" />
        </Form>
      ) : (
        <div class="actions">
          <button type="button" class="button button-primary" onClick={goOn}>
            {submit}
          </button>
          {beside}
          <ActionError of={[doing]} />
        </div>
      )}
    </>
  )
}

/** Anybody who guesses a public topic can read its alerts. */
const withRandomTopic = (destination: { kind: string }) =>
  destination.kind === 'ntfy'
    ? { ...destination, address: `https://ntfy.sh/mailscout-${browser.randomId().slice(0, 20)}` }
    : destination
