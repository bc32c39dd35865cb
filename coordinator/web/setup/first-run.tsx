/** The first screen of `mailscout serve`: asks for the settings that cannot be detected. */
import type { Customer } from '../api/resources.ts'
import { apiUrl, type BodyOf } from '../api/routes.ts'
import { Form } from '../forms/form.tsx'
import { Page } from '../parts/page.tsx'
import { Loaded } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { browserZone } from '../text/time.ts'
import { Locked } from './settings/locked.tsx'
import { MonitoredNetworksField } from './settings/networks.tsx'
import { PublicUrlField, proposedUrl } from './settings/public-url.tsx'
import { loadOnlyCustomer, TimeZoneField } from './settings/time-zone.tsx'

type Entered = BodyOf<'PATCH /settings'> & { time_zone?: string }

export function FirstRun() {
  const session = useSession()
  const { api, state, onRead } = session
  const loading = useLoad(() => Promise.all([api.get('/settings'), loadOnlyCustomer(session)]), '')
  /** The settings go last, because saving them ends the first run. */
  const save = async (customer: Customer | undefined, { time_zone, ...settings }: Entered) => {
    if (customer) await api.send('PATCH', apiUrl('/customers/:id', { id: customer.id }), { time_zone })
    await api.send('PATCH', '/settings', settings)
  }
  const onDone = async () => {
    if (state.counts.monitors === 0) location.assign('#/monitors/new')
    onRead(await api.entrance())
  }
  return (
    <Page
      title="Welcome to Mailscout"
      about="Confirm these settings. You can change them later, under Settings."
    >
      <div class="panel">
        <Loaded of={loading} what="the settings">
          {([{ locked, public_url }, customer]) => (
            <Form
              request="PATCH /settings"
              initial={{}}
              draft={{
                monitored_networks: [],
                ...(!locked.public_url && proposedUrl() !== '' && { public_url: proposedUrl() }),
                ...(customer && {
                  time_zone: customer.time_zone === 'UTC' ? browserZone() : customer.time_zone,
                }),
              }}
              send={(values) => save(customer, values)}
              submit="Continue"
              onDone={onDone}
            >
              {locked.public_url ? (
                <div class="field-wide">
                  <p>
                    Public URL: <strong>{public_url}</strong>
                  </p>
                  <Locked variable={locked.public_url} />
                </div>
              ) : (
                <PublicUrlField />
              )}
              {customer && <TimeZoneField />}
              <MonitoredNetworksField />
            </Form>
          )}
        </Loaded>
      </div>
    </Page>
  )
}
