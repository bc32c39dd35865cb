/** The test button of every channel but SMS: one message, and the provider's response. */
import type { FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { hourMs } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { Destination, Parcel } from '../../channels/channel.ts'
import { parcelOfOwn, sendTo } from '../../channels/kinds.ts'
import { numberOf } from '../../channels/voice/account.ts'
import { NewTestMessage, TestMessage } from '../../contract/test-messages.ts'
import { testLimitFault } from '../../core/alerts/test-limits.ts'
import { teamId, teamName } from '../../core/team.ts'
import { audit, type Tx } from '../../manage/actor.ts'
import { openMethods } from '../../manage/contacts.ts'
import type { KnownDestination } from '../../manage/destinations.ts'
import { fieldFault, found } from '../../manage/faults.ts'
import { readStored } from '../../manage/settings.ts'
import { findCustomer } from '../../store/access/customers.ts'
import { findContact } from '../../store/alerts/contacts.ts'
import { enableDestination } from '../../store/alerts/destinations.ts'
import {
  endTestMessage,
  insertTestMessage,
  lockEarlierTests,
  readTestOutcome,
} from '../../store/alerts/test-messages.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'

type Asked = FastifyRequest<{ Body: Static<typeof NewTestMessage> }>
type Tested = { customer: Parcel['customer']; address: string; destination: Destination }

export function registerTestMessages(app: ApiServer, context: ApiContext): void {
  const { database, runtime, settings } = context
  app.post(
    '/test-messages',
    {
      config: { needs: 'write' },
      schema: {
        tags: ['contacts'],
        summary: 'Send a test message',
        description:
          "It is sent once, and the response contains the provider's answer. If it is accepted, a disabled " +
          'destination is enabled again. For SMS, use `POST /v1/sms-tests`.',
        body: NewTestMessage,
        response: { 201: TestMessage },
      },
    },
    async (request, reply) => {
      let tested: Tested | undefined
      // On the system's connection, because the limit of an address counts the tests of all customers.
      const test = await change(context, { request, reply: reply.code(201), whose: null }, async (tx) => {
        tested = await findTested(tx, request)
        return await writeTest(tx, request, tested)
      })
      const shown = { ...test, address: numberOf(test.address) }
      if (tested === undefined) return { ...shown, ...(await readTestOutcome(database.system, test.id)) }
      const { customer, destination } = tested
      const parcel = parcelOfOwn(test.id, { type: 'test' }, runtime.wallMs(), customer)
      const way = { outlets: settings, runtime, isCustomers: customer !== null && customer.id !== teamId }
      const { outcome, said: response } = await sendTo(destination, parcel, way)
      await endTestMessage(database.system, test.id, { outcome, response })
      if (outcome === 'accepted') await enableDestination(database.system, test)
      return { ...shown, outcome, response }
    },
  )
}

async function findTested(tx: Tx, { identity, body }: Asked): Promise<Tested> {
  const { contact_id, method_id } = body
  if (contact_id === undefined) {
    if (identity.scope !== 'operator') throw fieldFault('contact_id', 'is required: name the contact to test')
    return { customer: null, ...methodAmong((await readStored(tx)).operator_destinations, method_id) }
  }
  const contact = found(await findContact(tx.sql, identity.customer_id, contact_id), 'contact')
  const { id, name } =
    contact.customer_id === teamId
      ? { id: teamId, name: teamName }
      : found(await findCustomer(tx.sql, null, contact.customer_id), 'customer')
  return { customer: { id, name }, ...methodAmong(await openMethods(tx, contact), method_id) }
}

function methodAmong(methods: readonly KnownDestination[], methodId: string): Omit<Tested, 'customer'> {
  const { kind, address, destination } = found(
    methods.find(({ id }) => id === methodId),
    'method',
  )
  if (kind === 'sms') throw fieldFault('method_id', 'is an SMS number: test it with POST /v1/sms-tests')
  if (destination === null)
    throw new MailscoutError('CONFLICT', 'Its address cannot be decrypted: enter it again')
  return { address, destination }
}

async function writeTest(tx: Tx, { identity }: Asked, { customer, address, destination }: Tested) {
  const test = {
    id: uuidv7(tx.runtime),
    customer_id: customer?.id ?? null,
    channel: destination.kind,
    address,
  }
  const fault = testLimitFault(test.channel, await lockEarlierTests(tx.sql, test))
  if (fault !== null) throw new RateLimited(`${fault} within 24 hours: try again later`, hourMs / 1000)
  await insertTestMessage(tx.sql, test)
  await audit(tx, identity, 'test_message.send', test, { channel: test.channel, address })
  return test
}
