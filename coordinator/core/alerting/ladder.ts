/** One owner's escalation of an incident, as people are shown it: the alerts so far, and those to come. */
import type { ChannelKind } from '../notifications/channels.ts'
import type { DeliveryState } from '../notifications/receipts.ts'

/** The notifications that ask for somebody's attention. */
export const ladderKinds = ['down', 'unconfirmed', 'reminder', 'past'] as const
export type LadderKind = (typeof ladderKinds)[number]
export const isLadderKind = (kind: string): kind is LadderKind => ladderKinds.some((one) => one === kind)

export const ladderStates = [
  'escalating',
  'acknowledged',
  'maintenance',
  'mass_outage',
  'unconfirmed',
  'no_policy',
  'ended',
] as const
export type LadderState = (typeof ladderStates)[number]

export const alertStatuses = [
  'planned',
  'sending',
  'retrying',
  'sent',
  'delivered',
  'unanswered',
  'failed',
  'cancelled',
] as const
export type AlertStatus = (typeof alertStatuses)[number]

/** One notification to one destination. `name` is null if its contact is not known. */
export type LadderAlert = {
  kind: LadderKind
  step: number
  round: number
  name: string | null
  channel: ChannelKind
  address: string
  status: AlertStatus
  at_ms: number
  error: string | null
}

export type LoggedAlert = Omit<LadderAlert, 'status'> & {
  state: 'pending' | 'sending' | 'accepted' | 'failed' | 'cancelled'
  delivery: DeliveryState | null
  /** Including one that is under way. */
  attempts: number
}

export type Rung = Pick<LadderAlert, 'kind' | 'step' | 'round' | 'at_ms'> & { recipients: LadderAlert[] }

export type Ladder = {
  owner: 'customer' | 'team'
  state: LadderState
  taken: Rung[]
  omitted_rounds: number
  acknowledged: { at_ms: number; by: string | null } | null
  upcoming: Rung[]
  continues: boolean
  is_approximate: boolean
}

export function withStatus(logged: LoggedAlert): LadderAlert {
  const status = statusOf(logged)
  // An attempt before the one that succeeded may have left its error.
  return { ...logged, status, error: status === 'failed' || status === 'retrying' ? logged.error : null }
}

function statusOf({ state, delivery, attempts }: LoggedAlert): AlertStatus {
  if (state === 'pending' || state === 'sending')
    return attempts > Number(state === 'sending') ? 'retrying' : 'sending'
  if (state !== 'accepted') return state
  return delivery === null || delivery === 'awaited' || delivery === 'missing' ? 'sent' : delivery
}

/** Oldest first. Planned alerts share a rung only if they are due together, so that the first is the next. */
export function rungsOf(alerts: readonly LadderAlert[]): Rung[] {
  const rungs = new Map<string, Rung>()
  for (const alert of alerts.toSorted((a, b) => a.at_ms - b.at_ms || a.step - b.step)) {
    const { kind, step, round, at_ms, status } = alert
    const key = [kind, step, round, status === 'planned' && at_ms].join()
    if (!rungs.has(key)) rungs.set(key, { kind, step, round, at_ms, recipients: [] })
    rungs.get(key)?.recipients.push(alert)
  }
  return [...rungs.values()]
}
