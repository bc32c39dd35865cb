/** Collects the results of one run of the alerting engine. */
import type { Alert, NotificationKind } from '../notifications/alert.ts'
import type { AlertSubject, Destination } from './inputs.ts'

/** What a message says about one subject. It becomes an entry of the notification log. */
export type MessageLine = { subject: AlertSubject; kind: NotificationKind; step?: number; round?: number }

export type PlannedMessage = {
  to: Destination
  alert: Alert
  /** The message is stored under the subject of the first line. */
  lines: [MessageLine, ...MessageLine[]]
  /** The incidents that the message lists as down. Acknowledging the message acknowledges all of them. */
  listed?: string[]
  is_update?: boolean
}

export type LogEventType =
  | 'paged'
  | 'nobody_to_page'
  | 'team_alerted'
  | 'team_unreached'
  | 'joined'
  | 'no_policy'
  | 'policy_changed'
  | 'policy_exhausted'
  | 'reminded'
  | 'page_suppressed_by_maintenance'
  | 'page_suppressed_by_flapping'
  | 'all_clear_waits'
  | 'page_held_by_fleet_guard'

/** The customer can read the incident's log, so it shows only a few of the team's events, without names. */
const teamEventTypes: Partial<Record<LogEventType, LogEventType>> = {
  paged: 'team_alerted',
  policy_changed: 'team_alerted',
  nobody_to_page: 'team_unreached',
  team_unreached: 'team_unreached',
}

export class RunOutput {
  readonly nowMs: number
  readonly messages: PlannedMessage[] = []
  /** Queued messages that must not be sent any more. */
  readonly cancelled = new Set<string>()
  /** Messages that were sent earlier, and now stand for this subject too. */
  readonly carried: { subject: AlertSubject; message_id: string }[] = []
  readonly events: { subject: AlertSubject; type: LogEventType; detail: Record<string, unknown> }[] = []
  /** The time of the next run, by subject id. A subject without an entry is finished. */
  readonly nextRuns = new Map<string, number>()
  /** By subject id and address, for the steps of this run. `is_held`: by the mass-outage hold. */
  readonly stepsDue = new Map<string, Map<string, { due_ms: number; is_held: boolean }>>()
  readonly #isTeam: boolean
  readonly #latestMs: number

  constructor(nowMs: number, isTeam: boolean, latestMs: number) {
    this.nowMs = nowMs
    this.#isTeam = isTeam
    this.#latestMs = latestMs
  }

  /** Keeps the earliest future time. Infinity means never. */
  scheduleRun({ id }: AlertSubject, atMs: number): void {
    if (atMs > this.nowMs && Number.isFinite(atMs))
      this.nextRuns.set(id, Math.min(atMs, this.nextRuns.get(id) ?? this.#latestMs))
  }

  /** Keeps the subject active although nothing is due at a known time. */
  keep(subject: AlertSubject): void {
    this.scheduleRun(subject, this.#latestMs)
  }

  log(subject: AlertSubject, given: LogEventType, detail: Record<string, unknown> = {}): void {
    const type = this.#isTeam ? teamEventTypes[given] : given
    const { to: _, to_ids: __, ...anonymous } = detail
    if (type !== undefined && subject.incident !== null)
      this.events.push({ subject, type, detail: this.#isTeam ? anonymous : detail })
  }
}
