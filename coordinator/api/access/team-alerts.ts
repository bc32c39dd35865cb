import { TeamAlerts, TeamAlertsAnswer } from '../../contract/access/team-alerts.ts'
import { answerTeamAlerts } from '../../manage/access/team-alerts.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

export function registerTeamAlerts(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['settings'],
    operationId: 'answerTeamAlerts',
    summary: "Say whether your team wants its customers' outages",
    description:
      "With `true`, every service level without a team policy gets the team's oldest policy. If there is " +
      "none, one is made that alerts the operator's destinations. `false` only ends the question.",
    body: TeamAlertsAnswer,
    response: { 200: TeamAlerts },
  }
  app.put('/settings/team-alerts', { config: { needs: 'operator' }, schema }, (request, reply) =>
    change(context, { request, reply }, (tx) => answerTeamAlerts(tx, request.identity, request.body)),
  )
}
