/** Two ways to say one thing: the probe gets a new key, and keeps everything else. */

import type { ComponentChildren } from 'preact'
import { isLocal } from '../../../core/access/plain-http.ts'
import { builtInProbeId } from '../../../core/operations/built-in.ts'
import type { Probe } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { settingsHref } from '../../links.ts'
import { Consequences } from '../../parts/confirm-deletion.tsx'
import { Confirm } from '../../parts/dialog.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { showEnrollment } from './enrollment.ts'

/** Remedies name both, so the probe's page has both. Before it enrolls, they are part of the installation. */
export const HostButtons = ({ probe }: { probe: Probe }) =>
  probe.state === 'pending' ? null : (
    <>
      <ReplaceHost probe={probe} />
      <ReEnroll probe={probe} />
    </>
  )

/** For lists. Shows nothing unless the probe is lost. */
export function ReplaceLostHost({ id }: { id: string | null }) {
  const probe = useSession().state.probes?.get(id ?? '')
  return probe?.state === 'lost' ? <ReplaceHost probe={probe} /> : null
}

function ReplaceHost({ probe }: { probe: Probe }) {
  return (
    <EnrollAgain probe={probe} button="Replace host" title={`Replace the host of ${probe.name}?`}>
      <p>
        You get a command for the new host. The probe keeps its name, monitors, mail settings and return
        domain, so no responder needs an update. The old host can never connect again.
      </p>
      <p>
        With an own inbox, first point its domain to the new host. Settings that were made on the old host
        must be made again.
      </p>
    </EnrollAgain>
  )
}

export const ReEnroll = ({ probe }: { probe: Probe }) => (
  <EnrollAgain probe={probe} button="Re-enroll" title={`Re-enroll ${probe.name}?`}>
    <p>
      This creates a new command, and the previous one stops working.{' '}
      {probe.state !== 'pending' && 'The probe cannot connect until you have run the new one.'}
    </p>
  </EnrollAgain>
)

type Props = { probe: Probe; button: string; title: string; children: ComponentChildren }

function EnrollAgain({ probe: { id, state, version }, children, ...text }: Props) {
  const { api, publicUrl } = useSession()
  if (id === builtInProbeId) return null
  const path = apiUrl('/probes/:id/enrolment-token', { id })
  // A pending probe that has reported its version may have enrolled, and not yet connected.
  const reset = state !== 'pending' || version !== null
  const enroll = async () => showEnrollment(await api.post(path, { reset }))
  return (
    <Confirm {...text} act={enroll}>
      {children}
      {state === 'connected' && <Meanwhile id={id} />}
      {isLocal(publicUrl) && (
        <p class="notice tone-warn">
          <span>
            First <a href={settingsHref('public-url')}>set the public URL</a>, because other hosts cannot
            reach {publicUrl}.
          </span>
        </p>
      )}
    </Confirm>
  )
}

function Meanwhile({ id }: { id: string }) {
  const { api } = useSession()
  const path = apiUrl('/probes/:id/key/deletion', { id })
  return (
    <Loaded of={useLoad(() => api.get(path), path)} what="the consequences">
      {({ consequences }) =>
        consequences.length > 0 && (
          <div>
            <p>Until the probe is back:</p>
            <Consequences of={consequences} />
          </div>
        )
      }
    </Loaded>
  )
}
