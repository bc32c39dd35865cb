/** The Acknowledge and Close buttons. */

import type { Incident } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { useAction } from '../state/hooks.ts'
import { acknowledgementFor } from '../state/incident-groups.ts'
import { useSession } from '../state/session.tsx'
import { Confirm } from './dialog.tsx'
import { ActionError } from './panel.tsx'

export function IncidentActions({ incident }: { incident: Incident }) {
  const { api, dispatch, mayAct, me } = useSession()
  const post = (verb: 'acknowledge' | 'resolve') => async () => {
    const answer = await api.post(apiUrl(`/incidents/:id/${verb}`, { id: incident.id }))
    dispatch({ type: 'incidents_loaded', incidents: [answer] })
  }
  const [acknowledging, acknowledge] = useAction(post('acknowledge'))
  if (!mayAct || incident.resolved_at !== null) return null
  return (
    <div class="actions">
      {acknowledgementFor(me, incident).at === null && (
        <button
          type="button"
          class="button button-primary"
          disabled={acknowledging.state === 'busy'}
          onClick={acknowledge}
        >
          {acknowledging.state === 'busy' ? 'Acknowledging…' : 'Acknowledge'}
        </button>
      )}
      <Confirm
        button="Close incident"
        title={`Close ${incident.code} manually?`}
        no="Leave it open"
        act={post('resolve')}
      >
        {' '}
        <p>
          This incident resolves automatically as soon as tests pass again. If you close it now, it is
          recorded as closed with no recovery seen. If tests keep failing, a new incident opens and alerts are
          sent again.
        </p>
      </Confirm>{' '}
      <ActionError of={[acknowledging]} />
    </div>
  )
}
