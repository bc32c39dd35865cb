import { isTagOf } from '../../common/imap/filing.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { ProbeConfig } from '../config.ts'
import type { Store } from '../store.ts'
import { certificateIn } from './certificate.ts'
import { createImapInbox } from './imap.ts'
import type { Inbox, OnMail } from './inbox.ts'
import { createAccessTokens } from './oauth.ts'
import { selfSigned } from './self-signed.ts'
import { createSmtpInbox } from './smtp.ts'

type Options = { config: ProbeConfig; runtime: Runtime; logger: Logger }

export function createInbox({ config, runtime, logger }: Options, store: Store, onMail: OnMail): Inbox {
  const { inbox, returnAddress, proxies } = config
  if (inbox === undefined || returnAddress === undefined) return noInbox(runtime.wallMs())
  const parts = { onMail, runtime, logger }
  if (inbox.kind === 'smtp') {
    const { host, port, tls } = inbox
    const certificate = tls === undefined ? selfSigned(domainOf(returnAddress), runtime) : certificateIn(tls)
    return createSmtpInbox({ host, port, returnAddress, tls: certificate, ...parts })
  }
  const { kind: _, oauth, ...settings } = inbox
  const account = { ...settings, isTag: isTagOf(returnAddress) }
  if (oauth === undefined) return createImapInbox({ ...account, ...parts })
  return createImapInbox({
    ...account,
    ...parts,
    accessTokens: createAccessTokens({ client: oauth, store, runtime, proxies }),
  })
}

/** Healthy, because nothing is wrong with a probe that only runs service checks. */
const noInbox = (sinceWallMs: number): Inbox => ({
  start: async () => {},
  stop: async () => {},
  state: () => ({ ok: true, source: null, detail: 'no inbox: service checks only', sinceWallMs }),
  counters: () => ({}),
})
