/** SMS, through the `gateways` in their order. core/notifications/sms writes the text. */
import { whoseFailure } from '../../core/notifications/blame.ts'
import { withGateway } from '../../core/notifications/failed-attempts.ts'
import { usableGateways } from '../../core/notifications/receipts.ts'
import { hasTooManyDoubts } from '../../core/notifications/retries.ts'
import { composeSms } from '../../core/notifications/sms/alert-text.ts'
import { septets } from '../../core/notifications/sms/gsm7.ts'
import { readPhone } from '../../core/notifications/sms/phone-numbers.ts'
import { linkedTestSmsText } from '../../core/notifications/sms/test-sms.ts'
import type { Channel, Field, OutgoingMessage, SendOptions, Sent } from '../channel.ts'
import { type Attempt, type Delivery, rotateGateways, sendThrough, unknownLast } from './gateways/failover.ts'
import type { Gateway, Sms } from './gateways/gateway.ts'

export const phoneNumber: Field = {
  title: 'Phone number',
  description: 'With + and country code, or in national format if a country is set',
  example: '+61412345678',
  read(typed, country) {
    if (typed.length > 64 || !/\p{Nd}/u.test(typed))
      throw new Error('must be a phone number, like +61412345678')
    return readPhone(typed, country)
  },
}

export const sms: Channel = {
  title: 'SMS',
  fields: { address: phoneNumber },
  async send({ address }, outgoing, way): Promise<Sent> {
    const { earlier } = outgoing
    const { doubts = 0, queued_by = [], receipts = {}, undelivered_by } = earlier ?? {}
    // An answer comes from the number that the reply was sent to.
    const isAsked = ({ name }: Gateway) =>
      outgoing.alert.type === 'reply_answer' && outgoing.alert.gateway === name
    const inOrder = way.outlets.gateways.toSorted((a, b) => Number(isAsked(b)) - Number(isAsked(a)))
    const gateways = usableGateways(inOrder, receipts, undelivered_by)
    const attempts: Attempt[] = []
    const isRepeat = () =>
      doubts > 0 || attempts.some(({ outcome }) => outcome === 'queued' || outcome === 'unknown')
    const holders = [...queued_by]
    const tryAll = async (order: readonly Gateway[]): Promise<Delivery> => {
      const left = order.filter(({ name }) => !holders.includes(name))
      const repeated = isRepeat()
      const delivery = await sendThrough(
        left,
        (gateway) => requestOf(address, outgoing, way, gateway, repeated),
        way,
      )
      attempts.push(...delivery.attempts)
      const isSentOnce = outgoing.alert.type === 'test' && !outgoing.alert.is_monthly
      if (delivery.outcome !== 'queued' || isSentOnce) return delivery
      // Record this first, so that a later attempt does not give the message to that gateway again.
      holders.push(delivery.gateway)
      await earlier?.noteQueued(delivery.gateway)
      return await tryAll(left.slice(delivery.attempts.length))
    }
    // After each attempt with an unknown outcome, start with another gateway, so that one that loses messages
    // is not always first.
    const first = await tryAll(rotateGateways(gateways, doubts))
    // A gateway that did not respond may have the message, and cannot be queried. Send it once more with that
    // gateway last, on the first such attempt and when the next attempt is far off or will never come. Tests
    // are not repeated, because a duplicate proves nothing.
    const repeats =
      first.outcome === 'unknown' &&
      outgoing.alert.type !== 'test' &&
      (doubts === 0 || hasTooManyDoubts({ doubts }))
    const last = repeats ? await tryAll(unknownLast(gateways, first.gateway)) : first
    if (last.outcome === 'accepted') {
      const { links = true } = gateways.find(({ name }) => name === last.gateway) ?? {}
      return {
        ...last,
        said: last.said ?? '',
        attempts,
        gateways,
        text: smsOf(outgoing, isRepeat(), links).stored,
      }
    }
    const before = queued_by.map((name) => `${name}: queued there by an earlier attempt, but not sent`)
    const said = [
      ...before,
      ...attempts.map(({ gateway, error, outcome }) => withGateway(gateway, error ?? outcome)),
    ]
    // The destination hears of the cause that is its own, if a gateway has named one.
    const { cause } =
      attempts.findLast((one) => whoseFailure(one.cause) === 'destination') ??
      attempts.find((one) => one.cause === undefined) ??
      attempts.at(-1) ??
      {}
    // Retry even after a rejection. The cause may be lack of credit or a wrong password, which can be fixed
    // during the outage, and not all gateways distinguish these from a nonexistent number.
    const isUnknown = last.outcome !== 'failed'
    const inDoubt = isUnknown || first.outcome === 'unknown'
    return {
      outcome: isUnknown ? 'unknown' : cause === 'opt_out' ? 'gone' : 'unavailable',
      cause,
      inDoubt,
      said: said.join('; ') || 'no gateway may send to this number',
      attempts,
      gateways,
    }
  },
}

/**
 * The text of every SMS. `stored` lacks the link, because whoever may read a notification may not answer it.
 * `links` is the gateway's setting.
 */
export function smsOf(
  { alert, link }: Pick<OutgoingMessage, 'alert' | 'link'>,
  isRepeat: boolean,
  links = true,
): { sent: string; stored: string } {
  const room = links ? roomFor(link) : 'no_links'
  const { text: stored, hasRoomForLink } = composeSms(alert, room, isRepeat)
  if (alert.type === 'test' && links && link !== null) return { sent: linkedTestSmsText(link), stored }
  return { sent: hasRoomForLink ? `${stored} ${link}` : stored, stored }
}

/** Reserves room for the longest token, so that every attempt has the same text. */
function roomFor(link: string | null): number {
  const base = link?.slice(0, link.lastIndexOf('/'))
  return base === undefined ? 0 : (septets(base) ?? base.length) + 15
}

function requestOf(
  to: string,
  outgoing: OutgoingMessage,
  { callbackUrls: urls }: SendOptions,
  gateway: Gateway,
  isRepeat: boolean,
): Sms {
  const { name, links = true, callbacks } = gateway
  const { id: reference } = outgoing
  const text = smsOf(outgoing, isRepeat, links).sent
  return urls && callbacks?.givesReceipts(urls.publicUrl)
    ? { to, text, reference, receiptUrl: urls.receipt(name, reference) }
    : { to, text, reference }
}
