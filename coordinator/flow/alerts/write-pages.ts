/** Writing pages and log entries of an incident, in the transaction of the change that causes them. */

import { uuidv7 } from '../../../common/runtime.ts'
import type { IncidentEventType } from '../../contract/incidents.ts'
import type { PageKind } from '../../contract/pages.ts'
import type { VoteView } from '../../core/judgement/evidence.ts'
import { allClearMs } from '../../core/judgement/flapping.ts'
import { closedText, type PageFacts, resolvedText, unconfirmedResolvedText } from '../../core/sms/text.ts'
import type { Recipient } from '../../store/alerts/incident-steps.ts'
import type { InformedRecipient } from '../../store/alerts/outbox.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'
import { readSystem } from '../incidents/mail-system.ts'

/** Pages the operator: about trouble of our own, or if nobody can tell whether a customer's mail works. */
export async function pageOperator(
  tx: Transaction,
  incident: Pick<IncidentRow, 'customer_id' | 'id' | 'code'>,
  nowMs: number,
  { kind, text, round = 0 }: { kind: PageKind; text: string; round?: number },
): Promise<void> {
  if (tx.operatorPhone === null) {
    await logIncidentEvent(tx, incident, nowMs, 'nobody_to_page', { recipient: 'operator', kind })
    tx.logger.error(
      { incident: incident.id, code: incident.code, kind },
      'cannot alert the operator: MAILSCOUT_OPERATOR_PHONE is not set',
    )
    return
  }
  await writePage(tx, incident, nowMs, {
    kind,
    text,
    step: 0,
    round,
    recipient: 'operator',
    contact_method_id: null,
    address: tx.operatorPhone,
  })
  await logIncidentEvent(tx, incident, nowMs, 'paged', { kind, to: ['operator'] })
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
  const up =
    by === 'resolved'
      ? resolvedText({ ...facts, system: await readSystem(tx, incident) })
      : closedText(facts, by)
  const customers = new Set((await tx.readInformed(customer_id, id, 'down')).map(({ address }) => address))
  const isUntold = ({ address }: InformedRecipient): boolean => !told.includes(address)
  await pageWhoHeard(tx, incident, 'down', dueMs, { kind: 'resolved', text: up }, isUntold)
  // Customers who were told that their mail is not watched hear when all of it is again (unconfirmed.ts).
  const confirmed = by === 'resolved' ? unconfirmedResolvedText(facts) : closedText(facts, by)
  const draft = { kind: 'unconfirmed_resolved', text: confirmed } as const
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
 * To everybody who was told of the trouble. If that page is being sent right now, this one is due after it.
 */
export async function pageWhoHeard(
  tx: Transaction,
  incident: Pick<IncidentRow, 'customer_id' | 'id'>,
  told: PageKind,
  nowMs: number,
  draft: Pick<Draft, 'kind' | 'text'>,
  isFor = (_: InformedRecipient): boolean => true,
): Promise<void> {
  const informed = (await tx.readInformed(incident.customer_id, incident.id, told)).filter(isFor)
  const latestFirst = informed.toSorted((a, b) => Number(b.being_told) - Number(a.being_told))
  for (const { being_told, ...recipient } of onePerPhone(latestFirst)) {
    const dueMs = being_told ? nowMs + tellingMsMax : nowMs
    await writePage(tx, incident, dueMs, { ...draft, step: 0, round: 0, ...recipient })
  }
}

type Draft = {
  kind: PageKind
  text: string
  step: number
  round: number
  recipient: string
  contact_method_id: string | null
  address: string
}

/** Several contacts may share a phone, for example one that is handed over with the duty. */
const onePerPhone = <R extends { address: string }>(recipients: readonly R[]): R[] =>
  recipients.filter(
    ({ address }, index) => recipients.findIndex((other) => other.address === address) === index,
  )

/** The same page to each phone of the recipients, due at `dueMs`. */
export async function writePages(
  tx: Transaction,
  incident: IncidentRow,
  dueMs: number,
  draft: Pick<Draft, 'kind' | 'text' | 'step' | 'round'>,
  recipients: readonly Recipient[],
): Promise<void> {
  for (const { contact_method_id, address } of onePerPhone(recipients))
    await writePage(tx, incident, dueMs, {
      ...draft,
      recipient: contact_method_id,
      contact_method_id,
      address,
    })
}

async function writePage(
  tx: Transaction,
  incident: Pick<IncidentRow, 'customer_id' | 'id'>,
  dueMs: number,
  draft: Draft,
): Promise<void> {
  const { customer_id, id: incident_id } = incident
  const { kind, text, step, round, recipient, contact_method_id, address } = draft
  const id = uuidv7(tx.runtime)
  await tx.insertPage({
    id,
    customer_id,
    incident_id,
    kind,
    step,
    round,
    recipient,
    contact_method_id,
    address,
    text,
    due_at: dueMs,
  })
  await tx.announce('live', { kind: 'page', customer_id, id })
}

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

/** Logs who acknowledged the incident, and that these pages were cancelled for it. */
export async function logAcknowledged(
  tx: Transaction,
  incident: { customer_id: string; id: string },
  atMs: number,
  by: string,
  cancelled: readonly string[],
): Promise<void> {
  const detail = { by, pages_cancelled: cancelled.length }
  await logIncidentEvent(tx, incident, atMs, 'acknowledged', detail)
  for (const id of cancelled)
    await tx.announce('live', { kind: 'page', customer_id: incident.customer_id, id })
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
