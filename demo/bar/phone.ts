/** The SMS that the demo's people have been sent, from the notification log. */
import type { Static } from 'typebox'
import type { Notification } from '../../coordinator/contract/notifications/notifications.ts'
import type { Api } from '../api.ts'

type Sent = Static<typeof Notification>
export type Incident = { id: string; acknowledged_at: string | null }
export type Message = {
  id: string
  to: string
  text: string
  sentMs: number
  /** The one that it is about, while that is open. */
  incident?: Incident | undefined
  /** To the phone page. */
  link?: string | undefined
}

/** Each person's latest about each incident or warning, newest first. */
export async function readMessages(api: Api, sinceMs: number): Promise<Message[]> {
  const list = async <T>(path: string) => (await api.get<{ data: T[] }>(path)).data
  const warnings = await list<{ id: string }>('/v1/findings?kind=mail_loss&limit=1')
  const logs = ['/v1/pages?limit=30', ...warnings.map(({ id }) => `/v1/pages?finding_id=${id}&limit=2`)]
  const sent = (await Promise.all(logs.map(list<Sent>)))
    .flat()
    .map((one) => ({ ...one, sentMs: Date.parse(one.accepted_at ?? '') }))
    .filter(({ channel, sentMs }) => channel === 'sms' && sentMs >= sinceMs)
    .sort((a, b) => b.sentMs - a.sentMs)
  const open = await list<Incident>('/v1/incidents?open=true')
  return [...Map.groupBy(sent, (one) => `${one.address} ${one.incident_id ?? one.finding_id}`).values()]
    .flatMap((its) => its.slice(0, 1))
    .map(({ id, contact_name, contact_method_id, address, text, sentMs, incident_id }) => ({
      id,
      to: contact_name ?? (contact_method_id === null ? 'the operator' : address),
      text,
      sentMs,
      incident: open.find((one) => one.id === incident_id),
    }))
}
