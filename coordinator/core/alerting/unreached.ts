/** Detects alerts that do not reach their recipients, and builds the operator's notification about them. */
import { hourMs } from '../../../common/durations.ts'
import { mentionsIn, type Party } from '../access/mentions.ts'
import type { UnreachedAlert } from '../notifications/alert.ts'
import { type Brief, briefly } from '../notifications/brief.ts'
import { channelNames } from '../notifications/channels.ts'
import { lateMs } from '../notifications/retries.ts'
import { isOutlasted } from './flapping.ts'
import type { AlertSubject, Contact, Method, NotificationEntry, Unreached } from './inputs.ts'
import type { DueRecipients } from './steps.ts'
import { updateEveryMs } from './updates.ts'

const reasonLengthMax = 300
const namedMax = 5

/** When a queued alert would become late, for each destination that has not been reached. */
export function deadlinesOf(escalated: DueRecipients, nowMs: number): number[] {
  if (!needsDelivery(escalated)) return []
  const subject = withCurrentLog(escalated.subject, nowMs)
  return escalated.contacts
    .flatMap(({ methods }) => methods)
    .filter(({ address, is_disabled }) => !is_disabled && !alertsTo(subject, address).some(isSent))
    .map(({ address }) => lateFromMs(subject, address))
}

const needsDelivery = ({ phase, subject }: DueRecipients): boolean =>
  phase === 'escalating' && subject.incident !== null

const withCurrentLog = (subject: AlertSubject, nowMs: number): AlertSubject => ({
  ...subject,
  log: subject.log.filter((entry) => !isOutlasted(subject, entry, nowMs)),
})

const isSent = ({ kind, state }: NotificationEntry): boolean => kind === 'down' && state === 'sent'

const alertsTo = ({ log }: AlertSubject, address: string): NotificationEntry[] =>
  log.filter((entry) => entry.kind === 'down' && entry.address === address)

function lateFromMs(subject: AlertSubject, address: string): number {
  // Once reported as unreached, the subject stays so until a delivery succeeds.
  if (subject.progress.unreached !== undefined) return 0
  const alerts = alertsTo(subject, address)
  return Math.min(...alerts.map(({ state, written_ms }) => (state === 'failed' ? 0 : written_ms + lateMs)))
}

/**
 * Whether the subject's alerts have missed somebody. A contact counts as reached if any of its methods was.
 */
export function unreachedOf(escalated: DueRecipients, nowMs: number): Unreached | undefined {
  if (!needsDelivery(escalated)) return undefined
  const { contacts } = escalated
  const subject = withCurrentLog(escalated.subject, nowMs)
  const sentTo = new Set(subject.log.filter(isSent).map(({ address }) => address))
  const errorOf = ({ address, channel, is_disabled }: Method): string | null => {
    if (sentTo.has(address)) return null
    if (is_disabled) return `${channelNames[channel]} is disabled`
    if (lateFromMs(subject, address) > nowMs) return null
    const error = alertsTo(subject, address).findLast((entry) => entry.error !== null)?.error
    return `${channelNames[channel]}: ${error ?? 'not sent yet'}`
  }
  const reasonOf = ({ name, methods }: Contact): string[] => {
    const errors = methods.map(errorOf)
    return errors.includes(null) ? [] : [`${name}: ${errors.join('; ') || 'no destination'}`]
  }
  const is_nobody = sentTo.size === 0
  const reasons = contacts.length === 0 && is_nobody ? ['nobody is on call'] : contacts.flatMap(reasonOf)
  if (reasons.length === 0) return undefined
  const since_ms = subject.progress.unreached?.since_ms ?? nowMs
  const missed = contacts.filter((contact) => reasonOf(contact).length > 0)
  const reason = reasons.join('. ').slice(0, reasonLengthMax)
  const brief = briefOf(subject, missed, is_nobody)
  const parties = missed.map((contact, place) => {
    const before = reasons.slice(0, place).reduce((length, one) => length + one.length + 2, 0)
    const part = reason.slice(before, before + (reasons[place]?.length ?? 0))
    return { of: [contact.id], words: [contact.name, part, place === 0 ? brief.quote : null] }
  })
  return { since_ms, is_nobody, reason, brief, mentions: mentionsIn({ reason, brief }, parties) }
}

function briefOf(subject: AlertSubject, [first, ...others]: readonly Contact[], isNobody: boolean): Brief {
  if (first === undefined) return briefly('nobody is on call')
  const who = first.name + (others.length === 0 ? '' : ` and ${others.length} more`)
  const usable = first.methods.filter(({ is_disabled }) => !is_disabled)
  const errors = usable.flatMap(({ address }) =>
    alertsTo(subject, address).flatMap(({ error }) => error ?? []),
  )
  return {
    forms: [
      `alert did not reach ${who}`,
      isNobody ? 'alert reached nobody' : 'alert did not reach everybody',
    ],
    quote: errors.at(-1)?.slice(0, reasonLengthMax).toWellFormed() ?? null,
    notes: usable.length === 0 ? ['No working destination'] : [],
  }
}

export type UnreachedIncident = Unreached & {
  name: string
  domain?: string | null
  monitor_id: string
  customer_id: string
  /** The customer or the team. */
  owner_id: string
}

const partiesOf = ({ customer_id, owner_id, name, domain, mentions }: UnreachedIncident): Party[] => [
  { of: [customer_id], words: [name, domain] },
  ...(mentions ?? []).map(({ of, words }) => ({ of: [...of, owner_id], words })),
]

/**
 * The operator's notification for the whole installation, or null if none is due. Like alerts to a person, it
 * is sent at once and then updated when the list changes. `all` is sorted newest first. `isLastResort`: it is
 * for a phone that only takes calls, and nothing else reaches the operator.
 */
export function unreachedNotification(
  all: readonly UnreachedIncident[],
  lastSent: { alert: UnreachedAlert; written_ms: number; has_failed: boolean } | null,
  nowMs: number,
  isLastResort = false,
): UnreachedAlert | null {
  const count = all.length
  const newest_ms = all[0]?.since_ms ?? 0
  const isSame = count === (lastSent?.alert.count ?? 0) && newest_ms === (lastSent?.alert.newest_ms ?? 0)
  if (isSame && !(count > 0 && lastSent?.has_failed && nowMs >= lastSent.written_ms + hourMs)) return null
  const isFirst = lastSent === null || lastSent.alert.count === 0
  if (!isFirst && nowMs < lastSent.written_ms + updateEveryMs) return null
  const named = all.slice(0, namedMax)
  const incidents = named.map(({ name, domain, reason, brief }) => ({ name, domain, reason, brief }))
  return {
    type: count === 0 ? 'unreached_over' : 'unreached',
    count,
    newest_ms,
    is_urgent: all.some(
      (one) =>
        (one.is_nobody || isLastResort) &&
        (lastSent?.has_failed || one.since_ms > (lastSent?.alert.newest_ms ?? 0)),
    ),
    incidents,
    mentions: mentionsIn(incidents, named.flatMap(partiesOf)),
  }
}
