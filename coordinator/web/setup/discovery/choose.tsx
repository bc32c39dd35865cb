/** The second step: what the discovery found. */

import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Discovery, MailSystem, Settings } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { Failure, Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { ChooseCustomer } from '../choose-customer.tsx'
import { Progress, Step } from '../steps.tsx'
import { Obstacles } from './advice.tsx'
import { Choices, type Found } from './choices.tsx'
import { type Renewal, useDiscovery } from './found.ts'
import { domainOf } from './selection.ts'

export function Choose({ discoveryId }: { discoveryId: string }) {
  const { route } = useSession()
  const { loading, renewal } = useDiscovery(discoveryId)
  const { customer } = route.params
  const subject = loading[0].state === 'ready' ? inUnicode(loading[0].value.subject) : undefined
  return (
    <Step at="Monitors">
      <Loaded of={loading} what="the proposals">
        {(discovery) => <Outcome key={discovery.subject} discovery={discovery} renewal={renewal} />}
      </Loaded>
      <p class="actions">
        <a class="button" href={withQuery('#/monitors/new', { customer, subject })}>
          Search again
        </a>
        <a class="button" href={withQuery('#/monitors/new/single', { customer })}>
          Add a single monitor by hand
        </a>
      </p>
    </Step>
  )
}

function Outcome({ discovery, renewal }: { discovery: Discovery; renewal: Renewal }) {
  const { api, me } = useSession()
  const settings = useLoad(async () => (me.scope === 'operator' ? api.get<Settings>('/settings') : null), '')
  const { state, failure, provider, proposals } = discovery
  const domain = domainOf(discovery)
  if (state === 'running')
    return (
      <Progress done={false} title={`Looking for the mail servers of ${domain}…`}>
        <p>This takes up to 20 seconds.</p>
      </Progress>
    )
  if (failure !== null) return <Failure sentence={failure} />
  return (
    <div class="panel stack">
      <h2 class="discovered">
        {proposals.length === 0 ? `No mail servers found for ${domain}` : `Found for ${domain}`}
        {provider !== null && <span class="panel-note">Provider: {provider}</span>}
      </h2>
      <Loaded of={settings} what="the settings">
        {(settings) => (
          <>
            <Obstacles discovery={discovery} settings={settings} onAllowed={renewal.searchAgain} />
            {proposals.length > 0 && (
              <ChooseCustomer>
                {(customerId) => (
                  <ForCustomer
                    key={customerId}
                    found={{ discovery, renewal, settings }}
                    customerId={customerId}
                  />
                )}
              </ChooseCustomer>
            )}
          </>
        )}
      </Loaded>
    </div>
  )
}

const systemNameLengthMax = 100

/** The monitors of a domain form one mail system, so that one cause gives one alert. */
function ForCustomer(props: { found: Found; customerId: string }) {
  const name = [...domainOf(props.found.discovery)].slice(0, systemNameLengthMax).join('')
  const { api } = useSession()
  const path = withQuery('/mail-systems', { customer_id: props.customerId, name })
  return (
    <Loaded of={useLoad(() => api.list<MailSystem>(path, 1), path)} what="the monitors">
      {({ items }) => <Choices {...props} name={name} system={items[0]} />}
    </Loaded>
  )
}
