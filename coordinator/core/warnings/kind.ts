/** What the file of a kind of warning says: its detection, delay, severity, recipients and words. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { Urgency } from '../monitors/certificates.ts'
import type { Brief } from '../notifications/brief.ts'
import type { DetailName } from '../notifications/detail-labels.ts'
import type { Title } from '../notifications/keywords.ts'
import type { Location, MonitorEvidence, Situation, TestOutcome } from './evidence.ts'

/** One problem as a person sees it, however many locations report it. `key` is unique within its kind. */
export type Condition<Facts> = { key: string; urgency: Urgency; since_ms: number; facts: Facts }

/** An entry of a monitor's `notices`. `since_ms` defaults to that of the warning. */
export type LocalWarning = Location & { text: string; since_ms?: number }

export type Timing = {
  /** Until its condition has lasted this long, a warning is neither listed nor sent. */
  opensAfterMs: number
  clearsAfterMs: number
  /** A condition that returns within this time is flapping. It must then stay away this long to be over. */
  flappingMs: number
  /** A warning closes if the evidence has shown neither its condition nor its end for this long. */
  unobservedMsMax: number
}

export const usualTiming: Timing = {
  opensAfterMs: 0,
  clearsAfterMs: 0,
  flappingMs: 6 * hourMs,
  unobservedMsMax: 7 * dayMs,
}

/** For conditions that come and go with the day's traffic. */
export const dailyTiming: Timing = { ...usualTiming, flappingMs: dayMs }

export type Kind<Facts, Evidence = MonitorEvidence> = {
  /** Its name in the dashboard. */
  title: string
  /** `open` has the facts of its open warnings, for a kind that takes more to clear than to open. */
  observe(evidence: Evidence, open?: readonly Facts[]): Condition<Facts>[]
  /** For a condition that is not observed any more: true if it is over, false if the evidence cannot tell. */
  isOver(facts: Facts, evidence: Evidence): boolean
  /** What was observed and, unless it has `advice`, what to do. */
  describe(facts: Facts, situation: Situation): string
  /** The same for an SMS. Undefined for a fault of which only the sentence is known. */
  brief(facts: Facts, situation: Situation): Brief | undefined
  /** `describe` names a time, so a notification keeps the facts, to be worded in its reader's zone. */
  namesTime?: true
  /** Left out by a kind that no probe observes. */
  byLocation?(facts: Facts, situation: Situation): LocalWarning[]
  /** True if this new result calls for a review. It runs for every result, so it must be cheap. */
  isSuggestedBy?(test: TestOutcome, nowMs: number): boolean
  /** The times at which `observe` can give another answer for the same evidence. */
  changesAt?(evidence: Evidence): number[]
  /** The same key on two monitors of a customer is the same problem, and is sent for one of them only. */
  spansMonitors?: true
  /** Warnings that share one of these servers are sent once per destination. Stored as `facts.servers`. */
  serversOf?(facts: Facts): string[]
  /** Those that open together are one message to each destination (summary.ts). Only for monitors. */
  isSummarized?: true
  /** A severe warning can escalate like an outage. */
  isSevere?(urgency: Urgency): boolean
  /** It is sent by neither SMS nor voice, whatever the policy says. */
  isNeverPaid?: true
  /** It lasts until the monitor's first pass, so neither a failed test nor another target changes it. */
  awaitsPass?: true
  timing?: Timing
  /** For a condition that cannot wait as long as `timing` says. */
  opensWithinMs?(facts: Facts): number | undefined
  /** By default, it is sent to the owner of its subject. */
  recipients?: 'operator'
}

/** An opening message, for all channels and for SMS. `warningKeywords` has the first words of the SMS. */
export type Wording = {
  title: Title
  details: Partial<Record<DetailName, string>>
  sms: { before?: string; name: string; brief: Brief; code?: string | null }
}

/** A kind about Mailscout's own means to watch and alert: a probe, a destination or the installation. */
export type OwnKind<Facts, Evidence> = Kind<Facts, Evidence> & {
  /** What it is about, as messages and the dashboard name it. */
  nameOf(facts: Facts): string
  /** What to do. `describe` leaves that out. */
  advice: string
  /** Replaces `advice` where the facts allow a more exact one. */
  adviceOf?(facts: Facts): string | undefined
  /** Without it, the kind is sent as MAILSCOUT FAULT. Queued messages keep their facts over an upgrade. */
  wording?(facts: Facts): Wording
  /** The customer that its messages name, and the incident in whose log they appear. */
  concerns?(facts: Facts): { customer_id: string; incident_id: string | null }
}

/** For a condition whose beginning the evidence does not show. */
export const seenNow = <Facts>(facts: Facts, now_ms: number, key = ''): Condition<Facts> => ({
  key,
  urgency: 'normal',
  since_ms: now_ms,
  facts,
})

/** One condition for all affected locations, or none if there is no such location. */
export function acrossLocations<T extends { since_ms: number }>(
  locations: readonly T[],
): Condition<{ locations: T[] }>[] {
  if (locations.length === 0) return []
  const since_ms = Math.min(...locations.map((location) => location.since_ms))
  return [{ key: '', urgency: 'normal', since_ms, facts: { locations: [...locations] } }]
}

/** The text for the first of several places, followed by the names of the others. */
export function withOthers(texts: readonly string[], names: readonly string[]): string {
  const others = [...new Set(names)].slice(1)
  return `${texts[0] ?? ''}${others.length === 0 ? '' : `. Also affected: ${others.join(', ')}`}`
}
