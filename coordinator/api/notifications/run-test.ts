/** Shared by both routes for test messages: checks the limits, stores the test and sends it. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { utcMinute } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { sleep, uuidv7 } from '../../../common/runtime.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { testLimitError } from '../../core/notifications/test-limits.ts'
import { sendTest, type Tested } from '../../flow/notifications/test-message.ts'
import { audit, type Tx } from '../../manage/actor.ts'
import { smsLeftForTests } from '../../store/notifications/sms-allowance.ts'
import { findTest, insertTest, lockEarlierTests, type TestRow } from '../../store/notifications/tests.ts'
import { change } from '../change.ts'
import type { ApiContext } from '../context.ts'
import { RateLimited } from '../problem.ts'

/** Proxies and browsers give up soon after this. */
const answerMsMax = 15_000

export async function runTest(
  context: ApiContext,
  request: FastifyRequest,
  reply: FastifyReply,
  find: (tx: Tx) => Promise<Tested>,
  gateways?: readonly Gateway[],
): Promise<TestRow> {
  let tested: Tested | undefined
  // Use the system connection, because the per-address limit counts the tests of all customers.
  const test = await change(context, { request, reply: reply.code(201), whose: null }, async (tx) => {
    tested = await find(tx)
    return await writeTest(tx, request, tested)
  })
  if (tested === undefined) return (await findTest(context.database.system, null, test.id)) ?? test
  // Do not wait for a provider that hangs.
  return await Promise.race([
    sendTest(context, test, tested, gateways),
    sleep(context.runtime, answerMsMax).then(() => test),
  ])
}

async function writeTest(
  tx: Tx,
  { identity, body }: FastifyRequest,
  { customer, address, destination }: Tested,
) {
  const { sql, runtime } = tx
  const { kind: channel } = destination
  const { contact_id = tx.settings.contactBehind(address) } = body as { contact_id?: string }
  const test = { id: uuidv7(runtime), customer_id: customer?.id ?? null, contact_id, channel, address }
  const error = testLimitError(channel, await lockEarlierTests(sql, test))
  if (error !== null)
    throw new RateLimited(
      `There were ${error.what} within 24 hours: try again at ${utcMinute(error.again_ms)}`,
      Math.ceil((error.again_ms - runtime.wallMs()) / 1000),
    )
  if (
    channel === 'sms' &&
    identity.customer_id !== null &&
    (await smsLeftForTests(sql, identity.customer_id)) <= 0
  )
    throw new MailscoutError(
      'SERVICE_LEVEL_EXCEEDED',
      'The daily SMS limit of the service level is reached: test again tomorrow. Alerts are still sent',
    )
  const logged = { ...test, ...(contact_id && { about_ids: [contact_id] }) }
  if (channel === 'sms') await audit(tx, identity, 'sms_test.send', logged, { ...(body as object), address })
  else await audit(tx, identity, 'test_message.send', logged, { channel, address })
  return await insertTest(sql, test)
}
