/**
 * Everything between the probe and its coordinators, put together: orders and jobs come in, records go out.
 *
 *   link ─► frames ─► orders, jobs, secrets, discoveries          spool ─► reporter ─► link
 */

import type { Proxies } from '../../common/http/proxies.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Job } from '../../common/wire/assignment.ts'
import type { Capabilities } from '../../common/wire/capabilities.ts'
import type { MessageSample } from '../../common/wire/deliverability.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { knowsMembersOf02 } from '../../common/wire/knows.ts'
import type { Health, Progress } from '../../common/wire/results.ts'
import type { Store } from '../store.ts'
import { AccessTokens } from './access-tokens.ts'
import { AssignmentBook, type AssignmentSet } from './assignments.ts'
import { withDetailFor } from './batch.ts'
import { createCoordinatorKeys } from './coordinator-keys.ts'
import { type Discover, Discoveries } from './discoveries.ts'
import { type CheckDomain, createDomainChecks } from './domain-checks.ts'
import { createFrameHandler } from './handle-frames.ts'
import type { Identity } from './identity.ts'
import { createJobs } from './jobs.ts'
import { Link } from './link.ts'
import { Reporter } from './report-results.ts'
import { Secrets } from './secrets.ts'
import { createSpool, type Spool } from './spool.ts'

/** What the rest of the probe brings. */
type Parts = {
  health: () => Health
  /** Called once a job, after it has been recorded; it must start before `startBeforeMs` (UTC). */
  onJob: (job: Job, startBeforeMs: number) => void
  discover: Discover
  checkDomain: CheckDomain
}

export type Coordination = {
  readonly spool: Spool
  readonly orders: AssignmentSet
  /**
   * The password or access token of a login, for which it waits so long. Rejects with a reason for people.
   */
  passwordOf(secret: string, waitMs: number): Promise<string>
  /** Lost if no coordinator listens. */
  reportProgress(jobId: string, progress: Progress): void
  /** Whether a coordinator that knows the deliverability checks is connected. */
  takesSamples(): boolean
  /** Lost if none is. */
  reportSample(sample: MessageSample): Promise<void>
  /** Dials. */
  start(parts: Parts): void
  /** Records were put into the spool. */
  wake(isRoutine?: boolean): void
  isConnected(): boolean
  /** Why no coordinator will talk to us until somebody fixes it here; undefined if nothing is known. */
  trouble(): string | undefined
  assignmentsVersion(): number
  counts(): ReturnType<Reporter['counts']>
  /** Resolves when the coordinator has acknowledged everything, or cannot be reached. */
  drained(): Promise<void>
  stop(): void
}

export type CoordinationOptions = {
  runtime: Runtime
  coordinators: readonly string[]
  proxies: Proxies
  identity: Identity
  store: Store
  version: string
  logger: Logger
}

/** The orders on disk are in force when this resolves. */
export async function createCoordination(options: CoordinationOptions): Promise<Coordination> {
  const { runtime, coordinators, proxies, identity, store, version, logger } = options
  const spool = createSpool({ store, logger })
  const keys = createCoordinatorKeys({ store, root: identity.root, logger })
  await keys.load(runtime.wallMs())
  const orders = new AssignmentBook({ runtime, store, identity, keys, logger })
  await orders.load()
  const jobs = createJobs({ runtime, store, identity, keys })
  let parts: Parts | undefined
  const started = (): Parts => {
    if (parts === undefined) throw new Error('The link opened before start()')
    return parts
  }

  const reporter = new Reporter({
    runtime,
    spool,
    identity,
    health: () => started().health(),
    send: (frame) => link.send(frame),
    restart: (why) => link.restart(why),
    logger,
  })
  const secrets = new Secrets({
    runtime,
    identity,
    keys,
    orders,
    send: (request) => link.send(request),
    logger,
  })
  const tokens = new AccessTokens({ runtime, identity, keys, send: (request) => link.send(request) })
  const discoveries = new Discoveries({
    runtime,
    identity,
    keys,
    discover: (request, signal) => started().discover(request, signal),
    // By the time a discovery ends, the session may be one with an older coordinator.
    send: (report) => shared.includes('discovery') && link.send(report),
    logger,
  })
  const takesSamples = () => link.isOpen() && shared.includes('deliverability')
  const domainChecks = createDomainChecks({
    runtime,
    identity,
    keys,
    checkDomain: (request) => started().checkDomain(request),
    send: (answer) => takesSamples() && link.send(answer),
    logger,
  })
  const frame = createFrameHandler({
    runtime,
    identity,
    orders,
    jobs,
    reporter,
    secrets,
    tokens,
    discoveries,
    domainChecks,
    onJob: (job, startBeforeMs) => started().onJob(job, startBeforeMs),
    send: (answer) => link.send(answer),
    logger,
  })
  let acceptsProgress = false
  let shared: Capabilities = []
  const closed = (): void => {
    acceptsProgress = false
    reporter.closed()
    orders.abandon()
    secrets.closed()
    tokens.closed()
  }
  const opened = (coordinatorVersion: string | undefined, capabilities: Capabilities): void => {
    acceptsProgress = knowsMembersOf02(coordinatorVersion)
    shared = capabilities
    reporter.opened(coordinatorVersion, capabilities)
    secrets.opened(coordinatorVersion)
    tokens.opened(capabilities.includes('connect_options'))
  }
  const handlers = { opened, closed, frame }
  const link = new Link({ runtime, coordinators, proxies, identity, keys, version, logger, handlers })

  return {
    spool,
    orders,
    passwordOf: (secret, waitMs) =>
      // A token may have to come from the provider first.
      secrets.isOAuth(secret) ? tokens.tokenOf(secret, 2 * waitMs) : secrets.passwordOf(secret, waitMs),
    reportProgress(job_id, given) {
      const progress = withDetailFor(shared, given)
      if (acceptsProgress) link.send({ v: wireVersion, type: 'job_progress', job_id, progress })
    },
    takesSamples,
    reportSample: domainChecks.reportSample,
    start(given) {
      parts = given
      link.start()
    },
    wake: (isRoutine) => reporter.wake(isRoutine),
    isConnected: () => link.isOpen(),
    trouble: () => link.trouble(),
    assignmentsVersion: () => orders.version(),
    counts: () => reporter.counts(),
    drained: () => reporter.drained(),
    stop() {
      link.stop()
      orders.stop()
      discoveries.stop()
    },
  }
}
