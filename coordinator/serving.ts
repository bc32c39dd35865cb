/** Opens the port that the API, the dashboard and the probe link share. */
import { join } from 'node:path'
import { errorMessage, MailscoutError } from '../common/errors.ts'
import { buildServer } from './api/server.ts'
import type { Stop } from './background.ts'
import type { DailyBackup } from './backup/daily.ts'
import type { BuiltInProbe } from './built-in/supervisor.ts'
import type { CoordinatorConfig } from './config.ts'
import type { DatabaseContext } from './flow/context.ts'
import { readReadiness, tellReadiness } from './flow/fleet/readiness.ts'
import type { Setup } from './flow/monitors/backing.ts'
import { startHub } from './hub/server.ts'
import type { CoordinatorKeys } from './keys.ts'
import { createMetrics } from './metrics.ts'
import type { ReadSecretKeys } from './secret-keys.ts'
import type { InstallationSettings } from './settings/installation-settings.ts'
import { openReplica } from './store/db/replica.ts'
import { version } from './version.ts'

type Serving = {
  config: CoordinatorConfig
  keys: CoordinatorKeys
  secretKeys: ReadSecretKeys
  settings: InstallationSettings
  publicUrl: () => string
  builtIn: BuiltInProbe | undefined
  backups: DailyBackup | undefined
}

export async function serve(
  context: DatabaseContext,
  { config, keys, secretKeys, settings, publicUrl, builtIn, backups }: Serving,
  stops: Stop[],
): Promise<void> {
  const replica = config.databaseReadUrl === null ? undefined : openReplica(config.databaseReadUrl, context)
  if (replica) stops.push(replica.close)
  // Field by field: the other settings hold secrets, and API answers are made of this.
  const { returnDomains, dnsServers, trial, unread, dataDir, retentionDays } = config
  const setup: Setup = {
    get publicUrl() {
      return publicUrl()
    },
    returnDomains,
    dnsServers,
    trial,
    unread,
    ...(builtIn && { builtIn }),
    ...(replica && { replica: { problem: replica.problem } }),
    ...(backups && { backups: backups.status }),
    ...(config.databaseUrl === null && { embedded: { dataDir, retentionDays } }),
  }
  const readiness = { ...context, setup, secretKeys, rootKey: keys.rootX }
  const metrics = createMetrics(context.database, () => readReadiness(readiness))
  const built = join(import.meta.dirname, '../dist')
  const server = await buildServer({
    ...context,
    version,
    keys,
    secretKeys,
    registry: metrics.registry,
    setup,
    settings,
    singleSignOn: config.singleSignOn,
    replica,
    webRoot: join(built, 'web'),
    responderPath: join(built, 'mailscout-responder.cjs'),
  })
  stops.push(() => server.close())
  const hub = await startHub({ ...context, keys, secretKeys }, server.server, server.isForStatusHost)
  stops.push(() => hub.close())
  metrics.watch(hub)
  await server.listen({ port: config.port, host: config.host }).catch((error: unknown) => {
    throw new MailscoutError('CONFLICT', `PORT ${config.port} cannot be used: ${errorMessage(error)}`)
  })
  context.logger.info(
    { port: config.port, url: publicUrl(), version, root_key: keys.rootX },
    'coordinator ready',
  )
  // `mailscout serve` leads to the dashboard, which has the list.
  if (builtIn) return
  const stopTelling = tellReadiness(readiness)
  stops.push(async () => stopTelling())
}
