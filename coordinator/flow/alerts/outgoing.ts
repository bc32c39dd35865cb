/**
 * What sending has in common on all channels. A page is claimed, sent, and recorded. After a crash in
 * between, another coordinator finds the abandoned claim and sends the page again: two alerts are better than
 * none.
 */
import type { IncidentEventType } from '../../contract/incidents.ts'
import type { Alert } from '../../core/alerts/alert.ts'
import { type Relevance, relevanceOf } from '../../core/alerts/relevance.ts'
import { summaryOf } from '../../core/alerts/summary.ts'
import { teamId } from '../../core/team.ts'
import type { Lane } from '../../store/alerts/claim.ts'
import type { ClaimedPage } from '../../store/alerts/outbox.ts'
import { type FlowContext, inTransaction, type Transaction } from '../context.ts'
import { giveLink } from './phone-link.ts'
import { logIncidentEvent, tellingMsMax } from './write-pages.ts'

/** `link`: where the recipient can answer. Only the sender of the page knows it. */
export type PageInHand = ClaimedPage & Relevance & { link: string | null }

/** Longer than the time-outs of all gateways together. A claim that is held longer is abandoned. */
const leaseMs = 120_000

/**
 * The pages that this process is sending. Only one claim is made at a time, because a page that another
 * lane has just claimed would look like a lost one.
 */
export class Outgoing {
  readonly #inHand = new Set<string>()
  #claiming: Promise<unknown> = Promise.resolve()

  /** Claims the next due page, which is in hand until `letGo`. */
  take(context: FlowContext, lane: Lane): Promise<PageInHand | undefined> {
    const taken = this.#claiming.then(async () => {
      const inHand = [...this.#inHand]
      const page = await inTransaction(context, async (tx): Promise<PageInHand | undefined> => {
        const [claimed] = await tx.claimDuePages(context.coordinatorId, 1, leaseMs, inHand, lane)
        if (claimed === undefined) return undefined
        const relevance = relevanceOf(claimed, claimed.circumstances)
        if (relevance.outdated) return { ...claimed, ...relevance, link: null }
        const facts = relevance.premature ? claimed.facts : await factsToSend(tx, claimed)
        return { ...claimed, ...relevance, facts, link: await giveLink(tx, claimed) }
      })
      if (page !== undefined) this.#inHand.add(page.id)
      return page
    })
    this.#claiming = taken.catch(() => {})
    return taken
  }

  letGo(page: PageInHand): void {
    this.#inHand.delete(page.id)
  }
}

/** A summary, if other notifications about the same server wait for its recipient. */
async function factsToSend(tx: Transaction, page: ClaimedPage): Promise<Alert | null> {
  const { server, is_held = false } = page
  return server ? summaryOf({ ...page, server, is_held }, await tx.mergeWaiting(page, leaseMs)) : page.facts
}

/** Cancels or postpones a page that should not be sent now. False: send it. */
export async function isPutAside(context: FlowContext, page: PageInHand): Promise<boolean> {
  if (page.outdated) {
    await record(context, page, 'page_cancelled', {}, (tx) => tx.cancelPage(page, context.coordinatorId))
    return true
  }
  // An all-clear waits for newer trouble to be told, but never the other way round. So an all-clear that was
  // claimed just before may arrive just after it. That is rare, and better than a late DOWN.
  if (page.premature) {
    const postponed = { delayMs: tellingMsMax, error: 'superseded by a newer alert', inDoubt: false }
    await record(context, page, null, {}, (tx) => tx.postponePage(page, context.coordinatorId, postponed))
    return true
  }
  return false
}

type PageEvent = Extract<IncidentEventType, `page_${string}`> | null

/** Stores the outcome by `write`, together with its entry in the incident's log. */
export const record = (
  context: FlowContext,
  page: ClaimedPage,
  event: PageEvent,
  detail: Record<string, unknown>,
  write: (tx: Transaction) => Promise<unknown>,
): Promise<void> =>
  inTransaction(context, async (tx) => {
    await write(tx)
    await logOutcome(tx, page, event, detail)
  })

export async function logOutcome(
  tx: Transaction,
  {
    id,
    customer_id,
    incident_id,
    kind,
    channel,
    address,
  }: Pick<ClaimedPage, 'id' | 'customer_id' | 'incident_id' | 'kind' | 'channel' | 'address'>,
  event: PageEvent,
  detail: Record<string, unknown>,
): Promise<void> {
  if (customer_id === teamId) await tx.announce('live', { kind: 'page', customer_id, id })
  if (customer_id === null || incident_id === null) return
  if (event !== null) {
    const named = { page_id: id, kind, to: address, ...(channel === 'sms' ? {} : { channel }), ...detail }
    await logIncidentEvent(tx, { customer_id, id: incident_id }, await tx.nowMs(), event, named)
  }
  await tx.announce('live', { kind: 'page', customer_id, id })
}
