/** Test SMS to a contact or the operator: does a gateway take it, and does it arrive? */

import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { sleep, uuidv7 } from '../../../common/runtime.ts'
import { operatorPhoneOf } from '../../channels/live-settings.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { ById, listOf, OwnedListQuery } from '../../contract/schemas.ts'
import { Answer, NewTest, SmsTest } from '../../contract/sms-tests.ts'
import { testableAgainMs, testsPerDayMax } from '../../core/sms/test-sms.ts'
import { sendTestSms } from '../../flow/alerts/test-sms.ts'
import { audit } from '../../manage/actor.ts'
import { fieldFault, found } from '../../manage/faults.ts'
import { findContact } from '../../store/alerts/contacts.ts'
import { smsLeftForTests } from '../../store/alerts/sms-allowance.ts'
import {
  answerSmsTest,
  findSmsTest,
  insertSmsTest,
  listSmsTests,
  lockTestsOf,
  type SmsTestRow,
} from '../../store/alerts/sms-tests.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { isoOrNull } from '../views.ts'

const show = (request: FastifyRequest, row: SmsTestRow): Static<typeof SmsTest> => ({
  ...row,
  attempts: request.identity.customer_id === null ? row.attempts : [],
  created_at: isoTime(row.created_at),
  answered_at: isoOrNull(row.answered_at),
})

const schema = { tags: ['sms-tests'] }
/** Proxies and browsers give up soon after this. */
const answerMsMax = 15_000

export function registerSmsTests(app: ApiServer, context: ApiContext): void {
  addReads(app, context)

  app.post(
    '/sms-tests',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Send a test SMS',
        description:
          'It is sent once, and the response says whether a gateway accepted it. ' +
          `A phone gets at most ${testsPerDayMax} within 24 hours. The text is fixed. ` +
          'It has a link, as alerts do, at which the recipient can confirm that it has arrived.',
        body: NewTest,
        response: { 201: SmsTest },
      },
    },
    async (request, reply) => {
      const gateways = gatewaysFor(context, request)
      const written = await writeTest(context, request, reply)
      if (reply.hasHeader('idempotency-replayed'))
        return show(request, await known(context, request, written.id))
      const { runtime } = context
      // Do not wait for a gateway that hangs: the caller can look up later how it ended.
      return show(
        request,
        await Promise.race([
          sendTestSms(context, gateways, written),
          sleep(runtime, answerMsMax).then(() => written),
        ]),
      )
    },
  )

  app.post(
    '/sms-tests/:id/answer',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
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
        const test = found(await findSmsTest(tx.sql, whose, request.params.id), 'test SMS')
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
      schema: { ...schema, summary: 'Show a test SMS', params: ById, response: { 200: SmsTest } },
    },
    async (request) => show(request, await known(context, request, request.params.id)),
  )
}

async function known(context: ApiContext, request: FastifyRequest, id: string): Promise<SmsTestRow> {
  const whose = request.identity.customer_id
  return found(await read(context, whose, (sql) => findSmsTest(sql, whose, id)), 'test SMS')
}

type Asked = FastifyRequest<{ Body: Static<typeof NewTest> }>

function gatewaysFor({ settings: { gateways } }: ApiContext, { identity, body }: Asked): readonly Gateway[] {
  if (body.gateway === undefined) return gateways
  if (identity.scope !== 'operator')
    throw fieldFault('gateway', 'can only be chosen by an operator: leave it out', 'FORBIDDEN')
  const named = gateways.filter(({ name }) => name === body.gateway)
  if (named.length === 0)
    throw fieldFault(
      'gateway',
      `is not one of the SMS gateways: ${gateways.map(({ name }) => name).join(', ')}`,
    )
  return named
}

/**
 * Commits the test before anything is sent. It uses the system's connection, because the daily limit of a
 * phone counts the tests of all customers.
 */
async function writeTest(context: ApiContext, request: Asked, reply: FastifyReply): Promise<SmsTestRow> {
  return await change(context, { request, reply: reply.code(201), whose: null }, async (tx) => {
    const { sql } = tx
    const { customer_id, address } = await recipientOf(context, sql, request)
    const againMs = testableAgainMs(await lockTestsOf(sql, address), context.runtime.wallMs())
    if (againMs !== null) throw tooMany(address, againMs, context.runtime.wallMs())
    if (
      request.identity.customer_id !== null &&
      (await smsLeftForTests(sql, request.identity.customer_id)) <= 0
    )
      throw new MailscoutError(
        'SERVICE_LEVEL_EXCEEDED',
        'The daily SMS limit of the service level is reached: test again tomorrow. Alerts are still sent',
      )
    const row = await insertSmsTest(sql, { id: uuidv7(context.runtime), customer_id, address })
    await audit(tx, request.identity, 'sms_test.send', row, { ...request.body, address })
    return row
  })
}

function tooMany(address: string, againMs: number, nowMs: number): RateLimited {
  const time = isoTime(againMs).slice(0, 16).replace('T', ' ')
  return new RateLimited(
    `${address} was sent ${testsPerDayMax} test SMS within 24 hours: try again at ${time} UTC`,
    Math.ceil((againMs - nowMs) / 1000),
  )
}

async function recipientOf(
  { settings }: ApiContext,
  sql: Sql,
  { identity, body }: Asked,
): Promise<{ customer_id: Whose; address: string }> {
  if (body.contact_id === undefined) {
    if (identity.scope !== 'operator')
      throw fieldFault('contact_id', 'is required: name the contact whose phone to test')
    const operatorPhone = operatorPhoneOf(settings)
    if (operatorPhone === null)
      throw new MailscoutError(
        'CONFLICT',
        'The operator has no phone: add one in the settings, or name a contact_id',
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

function phoneAmong(phones: readonly string[], typed: string | undefined, whose: string): string {
  const address = phones.find((phone) => phone === typed?.replaceAll(/[^\d+]/g, ''))
  if (address === undefined)
    throw fieldFault('address', `must be one of ${whose} phones: ${phones.join(', ')}`)
  return address
}
