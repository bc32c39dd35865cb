/** Sending due SMS through the gateways, in order, with failover. One that may have arrived is marked. */

import {
  type Attempt,
  type Delivery,
  inTurn,
  sendThrough,
  unknownLast,
} from '../../channels/sms/gateways/failover.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { smsFor } from '../../channels/sms/outgoing-sms.ts'
import { usableGateways } from '../../core/alerts/receipts.ts'
import { isDoubtfulForLong, retryInMs } from '../../core/alerts/retries.ts'
import { smsText } from '../../core/sms/alert-text.ts'
import { markRepeat } from '../../core/sms/text.ts'
import { type FlowContext, inTransaction } from '../context.ts'
import { isPutAside, type Outgoing, type PageInHand, record } from './outgoing.ts'
import { linked, linkRoom, withoutLinks } from './phone-link.ts'

export type SendContext = FlowContext & { outgoing: Outgoing }

/** Sends one due SMS, of anybody or only of the operator; false if none is due. */
export async function sendNextPage(
  context: SendContext,
  whose: 'all' | 'operator' = 'all',
): Promise<boolean> {
  const page = await context.outgoing.take(context, whose)
  if (page === undefined) return false
  try {
    await sendSms(context, page)
  } finally {
    context.outgoing.letGo(page)
  }
  return true
}

export async function sendSms(context: SendContext, page: PageInHand): Promise<void> {
  if (await isPutAside(context, page)) return
  const gateways = usableGateways(context.settings.gateways, page.receipts ?? {})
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
    const { links = true } = gateways.find(({ name }) => name === delivery.gateway) ?? {}
    return await record(context, page, 'page_accepted', { gateway: delivery.gateway, attempts }, (tx) =>
      tx.acceptPage(page, context.coordinatorId, {
        gateway: delivery.gateway,
        providerId: delivery.providerId ?? null,
        text: textOf(context, page, repeated, links),
        givesReceipt: delivery.givesReceipt,
      }),
    )
  }
  const error = troubleOf(page, attempts)
  // A refusal alone is no reason to give up. It may be an empty account or a wrong password, which can be
  // fixed during the outage, and gateways do not tell these from a number that does not exist.
  const delayMs = retryInMs(page, delivery.outcome === 'unknown')
  const final = delayMs === null
  const inDoubt = first.outcome === 'unknown' || delivery.outcome === 'unknown'
  context.logger.error(
    { page: page.id, incident: page.incident_id, reason: error, attempts, final },
    'no gateway accepted a notification',
  )
  await record(context, page, final ? 'page_failed' : null, { attempts }, (tx) =>
    final
      ? tx.failPage(page, context.coordinatorId, error)
      : tx.postponePage(page, context.coordinatorId, { delayMs, error, inDoubt }),
  )
}

/** Without the link itself, which is never stored. */
function textOf(context: SendContext, page: PageInHand, repeated: boolean, withLink: boolean): string {
  const text = page.facts === null ? page.text : smsText(page.facts, withLink ? linkRoom(context) : 0)
  return repeated ? markRepeat(text) : text
}

const except = (gateways: readonly Gateway[], names: readonly string[]): Gateway[] =>
  gateways.filter(({ name }) => !names.includes(name))

/**
 * If a gateway can only queue the page, goes on with those behind it. That is stored first: whoever sends
 * this page after us must not hand it to that gateway again.
 */
async function attempt(
  context: SendContext,
  gateways: readonly Gateway[],
  page: PageInHand,
  repeated: boolean,
): Promise<Delivery> {
  const write = (withLink: boolean) => {
    const text = textOf(context, page, repeated, withLink)
    return withLink ? linked(page, text) : text
  }
  const sms = smsFor(page.address, page.id, write, context.callbackUrls)
  const delivery = withoutLinks(await sendThrough(gateways, sms, context))
  if (delivery.outcome !== 'queued') return delivery
  const { gateway, attempts } = delivery
  await inTransaction(context, (tx) => tx.noteQueued(page, context.coordinatorId, gateway))
  const behind = gateways.slice(gateways.findIndex(({ name }) => name === gateway) + 1)
  const next = await attempt(context, behind, page, true)
  return { ...next, attempts: [...attempts, ...next.attempts] }
}

/** What went wrong, as people read it in the API and the log. */
function troubleOf({ queued_by }: PageInHand, attempts: readonly Attempt[]): string {
  const before = queued_by.map((name) => `${name}: queued there by an earlier attempt, but not sent`)
  const now = attempts.map(({ gateway, error, outcome }) => `${gateway}: ${error ?? outcome}`)
  return [...before, ...now].join('; ').slice(0, 1000)
}
