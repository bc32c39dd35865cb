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
  about: 'People who receive alerts. Escalation policies decide who is alerted and when.',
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
      <Panel title="Test SMS delivery">
        <Loaded of={tests} what="the test SMS">
          {({ items }) => <Phones contact={item} tests={items} onChange={tests[1]} />}
        </Loaded>
      </Panel>
    )
  },
  Loss: () => (
    <p>
      This deletes the contact and their phone numbers. Notifications already sent are kept with their
      incidents. Remove the contact from all escalation policies first.
    </p>
  ),
}
