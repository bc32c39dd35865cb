/** The accounts whose certificates the coordinator reads. Each probe reads those of its own account. */
import { CertificateWatch, type WatchedServer } from '../../../common/certificate-watch.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { createAccountResolver } from '../../../common/smtp/mx.ts'
import type { OwnAccount, OwnCertificate } from '../../core/warnings/evidence.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'

export function watchAccountCertificates(settings: InstallationSettings, runtime: Runtime) {
  const resolver = createAccountResolver(settings.environment.dns_servers)
  const watch = new CertificateWatch<WatchedServer & { account: OwnAccount }>(runtime, () => {
    const { smtp, forwardMailbox, reportMailbox } = settings
    return [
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
