/** Opens the port that the API, the dashboard and the probe link share. */

import { join } from 'node:path'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { originOf } from '../api/client-address.ts'
import type { Setup } from '../api/context.ts'
import { buildServer, type ServerOptions } from '../api/server.ts'
import type { LiveSettings } from '../channels/live-settings.ts'
import type { CoordinatorConfig } from '../config.ts'
import type { OwnCertificate } from '../core/warnings/evidence.ts'
import { builtResponderPath } from '../flow/operations/downloads.ts'
import { logReadiness, readinessFrom } from '../flow/operations/readiness.ts'
import type { Stop } from '../helpers/background.ts'
import { version } from '../helpers/version.ts'
import { startHub } from '../hub/server.ts'
import type { CoordinatorKeys } from '../settings/keys/signing-keys.ts'
import type { Replica } from '../store/db/replica.ts'
import type { DueRows } from '../store/queues/due-rows.ts'
import type { DailyBackup } from './backup/daily.ts'
import type { BuiltInProbe } from './built-in/supervisor.ts'
import type { OwnHttps } from './https/own-https.ts'
import { createMetrics } from './metrics.ts'

type Parts = {
  publicUrl: () => string
  settings: LiveSettings
  builtIn: BuiltInProbe | undefined
  backups: DailyBackup
  replica: Replica | undefined
  keys: CoordinatorKeys
  certificates: { seen(): OwnCertificate[] }
  https?: OwnHttps | undefined
}

export function setupOf(config: CoordinatorConfig, parts: Parts): Setup {
  const { publicUrl, settings, builtIn, backups, replica, keys, certificates, https } = parts
  // Pick the fields explicitly, because other settings contain secrets and this object feeds API responses.
  const { dnsServers, isDemo, unread, dataDir, retentionDays } = config
  return {
    get publicUrl() {
      return publicUrl()
    },
    get returnDomains() {
      return settings.returnDomains
    },
    dnsServers,
    isDemo,
    unread,
    certifiedUntilMs: keys.certifiedUntilMs,
    lostKey: keys.lost,
    ...(builtIn && { builtIn }),
    get replica() {
      return replica && { problem: replica.problem() }
    },
    get accountCertificates() {
      return certificates.seen()
    },
    get https() {
      return https?.status
    },
    makesBackups: config.backups.keep > 0,
    backupMaker: backups,
    ...(config.databaseUrl === null && { embedded: { dataDir, retentionDays } }),
  }
}

type Serving = Omit<ServerOptions, 'version' | 'registry' | 'webRoot' | 'responderPath' | 'probeFolder'> & {
  keys: CoordinatorKeys
  dueRows: readonly DueRows[]
}

export async function serve(
  context: Serving,
  config: CoordinatorConfig,
  stops: Stop[],
  https?: OwnHttps,
): Promise<void> {
  const { keys, setup, heavyWork } = context
  const metrics = createMetrics(context, () => readinessFrom(heavyWork))
  const built = join(import.meta.dirname, '../../dist')
  const server = await buildServer({
    ...context,
    version,
    registry: metrics.registry,
    singleSignOn: config.singleSignOn,
    trustedProxies: config.trustedProxies,
    allowHttpFrom: config.allowHttpFrom,
    webRoot: join(built, 'web'),
    responderPath: builtResponderPath,
    probeFolder: join(built, 'probe'),
  })
  stops.push(() => server.close())
  const hub = await startHub(context, server.server, server.isForStatusHost, (request) =>
    originOf(request, config.trustedProxies),
  )
  stops.push(() => hub.close())
  metrics.watch(hub)
  await server.listen({ port: config.port, host: config.host }).catch((error: unknown) => {
    throw new MailscoutError('CONFLICT', `PORT ${config.port} cannot be used: ${errorMessage(error)}`)
  })
  if (https) stops.push(await https.start(server.server))
  context.logger.info(
    { port: config.port, url: setup.publicUrl, version, root_key: keys.rootX },
    'coordinator ready',
  )
  // `mailscout serve` points the user to the dashboard, which shows the readiness list.
  if (setup.builtIn) return
  const stopLogging = logReadiness(context, heavyWork)
  stops.push(async () => stopLogging())
}
