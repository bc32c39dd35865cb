/** Links to all monitors of a mail system, shown on each one's page. */
import { nameWithin } from '../../../core/monitors/mail-system.ts'
import type { Monitor } from '../../api/resources.ts'
import { monitorHref } from '../../links.ts'
import { StateShape } from '../../parts/mark.tsx'
import { useLoad } from '../../state/hooks.ts'
import { monitorsOfSystem } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { statusMark, statusOf } from '../../text/verdicts.ts'

export function MailSystem({ of }: { of: Monitor }) {
  const { api, state, dispatch } = useSession()
  const { mail_system_id: id, mail_system_name: name } = of
  // The other monitors may be beyond the loaded part of the list.
  useLoad(
    async () => {
      const { monitors } = await api.get<{ monitors: Monitor[] }>(
        `/mail-systems/${encodeURIComponent(id ?? '')}`,
      )
      dispatch({ type: 'monitors_loaded', monitors })
    },
    id ? `${id} ${state.loads}` : null,
  )
  if (!id || !name) return null
  return (
    <nav class="system" aria-label={`Monitors in ${name}`}>
      <span class="quiet">{name}</span>
      {monitorsOfSystem(state, id).map((monitor) => (
        <SystemLink key={monitor.id} monitor={monitor} system={name} isHere={monitor.id === of.id} />
      ))}
    </nav>
  )
}

type SystemLinkProps = { monitor: Monitor; system: string; isHere: boolean }

function SystemLink({ monitor, system, isHere }: SystemLinkProps) {
  const { tone, shape, word } = statusMark(statusOf(monitor), monitor.kind)
  return (
    <a class={`tone-${tone}`} href={monitorHref(monitor.id)} aria-current={isHere ? 'page' : undefined}>
      <StateShape shape={shape} />
      {nameWithin(system, monitor.name)}
      <span class="system-state">{word}</span>
    </a>
  )
}
