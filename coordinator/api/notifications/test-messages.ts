/** Sends one test message on any channel and returns the provider's response. */

import type { FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { numberOf } from '../../channels/voice/account.ts'
import { NewTestMessage, TestMessage } from '../../contract/notifications/test-messages.ts'
import { teamId, teamName } from '../../core/access/team.ts'
import type { Tested } from '../../flow/notifications/test-message.ts'
import type { Tx } from '../../manage/actor.ts'
import { openMethods } from '../../manage/alerting/contacts.ts'
import { fieldError, found } from '../../manage/errors.ts'
import type { KnownDestination } from '../../manage/notifications/destinations.ts'
import { readStored } from '../../manage/settings/settings.ts'
import { findCustomer } from '../../store/access/customers.ts'
import { findContact } from '../../store/alerting/contacts.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { runTest } from './run-test.ts'

type Asked = FastifyRequest<{ Body: Static<typeof NewTestMessage> }>

export function registerTestMessages(app: ApiServer, context: ApiContext): void {
  app.post(
    '/test-messages',
    {
      config: { needs: 'write' },
      schema: {
        tags: ['contacts'],
        operationId: 'sendTestMessage',
        summary: 'Send a test message',
        description:
          "It is sent once, and the response contains the provider's answer. If it is accepted, a disabled " +
          'destination is enabled again. `POST /v1/sms-tests` tells more about an SMS.',
        body: NewTestMessage,
        response: { 201: TestMessage },
      },
    },
    async (request, reply) => {
      const test = await runTest(context, request, reply, (tx) => findTested(tx, request))
      // The gateways belong to the operator, and their responses may reveal accounts and credit balances.
      const isHidden = test.channel === 'sms' && request.identity.customer_id !== null
      return { ...test, address: numberOf(test.address), ...(isHidden && { response: null }) }
    },
  )
}

async function findTested(tx: Tx, { identity, body }: Asked): Promise<Tested> {
  const { contact_id, method_id } = body
  if (contact_id === undefined) {
    if (identity.scope !== 'operator') throw fieldError('contact_id', 'is required: name the contact to test')
    return { customer: null, ...methodAmong((await readStored(tx)).operator_destinations, method_id) }
  }
  const contact = found(await findContact(tx.sql, identity.customer_id, contact_id), 'contact')
  const methods = methodAmong(await openMethods(tx, contact), method_id)
  if (contact.customer_id === teamId) return { customer: { id: teamId, name: teamName }, ...methods }
  const { id, name, external_id, labels } = found(
    await findCustomer(tx.sql, null, contact.customer_id),
    'customer',
  )
  return { customer: { id, name, external_id, labels }, ...methods }
}

function methodAmong(methods: readonly KnownDestination[], methodId: string): Omit<Tested, 'customer'> {
  const { address, destination } = found(
    methods.find(({ id }) => id === methodId),
    'method',
  )
  if (destination === null)
    throw new MailscoutError('CONFLICT', 'Its address cannot be decrypted: enter it again')
  return { address, destination }
}
