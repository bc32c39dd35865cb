/** What an SMS has to say, and the parts that many kinds of message share. */
import { formatDuration, hourMs } from '../../../../common/durations.ts'
import { tidy } from '../../text/tidy.ts'
import type { Agreement, Unacknowledged, Zoned } from '../alert.ts'
import { type Brief, briefly } from '../brief.ts'
import type { Keyword } from '../keywords.ts'
import { startOf, type Timed } from '../outage-times.ts'
import { customerToName } from '../reader.ts'
import { clockTime, isSameDay, shortTime } from '../short-time.ts'
import { part, type SmsPart } from './compose.ts'
import type { Named } from './names.ts'
import { beginningsOf, quotesOf } from './quote.ts'

type Answer = 'ACKNOWLEDGED' | 'ALREADY ACKNOWLEDGED' | 'NOTHING ACKNOWLEDGED:'

/** What an SMS has to say, in this order. `why` is among the `parts`, and is repeated for titles. */
export type SmsOutline = {
  /** Empty if the first part has it. */
  keyword: Keyword | Answer | `TEST ${Answer}` | ''
  before?: string | undefined
  named?: Named
  more?: string
  why?: Brief | undefined
  parts: SmsPart[]
}

export const namedOf = (alert: {
  monitor_name: string
  domain?: string | null | undefined
  customer?: { id: string; name: string } | undefined
}): Named => ({
  name: alert.monitor_name,
  domain: alert.domain,
  customer: customerToName(alert.customer ?? null, false) ?? undefined,
})

export const sentence = (text: string): string => `. ${text.trim().replace(/\.$/, '')}`

export const causeParts = ({ forms, quote, host, notes = [] }: Brief, lead = ': '): SmsPart[] => [
  part('cause', ...forms.map((form) => lead + form)),
  part('quote', ...quotesOf(quote ?? '').map((words) => `: "${words}"`)),
  ...(host ? [part('host', ` (${host})`)] : []),
  ...notes.map((note) => part('note', sentence(note))),
]

/** For a cause or warning of which only the sentence is known. */
export function sentenceBrief(text: string): Brief {
  const whole = tidy(text).replace(/\.$/, '')
  const beginnings = beginningsOf(whole).filter(({ length }) => length >= 24)
  const forms = [whole, ...beginnings]
  return briefly(...forms, ...(/^[ -~]{0,50}$/.test(forms.at(-1) ?? '') ? [] : ['see the dashboard']))
}

export const codeOf = ({ code }: { code: string }): SmsPart => part('fixed', `. Code ${code}`)
/** In an alert that the recipient should acknowledge. */
export const codeToAcknowledge = ({ code }: { code: string }): SmsPart => part('fixed', `. Ack Code ${code}`)

/** The date is left out for today, and may be left out for last night. */
export function timesOf(wallMs: number, { time_zone = 'UTC', now_ms }: Zoned): string[] {
  const dated = shortTime(wallMs, time_zone)
  const plain = clockTime(wallMs, time_zone)
  if (now_ms === undefined) return [dated]
  if (isSameDay(wallMs, now_ms, time_zone)) return [plain]
  return Math.abs(now_ms - wallMs) < 12 * hourMs ? [dated, plain] : [dated]
}

export const timeOf = (lead: string, wallMs: number, zoned: Zoned): SmsPart =>
  part('time', ...timesOf(wallMs, zoned).map((time) => lead + time))

/** `Since 03:12 UTC`, or `Last OK 03:07 UTC` if the outage may have begun then. */
export const since = (facts: Timed & Zoned): SmsPart =>
  timeOf(facts.outage?.is_upper_bound ? '. Last OK ' : '. Since ', startOf(facts), facts)

export function agreementOf(facts: Agreement): SmsPart {
  const { failing_regions: failing, passing_regions: passing, has_one_location } = facts
  if (has_one_location || failing.length === 0) return part('locations')
  const share = `${failing.length} of ${facts.location_count} locations`
  const names = failing.join(', ') + (passing.length === 0 ? '' : `; ${passing.join(', ')} OK`)
  return part('locations', `. Seen by ${share} (${names})`, `. Seen by ${share}`, `. ${share}`)
}

export function escalationOf({ unacknowledged_ms }: Unacknowledged): SmsPart {
  if (unacknowledged_ms === undefined) return part('escalation')
  const time = formatDuration(unacknowledged_ms)
  return part('escalation', `. Still unacknowledged after ${time}`, `. Unacknowledged ${time}`)
}
