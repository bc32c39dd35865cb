/**
 * A webhook receiver that records each request and occasionally fails or hangs, and the check that it got
 * every event, in order and under one id.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import type { Random } from '../../sim/random.ts'
import type { History, Hook } from './history.ts'

export type Receiver = { url: string; record: Hook[]; close(): Promise<void> }

type Event = { type: string; data: { incident: { id: string } } }

const behaviours = [...Array<'accept'>(18).fill('accept'), 'accept-then-hang', 'fail'] as const

/** Without `random`, it accepts everything. */
export async function startReceiver(random: Random | null, host: string): Promise<Receiver> {
  const record: Hook[] = []
  const server = createServer(async (request, response) => {
    // A killed sender leaves an incomplete request.
    const event = (await json(request).catch(() => null)) as Event | null
    if (event === null) return
    const behaviour = random?.pick(behaviours) ?? 'accept'
    const id = String(request.headers['webhook-id'])
    record.push({ id, type: event.type, incidentId: event.data.incident.id, taken: behaviour !== 'fail' })
    if (behaviour !== 'accept-then-hang') response.writeHead(behaviour === 'accept' ? 204 : 503).end()
  })
  await once(server.listen(0, host), 'listening')
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}/events`,
    record,
    async close() {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}

const order = ['incident.opened', 'incident.acknowledged', 'incident.resolved']

/** The webhook belongs to the first step, so it must get the incident's events from that step on. */
export function webhookFaults({ incidents, hooks }: History): string[] {
  const ofIncident = Map.groupBy(hooks, ({ incidentId }) => incidentId)
  return incidents.flatMap(({ id, code, kind, events, resolvedMs }) => {
    const alertedAt = events.findIndex(({ type, detail }) => type === 'paged' && detail.step === 0)
    // The operator's acknowledgement of an unconfirmed incident is not sent to the customer.
    if (alertedAt < 0 || kind !== 'down') return []
    const isAcknowledged = events.slice(alertedAt).some(({ type }) => type === 'acknowledged')
    const owed = order.filter((_, place) => [true, isAcknowledged, resolvedMs !== null][place])
    const requests = (ofIncident.get(id) ?? []).filter(({ type }) => order.includes(type))
    const taken = [...new Set(requests.flatMap((request) => (request.taken ? [request.type] : [])))]
    const doubled = order.filter(
      (type) => new Set(requests.filter((one) => one.type === type).map((one) => one.id)).size > 1,
    )
    return [
      ...(taken.join() === owed.join()
        ? []
        : [`${code}: got [${taken.join(', ')}], not [${owed.join(', ')}]`]),
      ...doubled.map((type) => `${code}: ${type} was repeated with another webhook-id`),
    ]
  })
}
