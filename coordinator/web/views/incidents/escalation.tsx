/** Who is alerted for a monitor, in which order, and on which channels. */
import { secondMs } from '../../../../common/durations.ts'
import { asSentence } from '../../api/problem.ts'
import type { Contact, EscalationPolicy, Monitor, Schedule, SmsTest } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Methods, testsRead } from '../../parts/destinations.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { stepText } from '../../text/readiness.ts'

type Escalation = {
  policy: EscalationPolicy
  schedules: Schedule[]
  contacts: Map<string, Contact>
  tests: SmsTest[]
}

export function EscalationPanel({ monitor }: { monitor: Monitor }) {
  // The page already says elsewhere that nobody is alerted.
  if (monitor.escalation_policy_id === null) return null
  return (
    <Panel
      title="Who is alerted"
      tools={<a href={`#/escalation-policies/${monitor.escalation_policy_id}`}>View policy</a>}
    >
      <Recipients monitor={monitor} />
    </Panel>
  )
}

/** The monitor must have a policy. `onArrived` is called when the user confirms that a test has arrived. */
export function Recipients({ monitor, onArrived }: { monitor: Monitor; onArrived?: () => void }) {
  const { api } = useSession()
  const { escalation_policy_id: policyId, customer_id } = monitor
  const [loading, reload] = useLoad(async (): Promise<Escalation> => {
    const policy = await api.get(apiUrl('/escalation-policies/:id', { id: policyId ?? '' }))
    const schedules = await Promise.all(
      [...new Set(policy.steps.flatMap((step) => step.schedule_ids ?? []))].map((id) =>
        api.get(apiUrl('/schedules/:id', { id })),
      ),
    )
    const ids = [...new Set(policy.steps.flatMap((step) => step.contact_ids))]
    const [contacts, tests] = await Promise.all([
      Promise.all(ids.map((id) => api.get(apiUrl('/contacts/:id', { id })))),
      api.list(apiUrl('/sms-tests', { customer_id }), testsRead),
    ])
    return {
      policy,
      schedules,
      contacts: new Map(contacts.map((contact) => [contact.id, contact])),
      tests: tests.items,
    }
  }, policyId)
  return (
    <Loaded of={[loading, reload]} what="the escalation policy">
      {(escalation) => <Steps escalation={escalation} onChange={reload} onArrived={onArrived} />}
    </Loaded>
  )
}

function Steps({
  escalation: { policy, schedules, contacts, tests },
  ...handlers
}: {
  escalation: Escalation
  onChange: () => void
  onArrived: (() => void) | undefined
}) {
  return (
    <>
      {policy.notice && <p class="paged-notice tone-warn strong">{asSentence(policy.notice)}</p>}
      <ol class="paged">
        {policy.steps.map((step, index) => (
          <li key={index}>
            <p class="quiet small">{stepText(index, step.after_s * secondMs)}</p>
            {schedules
              .filter(({ id }) => step.schedule_ids?.includes(id))
              .map(({ id, name, on_call }) => (
                <p key={id}>
                  <a href={`#/schedules/${id}`}>{name}</a>: {on_call?.contact_name ?? 'nobody'} is on call
                </p>
              ))}
            {step.contact_ids
              .flatMap((id) => contacts.get(id) ?? [])
              .map((contact) => (
                <div key={contact.id} class="paged-contact">
                  <a href={`#/contacts/${contact.id}`}>{contact.name}</a>
                  <Methods contact={contact} tests={tests} {...handlers} />
                </div>
              ))}
          </li>
        ))}
      </ol>
    </>
  )
}
