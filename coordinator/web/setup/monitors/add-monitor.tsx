/**
 * "Add monitor" starts either from a domain (discovery/) or manually. The first two manual steps are here.
 * Choices are kept in the URL, so they survive a reload.
 */

import { type Kind, kinds, monitorTypes } from '../../../../common/monitor-types/kinds.ts'
import { Form } from '../../forms/form.tsx'
import { Ask } from '../../forms/layout.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { Select } from '../../parts/select.tsx'
import { useSession } from '../../state/session.tsx'
import { SystemSelect } from '../../views/monitors/responder-systems.tsx'
import { ChooseCustomer } from '../choose-customer.tsx'
import { Choose } from '../discovery/choose.tsx'
import { Created } from '../discovery/created.tsx'
import { Domain } from '../discovery/domain.tsx'
import { Step } from '../steps.tsx'
import { SpeedFields } from './speed-fields.tsx'
import { TargetFields } from './target-fields.tsx'

export function AddMonitor() {
  const { action, params } = useSession().route
  const kind = kinds.find((one) => one === params.kind) ?? 'roundtrip'
  if (action === 'choose' && params.discovery) return <Choose discoveryId={params.discovery} />
  if (action === 'created' && params.monitors) return <Created ids={params.monitors.split(',')} />
  if (action === 'address' && params.customer)
    return <Address key={kind} kind={kind} customerId={params.customer} />
  return action === 'single' ? <System kind={kind} /> : <Domain />
}

function System({ kind }: { kind: Kind }) {
  const { route, setParams } = useSession()
  const goOn = (customer: string) =>
    location.assign(withQuery('#/monitors/new/address', { ...route.params, customer }))
  return (
    <Step at="Type">
      <div class="panel stack">
        <div class="fields">
          <Select
            label="Monitor type"
            options={kinds.map((id) => ({ id, name: monitorTypes[id].title }))}
            value={kind}
            onChange={(kind) => setParams({ kind })}
          />
          {kind === 'roundtrip' && <SystemSelect />}
        </div>
        <ChooseCustomer onAdded={goOn}>
          {(customer) => (
            <p>
              <button type="button" class="button button-primary" onClick={() => goOn(customer)}>
                Next
              </button>
            </p>
          )}
        </ChooseCustomer>
      </div>
    </Step>
  )
}

function Address({ kind, customerId }: { kind: Kind; customerId: string }) {
  const { params } = useSession().route
  return (
    <Step at="Target">
      <div class="panel">
        <Form
          request="POST /monitors"
          initial={{
            customer_id: customerId,
            kind,
            target: monitorTypes[kind].form.initial ?? {},
          }}
          submit="Next"
          // Replace the history entry, so that the Back button cannot create a second monitor.
          onDone={({ id }) =>
            location.replace(withQuery(`${monitorHref(id)}/woken`, { system: params.system }))
          }
          beside={
            <a class="button" href={withQuery('#/monitors/new/single', params)}>
              Back
            </a>
          }
        >
          <Ask title="What is tested?">
            <TargetFields kind={kind} />
          </Ask>
          <SpeedFields kind={kind} customerId={customerId} />
        </Form>
      </div>
    </Step>
  )
}
