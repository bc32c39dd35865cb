/**
 * Starts the parts of the probe in this order:
 *
 *   settings ─► lock ─► store ─► identity (or enrollment) ─► stored assignments ─► inbox ─► tester ─► link
 *
 * To lose nothing on shutdown, it stops the inbox, then the tests, and then sends the last results.
 */

import { constants, existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { requireAccess } from '../common/data-files.ts'
import { errorMessage, MailscoutError } from '../common/errors.ts'
import { tryLock } from '../common/folder-lock.ts'
import type { Logger } from '../common/log.ts'
import { type Runtime, sleep } from '../common/runtime.ts'
import type { Health } from '../common/wire/results.ts'
import type { ProbeConfig } from './config.ts'
import { Deliverability } from './deliverability/deliverability.ts'
import { runDiscovery } from './discovery/discoverer.ts'
import { SharedListener } from './inbox/shared-listener.ts'
import { type Coordination, createCoordination } from './link/coordination.ts'
import { identify } from './link/identify.ts'
import { serveLocalStatus } from './local-status.ts'
import { ProbeMail } from './mail/probe-mail.ts'
import { createNetworkReport } from './network-report.ts'
import { createTester, type Tester } from './schedule/tester.ts'
import { readStatus } from './status.ts'
import { openStore, setAsideDamagedStore, warnOfMissingStore } from './store.ts'
import { Traffic } from './traffic.ts'
import { version } from './version.ts'

/** How long shutdown waits for the last results to be sent, once the tests have ended. */
const drainMsMax = 3000

export type ProbeOptions = {
  config: ProbeConfig
  runtime: Runtime
  logger: Logger
  signal: AbortSignal
}

export type RunningProbe = {
  /** Stops within 10 s. Results that could not be sent wait in the spool. */
  stop(): Promise<void>
}

/**
 * Resolves once the probe is testing and receiving mail, possibly before it has connected to a coordinator.
 * Throws a coded error for anything the operator must fix.
 */
export async function startProbe(options: ProbeOptions): Promise<RunningProbe> {
  const { dataDir } = options.config
  // The installer enrolls a probe without running it, so an identity alone does not show that.
  const hasRun = ['probe.lock', 'identity.json'].every((name) => existsSync(join(dataDir, name)))
  const unlock = lockFolder(dataDir)
  try {
    if (hasRun) warnOfMissingStore(join(dataDir, 'probe.sqlite'), options.logger)
    const running = await startParts(options)
    return { stop: () => running.stop().finally(unlock) }
  } catch (error) {
    unlock()
    throw error
  }
}

function lockFolder(dataDir: string): () => void {
  requireAccess(dataDir, ['.', 'probe.lock', 'probe.sqlite', 'probe.sqlite-wal'], constants.W_OK)
  requireAccess(dataDir, ['identity.json', 'keys/probe.pem'], constants.R_OK)
  try {
    mkdirSync(dataDir, { recursive: true, mode: 0o700 })
    const unlock = tryLock(join(dataDir, 'probe.lock'))
    if (unlock !== null) return unlock
  } catch (cause) {
    throw new MailscoutError('STORE_UNREADABLE', `${dataDir} cannot be used (${errorMessage(cause)})`, {
      cause,
    })
  }
  throw new MailscoutError('CONFLICT', `Another probe uses ${dataDir}: stop it, or set another DATA_DIR`)
}

async function startParts(options: ProbeOptions): Promise<RunningProbe> {
  const { config, runtime, logger } = options
  const storePath = join(config.dataDir, 'probe.sqlite')
  setAsideDamagedStore(storePath, logger)
  const store = openStore(storePath)
  const identity = await identify(options)
  const coordination = await createCoordination({
    runtime,
    config,
    proxies: config.proxies,
    identity,
    store,
    version,
    logger,
  })
  const { spool, assignments, passwordOf, reportProgress, isConnected, reportSample } = coordination
  const { dnsServers, allowTargets, proxyVariables } = config
  const deliverability: Deliverability = new Deliverability({
    runtime,
    settings: { dnsServers, allowTargets, proxyVariables },
    sender: () => identity.returnAddress,
    heloName: () => mail.heloName(),
    port25Blocked: () => tester.abilities().port_25 === 'blocked',
    isConnected,
    reportSample,
    logger,
  })
  const tester: Tester = createTester({
    runtime,
    config,
    identity,
    store,
    spool,
    assignments,
    passwordOf,
    reportProgress,
    sign: (message) => mail.sign(message),
    heloName: () => mail.heloName(),
    lacksReturnDomain: () => mail.isReturnDomainGone(traffic.lastMailAgoMs()),
    searchInbox: () => mail.search(),
    onReply: (order, reply) => deliverability.noteReply(order, reply),
    logger,
  })
  const traffic = new Traffic(store, runtime)
  const mailParts = {
    ...options,
    store,
    identity,
    assignments,
    tester,
    listener: new SharedListener(options),
    secretOf: coordination.mailSecretOf,
    reportHealth: coordination.reportHealth,
    onMail: traffic.watching(tester.receive),
  }
  const mail = new ProbeMail(mailParts)

  await mail.start()
  tester.onRecord((isRoutine) => coordination.wake(isRoutine))
  tester.start()
  const network = createNetworkReport(config, runtime)
  coordination.start({
    health: () => ({
      ...healthOf(tester, mail, coordination),
      network: network(),
      traffic: traffic.report(tester.port25AnsweredMs()),
    }),
    onJob: (job, startBeforeMs) => tester.startJob(job, startBeforeMs),
    discover: (request, signal) =>
      runDiscovery(request, signal, {
        runtime,
        config: mail.config,
        sender: identity.returnAddress,
        heloName: mail.heloName(),
        notePort25: tester.notePort25,
      }),
    checkDomain: (request) => deliverability.checkDomain(request),
    requests: {
      reach: async (request, signal) =>
        (await import('./doctor/reach.ts')).reachInbox(request, signal, { config, runtime }),
      async doctor(request, signal) {
        const { examineForCoordinator } = await import('./doctor/remote.ts')
        return await examineForCoordinator(request, signal, { config: mail.config, runtime, store, tester })
      },
      async mail_trial(setting, signal) {
        const { tryCentralMail } = await import('./mail/trial/requested.ts')
        return await tryCentralMail(setting, signal, mailParts)
      },
    },
  })
  const parts = { identity, coordination, tester, inbox: mail, deliverability, runtime }
  const status =
    config.status &&
    (await (await import('./status-server.ts')).startStatusServer(config.status, () => readStatus(parts)))
  const closeLocalStatus = serveLocalStatus(
    config.dataDir,
    () => readStatus(parts).reasons,
    coordination.linkState,
  )
  const { probeId, returnAddress } = identity
  logger.info(
    { probe: probeId, return_address: returnAddress, inbox: mail.state().detail, status: status?.address },
    'probe ready',
  )

  return {
    async stop() {
      logger.info('the probe is stopping')
      deliverability.stop()
      await coordination.stopTakingJobs()
      await mail.stop()
      await tester.stop()
      await Promise.race([coordination.drained(), sleep(runtime, drainMsMax)])
      const unsent = spool.depth()
      await coordination.stop()
      closeLocalStatus()
      await status?.close()
      store.close()
      logger.info({ untold: unsent }, 'the probe has stopped')
    },
  }
}

function healthOf(tester: Tester, mail: ProbeMail, coordination: Coordination): Health {
  const { ok, source, detail } = mail.state()
  const storage_problem = coordination.storageProblem()
  return {
    version,
    inbox_ok: ok,
    inbox_detail: detail.slice(0, 200),
    inbox_source: source,
    spool_depth: coordination.spool.depth(),
    ...mail.health(),
    ...tester.health(),
    abilities: tester.abilities(),
    ...(storage_problem && { storage_problem }),
  }
}
