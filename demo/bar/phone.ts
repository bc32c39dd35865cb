/** The SMS that the night shift has been sent, from the notification log. */
import type { Static } from 'typebox'
import type { Diagnosis } from '../../coordinator/contract/incidents/diagnosis.ts'
import type { Notification } from '../../coordinator/contract/notifications/notifications.ts'
import type { Api } from '../api.ts'

type Sent = Static<typeof Notification>
export type Incident = {
  id: string
  acknowledged_at: string | null
  resolved_at: string | null
  diagnosis: Static<typeof Diagnosis> | null
}
export type Message = { id: string; text: string; sentMs: number; incident: Incident | null }

const messagesMax = 4

/** The newest about each incident or warning, newest first. */
export async function readMessages(api: Api, sinceMs: number): Promise<Message[]> {
  const list = async <T>(path: string) => (await api.get<{ data: T[] }>(path)).data
  const warnings = await list<{ id: string }>('/v1/findings?kind=mail_loss&limit=1')
  const logs = ['/v1/pages?limit=30', ...warnings.map(({ id }) => `/v1/pages?finding_id=${id}&limit=2`)]
  const sent = (await Promise.all(logs.map(list<Sent>)))
    .flat()
    .map((one) => ({ ...one, sentMs: Date.parse(one.accepted_at ?? '') }))
    .filter(({ channel, sentMs }) => channel === 'sms' && sentMs >= sinceMs)
    .sort((a, b) => b.sentMs - a.sentMs)
  const newest = [...Map.groupBy(sent, (one) => one.incident_id ?? one.finding_id).values()]
    .flatMap((its) => its.slice(0, 1))
    .slice(0, messagesMax)
  return await Promise.all(
    newest.map(async ({ id, text, sentMs, incident_id }) => ({
      id,
      text,
      sentMs,
      incident: incident_id === null ? null : await api.get<Incident>(`/v1/incidents/${incident_id}`),
    })),
  )
}
