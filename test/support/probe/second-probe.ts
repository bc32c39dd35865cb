/** A `mailscout serve` with a second probe, `us`, whose host sets no mail, and a provider for its account. */
import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { startServe } from '../coordinator/served.ts'
import { withPreparedDatabase } from '../database/prepared.ts'
import { makeCertificate } from '../servers/certificate.ts'
import { dnsServer } from '../servers/dns-server.ts'
import { whyNoDovecot } from '../servers/dovecot.ts'
import { mailProvider } from '../servers/mail-provider.ts'
import { recordingLogger, temporaryDirectory } from './probe-parts.ts'

const made = makeCertificate('localhost')
export const cannotRun = made === undefined || whyNoDovecot() !== undefined

export type SecondProbe = Awaited<ReturnType<typeof startSecondProbe>>

export async function startSecondProbe() {
  const certificate = made ?? { key: '', cert: '' }
  const folder = temporaryDirectory()
  // As root, the database runs as another user.
  chmodSync(folder.path, 0o755)
  const [provider, dns] = await Promise.all([mailProvider(certificate), dnsServer({})])
  const network = { MAILSCOUT_DNS: dns.address, MAILSCOUT_NTP: 'off', MAILSCOUT_ALLOW_TARGETS: '127.0.0.1' }
  const dataDir = withPreparedDatabase(join(folder.path, 'data'))
  const served = await startServe({ ...network, DATA_DIR: dataDir, MAILSCOUT_BACKUP_KEEP: '0' })
  await served.signIn()
  const { id, enrolment_token } = (await served.ask('POST', '/v1/probes', { name: 'us', region: 'us' })).body
  const probeDir = join(folder.path, 'us')
  const { logger, lines } = recordingLogger()
  const configOf = (environment = {}) =>
    readProbeConfig({
      ...network,
      DATA_DIR: probeDir,
      MAILSCOUT_COORDINATORS: served.url.replace('http', 'ws'),
      MAILSCOUT_ENROLMENT_TOKEN: enrolment_token,
      ...environment,
    })
  const start = (environment = {}) =>
    startProbe({ config: configOf(environment), runtime, logger, signal: new AbortController().signal })
  let probe = await start()
  return {
    id: String(id),
    folder: folder.path,
    dataDir,
    probeDir,
    served,
    provider,
    certificate,
    lines,
    configOf,
    async restart(environment: Record<string, string> = {}, meanwhile = () => {}) {
      await probe.stop()
      meanwhile()
      probe = await start(environment)
    },
    async stop() {
      await probe.stop()
      await served.stop()
      await Promise.all([provider.close(), dns.close()])
      folder.remove()
    },
  }
}
