import type { Contact, SmsTest } from '../api/resources.ts'
import { Entries, Field } from '../forms/fields.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Phones, testsRead } from '../views/escalation.tsx'
import type { Collection } from './collection.tsx'

export const blankContact = { methods: [{ kind: 'sms' }] }

export const contacts: Collection<Contact> = {
  path: 'contacts',
  title: 'Contacts',
  one: 'contact',
  about: 'People and their phones. An escalation policy says when each of them is woken.',
  owned: 'always',
  blank: () => blankContact,
  Fields: () => (
    <>
      <Field name="name" />
      <Entries name="methods" one="phone" blank={{ kind: 'sms' }}>
        {(phone) => <Field name={`${phone}.address`} label="Phone number" />}
      </Entries>
    </>
  ),
  Summary: ({ item }) => item.methods.map(({ address }) => address).join(', '),
  Extra({ item }) {
    const { api } = useSession()
    const tests = useLoad(
      () => api.list<SmsTest>(`/sms-tests?customer_id=${item.customer_id}`, testsRead),
      item.id,
    )
    return (
      <Panel title="Does it ring?">
        <Loaded of={tests} what="the test SMS">
          {({ items }) => <Phones contact={item} tests={items} onChange={tests[1]} />}
        </Loaded>
      </Panel>
    )
  },
  Loss: () => (
    <p>
      Its phone numbers go with it; the SMS that it got stay with their incidents. It must first be taken out
      of every escalation policy.
    </p>
  ),
}
