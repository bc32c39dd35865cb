import { amount } from '../../core/text/numbers.ts'
import type { Notification } from '../api/resources.ts'
import { channelName } from './destinations.ts'
import type { Tone } from './verdicts.ts'

const namesMax = 3
const alertKinds = ['down', 'unconfirmed', 'past']

/** Who got the alerts among these notifications. Only what a provider accepted, and did not lose, counts. */
export function whoKnows(notifications: readonly Notification[]): { tone: Tone; text: string } {
  const alerts = notifications.filter(({ kind, state }) => alertKinds.includes(kind) && state !== 'cancelled')
  const sent = alerts.filter(
    ({ state, delivery }) => state === 'accepted' && delivery !== 'failed' && delivery !== 'unanswered',
  )
  if (alerts.length === 0) return { tone: 'warn', text: 'Nobody has been alerted.' }
  if (sent.length === 0)
    return alerts.every(
      ({ state, last_failure }) => ['pending', 'sending'].includes(state) && last_failure === null,
    )
      ? { tone: 'idle', text: 'The alert is being sent.' }
      : { tone: 'bad', text: 'The alert has reached nobody.' }
  const people = [...Map.groupBy(sent, ({ contact_name, address }) => contact_name ?? address)].map(
    ([name, theirs]) =>
      `${name} by ${[...new Set(theirs.map(({ channel }) => channelName(channel)))].join(' and ')}`,
  )
  const more = people.length > namesMax ? ` and ${amount(people.length - namesMax)} more` : ''
  return { tone: 'idle', text: `Alerted ${people.slice(0, namesMax).join(', ')}${more}.` }
}
