/** Asks a provider once whether its own team wants its customers' outages. */
import { teamId } from '../../core/access/team.ts'
import type { Readiness } from '../api/resources.ts'
import { withQuery } from '../links.ts'
import { ActionError, Panel } from '../parts/panel.tsx'
import { useAction } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

export function TeamQuestion({ readiness, onAnswered }: { readiness: Readiness; onAnswered: () => void }) {
  const { api, me } = useSession()
  const answer = async (wanted: boolean) => {
    const { team_policy_id: id } = await api.send('PUT', '/settings/team-alerts', { wanted })
    if (id === null) onAnswered()
    else location.hash = withQuery(`#/escalation-policies/${id}`, { customer: teamId })
  }
  const [accepting, accept] = useAction(() => answer(true))
  const [declining, decline] = useAction(() => answer(false))
  const question = readiness.items.find(({ id }) => id === 'team_alerts')
  if (question === undefined || me.scope !== 'operator') return null
  return (
    <Panel title={question.finding}>
      <div class="stack">
        <p>
          {question.consequence} With Yes, it also alerts your <a href="#/team">on-call team</a>. If the team
          has no policy yet, it gets a contact with a copy of your destinations for alerts about Mailscout.
        </p>
        <div class="actions">
          <button type="button" class="button button-primary" onClick={accept}>
            Yes, alert my team
          </button>
          <button type="button" class="button" onClick={decline}>
            No, only the customers
          </button>
          <ActionError of={[accepting, declining]} />
        </div>
      </div>
    </Panel>
  )
}
