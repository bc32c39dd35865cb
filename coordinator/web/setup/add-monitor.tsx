/** The first two steps of "Add monitor". What is chosen stands in the address, and so outlasts a reload. */
import type { Customer, Monitor } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { Form } from '../forms/form.tsx'
import { monitorHref, withQuery } from '../links.ts'
import { Loaded } from '../parts/panel.tsx'
import { optionsFrom, Select } from '../parts/select.tsx'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { SystemSelect } from '../views/responder-guide.tsx'
import type { Kind } from '../words/kinds.ts'
import { blankCustomer, CustomerFields } from './customers.tsx'
import { Preview } from './preview.tsx'
import { Step } from './steps.tsx'
import { TargetFields } from './target-fields.tsx'

const kinds: Record<Kind, string> = {
  roundtrip: 'Round trip (send and get a reply)',
  mailbox: 'Mailbox check (send and find it)',
  smtp: 'SMTP service check',
  imap: 'IMAP service check',
  pop3: 'POP3 service check',
}

export function AddMonitor() {
  const { action, params } = useSession().route
  const kind = (Object.keys(kinds).find((one) => one === params.kind) ?? 'roundtrip') as Kind
  return action === 'address' && params.customer ? (
    <Address kind={kind} customerId={params.customer} />
  ) : (
    <System kind={kind} />
  )
}

function System({ kind }: { kind: Kind }) {
  const { setParams } = useSession()
  return (
    <Step at="Type">
      <div class="panel stack">
        <div class="fields">
          <Select
            label="Monitor type"
            options={optionsFrom(kinds)}
            value={kind}
            onChange={(kind) => setParams({ kind })}
          />
          {kind === 'roundtrip' && <SystemSelect />}
        </div>
        <Loaded of={useAll<Customer>('/customers')} what="the customers">
          {(customers) => <Whose customers={customers} />}
        </Loaded>
      </div>
    </Step>
  )
}

function Whose({ customers }: { customers: readonly Customer[] }) {
  const { me, route, setParams } = useSession()
  const chosen = route.params.customer ?? (customers.length > 1 ? undefined : (customers[0]?.id ?? 'new'))
  const goOn = (customer: string | undefined) => {
    setParams({ customer })
    location.assign(withQuery('#/monitors/new/address', { ...route.params, customer }))
  }
  return (
    <>
      {me.customer_id === null && customers.length > 0 && (
        <div class="fields">
          <Select
            label="Customer"
            none={chosen ? undefined : 'Choose…'}
            options={[{ id: 'new', name: 'New customer' }, ...customers]}
            value={chosen}
            onChange={(customer) => setParams({ customer })}
          />
        </div>
      )}
      {chosen === 'new' ? (
        <Form<Customer>
          request="POST /customers"
          initial={blankCustomer}
          submit="Next"
          onDone={({ id }) => goOn(id)}
        >
          <CustomerFields />
        </Form>
      ) : (
        <p>
          <button type="button" class="button button-primary" disabled={!chosen} onClick={() => goOn(chosen)}>
            Next
          </button>
        </p>
      )}
    </>
  )
}

function Address({ kind, customerId }: { kind: Kind; customerId: string }) {
  const { params } = useSession().route
  return (
    <Step at="Target">
      <div class="panel">
        <Form<Monitor>
          request="POST /monitors"
          initial={{
            customer_id: customerId,
            kind,
            target: kind === 'mailbox' ? { mailbox: { protocol: 'imap' } } : {},
          }}
          submit="Next"
          // The way back must not lead to a second monitor.
          onDone={({ id }) =>
            location.replace(withQuery(`${monitorHref(id)}/woken`, { system: params.system }))
          }
          beside={
            <a class="button" href={withQuery('#/monitors/new', params)}>
              Back
            </a>
          }
        >
          <Field name="name" />
          <TargetFields kind={kind} />
          <Preview customerId={customerId} />
        </Form>
      </div>
    </Step>
  )
}
