import { isTagOf } from '../../common/imap/filing.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { ProbeConfig } from '../config.ts'
import type { Store } from '../store.ts'
import { allowedAddress } from './allowed-address.ts'
import { certificateIn } from './certificate.ts'
import type { Inbox, OnMail } from './inbox.ts'
import { lazyInbox } from './lazy-inbox.ts'
import { createAccessTokens } from './oauth.ts'
import { selfSigned } from './self-signed.ts'

type Options = { config: ProbeConfig; runtime: Runtime; logger: Logger }

export function createInbox({ config, runtime, logger }: Options, store: Store, onMail: OnMail): Inbox {
  const { inbox, returnAddress, proxies, dnsServers } = config
  if (inbox === undefined || returnAddress === undefined) return noInbox(runtime.wallMs())
  const parts = { onMail, runtime, logger }
  if (inbox.kind === 'smtp') {
    const { host, port, tls } = inbox
    const certificate = tls === undefined ? selfSigned(domainOf(returnAddress), runtime) : certificateIn(tls)
    return lazyInbox(runtime, async () => {
      const { createSmtpInbox } = await import('./smtp.ts')
      return createSmtpInbox({ host, port, returnAddress, tls: certificate, ...parts })
    })
  }
  const { kind: _, oauth, guard, readPassword, ...account } = inbox
  let connections = 0
  return lazyInbox(runtime, async () => {
    const { createImapInbox } = await import('./imap.ts')
    return createImapInbox({
      ...account,
      ...parts,
      dnsServers,
      isTag: isTagOf(returnAddress),
      ...(oauth && { accessTokens: createAccessTokens({ client: oauth, store, runtime, proxies }) }),
      prepare: async () => ({
        ...(guard && { address: await allowedAddress(account, guard, connections++) }),
        ...(readPassword && { password: await readPassword() }),
      }),
    })
  })
}

/** Healthy, because nothing is wrong with a probe that only runs service checks. */
const noInbox = (sinceWallMs: number): Inbox => ({
  start: async () => {},
  stop: async () => {},
  state: () => ({ ok: true, source: null, detail: 'no inbox: service checks only', sinceWallMs }),
  counters: () => ({}),
})
