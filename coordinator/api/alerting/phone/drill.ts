/** The page behind the link in a drill's message. */
import { statusOfDrill } from '../../../core/alerting/drill.ts'
import { channelNames } from '../../../core/notifications/channels.ts'
import { clockTime } from '../../../core/notifications/short-time.ts'
import { statusWords } from '../../../core/text/ladder.ts'
import { type DrillMessage, readDrillMessages } from '../../../flow/alerting/drills.ts'
import { timeZoneOf } from '../../../store/access/customers.ts'
import { type DrillRow, findDrill } from '../../../store/alerting/drills.ts'
import type { Sql } from '../../../store/db/connection.ts'
import type { SentMessage } from '../../../store/notifications/sent-messages.ts'
import { codeTerm, type Screen } from './text.ts'

export async function screenOfDrill(sql: Sql, message: SentMessage): Promise<Screen | null> {
  const drill = message.drill_id === null ? undefined : await findDrill(sql, null, message.drill_id)
  if (drill === undefined) return null
  const [messages, zone] = await Promise.all([
    readDrillMessages(sql, drill),
    timeZoneOf(sql, drill.customer_id),
  ])
  const time = (ms: number) => clockTime(ms, zone)
  // A link may be passed on, so it shows no address or error.
  const linesOf = (isPlanned: boolean) =>
    messages
      .filter(({ status }) => (status === 'planned') === isPlanned)
      .map(({ name, channel, status, at_ms }) => {
        const what = isPlanned ? ' at' : `: ${statusWords[status].toLowerCase()},`
        return `${name ?? 'A removed destination'} by ${channelNames[channel]}${what} ${time(at_ms)}`
      })
  const isRunning = statusOfDrill(drill, drill.now_ms) === 'running'
  const details: Screen['details'] = [
    [codeTerm, [drill.code]],
    ['Alerted', linesOf(false)],
    ['Next', linesOf(true)],
  ]
  return {
    tone: isRunning ? 'unsure' : 'good',
    mark: isRunning ? 'TEST' : 'TEST OVER',
    name: drill.name,
    settled: isRunning ? null : endOf(drill, messages, message, time(drill.ends_ms)),
    facts: ['This is only a drill. A real alert leads to a page like this one.'],
    have: isRunning ? 'Ends the drill: nobody else is alerted.' : null,
    asksForArrival: !isRunning && !message.is_answered,
    next: null,
    nobody: null,
    details: details.filter(([, lines]) => lines.length > 0),
  }
}

function endOf(
  drill: DrillRow,
  messages: readonly DrillMessage[],
  { contact }: SentMessage,
  time: string,
): string {
  const { ending, ended_by } = drill
  if (ending === null) return `Nobody acknowledged it before it ended at ${time}.`
  if (ending === 'stopped') return `It was stopped at ${time}.`
  // In the dashboard, it may have been an API key, whose id is not for a page without a password.
  const other = messages.some(({ name }) => name === ended_by) ? ended_by : 'Someone'
  return `${ended_by === contact?.name ? 'You' : other} acknowledged this at ${time}. Nobody else is alerted.`
}
