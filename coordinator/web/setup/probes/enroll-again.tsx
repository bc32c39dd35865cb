/** Two ways to say one thing: the probe gets a new key, and keeps everything else. */

import type { ComponentChildren } from 'preact'
import { isLocal } from '../../../core/access/plain-http.ts'
import { builtInProbeId } from '../../../core/operations/built-in.ts'
import type { Probe } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { settingsHref } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { useSession } from '../../state/session.tsx'
import { showEnrollment } from './enrollment.ts'

/** Shows nothing unless the probe is lost. */
export function ReplaceHost({ id }: { id: string | null }) {
  const probe = useSession().state.probes?.get(id ?? '')
  if (probe?.state !== 'lost') return null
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
      {probe.state !== 'pending' && 'The probe is disconnected until you have run the new one.'}
    </p>
  </EnrollAgain>
)

type Props = { probe: Probe; button: string; title: string; children: ComponentChildren }

function EnrollAgain({ probe: { id, state }, children, ...text }: Props) {
  const { api, publicUrl } = useSession()
  if (id === builtInProbeId) return null
  const path = apiUrl('/probes/:id/enrolment-token', { id })
  const enroll = async () => showEnrollment(await api.post(path, { reset: state !== 'pending' }))
  return (
    <Confirm {...text} act={enroll}>
      {children}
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
