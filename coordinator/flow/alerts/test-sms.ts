/**
 * Sending a stored test SMS, once. After a crash in between it stays `sending` and is shown as `unknown`.
 * It is not sent again, because a test that arrives twice proves nothing more.
 */

import { type Delivery, sendThrough } from '../../channels/sms/gateways/failover.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { testSmsText } from '../../core/sms/test-sms.ts'
import { endSmsTest, type SmsTestRow, type SmsTestState } from '../../store/alerts/sms-tests.ts'
import type { DatabaseContext } from '../context.ts'

const states: Record<Delivery['outcome'], SmsTestState> = {
  accepted: 'accepted',
  failed: 'not_accepted',
  unknown: 'unknown',
  // The gateway may send it at any time, or never.
  queued: 'unknown',
}

/** Tries the gateways in order, like a page, until one has accepted it. */
export async function sendTestSms(
  { database, runtime, logger }: DatabaseContext,
  gateways: readonly Gateway[],
  test: SmsTestRow,
): Promise<SmsTestRow> {
  const delivery = await sendThrough(
    gateways,
    { to: test.address, text: testSmsText, reference: test.id },
    { runtime },
  )
  const said = 'said' in delivery && typeof delivery.said === 'string' ? delivery.said : null
  const attempts = delivery.attempts.map(({ gateway, outcome, error }) => ({
    gateway,
    outcome,
    said: error ?? said,
  }))
  if (delivery.outcome !== 'accepted') logger.warn({ test: test.id, attempts }, 'a test SMS was not accepted')
  return await endSmsTest(database.system, test.id, { state: states[delivery.outcome], attempts })
}
