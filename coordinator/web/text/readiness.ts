import { several } from '../../core/text/numbers.ts'
import type { Destination, Readiness, ReadinessItem, ReadinessStatus, SmsTest } from '../api/resources.ts'
import { ago } from './time.ts'
import type { Mark } from './verdicts.ts'

const marks: Record<ReadinessStatus, Mark> = {
  ok: { tone: 'good', shape: 'check', word: 'Ready', meaning: '' },
  warning: {
    tone: 'warn',
    shape: 'alert',
    word: 'Warning',
    meaning: 'Alerts may not be delivered if something else also fails.',
  },
  failing: { tone: 'bad', shape: 'cross', word: 'Problem', meaning: 'Alerts may not be delivered.' },
}

export const suggestionMark: Mark = { tone: 'idle', shape: 'ring', word: 'Suggestion', meaning: '' }

/** An unknown status, from a newer coordinator, is shown as a warning. */
export const readinessMark = (status: ReadinessStatus): Mark => marks[status] ?? marks.warning

export function readinessHeadline({ status, items }: Readiness): string {
  const failing = items.filter((item) => item.status === 'failing').length
  const others = items.filter((item) => item.status !== 'ok').length - failing
  const suggested = items.filter((item) => item.suggestion).length
  if (status === 'ok' && suggested > 0) return `Ready, with ${several(suggested, 'suggestion')}`
  if (status === 'ok') return 'Ready to send alerts'
  if (failing === 0) return `Your setup has ${several(others, 'warning')}`
  return `Not ready: ${several(failing, 'problem')} could prevent alerts`
}

/** The line below the headline. A title alone would not say why it is there, if nothing is wrong. */
export function readinessLine(open: readonly ReadinessItem[], suggested: readonly ReadinessItem[]): string {
  const titles = (items: readonly ReadinessItem[]) => items.map(({ title }) => title).join(' · ')
  if (open.length > 0 || suggested.length === 0) return titles(open)
  const advice = suggested.length === 1 ? suggested[0]?.steps[0]?.text : undefined
  return advice === undefined ? `Could be improved: ${titles(suggested)}` : `Suggestion: ${advice}`
}

/** The outcome of a test SMS. Gateways are not visible to a customer's key. */
export function testText(test: SmsTest): { tone: Mark['tone']; text: string } {
  const { state, address, attempts, arrived, receipt } = test
  if (arrived === true) return { tone: 'good', text: `The SMS to ${address} has arrived.` }
  if (arrived === false)
    return {
      tone: 'bad',
      text: `The SMS to ${address} has not arrived.${receipt ? ` Receipt: ${receipt}` : ''}`,
    }
  const said = attempts
    .map(({ gateway, outcome, said }) => said ?? `${gateway}: ${outcome.replaceAll('_', ' ')}`)
    .join('; ')
  const lastAttempt = attempts.at(-1)
  const withText = (text: string) => (said === '' ? `${text}.` : `${text}. ${said}`)
  switch (state) {
    case 'accepted':
      return {
        tone: 'good',
        text:
          lastAttempt?.said === null
            ? `Accepted for ${address} by ${lastAttempt.gateway}.`
            : withText(`Accepted for ${address}`),
      }
    case 'not_accepted':
      return { tone: 'bad', text: withText(`Not accepted for ${address}`) }
    case 'sending':
      return { tone: 'idle', text: `Sending to ${address}.` }
    default:
      return {
        tone: 'warn',
        text: withText(`The SMS to ${address} may or may not have been sent, and will not be retried`),
      }
  }
}

/** Whether to ask the user if the SMS arrived. There is no need to ask if it was never sent. */
export const awaitsAnswer = ({ state, arrived }: SmsTest): boolean =>
  arrived === null && state !== 'not_accepted'

/**
 * Whether SMS reach a phone, according to the latest answered test or notification. `tests` are its owner's,
 * sorted newest first.
 */
export function phoneMark(
  tests: readonly SmsTest[],
  nowMs: number,
  { answered_at: answeredAt, test_received_at }: Pick<Destination, 'answered_at' | 'test_received_at'> = {},
): Mark {
  const own = tests.find(({ arrived }) => arrived !== null)
  const isReceivedSince = test_received_at !== undefined && test_received_at > (own?.created_at ?? '')
  const answered = isReceivedSince ? { arrived: true, created_at: test_received_at } : own
  if (answeredAt !== undefined && (answered === undefined || answeredAt > answered.created_at))
    return {
      tone: 'good',
      shape: 'check',
      word: `alert or drill answered ${ago(answeredAt, nowMs)}`,
      meaning: '',
    }
  if (answered === undefined) {
    const unconfirmed = tests.some(awaitsAnswer)
      ? 'test SMS sent, receipt not confirmed'
      : 'no test SMS could be sent'
    const word = tests.length === 0 ? 'never tested' : unconfirmed
    return { tone: 'warn', shape: 'alert', word, meaning: 'No test SMS to this number has been confirmed.' }
  }
  const when = ago(answered.created_at, nowMs)
  return answered.arrived === true
    ? { tone: 'good', shape: 'check', word: `test SMS received ${when}`, meaning: '' }
    : {
        tone: 'bad',
        shape: 'cross',
        word: `test SMS sent ${when} was not received`,
        meaning: 'Check the phone number. A carrier may also block the sender.',
      }
}
