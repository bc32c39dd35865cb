import { isoTime } from '../../../common/durations.ts'
import { numberOf } from '../../channels/voice/account.ts'
import {
  IncidentEscalation,
  type LadderRung,
  type Ladder as ShownLadder,
} from '../../contract/alerting/ladder.ts'
import { ById } from '../../contract/schemas.ts'
import type { Ladder, Rung } from '../../core/alerting/ladder.ts'
import { readLadders } from '../../flow/alerting/ladder.ts'
import { found } from '../../manage/errors.ts'
import { findIncident } from '../../store/incidents/incidents.ts'
import { rightsOf } from '../access/auth.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

export function registerLadder(app: ApiServer, context: ApiContext): void {
  app.get(
    '/incidents/:id/escalation',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['incidents'],
        operationId: 'getIncidentEscalation',
        summary: 'Show the escalation of an incident',
        description: 'Who was alerted and when, who has acknowledged it, and who is next.',
        params: ById,
        response: { 200: IncidentEscalation },
      },
    },
    async ({ identity, params }) => {
      const whose = identity.customer_id
      const incident = found(
        await read(context, whose, (sql) => findIncident(sql, whose, params.id)),
        'incident',
      )
      const ladders = await readLadders(context, { incident, rights: rightsOf(identity) })
      return { incident_id: incident.id, ladders: ladders.map(showLadder) }
    },
  )
}

const showLadder = ({ taken, upcoming, acknowledged, ...ladder }: Ladder): ShownLadder => ({
  ...ladder,
  taken: taken.map(showRung),
  upcoming: upcoming.map(showRung),
  acknowledged_at: acknowledged && isoTime(acknowledged.at_ms),
  acknowledged_by: acknowledged?.by ?? null,
})

const showRung = ({ at_ms, recipients, ...rung }: Rung): LadderRung => ({
  ...rung,
  at: isoTime(at_ms),
  recipients: recipients.map(({ name, channel, address, status, at_ms, error }) => ({
    name,
    channel,
    address: numberOf(address),
    status,
    at: isoTime(at_ms),
    error,
  })),
})
