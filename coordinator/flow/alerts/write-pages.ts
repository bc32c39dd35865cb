/** Writing pages and log entries of an incident, in the transaction of the change that causes them. */

import { uuidv7 } from '../../../common/runtime.ts'
import type { IncidentEventType } from '../../contract/incidents.ts'
import type { Alert, Notice, PageFacts, PageKind } from '../../core/alerts/alert.ts'
import { carries } from '../../core/alerts/carries.ts'
import { isSystem } from '../../core/alerts/channels.ts'
import { describeAlert, wholeText } from '../../core/alerts/message.ts'
import type { VoteView } from '../../core/judgement/evidence.ts'
import { allClearMs } from '../../core/judgement/flapping.ts'
import { smsText } from '../../core/sms/alert-text.ts'
import type { Recipient } from '../../store/alerts/incident-steps.ts'
import type { InformedRecipient, NewPage } from '../../store/alerts/outbox.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'
import { readSystem } from '../incidents/mail-system.ts'
import { linkRoom } from './phone-link.ts'

type IncidentKey = Pick<IncidentRow, 'customer_id' | 'id'>
/** Whose notification it is, and about which incident. */
type Subject = { customer_id: string | null; id: string | null; team_incident_id?: string }
type Addressee = Pick<NewPage, 'recipient' | 'contact_method_id' | 'channel' | 'address'>
type Draft = { kind: PageKind; alert: Alert; step?: number; round?: number }

const operatorsOf = ({ settings }: Transaction): Addressee[] =>
  settings.operator.map(({ address, destination }) => ({
    recipient: 'operator',
    contact_method_id: null,
    channel: destination.kind,
    address,
  }))

const addresseeOf = ({
  contact_method_id,
  channel,
  address,
}: Omit<Recipient, 'contact_name'>): Addressee => ({
  recipient: contact_method_id,
  contact_method_id,
  channel,
  address,
})

/** Pages the operator: about trouble of our own, or if nobody can tell whether a customer's mail works. */
export async function pageOperator(
  tx: Transaction,
  incident: Pick<IncidentRow, 'customer_id' | 'id' | 'code'>,
  nowMs: number,
  draft: Draft,
): Promise<void> {
  const { kind } = draft
  if (tx.settings.operator.length === 0) {
    await logIncidentEvent(tx, incident, nowMs, 'nobody_to_page', { recipient: 'operator', kind })
    tx.logger.error(
      { incident: incident.id, code: incident.code, kind },
      'cannot alert the operator: add a destination in the settings, or set MAILSCOUT_OPERATOR_PHONE',
    )
    return
  }
  for (const to of operatorsOf(tx)) await writePage(tx, incident, nowMs, draft, to)
  await logIncidentEvent(tx, incident, nowMs, 'paged', { kind, to: ['operator'] })
  await tx.announce('pages')
}

/** A notification that belongs to no incident. The caller makes sure that it is written only once. */
export async function writeNotices(
  tx: Transaction,
  customerId: string | null,
  alert: Notice,
  recipients: readonly Omit<Recipient, 'contact_name'>[] | 'operator',
  { step = 0, round = 0 }: Pick<Draft, 'step' | 'round'> = {},
): Promise<void> {
  const all = recipients === 'operator' ? operatorsOf(tx) : oncePerAddress(recipients).map(addresseeOf)
  const [subject, nowMs] = [{ customer_id: customerId, id: null }, await tx.nowMs()]
  for (const to of all) await writePage(tx, subject, nowMs, { kind: alert.type, alert, step, round }, to)
  await tx.announce('pages')
}

/**
 * Why an incident ends: mail is back by the votes or by a person's word, or nobody watches that target any
 * more.
 */
export type Ending = 'resolved' | 'resolved_by_hand' | 'monitor_deleted' | 'monitor_paused' | 'target_changed'

type Recovery = {
  votes: VoteView[]
  wellSinceMs: number
  by: Ending
  dueMs: number
  /** Phones that hear of it by the all-clear of another incident. */
  told: readonly string[]
}

/** By then all gateways in a row have answered, or timed out. */
export const tellingMsMax = 45_000

/** Sends the all-clear to everybody who was told of the trouble, and to nobody else. */
export async function pageRecovery(
  tx: Transaction,
  incident: IncidentRow,
  { votes, wellSinceMs, by, dueMs: earliestMs, told }: Recovery,
  nowMs: number,
): Promise<void> {
  // The same time as on the dashboard. An incident that was closed by hand ended at that moment.
  const resolved_ms = by === 'resolved' ? (incident.first_pass_at ?? wellSinceMs) : wellSinceMs
  const facts = { ...factsOf(incident, votes), resolved_ms }
  const { customer_id, id, kind } = incident
  const dueMs = kind === 'down' ? earliestMs : await roomForAllClearMs(tx, incident, nowMs)
  const closed = by === 'resolved' ? null : ({ type: 'closed', ...facts, by } as const)
  const up = closed ?? { type: 'resolved', ...facts, system: await readSystem(tx, incident) }
  const customers = new Set((await tx.readInformed(customer_id, id, 'down')).map(({ address }) => address))
  const isUntold = ({ address }: InformedRecipient): boolean => !told.includes(address)
  await pageWhoHeard(tx, incident, 'down', dueMs, { kind: 'resolved', alert: up }, isUntold)
  // Customers who were told that their mail is not watched hear when all of it is again (unconfirmed.ts).
  const draft: Draft = { kind: 'unconfirmed_resolved', alert: closed ?? { type: 'confirmed_ok', ...facts } }
  const isOperator = ({ recipient, address }: InformedRecipient): boolean =>
    recipient === 'operator' && !customers.has(address)
  await pageWhoHeard(tx, incident, 'unconfirmed', nowMs, draft, isOperator)
  await tx.announce('pages')
}

/**
 * When the customer may get the all-clear of an unconfirmed incident. If he had too many notices this hour it
 * waits, and then a little longer: if mail has failed again by then, that page goes first and replaces it.
 */
async function roomForAllClearMs(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<number> {
  const roomMs = allClearMs(incident, { told_ms: await tx.listNotices(incident), incident_told: true }, nowMs)
  return roomMs > nowMs ? roomMs + tellingMsMax : nowMs
}

/**
 * To everybody who was told of the trouble. If an SMS about it is being sent right now, this one is due after
 * it. The other channels keep the order when they send.
 */
export async function pageWhoHeard(
  tx: Transaction,
  incident: IncidentKey,
  told: PageKind,
  nowMs: number,
  draft: Draft,
  isFor = (_: InformedRecipient): boolean => true,
): Promise<void> {
  const informed = (await tx.readInformed(incident.customer_id, incident.id, told))
    // A program knows only the incidents that it was sent.
    .filter((one) => isFor(one) && (one.directly || !isSystem(one.channel)))
  const latestFirst = informed.toSorted((a, b) => Number(b.being_told) - Number(a.being_told))
  for (const { being_told, directly: _, ...to } of oncePerAddress(latestFirst))
    await writePage(
      tx,
      incident,
      being_told && to.channel === 'sms' ? nowMs + tellingMsMax : nowMs,
      draft,
      to,
    )
}

/** Several contacts may share a destination, for example a phone that is handed over with the duty. */
const oncePerAddress = <R extends { address: string }>(recipients: readonly R[]): R[] =>
  recipients.filter(
    ({ address }, index) => recipients.findIndex((other) => other.address === address) === index,
  )

/** The same page to each destination of the recipients, due at `dueMs`. */
export async function writePages(
  tx: Transaction,
  incident: Subject,
  dueMs: number,
  draft: Draft,
  recipients: readonly Recipient[],
): Promise<void> {
  for (const to of oncePerAddress(recipients)) await writePage(tx, incident, dueMs, draft, addresseeOf(to))
}

async function writePage(
  tx: Transaction,
  { customer_id, id: incident_id, team_incident_id }: Subject,
  dueMs: number,
  { kind, alert, step = 0, round = 0 }: Draft,
  to: Addressee,
): Promise<void> {
  if (!carries(to.channel, alert)) return
  const id = uuidv7(tx.runtime)
  await tx.insertPage({
    ...{ id, customer_id, incident_id, kind, step, round, ...to },
    ...(team_incident_id && { team_incident_id }),
    finding_id: 'finding_id' in alert ? alert.finding_id : null,
    facts: alert,
    text: to.channel === 'sms' ? smsText(alert, linkRoom(tx)) : wholeText(describeAlert(alert, null)),
    due_at: dueMs,
  })
  if (incident_id !== null || team_incident_id) await tx.announce('live', { kind: 'page', customer_id, id })
}

/** A contact with several methods is named once. */
export const namesOf = (recipients: readonly Recipient[]): string[] => [
  ...new Set(recipients.map(({ contact_name }) => contact_name)),
]

export function factsOf(incident: IncidentRow, votes: VoteView[]): PageFacts {
  const regionsWith = (vote: VoteView['vote']) => [
    ...new Set(votes.filter((view) => view.vote === vote).map((view) => view.region)),
  ]
  return {
    monitor_name: incident.monitor_name,
    is_service: incident.monitor_kind !== 'roundtrip',
    code: incident.code,
    cause: incident.cause.text,
    since_ms: incident.since_at,
    failing_regions: regionsWith('fail'),
    passing_regions: regionsWith('pass'),
    flapping: incident.flapping,
  }
}

export async function logIncidentEvent(
  tx: Transaction,
  incident: { customer_id: string; id: string },
  atMs: number,
  type: IncidentEventType,
  detail: Record<string, unknown>,
): Promise<void> {
  await tx.insertIncidentEvent({
    id: uuidv7(tx.runtime),
    customer_id: incident.customer_id,
    incident_id: incident.id,
    at_ms: atMs,
    type,
    detail,
  })
}
