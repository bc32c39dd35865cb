/** The accounts whose certificates the coordinator reads. Each probe reads those of its own account. */
import { CertificateWatch, type WatchedServer } from '../../../common/certificate-watch.ts'
import { hostOf, portOf, proxyFor } from '../../../common/http/proxies.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { createAccountResolver } from '../../../common/smtp/mx.ts'
import type { OwnAccount, OwnCertificate } from '../../core/warnings/evidence.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'

/** The operator may run these: a gateway with its own URL, and the ntfy server for the operator's alerts. */
function webServersOf({ gatewaySettings, operator, network }: InstallationSettings) {
  const urls = [
    ...gatewaySettings.map((gateway) => ['gateway', 'url' in gateway ? String(gateway.url) : ''] as const),
    ...operator.flatMap(({ destination: { kind, address } }) =>
      kind === 'ntfy' ? [['push', address] as const] : [],
    ),
  ]
  return urls.flatMap(([account, text]) => {
    const url = URL.parse(text)
    // Behind a proxy, a direct connection is not wanted.
    if (url?.protocol !== 'https:' || url.hostname === 'ntfy.sh' || proxyFor(url, network.proxies)) return []
    return { account, protocol: 'https', tls: 'implicit', host: hostOf(url), port: portOf(url) } as const
  })
}

export function watchAccountCertificates(settings: InstallationSettings, runtime: Runtime) {
  const resolver = createAccountResolver(settings.environment.dns_servers)
  const watch = new CertificateWatch<WatchedServer & { account: OwnAccount }>(runtime, () => {
    const { smtp, forwardMailbox, reportMailbox } = settings
    return [
      ...webServersOf(settings).map((server) => ({ ...server, resolver })),
      smtp && ({ ...smtp, protocol: 'smtp', account: 'alerts', resolver } as const),
      forwardMailbox && ({ ...forwardMailbox, protocol: 'imap', account: 'forwards', resolver } as const),
      reportMailbox && ({ ...reportMailbox.imap, protocol: 'imap', account: 'reports', resolver } as const),
    ].filter((server) => server !== null)
  })
  const stopping = new AbortController()
  const running = watch.run(stopping.signal)
  return {
    seen: (): OwnCertificate[] =>
      watch.seen().map(({ server: { account }, ...seen }) => ({ ...seen, account })),
    async stop(): Promise<void> {
      stopping.abort()
      await running
    },
  }
}
