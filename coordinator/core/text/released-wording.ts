/**
 * Translates what versions up to 0.4 said only in a sentence into codes. Their probes still send such text,
 * and stored rows still hold it. Only migrations may also read a fact out of Mailscout's own wording.
 *
 * The patterns are frozen: they describe released text, and do not follow when a sentence is reworded.
 */

import { listingText, readCodes } from '../../../common/deliverability/blocklist-codes.ts'
import type { ReasonCode } from '../../../common/reason-codes.ts'
import type { Blocklist, CheckResult } from '../../../common/wire/deliverability.ts'
import type { Health, InboxSource, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { CauseFacts, Doubt } from '../incidents/cause-facts.ts'
import { shortTime } from '../notifications/short-time.ts'

const connectionReasons: readonly [RegExp, ReasonCode][] = [
  [/\bECONNREFUSED\b/, 'connection_refused'],
  [/\bECONNRESET\b/, 'connection_reset'],
  [/\bE(HOST|NET)(UNREACH|DOWN)\b/, 'no_route'],
  [/^The timeout is too short/, 'greeting_unfinished'],
  [/\bETIMEDOUT\b| within [\d.]+ s\b|\btimed out\b/, 'timed_out'],
]

/** A result's detail, with the codes that the coordinator reads. */
export function withReasonCode(outcome: Outcome, detail: ResultDetail): ResultDetail {
  const { reason, reason_code } = detail
  if (reason === undefined || reason_code !== undefined) return detail
  if (outcome === 'not_run') {
    const perHour = /^This customer has used its (\d{1,7}) relayed messages an hour/.exec(reason)?.[1]
    // Customers read their results, and cannot follow this advice.
    const own = reason.replace(', or raise MAILSCOUT_RELAY_PER_HOUR on the probe', '')
    if (perHour !== undefined)
      return { ...detail, reason: own, reason_code: 'relay_cap', relay_per_hour: Number(perHour) }
  }
  if (outcome !== 'unreachable') return detail
  // The rest is about other hosts than the one that the result names.
  const [own = ''] = reason.split(' Also tried: ')
  const found = connectionReasons.find(([pattern]) => pattern.test(own))
  return { ...detail, reason_code: found?.[1] ?? 'session_failed' }
}

/** Where a probe receives replies, by its health report. Null if it has no inbox that works. */
export function inboxSourceOf(health: Partial<Health> | null): InboxSource | null {
  const { inbox_source, inbox_detail = '' } = health ?? {}
  if (inbox_source !== undefined) return inbox_source
  const host = /^reading .* at (\S+)/.exec(inbox_detail)?.[1]
  if (host !== undefined) return { kind: 'mailbox', host }
  return inbox_detail.startsWith('listening ') ? { kind: 'listener' } : null
}

/** For SQL's `like`: an `inbox_detail` that `inboxSourceOf` takes for a mailbox. */
export const releasedMailboxDetail = 'reading %'

/**
 * Withdraws a listing that is none. Probes without the capability `blocklist_codes` take any code up to
 * 127.0.0.127 for a listing, and name the codes only in their text.
 */
export function withoutFalseListing(result: CheckResult, lists: readonly Blocklist[]): CheckResult {
  const { check, subject, status, detail } = result
  const [address = '', name] = subject.split(' ')
  const list = lists.find((one) => one.name === name)
  const codes = detail.split(', which answers ')[1]?.match(/127(?:\.\d+){3}/g)
  if (check !== 'blocklist' || status !== 'bad' || list === undefined || !codes) return result
  const reading = readCodes(codes, list)
  if (reading.kind !== 'not_listed') return result
  return { check, subject, status: 'good', detail: listingText(address, list.name, reading) }
}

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
