/**
 * The composition root: starts the parts of one coordinator in order, and stops them in reverse.
 *
 *   watchdog ─► database ─► keys ─► settings ─► heartbeat ─► operator's key, service levels ─► workers
 *   ─► backups ─► API ─► probe link ─► built-in probe
 */

import { hostname } from 'node:os'
import { join } from 'node:path'
import { errorMessage, isMailscoutError } from '../common/errors.ts'
import type { Logger } from '../common/log.ts'
import { type Runtime, sleep, uuidv7 } from '../common/runtime.ts'
import { ensureOperatorKey } from './api/access/auth.ts'
import { ensureServiceLevels } from './api/access/presets.ts'
import { CallbackUrls } from './channels/callback-urls.ts'
import { createGateways, defaultGateways } from './channels/sms/gateways/config.ts'
import type { CoordinatorConfig } from './config.ts'
import type { HttpsStatus } from './core/https/status.ts'
import { lostKeyText } from './core/operations/root-key.ts'
import type { Problem } from './core/operations/self-monitoring.ts'
import type { DatabaseContext } from './flow/context.ts'
import { StepLimits } from './flow/ingest/step-limits.ts'
import { logUnreadableSecrets } from './flow/monitors/secrets.ts'
import { knownGateways } from './flow/notifications/gateway-health.ts'
import { watchAccountCertificates } from './flow/operations/account-certificates.ts'
import { Precedence } from './flow/queues/precedence.ts'
import type { Stop } from './helpers/background.ts'
import { setUpFirstStart } from './manage/access/first-start.ts'
import { createStartupLink } from './manage/access/sign-in-links.ts'
import type { ManageContext } from './manage/actor.ts'
import { DailyBackup } from './process/backup/daily.ts'
import type { ProbeHost } from './process/built-in/host.ts'
import { BuiltInProbe } from './process/built-in/supervisor.ts'
import { type DatabaseSource, startDatabaseSource } from './process/database-source.ts'
import { startHangWatch } from './process/hangs/watch.ts'
import { startHeartbeat } from './process/heartbeat.ts'
import { OwnHttps } from './process/https/own-https.ts'
import { GatewayReach } from './process/self-monitoring/gateway-reach.ts'
import { stopNotice } from './process/self-monitoring/stop-notice.ts'
import { startWatchdog, type Watchdog } from './process/self-monitoring/watchdog.ts'
import { serve, setupOf } from './process/serving.ts'
import { startWorkerPools } from './process/worker-pool/start.ts'
import { startWorkers } from './process/workers.ts'
import { followSettings } from './settings/follow.ts'
import { InstallationSettings } from './settings/installation-settings.ts'
import { KeyFollower } from './settings/keys/key-follower.ts'
import { openCoordinatorKeys } from './settings/keys/root-key-check.ts'
import { secretKeysFrom } from './settings/keys/secret-keys.ts'
import { findCoordinatorKeys } from './settings/keys/signing-keys.ts'
import { hasOperatorSignedIn } from './store/access/sign-in-links.ts'
import type { Database } from './store/db/database.ts'
import { problemOf } from './store/db/errors.ts'
import { openReplica } from './store/db/replica.ts'
import { adoptEarlierTests } from './store/notifications/gateway-states.ts'
import { adoptRestores } from './store/operations/restores.ts'

export type RunningCoordinator = {
  /** Finishes work in progress and closes everything. */
  stop: Stop
  /** The token of a sign-in link; null if none was made. */
  signInToken: string | null
  publicUrl: string
  /** Only with a host name. Resolves once HTTPS works, or it is known why it does not. */
  httpsOutcome?: Promise<HttpsStatus> | undefined
}

export type StartStep = 'database' | 'tables' | 'services'

export type CoordinatorOptions = {
  config: CoordinatorConfig
  runtime: Runtime
  logger: Logger
  /** Prints output meant for people: a new operator's key, and the SMS of the `console` gateway. */
  write: (text: string) => void
  /** Called when the coordinator cannot continue. */
  onFatal: (error: Error) => void
  /** Nothing else runs in this process, so a hang of it is the coordinator's. */
  ownsProcess?: boolean
  /** Told of each step of the start that may take a while. */
  onStep?: (step: StartStep) => void
  /** The output goes to a person, not to a persistent log. */
  isInteractive?: boolean
  /** For `mailscout serve`. */
  oneHost?: { probe: ProbeHost }
}

const startPauseMs = 500
/** Short, so that the watchdog can soon report why startup is slow. */
const databaseWaitMs = 10_000

export async function startCoordinator(options: CoordinatorOptions): Promise<RunningCoordinator> {
  const { config, runtime, logger } = options
  const startedMs = runtime.monotonicMs()
  let findProblem = (): Problem | null => ({ kind: 'not_started', since_ms: startedMs })
  const reach = new GatewayReach(runtime)
  const keyFollower = new KeyFollower(config, options)
  const settings = createSettings(options, reach, keyFollower.read)
  const host = hostname()
  // Several coordinators may share the folder.
  const outageFile = join(config.dataDir, `outage-${host}-${config.port}.json`)
  const watching = { runtime, logger, settings, host, outageFile }
  const watchdog = startWatchdog({ ...watching, reach }, () => findProblem())
  const stopHangWatch = options.ownsProcess
    ? startHangWatch({ ...watching, config, alerts: watchdog.alerts })
    : async () => {}
  const onFatal = (error: Error) =>
    void watchdog
      .stopWith({ kind: 'database_stopped', since_ms: runtime.monotonicMs() })
      .finally(() => options.onFatal(error))
  try {
    const starting = { ...options, onFatal, keyFollower, watchdog }
    const started = await startWhenDatabaseWorks(starting, settings, (error) => {
      findProblem = () => ({ kind: problemOf(error), since_ms: startedMs })
    })
    findProblem = started.findProblem
    const { signInToken, publicUrl, httpsOutcome } = started
    return {
      signInToken,
      publicUrl,
      httpsOutcome,
      stop: async () => void (await Promise.all([watchdog.stop(), started.stop().finally(stopHangWatch)])),
    }
  } catch (error) {
    await stopHangWatch()
    // If the port or the data folder is in use, another coordinator is most likely running.
    if (isMailscoutError(error, 'CONFLICT')) await watchdog.stop()
    else await watchdog.stopWith({ kind: 'not_started', since_ms: startedMs })
    throw error
  }
}

function createSettings(
  { config, runtime, logger, write }: CoordinatorOptions,
  reach: GatewayReach,
  secretKeys = secretKeysFrom(config, runtime),
): InstallationSettings {
  const { network, isDemo } = config
  return new InstallationSettings({
    environment: {
      sms_gateways: config.gateways === defaultGateways ? null : config.gateways,
      references: config.references.length === 0 ? null : config.references,
      smtp: config.smtp,
      operator_phone: config.operatorPhone,
      public_url: config.hasPublicUrl ? config.publicUrl : null,
      ...(config.https && { has_host_name: true }),
      heartbeat_url: config.heartbeatUrl?.href ?? null,
      return_domains: config.returnDomains.length === 0 ? null : config.returnDomains,
      rdap_enabled: config.rdap.isEnabled,
      rdap_bootstrap_url: config.rdap.bootstrapUrl,
      destination_networks: config.allowTargets,
      dns_servers: config.dnsServers,
      is_demo: isDemo,
    },
    network,
    logger,
    runtime,
    secretKeys,
    cacheFile: join(config.dataDir, 'settings-cache.json'),
    createGateways: (gateways, fingerprint) =>
      createGateways(gateways, { runtime, write, network, isDemo }, fingerprint).map((one) =>
        reach.watch(one),
      ),
  })
}

type Starting = CoordinatorOptions & { keyFollower: KeyFollower; watchdog: Watchdog }
type Started = RunningCoordinator & { findProblem: () => Problem | null }

/**
 * Waits indefinitely for the database, because a process that has exited cannot report the recovery, and a
 * slow machine would only begin again. An interrupted startup is retried, and nothing done so far is lost.
 */
async function startWhenDatabaseWorks(
  options: Starting,
  settings: InstallationSettings,
  onDatabaseError: (error: unknown) => void,
): Promise<Started> {
  const { config, runtime, logger } = options
  // A damaged key is reported at once, even if the database is down.
  findCoordinatorKeys(config.dataDir, runtime)
  options.onStep?.('database')
  const source = await startDatabaseSource(options)
  options.onStep?.('tables')
  for (;;) {
    try {
      const started = await startOnce(options, settings, source)
      return { ...started, stop: () => started.stop().finally(source.stop) }
    } catch (error) {
      const fatal = source.fatalErrorOf(error)
      if (fatal !== undefined) {
        await source.stop()
        throw fatal
      }
      onDatabaseError(error)
      logger.warn({ err: error }, 'database error during startup; trying again')
      await sleep(runtime, startPauseMs)
    }
  }
}

async function startOnce(
  options: Starting,
  settings: InstallationSettings,
  source: DatabaseSource,
): Promise<Started> {
  const { config, runtime, logger } = options
  /** Each step below adds the stop function of the part that it starts. */
  const stops: Stop[] = []
  const stop = async () => {
    for (const stopPart of stops.splice(0).reverse()) {
      await stopPart().catch((error: unknown) =>
        logger.error({ err: error }, `while stopping: ${errorMessage(error)}`),
      )
    }
  }
  try {
    const secretKeys = options.keyFollower.read
    const database = await source.open({ waitMs: databaseWaitMs })
    stops.push(() => database.close())
    if (options.isInteractive) stops.push(async () => options.write(await stopNotice(database.system)))
    const keys = await openCoordinatorKeys(database.system, config.dataDir, runtime)
    if (keys.lost) logger.error(`${lostKeyText(keys.lost)} ${keys.lost.advice}`)
    const publicUrl = () => settings.publicUrl ?? config.publicUrl
    const callbackUrls = new CallbackUrls(publicUrl, keys.callbackKey)
    const precedence = new Precedence(runtime)
    const stepLimits = new StepLimits(runtime)
    const context = { ...createContext(options, database, settings), callbackUrls, precedence, stepLimits }
    stops.push(await followSettings(settings, context))
    await adoptEarlierTests(database.system, knownGateways(settings.gateways))
    await adoptRestores(database.system)
    stops.push(await startHeartbeat(context, config.isDemo ? undefined : options.watchdog))
    const managing = { ...context, keys, secretKeys, settings }
    const signInToken = await setUpOneHost(managing, options)
    await ensureBasics(context, options)
    await logUnreadableSecrets(context, secretKeys)
    stops.push(options.keyFollower.follow())
    const builtIn = options.oneHost && new BuiltInProbe(options.oneHost.probe, managing)
    const backups = new DailyBackup({ ...config, environment: config.workers.environment }, context)
    const replica = config.databaseReadUrl === null ? undefined : openReplica(config.databaseReadUrl, context)
    if (replica) stops.push(replica.close)
    const certificates = watchAccountCertificates(settings, runtime)
    stops.push(certificates.stop)
    const https = config.https ? new OwnHttps(config.https, config, context) : undefined
    const setup = setupOf(config, {
      publicUrl,
      settings,
      builtIn,
      backups,
      replica,
      keys,
      certificates,
      https,
    })
    const parts = { ...managing, replica, setup }
    options.onStep?.('services')
    const pools = startWorkerPools(parts, config)
    const sharing = { ...parts, heavyWork: pools.shared }
    const workers = await startWorkers({
      ...sharing,
      alertWork: pools.forAlerts,
      retentionDays: config.retentionDays,
      silenceMarginMs: config.silenceMarginMs,
      lossWaitMs: config.lossWaitMs,
      deadHost: { delayMs: config.deadHostDelayMs, canAlert: options.watchdog.canAlert },
    })
    // The pools stop first, so that nothing waits for a long task.
    stops.push(workers.stop, pools.stop)
    // Before the API answers, so that it knows who makes the backups.
    stops.push(await backups.start())
    await serve({ ...sharing, dueRows: workers.dueRows }, config, stops, https)
    if (builtIn) stops.push(builtIn.start())
    const findProblem = (): Problem | null => {
      const kind = database.problem()
      return kind === null ? workers.findProblem() : { kind, since_ms: runtime.monotonicMs() }
    }
    return { stop, findProblem, signInToken, publicUrl: publicUrl(), httpsOutcome: https?.outcome }
  } catch (error) {
    await stop()
    throw error
  }
}

export async function openCoordinatorDatabase(options: CoordinatorOptions, stops: Stop[]): Promise<Database> {
  const source = await startDatabaseSource(options)
  stops.push(source.stop)
  const database = await source.open()
  stops.push(() => database.close())
  return database
}

/** For a command that changes what the flows work on. */
export async function openCommandContext(
  options: CoordinatorOptions,
  stops: Stop[],
): Promise<DatabaseContext> {
  const database = await openCoordinatorDatabase(options, stops)
  const settings = createSettings(options, new GatewayReach(options.runtime))
  await settings.load(database.system)
  return createContext(options, database, settings)
}

const createContext = (
  { config, runtime, logger }: CoordinatorOptions,
  database: Database,
  settings: InstallationSettings,
): DatabaseContext => ({
  database,
  runtime,
  logger,
  coordinatorId: uuidv7(runtime),
  settings,
  operatorWaitMs: config.operatorWaitMs,
  publicUrl: config.publicUrl,
})

/** Creates the operator's key and the service levels on the first start. */
async function ensureBasics(context: DatabaseContext, { config, write }: CoordinatorOptions): Promise<void> {
  const { created } = await ensureOperatorKey(context, config.operatorKey ?? undefined)
  if (created !== undefined) write(`\n  The operator's key, shown only this once:\n\n    ${created}\n\n`)
  await ensureServiceLevels(context)
}

/**
 * Returns the token of a sign-in link, whose key replaces a printed operator's key. After the first sign-in,
 * no link is written to a log, because access to the log must not grant operator access.
 */
async function setUpOneHost(context: ManageContext, options: CoordinatorOptions): Promise<string | null> {
  if (options.oneHost === undefined) return null
  return await context.database.system.begin(async (sql) => {
    await setUpFirstStart({ ...context, sql })
    const isWanted = options.isInteractive || !(await hasOperatorSignedIn(sql))
    return isWanted ? await createStartupLink(sql, context.runtime) : null
  })
}
