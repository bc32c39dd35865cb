/** Waits for the discovery, finds out whose domain it is, and then asks the other questions. */
import { useState } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Discovery, Settings } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { withQuery } from '../../links.ts'
import { Failure, Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { ChooseCustomer } from '../choose-customer.tsx'
import { Progress, Question, Step } from '../steps.tsx'
import { Obstacles } from './advice.tsx'
import type { Found } from './answer.tsx'
import { type Renewal, useDiscovery } from './found.ts'
import { Questions } from './questions.tsx'
import { domainOf } from './selection.ts'

export function Choose({ discoveryId }: { discoveryId: string }) {
  const { api, me } = useSession()
  const { loading, renewal } = useDiscovery(discoveryId)
  const rest = useLoad(
    () => Promise.all([me.scope === 'operator' ? api.get('/settings') : null, api.list('/customers', 2)]),
    '',
  )
  if (loading[0].state !== 'ready' || rest[0].state !== 'ready')
    return (
      <Step at="Domain">
        <Loaded of={loading} what="the proposals">
          {() => (
            <Loaded of={rest} what="the proposals">
              {() => null}
            </Loaded>
          )}
        </Loaded>
      </Step>
    )
  const discovery = loading[0].value
  const [settings, { items: customers }] = rest[0].value
  if (discovery.proposals.length === 0)
    return <NothingYet discovery={discovery} settings={settings} renewal={renewal} />
  const only = customers.length === 1 ? customers[0]?.id : undefined
  return <Whose key={discovery.subject} found={{ discovery, renewal, settings }} only={only} />
}

type NothingProps = { discovery: Discovery; settings: Settings | null; renewal: Renewal }

function NothingYet({ discovery, settings, renewal }: NothingProps) {
  const { customer } = useSession().route.params
  const { state, failure, subject } = discovery
  const domain = domainOf(discovery)
  if (state === 'running')
    return (
      <Step at="Domain">
        <Progress done={false} title={`Looking for the mail servers of ${domain}…`}>
          <p>This takes up to 20 seconds.</p>
        </Progress>
      </Step>
    )
  return (
    <Step at="Domain">
      <Question title={`No mail servers found for ${domain}`}>
        {failure !== null && <Failure sentence={failure} />}
        <Obstacles discovery={discovery} settings={settings} onAllowed={renewal.searchAgain} />
        <p class="actions">
          <a
            class="button button-primary"
            href={withQuery('#/monitors/new', { customer, subject: inUnicode(subject) })}
          >
            Search again
          </a>
          <a class="button" href={withQuery('#/monitors/new/single', { customer })}>
            Add a single monitor by hand
          </a>
        </p>
      </Question>
    </Step>
  )
}

function Whose({ found, only }: { found: Found; only: string | undefined }) {
  const { customer = only } = useSession().route.params
  const [customerId, setCustomerId] = useState(customer === 'new' ? undefined : customer)
  if (customerId !== undefined) return <ForCustomer found={found} customerId={customerId} />
  return (
    <Step at="Domain">
      <Question title={`Whose domain is ${domainOf(found.discovery)}?`}>
        <ChooseCustomer onAdded={setCustomerId}>
          {(chosen) => (
            <p>
              <button type="button" class="button button-primary" onClick={() => setCustomerId(chosen)}>
                Next
              </button>
            </p>
          )}
        </ChooseCustomer>
      </Question>
    </Step>
  )
}

const systemNameLengthMax = 100
const monitorsMax = 500

/** The monitors of a domain form one mail system, so that one cause gives one alert. */
function ForCustomer(props: { found: Found; customerId: string }) {
  const name = [...domainOf(props.found.discovery)].slice(0, systemNameLengthMax).join('')
  const { api } = useSession()
  const path = apiUrl('/mail-systems', { customer_id: props.customerId, name })
  const ofDomain = apiUrl('/monitors', {
    customer_id: props.customerId,
    domain: domainOf(props.found.discovery),
  })
  const loading = useLoad(() => Promise.all([api.list(path, 1), api.list(ofDomain, monitorsMax)]), path)
  if (loading[0].state === 'ready') {
    const [systems, monitors] = loading[0].value
    return <Questions {...props} name={name} system={systems.items[0]} ofDomain={monitors.items} />
  }
  return (
    <Step at="Servers">
      <Loaded of={loading} what="the monitors">
        {() => null}
      </Loaded>
    </Step>
  )
}
