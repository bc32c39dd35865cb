/**
 * Runs a history through the engine. Like the coordinator, it only marks subjects when something changes,
 * passes their groups to the engine, and sends the resulting messages. model.ts checks what was delivered.
 */
import { isoTime } from '../../../common/durations.ts'
import { isFlapping } from '../../../coordinator/core/alerting/flapping.ts'
import { withTheirGroups } from '../../../coordinator/core/alerting/groups.ts'
import { maintenanceStatus } from '../../../coordinator/core/alerting/holds.ts'
import type {
  AlertSubject,
  EscalationProgress,
  NotificationEntry,
  RunInput,
} from '../../../coordinator/core/alerting/inputs.ts'
import { planAlerts } from '../../../coordinator/core/alerting/plan.ts'
import type { PlannedMessage } from '../../../coordinator/core/alerting/run-output.ts'
import { unreachedNotification } from '../../../coordinator/core/alerting/unreached.ts'
import { retryInMs } from '../../../coordinator/core/notifications/retries.ts'
import {
  covers,
  endMs,
  graceMs,
  type History,
  type Outage,
  owners,
  startMs,
  team,
  versionAt,
} from './history.ts'

export const sendingMsMax = 10_000
/** How often the coordinator reports to the operator. */
const reportMs = 10_000

type Record = {
  outage: Outage
  owner: string
  progress: EscalationProgress
  is_new: boolean
  wake_ms: number | undefined
}
type Queued = Pick<NotificationEntry, 'state' | 'written_ms' | 'sent_ms' | 'is_stuck' | 'error'> & {
  message: PlannedMessage
  owner: string
  due_ms: number
  attempts: number
  doubts: number
}
export type Arrival = Pick<PlannedMessage, 'to' | 'alert' | 'listed'> & {
  at: number
  written_ms: number
  owner: string
}
export type Played = {
  arrivals: Arrival[]
  /** When sending to an address went wrong. */
  failures: { at: number; address: string }[]
  /** What was reported to the operator, each as `owner outage`. */
  notices: { at: number; unreached: string[] }[]
}

export const play = (history: History): Played => new Player(history).run()

class Player {
  readonly #history: History
  readonly #records: Record[] = []
  readonly #outbox: Queued[] = []
  readonly #played: Played = { arrivals: [], failures: [], notices: [] }
  readonly #calls = new Map<string, number>()
  readonly #flapping = new Set<string>()
  #told: Parameters<typeof unreachedNotification>[1] = null
  #now = startMs

  constructor(history: History) {
    this.#history = history
    for (const { id, monitor, from } of history.outages) {
      const earlier = history.outages
        .filter((one) => one.monitor === monitor && one.from < from)
        .map((one) => ({ detected_ms: one.from, ended_ms: one.to, flapping: this.#flapping.has(one.id) }))
      if (isFlapping(earlier, from)) this.#flapping.add(id)
    }
  }

  run(): Played {
    const { outages, people, policies, shifts } = this.#history
    const edits = [
      ...[
        ...people.map(({ owner, places: versions }) => ({ owner, versions })),
        ...policies.values(),
      ].flatMap(({ owner, versions }) => versions.map(({ at }) => ({ owner, at }))),
      ...shifts.map(({ owner, known: at }) => ({ owner, at })),
    ]
    const changes = [
      ...edits.map(({ at }) => at),
      ...outages.flatMap(({ from, to, acknowledged }) => [from, to, ...Object.values(acknowledged)]),
    ]
    while (this.#now < endMs) {
      const now = this.#now
      for (const outage of outages.filter(({ from }) => from === now))
        for (const owner of new Set([outage.monitor.customer, ...Object.keys(outage.monitor.policies)]))
          this.#records.push({ outage, owner, progress: {}, is_new: true, wake_ms: now })
      for (const record of this.#records)
        if (record.outage.to === now || record.outage.acknowledged[record.owner] === now) record.wake_ms = now
      for (const queued of this.#outbox)
        if (queued.state === 'sending' && queued.due_ms <= now) this.#finish(queued)
      for (const owner of owners)
        this.#look(
          owner,
          edits.some((edit) => edit.owner === owner && edit.at === now),
        )
      this.#dispatch()
      const isReportDue = this.#report()
      const times = [
        ...changes,
        ...this.#records.map(({ wake_ms }) => wake_ms ?? 0),
        ...this.#outbox.map(({ due_ms }) => due_ms),
      ]
      this.#now = Math.min(endMs, isReportDue ? now + reportMs : endMs, ...times.filter((at) => at > now))
    }
    return this.#played
  }

  #look(owner: string, isEdited: boolean): void {
    const live = this.#records.filter((one) => one.owner === owner && one.wake_ms !== undefined)
    const due = new Set(
      live.flatMap(({ outage, wake_ms = 0 }) => (isEdited || wake_ms <= this.#now ? outage.id : [])),
    )
    if (due.size === 0) return
    const subjects = withTheirGroups(
      live.map((record) => this.#subjectOf(record, isEdited)),
      [...due],
    )
    const plan = planAlerts({ ...this.#surroundings(owner), subjects })
    for (const id of plan.cancelled) {
      const queued = this.#outbox[Number(id)]
      if (queued?.state !== 'pending') throw new Error('the engine has cancelled what is not queued')
      Object.assign(queued, { state: 'cancelled', is_stuck: false })
    }
    for (const { subject, message_id } of plan.carried)
      this.#outbox[Number(message_id)]?.message.lines.push({ subject, kind: 'down' })
    for (const message of plan.messages)
      this.#outbox.push({
        message,
        owner,
        state: 'pending',
        written_ms: this.#now,
        sent_ms: null,
        error: null,
        due_ms: this.#now,
        attempts: 0,
        doubts: 0,
      })
    for (const { id, progress } of plan.subjects)
      Object.assign(live.find(({ outage }) => outage.id === id) ?? {}, {
        progress: JSON.parse(JSON.stringify(progress)),
        is_new: false,
        wake_ms: plan.nextRuns.get(id),
      })
  }

  #surroundings(owner: string): Omit<RunInput, 'subjects'> {
    const { people, shifts, massOutages } = this.#history
    const now_ms = this.#now
    const contacts = people
      .filter((one) => one.owner === owner)
      .map(({ id, places }) => ({
        id,
        name: id,
        methods: versionAt(places, now_ms).value.map((place) => ({
          ...place,
          recipient: place.address,
          contact_method_id: place.address,
          contact_id: id,
          contact_name: id,
          is_disabled: false,
        })),
      }))
    const overrides = shifts
      .filter((shift) => shift.owner === owner && shift.known <= now_ms)
      .map(({ person, from, to }) => ({ contact_id: person, starts_at: isoTime(from), ends_at: isoTime(to) }))
    const rota = {
      time_zone: 'UTC',
      contact_ids: [],
      rotation: 'daily' as const,
      start_date: '2099-01-01',
      handover_time: '00:00',
      hours: null,
      overrides,
    }
    const hold = massOutages.find((one) => covers(one, now_ms))
    return {
      now_ms,
      is_team: owner === team,
      schedules: new Map([[owner, rota]]),
      contacts: new Map(contacts.map((contact) => [contact.id, contact])),
      mass_outage: hold === undefined ? null : { until_ms: hold.to, failing: 5, watched: 5 },
      operator: { wait_ms: 0, reachable_until_ms: 0, unevaluated_systems: 0 },
    }
  }

  #subjectOf({ outage, owner, progress, is_new }: Record, is_edited: boolean): AlertSubject {
    const { id, monitor, from, to, acknowledged } = outage
    const now = this.#now
    const windows = this.#history.maintenance
      .filter((window) => window.monitor === monitor.id)
      .map((window) => ({
        id: 'window',
        schedule: { kind: 'once' as const, starts_ms: window.from, ends_ms: window.to },
        valid_from_ms: 0,
        valid_until_ms: null,
      }))
    const policy = this.#history.policies.get(monitor.policies[owner] ?? '')
    const answeredMs = acknowledged[owner] ?? Number.POSITIVE_INFINITY
    return {
      id,
      progress,
      is_new,
      is_edited,
      log: this.#logOf(id, owner),
      windows,
      grace_ms: graceMs,
      maintenance: maintenanceStatus(windows, now),
      monitor_id: monitor.id,
      monitor_name: monitor.id,
      customer: { id: monitor.customer, name: monitor.customer },
      mail_system_id: monitor.system,
      mail_system_name: monitor.system,
      server: monitor.server,
      server_name: null,
      is_warning: false,
      was_unconfirmed: false,
      is_failing: true,
      has_team: team in monitor.policies,
      warning: null,
      since_ms: from - 1000,
      opened_ms: from,
      policy: policy === undefined ? null : versionAt(policy.versions, now).value,
      end: to <= now ? { at_ms: to, recovered_ms: to, by: 'resolved', votes: [] } : null,
      acknowledged: answeredMs <= now ? { at_ms: answeredMs, by: 'somebody', contact_id: null } : null,
      incident: {
        status: 'down',
        code: id,
        cause: {
          outcome: 'unreachable',
          place: 'connection',
          text: 'no connection',
          facts: { code: 'verbatim', reason: 'no connection' },
        },
        votes: [],
        monitor_kind: 'smtp',
        flapping: this.#flapping.has(id),
        down_ms: from,
        corroborated_ms: null,
        put_off: null,
        monitor_status: to <= now ? 'up' : 'down',
      },
    }
  }

  #logOf(subjectId: string, owner: string): NotificationEntry[] {
    const log: NotificationEntry[] = []
    for (const [index, queued] of this.#outbox.entries()) {
      if (queued.owner !== owner) continue
      const { message, state, written_ms, sent_ms, is_stuck = false, error, doubts } = queued
      for (const { subject, kind } of message.lines)
        if (subject.id === subjectId)
          log.push({
            state,
            written_ms,
            sent_ms,
            is_stuck,
            error,
            kind,
            message_id: String(index),
            in_doubt: doubts > 0,
            is_update: message.is_update ?? false,
            ...message.to,
          })
    }
    return log
  }

  /** One at a time for each destination, and in order for each incident. */
  #dispatch(): void {
    const open = this.#outbox.filter(({ state }) => state === 'pending' || state === 'sending')
    for (const [index, queued] of open.entries()) {
      const { to, lines } = queued.message
      const isBefore = (other: Queued, place: number) =>
        other.message.to.address === to.address &&
        (other.state === 'sending' ||
          (place < index && other.message.lines[0].subject.id === lines[0].subject.id))
      if (queued.due_ms > this.#now || open.some(isBefore)) continue
      Object.assign(queued, {
        state: 'sending',
        attempts: queued.attempts + 1,
        due_ms: this.#now + this.#history.random.pick([200, 200, sendingMsMax]),
      })
    }
  }

  #finish(queued: Queued): void {
    const { faults, callsMax, random } = this.#history
    const { message, owner, written_ms } = queued
    const { address, channel } = message.to
    const [{ subject, kind }] = message.lines
    const at = this.#now
    const account = `${owner} ${subject.customer.id}`
    const isCapped = channel === 'voice' && (this.#calls.get(account) ?? 0) >= callsMax
    const how = isCapped
      ? 'refused'
      : faults.find((fault) => fault.address === address && covers(fault, at))?.how
    if (how === undefined || (how === 'unknown' && random.chance(0.5)))
      this.#played.arrivals.push({ ...message, at, written_ms, owner })
    if (how === undefined) {
      Object.assign(queued, { state: 'sent', sent_ms: at, is_stuck: false })
      if (channel === 'voice') this.#calls.set(account, (this.#calls.get(account) ?? 0) + 1)
    } else {
      const pauseMs =
        how === 'refused'
          ? null
          : retryInMs({ ...queued, channel, kind, age_ms: at - written_ms }, how === 'unknown')
      Object.assign(queued, {
        state: pauseMs === null ? 'failed' : 'pending',
        is_stuck: pauseMs !== null,
        error: how,
        due_ms: at + (pauseMs ?? 0),
      })
      if (how === 'unknown') queued.doubts += 1
      this.#played.failures.push({ at, address })
    }
    for (const record of this.#records)
      if (record.owner === owner && message.lines.some((line) => line.subject.id === record.outage.id))
        record.wake_ms = at
  }

  /** True if the operator's list is out of date. */
  #report(): boolean {
    const all = this.#records
      .flatMap(({ outage, owner, progress: { unreached } }) =>
        unreached
          ? {
              ...unreached,
              customer_id: outage.monitor.id,
              owner_id: owner,
              monitor_id: outage.monitor.id,
              name: `${owner} ${outage.id}`,
            }
          : [],
      )
      .toSorted((a, b) => b.since_ms - a.since_ms)
    const unreached = all.map(({ name }) => name)
    const alert = unreachedNotification(all, this.#told, this.#now)
    if (alert !== null) {
      this.#told = { alert, written_ms: this.#now, has_failed: false }
      this.#played.notices.push({ at: this.#now, unreached })
    }
    return unreached.join() !== (this.#played.notices.at(-1)?.unreached ?? []).join()
  }
}
