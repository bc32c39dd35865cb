import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { Trends } from '../aggregate-reports/trends.ts'
import type { Location, Tally } from '../domains/tally.ts'
import type { SeenBlock } from '../evaluation/blocked.ts'
import type { AwaitedRootKey } from '../evaluation/evidence.ts'
import type { Loss } from '../loss/review.ts'
import type { SeenCertificate, Urgency } from '../monitors/certificates.ts'
import type { CheckedRoute } from '../monitors/mail-routes.ts'

export type { Location }
export type TestOutcome = { outcome: Outcome; detail: ResultDetail }
export type BlockedLocation = Location & SeenBlock & { since_ms: number }
export type JunkLocation = Location & { return_address: string; since_ms: number }

/** What the text of a warning depends on, apart from its facts. */
export type Situation = {
  now_ms: number
  /** The monitor is up, though perhaps slow. */
  mail_arrives: boolean
  /** The reader's zone, by default UTC. */
  time_zone?: string
}

/** `listened_ms`: reports that arrived until then are in `trends`. Null if that is not known. */
export type ReportEvidence = {
  domain: string
  trends: Trends
  has_mailbox: boolean
  listened_ms: number | null
}

/** What is known about one monitor's present target. */
export type WarningEvidence = Situation & {
  is_service?: boolean
  tests: readonly (Location & TestOutcome & { finished_ms: number })[]
  certificates: readonly SeenCertificate[]
  routes: readonly CheckedRoute[]
  blocks: readonly BlockedLocation[]
  junk: readonly JunkLocation[]
  /** Set while the server keeps losing mail. */
  loss?: Loss | undefined
  awaited_root_key?: AwaitedRootKey | null
  /** The checks of its domain and of its own messages; null if it sends no mail. */
  domain: { name: string; tallies: readonly Tally[] } | null
  /** The DMARC and TLS reports about that domain and its parents. */
  reports?: readonly ReportEvidence[]
}

/** One problem as a person sees it, however many locations report it. `key` is unique within its kind. */
export type Condition<Facts> = { key: string; urgency: Urgency; since_ms: number; facts: Facts }

/** An entry of a monitor's `notices`. `since_ms` defaults to that of the warning. */
export type LocalNotice = Location & { text: string; since_ms?: number }

export type Kind<Facts, Evidence = WarningEvidence> = {
  /** `open` has the facts of its open warnings, for a kind that takes more to clear than to open. */
  observe(evidence: Evidence, open?: readonly Facts[]): Condition<Facts>[]
  /** For a condition that is not observed any more: true if it is over, false if the evidence cannot tell. */
  isOver(facts: Facts, evidence: Evidence): boolean
  /** What was observed, and what to do. */
  describe(facts: Facts, situation: Situation): string
  /** `describe` names a time, so a notification keeps the facts, to be worded in its reader's zone. */
  namesTime?: true
  /** Left out by a kind that no probe observes. */
  notices?(facts: Facts, situation: Situation): LocalNotice[]
  /** True if this new result calls for a review. It runs for every result, so it must be cheap. */
  isSuggestedBy?(test: TestOutcome, nowMs: number): boolean
  /** The times at which `observe` can give another answer for the same evidence. */
  changesAt?(evidence: Evidence): number[]
  /** The same key on two monitors of a customer is the same problem, and is sent for one of them only. */
  spansMonitors?: true
  /** Warnings that share one of these servers are sent once per destination. Stored as `facts.servers`. */
  serversOf?(facts: Facts): string[]
  isSevere?: true
}

export const isMailArriving = (decision: string | null): boolean => decision === 'up' || decision === 'slow'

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
