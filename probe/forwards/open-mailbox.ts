/** The connection to the forward mailbox, with the login that the coordinator provides. */

import { minuteMs, secondMs } from '../../common/durations.ts'
import type { Logger } from '../../common/log.ts'
import { isForwardTag } from '../../common/mail/forward-tag.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type AddressPolicy, checkTarget, type TargetVerdict } from '../../common/smtp/address-policy.ts'
import type { MailResolver } from '../../common/smtp/mx.ts'
import type { ForwardMailbox } from '../../common/wire/assignment.ts'
import type { ProbeConfig } from '../config.ts'
import { allowedAddress } from '../inbox/allowed-address.ts'
import { createImapInbox } from '../inbox/imap.ts'
import type { Inbox, OnMail } from '../inbox/inbox.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import { claimOf } from './claim.ts'
import { controlTag } from './control-messages.ts'

export type MailboxAccess = {
  runtime: Runtime
  resolver: MailResolver
  policy: AddressPolicy
  /** The server of MAILSCOUT_INBOX. Whoever runs the probe has chosen it, so it needs no permission. */
  inbox: { host: string; port: number } | undefined
  /** For the built-in probe, the same holds for the server of its central account. */
  config?: Partial<ProbeConfig>
  assignments?: Pick<AssignmentSet, 'current'>
  trusted: { rootX: string; probeX: string }
  passwordOf: (secret: string, waitMs: number) => Promise<string>
  /** Gets only this probe's messages. */
  onMail: OnMail
  logger: Logger
}

/** Short, because a probe that is stopping waits for it. */
const secretWaitMs = 2 * secondMs
/** A server ends the session when its access token expires. The token is renewed in the background. */
const sessionMs = 15 * minuteMs

export function openForwardMailbox(mailbox: ForwardMailbox, access: MailboxAccess): Inbox {
  const { host, port, tls, verify_tls, ca, folder, user, secret, uses_oauth } = mailbox
  const { runtime, logger, passwordOf } = access
  const accessTokens: AccessTokens = {
    current: async () => ({
      text: await passwordOf(secret, secretWaitMs),
      renewAtMs: runtime.monotonicMs() + sessionMs,
    }),
    forget: () => {},
  }
  let connections = 0
  let newestArrivalMs = 0
  return createImapInbox({
    host,
    port,
    tls,
    ...(verify_tls === false && { verify_tls }),
    ...(ca !== undefined && { ca }),
    user,
    mailbox: folder,
    ...(uses_oauth && { accessTokens }),
    prepare: async () => ({
      address: await addressOf(mailbox, access, connections++),
      ...(!uses_oauth && { password: await passwordOf(secret, secretWaitMs) }),
    }),
    isShared: true,
    // Probes do not learn the customers' tags, so they go by their form.
    isTag: (name) => name === controlTag || isForwardTag(name),
    onMail: async (mail) => {
      newestArrivalMs = Math.max(newestArrivalMs, mail.internalDateMs ?? 0)
      const claim = claimOf(mail, access.trusted, newestArrivalMs)
      if (claim === 'own') return await access.onMail(mail)
      return claim === 'left_over' ? 'recorded' : claim === 'awaited' ? 'later' : 'not_ours'
    },
    runtime,
    logger: logger.child({ inbox: 'forward mailbox' }),
  })
}

function addressOf({ host, port }: ForwardMailbox, access: MailboxAccess, turn: number) {
  const { resolver, policy, config, assignments } = access
  const inbox = config?.builtIn ? assignments?.current().mail?.account?.imap : access.inbox
  const isInbox = inbox?.host.toLowerCase() === host.toLowerCase() && inbox.port === port
  const admit = (address: string): TargetVerdict =>
    isInbox ? { allowed: true } : checkTarget(address, port, policy)
  return allowedAddress({ host, port }, { resolver, admit }, turn)
}
