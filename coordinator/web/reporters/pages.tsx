/** The list of reporters, and the form that adds one. */
import type { CreatedReporter } from '../../contract/reporters/reporters.ts'
import { several } from '../../core/text/numbers.ts'
import { Field } from '../forms/fields.tsx'
import { Panel } from '../parts/panel.tsx'
import { type Collection, CollectionPages } from '../setup/collection.tsx'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { AddressLimit, AddToResponder } from './install.tsx'
import { LastReport, ReporterPage } from './reporter-page.tsx'

const reporters: Collection<CreatedReporter> = {
  path: 'reporters',
  title: 'Mail queues',
  one: 'queue reporter',
  about:
    'A small script on a Postfix or Exim server watches its queue, and says where test messages are stuck.',
  owned: 'maybe',
  blank: ({ customer }) => ({ customer_id: customer }),
  Fields,
  Summary: ({ item }) => (
    <>
      <LastReport reporter={item} />
      {item.state?.queue && ` · ${several(item.state.queue.messages, 'message')} in the queue`}
    </>
  ),
  Created: ({ item: { install_flag } }) => (
    <Panel title={install_flag ? 'Copy the command now: it is shown only once' : 'The response was lost'}>
      <div class="stack">
        {install_flag ? <AddToResponder flag={install_flag} /> : <p>Revoke this reporter and add another.</p>}
      </div>
    </Panel>
  ),
}

function Fields() {
  const { me, hasOneCustomer } = useSession()
  const customers = useCustomers()
  return (
    <>
      <Field name="name" placeholder="e.g. mx1.acme.example" hint="The server that it runs on" />
      {me.customer_id === null && !hasOneCustomer && (
        <Field
          name="customer_id"
          label="Owner"
          none="The operator"
          options={customers}
          hint="Only the owner gets its warnings. Choose the operator for a server that customers share"
        />
      )}
      <AddressLimit />
    </>
  )
}

export function ReporterPages() {
  const { route } = useSession()
  if (route.id === '' || route.id === 'new') return <CollectionPages of={reporters} />
  return <ReporterPage key={route.id} id={route.id} />
}
