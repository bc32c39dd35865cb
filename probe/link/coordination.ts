/**
 * Wires up all communication with the coordinators: assignments and jobs come in, records go out.
 *
 *   link ─► frames ─► assignments, jobs, secrets, requests             spool ─► reporter ─► link
 */

import type { Proxies } from '../../common/http/proxies.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Job } from '../../common/wire/assignment.ts'
import type { MessageSample } from '../../common/wire/deliverability.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import type { Health, Progress } from '../../common/wire/results.ts'
import { seal } from '../../common/wire/seal.ts'
import type { SecretOf } from '../mail/central.ts'
import { createStorageCheck, type StorageCheck } from '../storage-check.ts'
import type { Store } from '../store.ts'
import { AccessTokens } from './access-tokens.ts'
import { AddressFollower } from './addresses/follower.ts'
import { type AddressConfig, admitFor } from './addresses/policy.ts'
import { AssignmentBook, type AssignmentSet } from './assignments.ts'
import { createCoordinatorKeys } from './coordinator-keys.ts'
import type { LinkState } from './ends.ts'
import { createFrameHandler } from './handle-frames.ts'
import type { Identity } from './identity.ts'
import { JobIntake } from './job-intake.ts'
import { createJobs } from './jobs.ts'
import { Link } from './link.ts'
import { toCoordinator } from './parties.ts'
import { createRequestRunners, type RequestHandlers } from './requests.ts'
import { Secrets } from './secrets.ts'
import { Reporter } from './send-results.ts'
import { createSpool, type Spool } from './spool.ts'

type Parts = RequestHandlers & {
  health: () => Health
  /** Called once per job, after it has been recorded. The job must start before `startBeforeMs` (UTC). */
  onJob: (job: Job, startBeforeMs: number) => void
}

export type Coordination = {
  readonly spool: Spool
  readonly assignments: AssignmentSet
  /** Waits for a login's password or access token. Rejects with a human-readable reason. */
  passwordOf(secret: string, waitMs: number): Promise<string>
  mailSecretOf: SecretOf
  reportHealth(): void
  /** The report is dropped if no coordinator is connected. */
  reportProgress(jobId: string, progress: Progress): void
  /** The sample is dropped if no coordinator is connected. */
  reportSample(sample: MessageSample): Promise<void>
  start(parts: Parts): void
  /** Call after adding records to the spool. */
  wake(isRoutine?: boolean): void
  isConnected(): boolean
  /** A local problem that prevents any session until the operator fixes it, if one is known. */
  trouble(): string | undefined
  linkState(): LinkState
  storageProblem: StorageCheck
  assignmentsVersion(): number
  counts(): ReturnType<Reporter['counts']>
  /** Call before the tests are stopped, or a job would be acknowledged and never run. */
  stopTakingJobs(): Promise<void>
  /** Resolves when the coordinator has acknowledged everything, or cannot be reached. */
  drained(): Promise<void>
  /** The store may be closed once this has resolved. */
  stop(): Promise<void>
}

export type CoordinationOptions = {
  runtime: Runtime
  config: AddressConfig
  proxies: Proxies
  identity: Identity
  store: Store
  version: string
  logger: Logger
}

/** The stored assignments are loaded by the time this resolves. */
export async function createCoordination(options: CoordinationOptions): Promise<Coordination> {
  const { runtime, config, proxies, identity, store, version, logger } = options
  const spool = createSpool({ store, logger })
  const keys = createCoordinatorKeys({ store, root: identity.root, logger })
  await keys.load(runtime.wallMs())
  const assignments = new AssignmentBook({ runtime, store, identity, keys, logger })
  await assignments.load()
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
    health() {
      const address = follower.state()
      return { ...started().health(), ...(address && { address }) }
    },
    send: (frame) => link.send(frame),
    restart: (why) => link.restart(why),
    logger,
  })
  const secrets = new Secrets({
    runtime,
    identity,
    keys,
    assignments,
    send: (request) => link.send(request),
    logger,
  })
  const tokens = new AccessTokens({ runtime, identity, keys, send: (request) => link.send(request) })
  const requests = createRequestRunners(
    { runtime, identity, keys, send: (answer) => link.send(answer), logger },
    started,
  )
  const passwordOf: Coordination['passwordOf'] = (secret, waitMs) =>
    // Wait longer for a token, which may have to be fetched from the provider first.
    secrets.isOAuth(secret) ? tokens.tokenOf(secret, 2 * waitMs) : secrets.passwordOf(secret, waitMs)
  const intake = new JobIntake({
    runtime,
    jobs,
    secrets,
    passwordOf,
    onJob: (job, startBeforeMs) => started().onJob(job, startBeforeMs),
    send: (answer) => link.send(answer),
  })
  const frame = createFrameHandler({
    runtime,
    identity,
    assignments,
    jobs: intake,
    reporter,
    secrets,
    tokens,
    requests,
    send: (answer) => link.send(answer),
    logger,
  })
  const closed = (): void => {
    reporter.closed()
    assignments.abandon()
    secrets.closed()
    tokens.closed()
    follower.review()
  }
  const opened = (): void => {
    follower.review()
    reporter.opened()
    secrets.opened()
    tokens.opened()
  }
  const storageProblem = createStorageCheck(store, runtime)
  const handlers = { opened, closed, frame, canStore: () => storageProblem() === undefined }
  const dialing = { runtime, proxies, identity, version, logger, admit: admitFor(config) }
  const follower: AddressFollower = new AddressFollower({
    ...dialing,
    config,
    link: () => link,
    reportHealth: () => reporter.reportHealth(),
  })
  const link: Link = new Link({ ...dialing, addresses: follower.links(), keys, handlers })
  assignments.onChange(() => {
    const { address = null, validUntilMs } = assignments.current()
    // An announcement outlasts its manifest, because the probe may need it to get the next.
    if (validUntilMs > runtime.wallMs()) follower.announce(address)
  })

  return {
    spool,
    assignments,
    passwordOf,
    mailSecretOf: ({ id, account }, waitMs) =>
      account?.uses_oauth ? tokens.tokenOnceConnected(id, waitMs) : secrets.handOver(id, waitMs),
    reportHealth: () => reporter.reportHealth(),
    reportProgress: (job_id, progress) =>
      link.send({ v: wireVersion, type: 'job_progress', job_id, progress }),
    async reportSample(body) {
      const sample = await seal('message_sample', body, toCoordinator(identity, runtime.wallMs()))
      link.send({ v: wireVersion, type: 'sample', sample })
    },
    start(given) {
      parts = given
      link.start()
      follower.review()
    },
    wake: (isRoutine) => reporter.wake(isRoutine),
    isConnected: () => link.isOpen(),
    trouble: () => link.trouble(),
    linkState: () => link.state(),
    storageProblem,
    assignmentsVersion: () => assignments.version(),
    counts: () => reporter.counts(),
    stopTakingJobs: () => intake.close(),
    drained: () => reporter.drained(),
    async stop() {
      follower.stop()
      await link.stop()
      assignments.stop()
      for (const runner of Object.values(requests)) runner.stop()
    },
  }
}
