/** Sends a test SMS to a contact or the operator, to check that a gateway accepts it and that it arrives. */

import type { FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import { operatorPhoneOf } from '../../channels/live-settings.ts'
import { phoneNumber } from '../../channels/sms/channel.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { Answer, NewTest, SmsTest } from '../../contract/notifications/sms-tests.ts'
import { ById, listOf, OwnedListQuery } from '../../contract/schemas.ts'
import { countryOfPhone } from '../../core/notifications/sms/phone-numbers.ts'
import { testsPerAddressMax } from '../../core/notifications/test-limits.ts'
import type { Tested } from '../../flow/notifications/test-message.ts'
import { audit, type Tx } from '../../manage/actor.ts'
import { fieldError, found } from '../../manage/errors.ts'
import { onlyCountry } from '../../store/access/customers.ts'
import { findContact } from '../../store/alerting/contacts.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { answerSmsTest, findTest, listSmsTests, type TestRow } from '../../store/notifications/tests.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'
import { isoOrNull } from '../views.ts'
import { runTest } from './run-test.ts'

const show = (request: FastifyRequest, row: TestRow): Static<typeof SmsTest> => ({
  ...row,
  attempts: request.identity.customer_id === null ? row.attempts : [],
  receipt: request.identity.customer_id === null ? (row.receipt?.said ?? null) : null,
  created_at: isoTime(row.created_at),
  answered_at: isoOrNull(row.answered_at),
})

const schema = { tags: ['sms-tests'] }

export function registerSmsTests(app: ApiServer, context: ApiContext): void {
  addReads(app, context)

  app.post(
    '/sms-tests',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        operationId: 'sendSmsTest',
        summary: 'Send a test SMS',
        description:
          'It is sent once, and the response says whether a gateway accepted it. ' +
          `A phone gets at most ${testsPerAddressMax.sms} within 24 hours. The text is fixed. ` +
          'It has a link, as alerts do, at which the recipient can confirm that it has arrived.',
        body: NewTest,
        response: { 201: SmsTest },
      },
    },
    async (request, reply) => {
      const gateways = gatewaysFor(context, request)
      const find = async ({ sql }: Tx): Promise<Tested> => {
        const { customer_id, address } = await recipientOf(context, sql, request)
        const customer = customer_id === null ? null : { id: customer_id, name: '' }
        return { customer, address, destination: { kind: 'sms', address } }
      }
      return show(request, await runTest(context, request, reply, find, gateways))
    },
  )

  app.post(
    '/sms-tests/:id/answer',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        operationId: 'confirmSmsTest',
        summary: 'Report whether a test SMS has arrived',
        description: 'In `GET /v1/readiness`, a phone counts as tested once an SMS is reported as received.',
        params: ById,
        body: Answer,
        response: { 200: SmsTest },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      const { arrived = true } = request.body
      return change(context, { request, reply }, async (tx) => {
        const test = smsOnly(await findTest(tx.sql, whose, request.params.id))
        if (test.state === 'not_accepted')
          throw new MailscoutError('CONFLICT', 'No gateway accepted this test SMS: send another one')
        await audit(tx, request.identity, 'sms_test.answer', test, { arrived })
        return show(request, await answerSmsTest(tx.sql, test.id, arrived))
      })
    },
  )
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/sms-tests',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'listSmsTests',
        summary: 'List test SMS',
        querystring: OwnedListQuery,
        response: { 200: listOf(SmsTest) },
      },
    },
    async (request) => showList(context, request, listSmsTests, (row) => show(request, row)),
  )

  app.get(
    '/sms-tests/:id',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'getSmsTest',
        summary: 'Show a test SMS',
        params: ById,
        response: { 200: SmsTest },
      },
    },
    async (request) => show(request, await known(context, request, request.params.id)),
  )
}

async function known(context: ApiContext, request: FastifyRequest, id: string): Promise<TestRow> {
  const whose = request.identity.customer_id
  return smsOnly(await read(context, whose, (sql) => findTest(sql, whose, id)))
}

const smsOnly = (test: TestRow | undefined): TestRow =>
  found(test?.channel === 'sms' ? test : undefined, 'test SMS')

type Asked = FastifyRequest<{ Body: Static<typeof NewTest> }>

function gatewaysFor({ settings: { gateways } }: ApiContext, { identity, body }: Asked): readonly Gateway[] {
  if (body.gateway === undefined) return gateways
  if (identity.scope !== 'operator')
    throw fieldError('gateway', 'can only be chosen by an operator: leave it out', 'FORBIDDEN')
  const named = gateways.filter(({ name }) => name === body.gateway)
  if (named.length === 0)
    throw fieldError(
      'gateway',
      `is not one of the SMS gateways: ${gateways.map(({ name }) => name).join(', ')}`,
    )
  return named
}

async function recipientOf(
  { settings }: ApiContext,
  sql: Sql,
  { identity, body }: Asked,
): Promise<{ customer_id: Whose; address: string }> {
  if (body.contact_id === undefined) {
    if (identity.scope !== 'operator')
      throw fieldError('contact_id', 'is required: name the contact whose phone to test')
    const operatorPhone = operatorPhoneOf(settings)
    if (body.gateway !== undefined && body.address !== undefined)
      return { customer_id: null, address: await readAnyPhone(sql, body.address, operatorPhone) }
    if (operatorPhone === null)
      throw new MailscoutError(
        'CONFLICT',
        'The operator has no phone: give a gateway and an address, or name a contact_id',
      )
    const own = settings.operator.flatMap(({ address, destination }) =>
      destination.kind === 'sms' ? [address] : [],
    )
    return { customer_id: null, address: phoneAmong(own, body.address ?? operatorPhone, "the operator's") }
  }
  const contact = found(await findContact(sql, identity.customer_id, body.contact_id), 'contact')
  const phones = contact.methods.flatMap(({ kind, address }) => (kind === 'sms' ? [address] : []))
  const [only] = phones
  if (only === undefined) throw new MailscoutError('CONFLICT', 'This contact has no phone')
  if (body.address === undefined && phones.length === 1)
    return { customer_id: contact.customer_id, address: only }
  return { customer_id: contact.customer_id, address: phoneAmong(phones, body.address, "this contact's") }
}

/** The operator has no country setting, so a national number is that of its customers or its own phone. */
async function readAnyPhone(sql: Sql, typed: string, operatorPhone: string | null): Promise<string> {
  const country = (await onlyCountry(sql)) ?? countryOfPhone(operatorPhone ?? '')
  try {
    return phoneNumber.read(typed, country)
  } catch (error) {
    throw fieldError('address', errorMessage(error))
  }
}

function phoneAmong(phones: readonly string[], typed: string | undefined, whose: string): string {
  const address = phones.find((phone) => phone === typed?.replaceAll(/[^\d+]/g, ''))
  if (address === undefined)
    throw fieldError('address', `must be one of ${whose} phones: ${phones.join(', ')}`)
  return address
}
