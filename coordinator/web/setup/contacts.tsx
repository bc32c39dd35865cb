import type { Contact } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { blankDestination, DestinationList } from '../forms/destination-fields.tsx'
import { Field } from '../forms/fields.tsx'
import { Methods, testsRead } from '../parts/destinations.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { channelTitle } from '../text/destinations.ts'
import type { Collection } from './collection.tsx'
import { ContactAlerts } from './contact-alerts.tsx'

export const contacts: Collection<Contact> = {
  path: 'contacts',
  title: 'Contacts',
  one: 'contact',
  about:
    'People and systems that receive alerts, on all of their methods at once. Escalation policies decide ' +
    'who is alerted and when.',
  owned: 'always',
  blank: (_params, _nowMs, { hasSmsGateway }) => ({ methods: [blankDestination(hasSmsGateway)] }),
  destinationsOf: ({ methods }) => methods,
  Fields: () => (
    <>
      <Field name="name" />
      <DestinationList name="methods" one="method" />
    </>
  ),
  Summary: ({ item }) =>
    item.methods.map(({ id, kind, address, notice, disabled }, index) => (
      <span key={id}>
        {index > 0 && ', '}
        {channelTitle(kind)}
        {!address.includes('***') && ` ${address}`}
        {notice && <span class="tone-warn strong"> ({disabled ? 'disabled' : 'needs attention'})</span>}
      </span>
    )),
  Extra({ item, reload }) {
    const { api } = useSession()
    const [tests, reloadTests] = useLoad(
      () => api.list(apiUrl('/sms-tests', { customer_id: item.customer_id }), testsRead),
      item.id,
    )
    const onChange = () => {
      reloadTests()
      // A successful test clears a method that is disabled or failing.
      if (item.methods.some(({ notice }) => notice)) reload()
    }
    return (
      <Panel title="Test delivery">
        <Loaded of={[tests, reloadTests]} what="the earlier tests">
          {({ items }) => <Methods contact={item} tests={items} onChange={onChange} />}
        </Loaded>
      </Panel>
    )
  },
  Related: ContactAlerts,
  DeleteWarning: () => (
    <p>
      This deletes the contact and all of its methods. Notifications already sent are kept with their
      incidents, until the operator erases the contact under <strong>Settings → Deleted</strong>. Remove the
      contact from all escalation policies first.
    </p>
  ),
}
