import type { Contact } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { destinationCosts } from '../costs/alerting.ts'
import { blankDestination, DestinationList } from '../forms/destination-fields.tsx'
import { Field } from '../forms/fields.tsx'
import { Ask } from '../forms/layout.tsx'
import { Methods, testsRead } from '../parts/destinations.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { channelTitle } from '../text/destinations.ts'
import type { Collection } from './collection.tsx'
import { ContactAlerts } from './contact-alerts.tsx'
import { UnusedNotice } from './policies/unused-notice.tsx'

export const contacts: Collection<Contact> = {
  path: 'contacts',
  title: 'Contacts',
  one: 'contact',
  about: 'The people and systems that get alerts. An escalation policy decides who is alerted, and when.',
  owned: 'always',
  blank: (_params, _nowMs, { hasSmsGateway }) => ({ methods: [blankDestination(hasSmsGateway)] }),
  destinationsOf: ({ methods }) => methods,
  Fields: () => (
    <>
      <Ask title="Who is it?">
        <Field name="name" hint="Others see it when this contact acknowledges" />
      </Ask>
      <Ask title="Where do their alerts go?" about="Each alert goes to all destinations at once.">
        <DestinationList name="methods" />
      </Ask>
    </>
  ),
  costs: ({ name, methods }, after, { unusableChannels }) =>
    destinationCosts(`Alerts to ${name}`, methods, after.methods, unusableChannels),
  Lead: UnusedNotice,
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
      No policy or schedule uses this contact. Alerts that it was sent are kept with their incidents, until
      the operator erases the contact under <strong>Settings → Deleted</strong>.
    </p>
  ),
}
