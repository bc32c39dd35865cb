import { uuidv7 } from '../../../common/runtime.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { insertIncidentEvents } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'

export type IncidentEvent = {
  incident: { customer_id: string; id: string }
  at_ms: number
  type: IncidentEventType
  detail: Record<string, unknown>
}

export const logIncidentEvents = ({ sql, runtime }: Transaction, events: readonly IncidentEvent[]) =>
  insertIncidentEvents(
    sql,
    events.map(({ incident: { customer_id, id: incident_id }, ...event }) => ({
      ...event,
      id: uuidv7(runtime),
      customer_id,
      incident_id,
    })),
  )

export const logIncidentEvent = (
  tx: Transaction,
  incident: IncidentEvent['incident'],
  at_ms: number,
  type: IncidentEventType,
  detail: Record<string, unknown>,
): Promise<void> => logIncidentEvents(tx, [{ incident, at_ms, type, detail }])
