/** Who is paged for a monitor, in which order, and whether an SMS has ever reached them. */
import { secondMs } from '../../../common/durations.ts'
import type { Contact, EscalationPolicy, Monitor, SmsTest } from '../api/resources.ts'
import { Mark } from '../parts/mark.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { TestSms } from '../parts/test-sms.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { awaitsAnswer, phoneMark, stepWords } from '../words/readiness.ts'

type Escalation = { policy: EscalationPolicy; contacts: Map<string, Contact>; tests: SmsTest[] }

/** A phone gets at most three a day, so older ones say little. */
export const testsRead = 500

export function EscalationPanel({ monitor }: { monitor: Monitor }) {
  const { api } = useSession()
  const { escalation_policy_id: policyId, customer_id } = monitor
  const [loading, reload] = useLoad(async (): Promise<Escalation> => {
    const policy = await api.get<EscalationPolicy>(
      `/escalation-policies/${encodeURIComponent(policyId ?? '')}`,
    )
    const ids = [...new Set(policy.steps.flatMap((step) => step.contact_ids))]
    const [contacts, tests] = await Promise.all([
      Promise.all(ids.map((id) => api.get<Contact>(`/contacts/${encodeURIComponent(id)}`))),
      api.list<SmsTest>(`/sms-tests?customer_id=${encodeURIComponent(customer_id)}`, testsRead),
    ])
    return { policy, contacts: new Map(contacts.map((contact) => [contact.id, contact])), tests: tests.items }
  }, policyId)
  // The page already says elsewhere that nobody is paged.
  if (policyId === null) return null
  return (
    <Panel title="Who is alerted" tools={<a href={`#/escalation-policies/${policyId}`}>View policy</a>}>
      <Loaded of={[loading, reload]} what="the escalation policy">
        {(escalation) => <Steps escalation={escalation} onChange={reload} />}
      </Loaded>{' '}
    </Panel>
  )
}

function Steps({
  escalation: { policy, contacts, tests },
  onChange,
}: {
  escalation: Escalation
  onChange: () => void
}) {
  return (
    <ol class="paged">
      {policy.steps.map((step, index) => (
        <li key={index}>
          <p class="quiet small">{stepWords(index, step.after_s * secondMs)}</p>
          {step.contact_ids
            .flatMap((id) => contacts.get(id) ?? [])
            .map((contact) => (
              <Phones key={contact.id} contact={contact} tests={tests} onChange={onChange} />
            ))}
        </li>
      ))}
    </ol>
  )
}

type PhonesProps = { contact: Contact; tests: readonly SmsTest[]; onChange: () => void }

export function Phones({ tests, ...props }: PhonesProps) {
  return props.contact.methods.map((method) => (
    <Phone
      key={method.id}
      {...props}
      {...method}
      tests={tests.filter(({ address }) => address === method.address)}
    />
  ))
}

function Phone({ contact, address, notice, tests, onChange }: PhonesProps & Contact['methods'][number]) {
  const now = useNow()
  const [newest] = tests
  const what = {
    name: `${contact.name}, ${address}`,
    request: { contact_id: contact.id, address },
    unanswered_id: newest !== undefined && awaitsAnswer(newest) ? newest.id : null,
  }
  return (
    <div class="paged-phone">
      <p>
        <a href={`#/contacts/${contact.id}`}>{contact.name}</a> <span class="num nowrap">{address}</span>
      </p>
      <Mark mark={phoneMark(tests, now)} />
      {notice && <p class="small tone-warn strong">This number {notice}.</p>}
      <TestSms what={what} onChange={onChange} />
    </div>
  )
}
