/** Chooses who is alerted about new monitors, and creates a contact and a policy if needed. */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Contact, Destination, EscalationPolicy, Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { browser } from '../../browser.ts'
import { blankDestination, DestinationFields } from '../../forms/destination-fields.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { type Values, valueAt } from '../../forms/values.ts'
import { monitorHref, withQuery } from '../../links.ts'
import { useShowSecrets } from '../../parts/new-secrets.tsx'
import { ActionError, Loaded } from '../../parts/panel.tsx'
import { Select } from '../../parts/select.tsx'
import { useAction } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { SecretLost } from '../discovery/answer.tsx'
import { type Alerting, proposedTopics } from '../discovery/answers.ts'
import { Question, Step } from '../steps.tsx'

/** The third step of adding a monitor by hand. */
export function WhoIsAlerted({ monitor: { id, customer_id, escalation_policy_id } }: { monitor: Monitor }) {
  const { api, route, dispatch } = useSession()
  const [alerting, setAlerting] = useState<Alerting>({})
  const assignPolicy = async (policyId: string | null) => {
    const changed = await api.send('PATCH', apiUrl('/monitors/:id', { id }), {
      escalation_policy_id: policyId,
    })
    dispatch({ type: 'monitors_loaded', monitors: [changed] })
    location.assign(withQuery(`${monitorHref(id)}/install`, route.params))
  }
  return (
    <Step at="Alerts" isByHand>
      <Question title="Who is alerted?">
        <ChooseAlerting
          customerId={customer_id}
          policyId={escalation_policy_id}
          submit="Next"
          alerting={alerting}
          onChange={(change) => setAlerting((old) => ({ ...old, ...change }))}
          onChosen={assignPolicy}
        />
      </Question>
    </Step>
  )
}

type Props = {
  alerting: Alerting
  onChange: (change: Alerting) => void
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
  const { customerId: customer_id, policyId, alerting, submit, beside, onChange, onChosen } = props
  const { api, hasSmsGateway, reload } = useSession()
  const showSecrets = useShowSecrets()
  const [contacts, setContacts] = useState(props.contacts)
  const [policies, setPolicies] = useState(props.policies)
  const hasOwnPolicy = (contact: Contact) =>
    policies.some(({ steps }) => steps.flatMap((step) => step.contact_ids).join() === contact.id)
  const options = [
    ...policies.map((policy) => ({ id: policy.id, name: `Policy: ${policy.name}` })),
    ...contacts.filter((contact) => !hasOwnPolicy(contact)),
    { id: 'new', name: 'New contact' },
    { id: '', name: 'No one (dashboard only)' },
  ]
  const chosen = options.find(({ id }) => id === alerting.chosen)?.id ?? policyId ?? options[0]?.id
  const idempotencyKey = useMemo(browser.randomId, [])
  // Whatever is created becomes the choice, so that another attempt does not create it again.
  const goOnWith = async (contact: Contact | undefined) => {
    if (contact === undefined) return await onChosen(chosen || null)
    const steps = [{ after_s: 0, contact_ids: [contact.id] }]
    const body = { customer_id, name: contact.name, steps, repeat_until_acknowledged: true }
    const policy = await api.send('POST', '/escalation-policies', body, idempotencyKey + contact.id)
    setPolicies([...policies, policy])
    onChange({ chosen: policy.id })
    await onChosen(policy.id)
  }
  const [doing, goOn] = useAction(() => goOnWith(contacts.find(({ id }) => id === chosen)).finally(reload))
  const button = useRef<HTMLButtonElement>(null)
  const [created, setCreated] = useState<Contact>()
  // The form is gone by then, and with it the keyboard's place.
  useLayoutEffect(() => {
    if (created === undefined) return
    button.current?.focus()
    goOn()
  }, [created])
  const onCreated = (contact: Contact) => {
    showSecrets(contact.methods)
    setContacts([...contacts, contact])
    onChange({
      chosen: contact.id,
      name: undefined,
      destination: undefined,
      secrets: {},
      lost: undefined,
    })
    setCreated(contact)
  }
  const onSubmit = (event: Event) => {
    event.preventDefault()
    goOn()
  }
  const { name = contacts.length === 0 ? 'Administrator' : undefined, destination, secrets } = alerting
  const first = destination ?? blankDestination(hasSmsGateway)
  return (
    <>
      <div class="fields">
        <Select
          label="Send alerts to"
          options={options}
          value={chosen}
          onChange={(chosen) => onChange({ chosen })}
        />
      </div>
      {chosen === 'new' ? (
        <Form
          request="POST /contacts"
          initial={{
            customer_id,
            name,
            methods: [{ ...(alerting.lost === 'secret' ? first : withRandomTopic(first)), ...secrets }],
          }}
          submit={submit}
          onDone={onCreated}
          beside={beside}
        >
          {alerting.lost === 'secret' && <SecretLost />}
          {alerting.lost === 'topic' && (
            <p class="notice tone-warn field-wide">
              This is a new topic, because your browser does not keep the last one.
            </p>
          )}
          <ContactFields onChange={onChange} />
        </Form>
      ) : (
        <form class="actions" onSubmit={onSubmit}>
          <button
            type="submit"
            ref={button}
            class="button button-primary"
            aria-disabled={doing.state === 'busy'}
          >
            {submit}
          </button>
          {beside}
          <ActionError of={[doing]} />
        </form>
      )}
    </>
  )
}

function ContactFields({ onChange }: Pick<Props, 'onChange'>) {
  const { forms, values } = useForm()
  useLayoutEffect(() => {
    const typed = valueAt(values, 'methods.0') as Pick<Destination, 'kind'>
    const { fields } = forms.channels[typed.kind]
    const part = (isSecret: boolean) =>
      Object.fromEntries(
        Object.entries(typed).filter(([name]) => (fields[name]?.secret ?? false) === isSecret),
      )
    onChange({ name: values.name, destination: part(false), secrets: part(true) })
  }, [values])
  return (
    <>
      <Field name="name" label="Contact name" />
      <DestinationFields name="methods.0" />
    </>
  )
}

/** Anybody who guesses a public topic can read its alerts. */
const withRandomTopic = (destination: Values) =>
  destination.kind === 'ntfy'
    ? { ...destination, address: proposedTopics + browser.randomId().slice(0, 20) }
    : destination
