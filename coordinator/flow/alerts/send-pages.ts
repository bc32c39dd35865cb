/**
 * Sending due pages through the gateways, in order, with failover. A page is claimed, sent, and recorded.
 * After a crash in between, another coordinator finds the abandoned claim and sends the page again, marked
 * "(repeat)": two pages are better than none.
 */

import {
  type Attempt,
  type Delivery,
  inTurn,
  sendThrough,
  unknownLast,
} from '../../channels/sms/gateways/failover.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { markRepeat } from '../../core/sms/text.ts'
import type { ClaimedPage } from '../../store/alerts/outbox.ts'
import { type FlowContext, inTransaction, type Transaction } from '../context.ts'
import { giveLink, linked, withoutLinks } from './phone-link.ts'
import { logIncidentEvent, tellingMsMax } from './write-pages.ts'

export type SendContext = FlowContext & { gateways: readonly Gateway[]; outgoing: Outgoing }

/**
 * The pages that this process is sending. Only one claim is made at a time, because a page that another
 * lane has just claimed would look like a lost one.
 */
export class Outgoing {
  readonly #inHand = new Set<string>()
  #claiming: Promise<unknown> = Promise.resolve()

  /** Calls `claim` with the pages in hand. The page that it returns is in hand until `letGo`. */
  take(claim: (inHand: string[]) => Promise<ClaimedPage | undefined>): Promise<ClaimedPage | undefined> {
    const taken = this.#claiming.then(async () => {
      const page = await claim([...this.#inHand])
      if (page !== undefined) this.#inHand.add(page.id)
      return page
    })
    this.#claiming = taken.catch(() => {})
    return taken
  }

  letGo(page: ClaimedPage): void {
    this.#inHand.delete(page.id)
  }
}

/** Longer than the time-outs of all gateways together. A claim that is held longer is abandoned. */
const leaseMs = 120_000
const firstRetryMs = 2_000
const retryMsMax = 60_000
/** About two hours. After so many attempts give up, unless somebody is waiting. */
const attemptsMax = 130
/**
 * If earlier attempts may have reached the phone, each pause is twice the last one: eight attempts in the
 * first half hour, then one an hour.
 */
const firstDoubtMs = 15_000
const doubtMsMax = 3_600_000
/** After so many attempts that may have arrived, give up, unless somebody is waiting. */
const doubtsMax = 8

/** Sends one due page, of anybody or only of the operator; false if none is due. */
export async function sendNextPage(
  context: SendContext,
  whose: 'all' | 'operator' = 'all',
): Promise<boolean> {
  const { outgoing, coordinatorId } = context
  const page = await outgoing.take(async (inHand) => {
    return await inTransaction(context, async (tx) => {
      const [claimed] = await tx.claimDuePages(coordinatorId, 1, leaseMs, inHand, whose)
      return await giveLink(tx, claimed)
    })
  })
  if (page === undefined) return false
  try {
    await deliver(context, page)
  } finally {
    outgoing.letGo(page)
  }
  return true
}

async function deliver(context: SendContext, page: ClaimedPage): Promise<void> {
  const { gateways } = context
  if (page.outdated) {
    return await record(context, page, 'page_cancelled', {}, (tx) =>
      tx.cancelPage(page, context.coordinatorId),
    )
  }
  // An all-clear waits for newer trouble to be told, but never the other way round. So an all-clear that was
  // claimed just before may arrive just after it. That is rare, and better than a late DOWN.
  if (page.premature) {
    const postponed = { delayMs: tellingMsMax, error: 'superseded by a newer alert', inDoubt: false }
    return await record(context, page, null, {}, (tx) =>
      tx.postponePage(page, context.coordinatorId, postponed),
    )
  }
  // After doubtful attempts start with another gateway each time, so that one that loses pages does not
  // always come first.
  const inOrder = except(inTurn(gateways, page.doubts), page.queued_by)
  const first = await attempt(context, inOrder, page, page.doubts > 0)
  // A gateway that gave no answer may have the page, and cannot be asked. So send it once more, with that
  // gateway last. Do so too if the next attempt is far off, or will never come.
  const repeats = first.outcome === 'unknown' && (page.doubts === 0 || isDoubtfulForLong(page))
  const queued = first.attempts.filter(({ outcome }) => outcome === 'queued').map(({ gateway }) => gateway)
  const others = (name: string) => except(unknownLast(gateways, name), [...page.queued_by, ...queued])
  const delivery = repeats ? await attempt(context, others(first.gateway), page, true) : first
  const attempts = first === delivery ? delivery.attempts : [...first.attempts, ...delivery.attempts]
  if (delivery.outcome === 'accepted') {
    const repeated = page.doubts > 0 || queued.length > 0 || first !== delivery
    return await record(context, page, 'page_accepted', { gateway: delivery.gateway, attempts }, (tx) =>
      tx.acceptPage(page, context.coordinatorId, {
        gateway: delivery.gateway,
        providerId: delivery.providerId ?? null,
        text: textOf(page, repeated),
      }),
    )
  }
  const error = troubleOf(page, attempts)
  const final = isGivenUp(page, delivery)
  const inDoubt = first.outcome === 'unknown' || delivery.outcome === 'unknown'
  context.logger.error(
    { page: page.id, incident: page.incident_id, reason: error, attempts, final },
    'no gateway accepted a notification',
  )
  await record(context, page, final ? 'page_failed' : null, { attempts }, (tx) =>
    final
      ? tx.failPage(page, context.coordinatorId, error)
      : tx.postponePage(page, context.coordinatorId, { delayMs: pauseMs(page, delivery), error, inDoubt }),
  )
}

const isDoubtfulForLong = ({ doubts }: ClaimedPage): boolean => doubts + 1 >= doubtsMax

/**
 * A refusal alone is no reason to give up. It may be an empty account or a wrong password, which can be fixed
 * during the outage, and gateways do not tell these from a number that does not exist.
 */
function isGivenUp(page: ClaimedPage, delivery: Delivery): boolean {
  if (page.awaited) return false
  return delivery.outcome === 'unknown' ? isDoubtfulForLong(page) : page.attempts >= attemptsMax
}

const pauseMs = (page: ClaimedPage, delivery: Delivery): number =>
  delivery.outcome === 'unknown'
    ? Math.min(firstDoubtMs * 2 ** page.doubts, doubtMsMax)
    : Math.min(firstRetryMs * 2 ** (page.attempts - 1), retryMsMax)

const textOf = (page: ClaimedPage, repeated: boolean): string =>
  repeated ? markRepeat(page.text) : page.text

const except = (gateways: readonly Gateway[], names: readonly string[]): Gateway[] =>
  gateways.filter(({ name }) => !names.includes(name))

/**
 * If a gateway can only queue the page, goes on with those behind it. That is stored first: whoever sends
 * this page after us must not hand it to that gateway again.
 */
async function attempt(
  context: SendContext,
  gateways: readonly Gateway[],
  page: ClaimedPage,
  repeated: boolean,
): Promise<Delivery> {
  const sms = { to: page.address, text: linked(page, textOf(page, repeated)), reference: page.id }
  const delivery = withoutLinks(await sendThrough(gateways, sms, context))
  if (delivery.outcome !== 'queued') return delivery
  const { gateway, attempts } = delivery
  await inTransaction(context, (tx) => tx.noteQueued(page, context.coordinatorId, gateway))
  const behind = gateways.slice(gateways.findIndex(({ name }) => name === gateway) + 1)
  const next = await attempt(context, behind, page, true)
  return { ...next, attempts: [...attempts, ...next.attempts] }
}

/** What went wrong, as people read it in the API and the log. */
function troubleOf({ queued_by }: ClaimedPage, attempts: readonly Attempt[]): string {
  const before = queued_by.map((name) => `${name}: queued there by an earlier attempt, but not sent`)
  const now = attempts.map(({ gateway, error, outcome }) => `${gateway}: ${error ?? outcome}`)
  return [...before, ...now].join('; ').slice(0, 1000)
}

async function record(
  context: SendContext,
  page: ClaimedPage,
  event: 'page_accepted' | 'page_failed' | 'page_cancelled' | null,
  detail: Record<string, unknown>,
  write: (tx: Transaction) => Promise<unknown>,
): Promise<void> {
  await inTransaction(context, async (tx) => {
    await write(tx)
    const incident = { customer_id: page.customer_id, id: page.incident_id }
    if (event !== null) {
      await logIncidentEvent(tx, incident, await tx.nowMs(), event, {
        page_id: page.id,
        kind: page.kind,
        to: page.address,
        ...detail,
      })
    }
    await tx.announce('live', { kind: 'page', customer_id: page.customer_id, id: page.id })
  })
}
