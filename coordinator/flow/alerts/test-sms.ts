/**
 * Sending a stored test SMS, once. After a crash in between it stays `sending` and is shown as `unknown`.
 * It is not sent again, because a test that arrives twice proves nothing more.
 */

import { type Delivery, sendThrough } from '../../channels/sms/gateways/failover.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { smsFor } from '../../channels/sms/outgoing-sms.ts'
import { linkedTestSmsText, testSmsText } from '../../core/sms/test-sms.ts'
import { endSmsTest, type SmsTestRow, type SmsTestState, saveTestLink } from '../../store/alerts/sms-tests.ts'
import type { DatabaseContext } from '../context.ts'
import { hideLinks, makeLink, urlForPhones, withoutLinks } from './phone-link.ts'

const states: Record<Delivery['outcome'], SmsTestState> = {
  accepted: 'accepted',
  failed: 'not_accepted',
  unknown: 'unknown',
  // The gateway may send it at any time, or never.
  queued: 'unknown',
}

/** Tries the gateways in order, like a page, until one has accepted it. */
export async function sendTestSms(
  context: DatabaseContext,
  gateways: readonly Gateway[],
  test: SmsTestRow,
): Promise<SmsTestRow> {
  const { database, runtime, logger, callbackUrls } = context
  const link = await giveTestLink(context, test.id)
  const write = (withLink: boolean) => (withLink && link !== null ? linkedTestSmsText(link) : testSmsText)
  const sms = smsFor(test.address, test.id, write, callbackUrls)
  const delivery = withoutLinks(await sendThrough(gateways, sms, { runtime }))
  const said = 'said' in delivery && typeof delivery.said === 'string' ? delivery.said : null
  const attempts = delivery.attempts.map(({ gateway, outcome, error }) => ({
    gateway,
    outcome,
    said: error ?? (said && hideLinks(said)),
  }))
  if (delivery.outcome !== 'accepted') logger.warn({ test: test.id, attempts }, 'a test SMS was not accepted')
  return await endSmsTest(database.system, test.id, { state: states[delivery.outcome], attempts })
}

/** Some carriers drop messages with links, so a test without one would prove too little. */
async function giveTestLink(context: DatabaseContext, id: string): Promise<string | null> {
  const url = urlForPhones(context)
  if (url === null) return null
  const { link, token_hash } = makeLink(url, context.runtime)
  await saveTestLink(context.database.system, id, token_hash)
  return link
}
