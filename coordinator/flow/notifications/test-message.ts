/**
 * Sends a stored test message once, on any channel. If the coordinator crashes while sending, the test is
 * shown as `unknown` and is not repeated.
 */

import type { Destination, OutgoingMessage, Sent } from '../../channels/channel.ts'
import { sendTo, standaloneMessage } from '../../channels/kinds.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { teamId } from '../../core/access/team.ts'
import { hasOneCustomer } from '../../store/access/customers.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import { enableDestination } from '../../store/notifications/destinations.ts'
import { endTest, saveTestLink, type TestRow } from '../../store/notifications/tests.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { recordFailure } from './destination-health.ts'
import { recordAttempts } from './gateway-health.ts'
import { gatewaysForTest, optIn } from './opt-outs.ts'
import { makeLink, urlForPhones } from './phone-link.ts'

export type Tested = { customer: OutgoingMessage['customer']; address: string; destination: Destination }

/** `gateways` restricts which gateways are tried for an SMS. */
export async function sendTest(
  context: DatabaseContext,
  test: TestRow,
  { customer, destination }: Tested,
  gateways: readonly Gateway[] = context.settings.gateways,
): Promise<TestRow> {
  const { database, runtime, logger, callbackUrls, settings } = context
  // Some carriers drop messages with links, so a test SMS without one would prove too little.
  const url = destination.kind === 'sms' ? urlForPhones(context) : null
  const link = url === null ? null : makeLink(url, runtime)
  if (link !== null) await saveTestLink(database.system, test.id, link.token_hash)
  const isOnlyCustomer = await hasOneCustomer(database.system)
  const outgoing = {
    ...standaloneMessage(test.id, { type: 'test' }, runtime.wallMs(), customer, isOnlyCustomer),
    link: link?.link ?? null,
  }
  const allowed = await gatewaysForTest(database.system, test.address, gateways, settings.gateways)
  const outlets = { gateways: allowed, smtp: settings.smtp, voice: settings.voice, network: settings.network }
  const isCustomers = customer !== null && customer.id !== teamId
  const sent = await sendTo(destination, outgoing, { outlets, runtime, callbackUrls, isCustomers })
  const { carrier, blamesDestination } = await recordAttempts(context, sent, {
    ...test,
    is: customer === null ? 'operators_test' : 'test',
  })
  if (sent.outcome === 'accepted' && test.channel === 'sms') await optIn(database.system, test.address)
  if (sent.outcome !== 'accepted') {
    logger.warn({ test: test.id, reason: sent.said }, 'a test message was not accepted')
    // A test of one gateway says nothing about the number, and customers do not see the gateways' responses.
    const said = test.channel === 'sms' ? 'no gateway accepted the test' : sent.said
    const failure = { ...sent, said, channel: test.channel, isMonthlyTest: false }
    if (blamesDestination && gateways.length === settings.gateways.length)
      await inTransaction(context, (tx) => recordFailure(tx, test, failure))
  } else if ((await enableDestination(database.system, test))?.was_disabled)
    await reviewAfterEdit(database.system, test.customer_id ?? teamId)
  return await endTest(database.system, test.id, {
    outcome: sent.outcome,
    response: sent.said,
    attempts: attemptsOf(sent),
    gateway_fingerprint: carrier,
  })
}

const attemptsOf = ({ attempts = [], said }: Sent): TestRow['attempts'] =>
  attempts.map(({ gateway, outcome, error }) => ({ gateway, outcome, said: error ?? (said || null) }))
