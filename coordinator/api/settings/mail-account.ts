/** The built-in probe's mail account. It is saved only after it has passed a test. */
import { isDeepStrictEqual } from 'node:util'
import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import type { ProbeHost, AccountTest as Tested } from '../../built-in/host.ts'
import { AccountTest, MailAccount, Provider, ProviderQuery } from '../../contract/settings/mail-account.ts'
import { RequestError } from '../../manage/errors.ts'
import { readMailAccount, saveMailAccount } from '../../manage/settings/mail-account.ts'
import { forwardAccountOf } from '../../settings/forward-mailbox.ts'
import type { MailAccount as Account } from '../../settings/mail-account.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { testSavedMailbox } from './forward-mailbox.ts'

const path = '/settings/mail-account'
/** How long a passed test is reused, so that saving right after a test does not send a second message. */
const passLastsMs = 5 * 60_000
const fieldOfStep = { mailbox: 'imap', relay: 'smtp', delivery: 'address' }

export function registerMailAccount(app: ApiServer, context: ApiContext): void {
  const { database, runtime, settings } = context
  const config = { needs: 'operator' } as const
  const tags = ['settings']
  let passed: { account: Account; test: Tested; untilMs: number } | null = null
  let isTesting = false

  function host(): ProbeHost {
    const { builtIn } = context.setup
    if (builtIn === undefined)
      throw new MailscoutError(
        'CONFLICT',
        'Only "mailscout serve" has a built-in probe. Give other probes an account with MAILSCOUT_RELAY',
      )
    const { mailVariable } = builtIn.host
    if (mailVariable === null) return builtIn.host
    throw new MailscoutError(
      'CONFLICT',
      `The built-in probe's mail is set by ${mailVariable}: change it there, or remove that variable`,
    )
  }

  async function test(account: Account): Promise<Tested> {
    const tester = host()
    // Each test uses a thread, and providers lock an account after a few wrong passwords.
    if (isTesting) throw new RateLimited('Another test of the account is still running', 10)
    isTesting = true
    const result = await tester.testAccount(account, settings.tokensOf(account)).finally(() => {
      isTesting = false
    })
    passed = result.ok ? { account, test: result, untilMs: runtime.monotonicMs() + passLastsMs } : null
    return result
  }

  const recentPass = (account: Account): Tested | null =>
    passed !== null && runtime.monotonicMs() < passed.untilMs && isDeepStrictEqual(passed.account, account)
      ? passed.test
      : null

  app.get(
    `${path}/provider`,
    {
      config,
      schema: {
        tags,
        operationId: 'findMailAccountProvider',
        summary: 'Look up the servers for an account for test messages',
        description: "Recognizes large providers by the MX records of the address's domain.",
        querystring: ProviderQuery,
        response: { 200: Provider },
      },
    },
    async ({ query }) =>
      (await host().findProvider(query.address)) ?? { provider: null, smtp: null, imap: null },
  )

  app.post(
    `${path}/test`,
    {
      config,
      schema: {
        tags,
        operationId: 'testMailAccount',
        summary: 'Test an account for test messages without saving it',
        description: 'Logs in to both servers, sends the account a message and waits for it to arrive.',
        body: MailAccount,
        response: { 200: AccountTest },
      },
    },
    async ({ body }) => test(readMailAccount(body, settings.mailAccount)),
  )

  app.put(
    path,
    {
      config,
      schema: {
        tags,
        operationId: 'setMailAccount',
        summary: "Set the built-in probe's account for test messages",
        description:
          'The account is tested first, unless it has just passed a test. If a step fails, nothing is ' +
          'saved and the error names it. The probe restarts with the new account and keeps its history. ' +
          'If the account also serves as the forward mailbox, `plus_address` says whether a message to a ' +
          'plus address arrived. That never prevents saving.',
        body: MailAccount,
        response: { 200: AccountTest },
      },
    },
    async (request, reply) => {
      const account = readMailAccount(request.body, settings.mailAccount)
      const result = recentPass(account) ?? (await test(account))
      const failed = result.steps.filter(({ ok }) => !ok)
      if (!result.ok)
        throw new RequestError(
          failed.map(({ name, detail }) => ({
            field: fieldOfStep[name],
            message: `failed the test: ${detail}`,
          })),
        )
      await change(context, { request, reply }, (tx) => saveMailAccount(tx, request.identity, account))
      await settings.load(database.system)
      const mailbox = settings.stored.forward_mailbox === null ? forwardAccountOf(settings.stored) : null
      return mailbox === null ? result : { ...result, plus_address: await testSavedMailbox(context, mailbox) }
    },
  )

  app.delete(
    path,
    {
      config,
      schema: {
        tags,
        operationId: 'deleteMailAccount',
        summary: 'Remove the account for test messages',
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      await change(context, { request, reply }, (tx) => saveMailAccount(tx, request.identity, null))
      await settings.load(database.system)
      return reply.code(204).send(null)
    },
  )
}
