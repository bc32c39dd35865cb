/** The demo's latest drill, and its SMS, which the notification log does not list. */
import type { Static } from 'typebox'
import type { Drill as DrillSchema } from '../../coordinator/contract/alerting/drills.ts'
import type { Api } from '../api.ts'
import type { Message } from './phone.ts'
import type { Printed } from './printed.ts'

export type Drill = Static<typeof DrillSchema>

/** Long enough to read the first message, and short enough to wait for the second. */
export const drillWaitS = 10

export async function readLatestDrill(api: Api): Promise<Drill | undefined> {
  const [latest] = (await api.get<{ data: { id: string }[] }>('/v1/drills?limit=1')).data
  return latest && (await api.get<Drill>(`/v1/drills/${latest.id}`))
}

export const messagesOfDrill = ({ code, messages }: Drill, printed: readonly Printed[]): Message[] =>
  printed
    .filter(({ text }) => text.split(' ').includes(code))
    .map(({ reference, to, text, printedMs }) => {
      const link = /https?:\S+$/.exec(text)?.[0]
      return {
        id: reference,
        to: messages.find(({ address }) => address === to)?.name ?? to,
        text: text.replace(link ?? '', '').trim(),
        sentMs: printedMs,
        link,
      }
    })
