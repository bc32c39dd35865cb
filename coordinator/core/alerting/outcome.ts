/** Collects what one look decides. */
import type { Alert, NotificationKind } from '../alerts/alert.ts'
import type { Destination, Subject } from './inputs.ts'

/** What a message says about one subject. It becomes an entry of the notification log. */
export type Line = { subject: Subject; kind: NotificationKind; step?: number; round?: number }

export type Message = {
  to: Destination
  alert: Alert
  /** The message is filed under the subject of the first. */
  lines: [Line, ...Line[]]
  /** The incidents that it names as down, which an acknowledgement of it covers. */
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
  | 'page_held_by_fleet_guard'

/** The customer reads the incident's log, so it says little about the team and names nobody. */
const ofTeam: Partial<Record<LogEventType, LogEventType>> = {
  paged: 'team_alerted',
  policy_changed: 'team_alerted',
  nobody_to_page: 'team_unreached',
  team_unreached: 'team_unreached',
}

export class Outcome {
  readonly nowMs: number
  readonly messages: Message[] = []
  /** Queued messages that must not be sent any more. */
  readonly cancelled = new Set<string>()
  readonly events: { subject: Subject; type: LogEventType; detail: Record<string, unknown> }[] = []
  /** By subject, when to look again. One that is missing here is finished. */
  readonly wakes = new Map<string, number>()
  readonly #isTeam: boolean
  readonly #latestMs: number

  constructor(nowMs: number, isTeam: boolean, latestMs: number) {
    this.nowMs = nowMs
    this.#isTeam = isTeam
    this.#latestMs = latestMs
  }

  /** Keeps the earliest time that is still to come. Infinity means never. */
  lookAgain({ id }: Subject, atMs: number): void {
    if (atMs > this.nowMs && Number.isFinite(atMs))
      this.wakes.set(id, Math.min(atMs, this.wakes.get(id) ?? this.#latestMs))
  }

  /** It is not finished, although nothing is due at a known time. */
  keep(subject: Subject): void {
    this.lookAgain(subject, this.#latestMs)
  }

  /** If it is not, the subject gets another look then. */
  isDue(subject: Subject, atMs: number): boolean {
    this.lookAgain(subject, atMs)
    return atMs <= this.nowMs
  }

  log(subject: Subject, given: LogEventType, detail: Record<string, unknown> = {}): void {
    const type = this.#isTeam ? ofTeam[given] : given
    const { to: _, ...anonymous } = detail
    if (type !== undefined && subject.incident !== null)
      this.events.push({ subject, type, detail: this.#isTeam ? anonymous : detail })
  }
}
