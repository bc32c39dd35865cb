import type { Incident } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { useLoad } from '../../state/hooks.ts'
import { acknowledgementFor } from '../../state/incident-groups.ts'
import { useSession } from '../../state/session.tsx'
import { whoKnows } from '../../text/who-knows.ts'
import { ladderHref } from './ladder.tsx'

const notificationsRead = 100

/** Who has been alerted about these incidents, which are sorted newest first. */
export function WhoKnows({ incidents }: { incidents: readonly Incident[] }) {
  const { api, state, me } = useSession()
  const ids = incidents.flatMap(({ id, joined_incident_id }) => [id, joined_incident_id ?? id])
  // The oldest incident's notifications may be too old to be among the latest ones.
  const [loading] = useLoad(
    () => api.list(apiUrl('/pages', { incident_id: ids.at(-1) }), notificationsRead),
    `${ids.at(-1)} ${state.loads}`,
  )
  if (loading.state !== 'ready') return null
  const all = new Map([...loading.value.items.map((one) => [one.id, one] as const), ...state.notifications])
  const own = [...all.values()].filter(({ incident_id }) => ids.includes(incident_id ?? ''))
  // A customer cannot see the notifications to the operator or the team.
  if (own.length === 0 && incidents.some(({ kind, team }) => kind === 'unconfirmed' || team?.alerted_at))
    return null
  const { tone, text } = whoKnows(own)
  const unanswered = incidents.findLast(
    (one) => one.resolved_at === null && acknowledgementFor(me, one).at === null,
  )
  return (
    <p>
      <span class={tone === 'idle' ? undefined : `tone-${tone} strong`}>{text}</span>{' '}
      {unanswered && <a href={ladderHref(unanswered.id)}>Who is next?</a>}
    </p>
  )
}
