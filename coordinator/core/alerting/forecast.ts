/**
 * Whom the engine will alert about an incident if nothing changes. It runs the engine itself, at each time
 * that the engine asks for, and pretends that every message is sent. So it has no rules of its own.
 */
import { dayMs } from '../../../common/durations.ts'
import { nextOccurrence } from '../monitors/maintenance.ts'
import { maintenanceStatus } from './holds.ts'
import type { AlertSubject, NotificationEntry, RunInput } from './inputs.ts'
import { isLadderKind, type LadderAlert, type LadderState } from './ladder.ts'
import { isQueued } from './notified.ts'
import { phaseOf } from './phase.ts'
import { type AlertPlan, planAlerts } from './plan.ts'
import { Recipients } from './recipients.ts'

/** The alerts that are still to come. `continues`: the escalation may go on after them. */
export type Forecast = { state: LadderState; alerts: LadderAlert[]; continues: boolean }

/** Beyond the longest wait that a policy can have, which is that of its reminder. */
const horizonMs = 8 * dayMs

/** Predicts the alerts up to a drill's end, or up to the first of the next round, as the rest repeats. */
export function forecast(start: RunInput, subject: AlertSubject, runs = runsMax(start)): Forecast {
  const state = stateOf(start, subject)
  const round = subject.progress.last?.round ?? 0
  const untilMs = subject.drill?.ends_ms ?? start.now_ms + horizonMs
  const alerts: LadderAlert[] = []
  let input = { ...start, subjects: start.subjects.map((one) => withQueueSent(one, start.now_ms)) }
  for (let left = runs; left > 0; left--) {
    const plan = planAlerts(input, untilMs)
    alerts.push(...alertsIn(plan, input, subject.id))
    const nextMs = nextRunMs(plan, input.now_ms)
    const continues = plan.subjects.some(
      ({ id, progress }) => id === subject.id && progress.next !== undefined,
    )
    if (nextMs >= untilMs || (continues && alerts.some((alert) => alert.round > round)))
      return { state, alerts, continues }
    input = advanced(input, plan, nextMs)
  }
  return { state, alerts, continues: true }
}

function stateOf(input: RunInput, subject: AlertSubject): LadderState {
  if (subject.policy === null) return 'no_policy'
  const phase = phaseOf({ input, recipients: new Recipients(input) }, subject)
  if (phase.name === 'held') return phase.hold.kind
  if (phase.name !== 'waiting') return phase.name
  return subject.incident?.status === 'unconfirmed' ? 'unconfirmed' : 'escalating'
}

/** A schedule or a maintenance window costs a run about as much as this many destinations. */
const calendarSize = 20
const workMax = 4000

/** A very large policy gets a shorter forecast, which limits the work for one look at it. */
function runsMax({ subjects, contacts, schedules }: RunInput): number {
  const methods = [...contacts.values()].flatMap((contact) => contact.methods)
  const calendars = schedules.size + subjects.flatMap(({ windows }) => windows).length
  const size = subjects.length * methods.length + calendars * calendarSize
  return Math.min(Math.max(Math.floor(workMax / size), 8), 60)
}

function alertsIn({ messages }: AlertPlan, { contacts, now_ms }: RunInput, id: string): LadderAlert[] {
  const methods = [...contacts.values()].flatMap((contact) => contact.methods)
  const names = new Map(methods.map(({ recipient, contact_name }) => [recipient, contact_name]))
  return messages.flatMap(({ to: { recipient, channel, address }, lines }) =>
    lines.flatMap(({ subject, kind: sent, step = 0, round = 0 }): LadderAlert[] => {
      const kind = sent === 'drill' ? 'down' : sent
      if (subject.id !== id || !isLadderKind(kind)) return []
      const name = names.get(recipient) ?? null
      return [{ kind, step, round, name, channel, address, status: 'planned', at_ms: now_ms, error: null }]
    }),
  )
}

/** The real engine notices the start of maintenance by its rechecks, which a forecast skips. */
function nextRunMs({ nextRuns, subjects }: AlertPlan, nowMs: number): number {
  const waiting = subjects.filter(
    ({ progress }) => progress.last === undefined && progress.next !== undefined,
  )
  const windows = new Set(waiting.flatMap((subject) => subject.windows))
  const starts = [...windows].flatMap((window) => nextOccurrence(window, nowMs)?.start_ms ?? [])
  return Math.min(...nextRuns.values(), ...starts.filter((ms) => ms > nowMs))
}

const withQueueSent = (subject: AlertSubject, sent_ms: number): AlertSubject => ({
  ...subject,
  log: subject.log.map((entry) => (isQueued(entry) ? { ...entry, state: 'sent', sent_ms } : entry)),
})

/** The input of the run at `now_ms`, once `plan` has been carried out. */
function advanced(input: RunInput, plan: AlertPlan, now_ms: number): RunInput {
  const { mass_outage } = input
  const subjects = plan.subjects.map((subject) => ({
    ...subject,
    is_new: false,
    is_edited: false,
    maintenance: maintenanceStatus(subject.windows, now_ms),
    log: [...subject.log, ...entriesOf(plan, subject, input.now_ms)],
  }))
  return {
    ...input,
    now_ms,
    subjects,
    mass_outage: mass_outage && mass_outage.until_ms > now_ms ? mass_outage : null,
  }
}

const entriesOf = ({ messages }: AlertPlan, { id }: AlertSubject, atMs: number): NotificationEntry[] =>
  messages.flatMap(({ to, lines, is_update = false }, index) =>
    lines
      .filter(({ subject }) => subject.id === id)
      .map(({ kind }) => ({
        ...to,
        message_id: `${atMs} ${index}`,
        kind,
        state: 'sent',
        in_doubt: false,
        is_update,
        written_ms: atMs,
        sent_ms: atMs,
        error: null,
      })),
  )
