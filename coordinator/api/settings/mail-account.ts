/** The built-in probe's mail settings in the form of an account, which is older than `/probes/ID/mail`. */
import { type Static, Type } from 'typebox'
import { domainOf } from '../../../common/mail/headers.ts'
import { providerOf } from '../../../common/mail-providers.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import { AccountTest, MailAccount, Provider, ProviderQuery } from '../../contract/settings/mail-account.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { fromBuiltInAccount, noMail } from '../../manage/fleet/read-probe-mail.ts'
import { readMailAccount } from '../../manage/settings/mail-account.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import type { MailChanges } from '../fleet/mail-changes.ts'

/** The trial of an account with both servers has no other steps. */
type Tested = Promise<Static<typeof AccountTest>>

const path = '/settings/mail-account'

export function registerMailAccount(app: ApiServer, context: ApiContext, changes: MailChanges): void {
  const { settings, setup } = context
  const config = { needs: 'operator' } as const
  const tags = ['settings']
  const mailOf = (typed: Static<typeof MailAccount>) =>
    fromBuiltInAccount(readMailAccount(typed, settings.mailAccount))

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
      (await findProvider(domainOf(query.address), setup.dnsServers)) ?? {
        provider: null,
        smtp: null,
        imap: null,
      },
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
    async ({ identity, body }) => changes.test(identity, builtInProbeId, mailOf(body)) as Tested,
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
          'saved and the error names it. The probe switches to the new account and keeps its history. ' +
          'If the account also serves as the forward mailbox, `plus_address` says whether a message to a ' +
          'plus address arrived. That never prevents saving.',
        body: MailAccount,
        response: { 200: AccountTest },
      },
    },
    async (request, reply) =>
      changes.save({ request, reply }, builtInProbeId, mailOf(request.body)) as Tested,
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
      await changes.store({ request, reply }, builtInProbeId, noMail)
      return reply.code(204).send(null)
    },
  )
}

/** Null if the domain is not hosted by a known provider. */
async function findProvider(domain: string, dnsServers: readonly string[] = []) {
  const records = await createResolver(dnsServers)
    .resolveMx(domain)
    .catch(() => [])
  const [preferred] = records.toSorted((a, b) => a.priority - b.priority)
  const provider = preferred && providerOf(preferred.exchange.toLowerCase())
  const [smtp, imap] = (['submission', 'imap'] as const).map((role) => {
    const { host, port, tls } = provider?.endpoints?.find((one) => one.role === role) ?? {}
    return host && port && tls ? { host, port, tls } : undefined
  })
  return provider && smtp && imap ? { provider: provider.name, smtp, imap } : null
}
