/**
 * Translates what versions up to 0.4 said only in a sentence into codes. Their probes still send such text,
 * and stored rows still hold it. Only migrations may also read a fact out of Mailscout's own wording.
 *
 * The patterns are frozen: they describe released text, and do not follow when a sentence is reworded.
 */

import type { ReasonCode } from '../../../common/reason-codes.ts'
import type { CauseFacts, Doubt } from '../incidents/cause-facts.ts'
import { shortTime } from '../notifications/short-time.ts'

const doubtPrefixes: readonly [string, Doubt][] = [
  ['probe not verified: ', 'not_verified'],
  ['our probe unproven: ', 'not_verified'],
  ['probe may be faulty: ', 'may_be_faulty'],
  ['our probe fails widely: ', 'may_be_faulty'],
  ['probe may be greylisted: ', 'may_be_greylisted'],
  ['our probe perhaps greylisted: ', 'may_be_greylisted'],
  ['responder may not know probe: ', 'unknown_to_responder'],
]

const directions: Record<string, CauseFacts['direction']> = {
  incoming: 'incoming',
  outgoing: 'outgoing',
  'both directions': 'both',
}

const connectionEvents: Record<string, ReasonCode> = {
  'connection refused by': 'connection_refused',
  'connection reset by': 'connection_reset',
  'no route to': 'no_route',
  'timed out connecting to': 'timed_out',
  'no connection to': 'session_failed',
}

/** The facts that decisions and shortened texts need. Any other sentence is kept as it is. */
export function releasedCauseFacts(text: string): CauseFacts {
  const [prefix = '', doubt] = doubtPrefixes.find(([prefix]) => text.startsWith(prefix)) ?? []
  const rest = text.slice(prefix.length)
  const perHour = /^tests skipped at the relay cap of (\d+) /.exec(rest)?.[1]
  if (perHour !== undefined) return { code: 'relay_cap', doubt, relay_per_hour: Number(perHour) }
  const [, direction = '', event = '', host] =
    /^(?:(incoming|outgoing|both directions): )?([a-z ]+ (?:by|to)) (\S+)$/.exec(rest) ?? []
  const reason_code = connectionEvents[event]
  if (reason_code === undefined) return { code: 'verbatim', doubt, reason: rest }
  return { code: 'no_connection', doubt, direction: directions[direction], reason_code, host }
}

/** A queued warning's text, with the time at which it began changed from UTC to this zone. */
export function releasedWarningIn(timeZone: string, warning: { text: string; since_ms: number }): string {
  const [, day, month, , time = ''] = new Date(warning.since_ms).toUTCString().split(' ')
  const inUtc = `${time.slice(0, 5)} UTC ${Number(day)} ${month}`
  return warning.text.replace(inUtc, shortTime(warning.since_ms, timeZone))
}

/** An SMS that was queued before version 0.3. */
export function releasedSms(text: string): { body: string; ending: string } {
  const [, body = '', ending = ''] = /^(?:\(repeat\) )?(.*?)(\. Code \w+|)$/s.exec(text) ?? []
  return { body, ending }
}

/** An import row that 0.3 stored has only a label for each thing that it creates. */
export function releasedCreation(label: string): { type: string; label: string; settings: string } {
  const type = /^(escalation policy|mail system|\S*)/.exec(label)?.[0] ?? ''
  return { type, label, settings: '' }
}
