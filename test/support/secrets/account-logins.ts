/** The logins of Mailscout's own mail accounts, from the operator's input to the server. */
import { expect } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import { sendMail } from '../../../coordinator/channels/email/channel.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { noMail, readMail } from '../../../coordinator/manage/fleet/read-probe-mail.ts'
import { readImapMailbox, testLogin } from '../../../coordinator/manage/settings/imap-mailbox.ts'
import { forwardMailboxOf } from '../../../coordinator/settings/forward-mailbox.ts'
import { type ProbeConfig, readProbeConfig } from '../../../probe/config.ts'
import { openForwardMailbox } from '../../../probe/forwards/open-mailbox.ts'
import { createInbox } from '../../../probe/inbox/create-inbox.ts'
import type { Inbox } from '../../../probe/inbox/inbox.ts'
import { withCentralMail } from '../../../probe/mail/central.ts'
import { tryMail } from '../../../probe/mail/trial/try-mail.ts'
import { credentialsOf } from '../../../probe/relay/credentials.ts'
import { submitToRelay } from '../../../probe/relay/submit.ts'
import { openStore } from '../../../probe/store.ts'
import { readAccounts } from '../../../responder/agent/accounts.ts'
import { ImapMailbox } from '../../../responder/agent/imap.ts'
import { testSettings } from '../coordinator/settings.ts'
import { patienceMs } from '../patience.ts'
import { uuidOf } from '../probe/plans.ts'
import { address, type Connection, queryOf, type Server, secret, serverOf } from './connection.ts'

const urlOf = (scheme: string, { host, port, tls, verify_tls, ca }: Server) =>
  `${scheme}://${encodeURIComponent(address)}:${secret}@${host}:${port}${queryOf({ tls, verify_tls, ca })}`

const loginTo = ({ ca }: Server) => ({ address, password: secret, ...(ca && { ca }) })
const secretOf = async () => secret
const onMail = async () => 'not_ours' as const

async function problemOf(inbox: Inbox): Promise<string> {
  await inbox.start()
  await expect.poll(() => inbox.counters().connects_failed, { timeout: patienceMs }).toBeGreaterThan(0)
  const { detail } = inbox.state()
  await inbox.stop()
  return detail
}

const readInbox = (config: ProbeConfig) =>
  problemOf(createInbox({ config, runtime, logger }, openStore(':memory:'), onMail))

async function relay({ relay, proxies }: ProbeConfig) {
  if (relay === undefined) throw new Error('There is no relay')
  const credentials = credentialsOf(relay, { runtime, proxies, store: openStore(':memory:') })
  const how = { runtime, credentials, budgetMs: patienceMs, signal: new AbortController().signal }
  return await submitToRelay(relay, { from: address, to: address, text: '\r\n' }, how)
}

/** `environment` is that of the probe or the coordinator. */
export function accountLogins(environment: { MAILSCOUT_DNS?: string } = {}): Record<string, Connection> {
  const onHost = (variables: Record<string, string>) =>
    readProbeConfig({ MAILSCOUT_COORDINATORS: 'ws://127.0.0.1:1/probe', ...environment, ...variables })
  const central = (server: Server, isBuiltIn: boolean) => {
    const servers = { imap: serverOf(server), smtp: serverOf(server) }
    const { plan } = readMail({ method: 'account', ...loginTo(server), ...servers }, noMail)
    const setting = { id: uuidOf(1), ...plan }
    const host = isBuiltIn
      ? { ...onHost({}), builtIn: { firstMail: setting } }
      : onHost({ MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8' })
    return withCentralMail(host, setting, { runtime, secretOf })
  }
  const { dnsServers } = onHost({})
  const mailboxAt = (server: Server) => readImapMailbox({ ...loginTo(server), imap: serverOf(server) }, null)
  return {
    MAILSCOUT_INBOX: {
      protocol: 'imap',
      connect: (server) => readInbox(onHost({ MAILSCOUT_INBOX: urlOf('imap', server) })),
    },
    MAILSCOUT_RELAY: {
      protocol: 'smtp',
      connect: (server) =>
        relay(onHost({ MAILSCOUT_INBOX: urlOf('imap', server), MAILSCOUT_RELAY: urlOf('smtp', server) })),
    },
    "the built-in probe's mailbox": {
      protocol: 'imap',
      connect: (server) => readInbox(central(server, true)),
    },
    "the built-in probe's relay": { protocol: 'smtp', connect: (server) => relay(central(server, true)) },
    "the trial of the built-in probe's account": {
      protocol: 'imap',
      connect: (server) =>
        tryMail(central(server, true), {
          runtime,
          signal: new AbortController().signal,
          credentials: async () => ({ user: address, password: secret }),
          listener: undefined as never,
        }),
    },
    "another probe's mailbox": { protocol: 'imap', connect: (server) => readInbox(central(server, false)) },
    "another probe's relay": { protocol: 'smtp', connect: (server) => relay(central(server, false)) },
    'the forward mailbox, from a probe': {
      protocol: 'imap',
      async connect(server) {
        const mailbox = forwardMailboxOf({ forward_mailbox: mailboxAt(server), mail_account: null }, [])
        if (mailbox === null) throw new Error('There is no mailbox')
        const network = { resolver: createResolver(dnsServers), policy: createAddressPolicy(['127.0.0.0/8']) }
        const probe = { inbox: undefined, trusted: { rootX: '', probeX: '' }, passwordOf: secretOf }
        return await problemOf(openForwardMailbox(mailbox, { ...network, ...probe, onMail, runtime, logger }))
      },
    },
    'the forward or DMARC mailbox, from the coordinator': {
      protocol: 'imap',
      connect: (server) => testLogin({ settings: testSettings({ dnsServers }), runtime }, mailboxAt(server)),
    },
    'the account for alert e-mails': {
      protocol: 'smtp',
      async connect(server) {
        const config = readCoordinatorConfig({ MAILSCOUT_SMTP: urlOf('smtp', server) })
        const { smtp } = testSettings({ smtp: config.smtp, dnsServers })
        return smtp && (await sendMail(smtp, { from: address, to: address, text: 'DOWN' }, runtime))
      },
    },
  }
}

function agentAt(server: Server): ImapMailbox {
  const [account] = readAccounts({
    mailboxes: [{ ...loginTo(server), imap: serverOf(server), smtp: serverOf(server) }],
  })
  if (account?.kind !== 'imap') throw new Error('There is no mailbox')
  return new ImapMailbox(account, runtime, undefined)
}

export const agentLogins: Record<string, Connection> = {
  "the mailbox agent's mailbox": { protocol: 'imap', connect: (server) => agentAt(server).list() },
  "the mailbox agent's replies": {
    protocol: 'smtp',
    connect: async (server) => agentAt(server).submit?.({ mail: '\r\n', from: '', to: address }, patienceMs),
  },
}
