/** The first screen of `mailscout serve`: asks for the settings that cannot be detected. */
import type { Settings } from '../api/resources.ts'
import { Form } from '../forms/form.tsx'
import { Page } from '../parts/page.tsx'
import { Loaded } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { Locked } from './settings/locked.tsx'
import { MonitoredNetworksField } from './settings/networks.tsx'
import { browserUrl, PublicUrlField } from './settings/public-url.tsx'

export function FirstRun() {
  const { api, state, onRead } = useSession()
  const onDone = async () => {
    if (state.counts.monitors === 0) location.assign('#/monitors/new')
    onRead(await api.entrance())
  }
  return (
    <Page
      title="Welcome to Mailscout"
      about="Confirm two settings. You can change both later, under Settings."
    >
      <div class="panel">
        <Loaded of={useLoad(() => api.get<Settings>('/settings'), '')} what="the settings">
          {({ locked, public_url }) => (
            <Form
              request="PATCH /settings"
              initial={{}}
              draft={{ monitored_networks: [], ...(!locked.public_url && { public_url: browserUrl() }) }}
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
              <MonitoredNetworksField />
            </Form>
          )}
        </Loaded>
      </div>
    </Page>
  )
}
