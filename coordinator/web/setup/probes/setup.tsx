/** The way to "ready": the command while the probe waits for it, then its checks and its mail settings. */

import type { Probe } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Checks } from './checks.tsx'
import { ReEnroll } from './enroll-again.tsx'
import { InstallCommand } from './install.tsx'
import { useLive } from './live.ts'
import { MailPanel } from './mail.tsx'
import { recommendedWay } from './mail-fields.tsx'

const reloadMs = 2000

type Props = { item: Probe; enrollment?: Probe | undefined; only?: 'checks' | 'mail' }

/** `enrollment` has the command. A tab of its page shows `only` one part. */
export function ProbeSetup({ item, enrollment, only }: Props) {
  const { api } = useSession()
  const probe = useLive(item)
  const path = apiUrl('/probes/:id/checks', { id: item.id })
  const key = probe.state === 'retired' ? null : path
  const [loading, reload] = useLoad(() => api.get(path), key, useRound(reloadMs))
  if (probe.state === 'retired') return null
  const setup = loading.state === 'ready' ? loading.value : undefined
  return (
    <>
      {probe.state === 'pending' && (
        <Panel title="Install" tools={<ReEnroll probe={probe} />}>
          {enrollment === undefined ? (
            <p class="quiet">The command is shown only once. Re-enroll the probe to get a new one.</p>
          ) : (
            <InstallCommand item={enrollment} />
          )}
        </Panel>
      )}
      {only !== 'mail' && (
        <Loaded of={[loading, reload]} what="the checks">
          {(shown) => (
            <Checks probe={probe} setup={shown} reload={reload} isBelowHealth={only === 'checks'} />
          )}
        </Loaded>
      )}
      {probe.state !== 'pending' && only !== 'checks' && (
        <MailPanel
          probe={probe}
          recommended={setup && recommendedWay(setup)}
          suggestedDomain={setup?.suggested_domain ?? undefined}
        />
      )}
    </>
  )
}
