import { setImmediate } from 'node:timers/promises'
import { errorMessage } from '../../common/errors.ts'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import { jobStartMsMax, manifestValidMs } from '../../common/limits.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { sha256 } from '../../common/wire/keys.ts'
import { seal } from '../../common/wire/seal.ts'
import type { Spots } from '../store/db/announce.ts'
import { versionManifest } from '../store/fleet/assignment-buckets.ts'
import {
  type JobToSend,
  markJobsSent,
  markJobTaken,
  readJobsByCustomer,
  readJobsToSend,
  testsNowAtOnce,
} from '../store/fleet/probe-link.ts'
import { chunksOn, currentBuckets, hashesOn, planFor } from './assignment-chunks.ts'
import type { HubContext, Session } from './context.ts'

/** A session's manifests are built in order, because each reuses the previous buckets. */
const manifests = new KeyedLimiter<Session>({ runningPerKeyMax: 1 })

/**
 * Sends the manifest: a new version if the assignments have changed, otherwise the same version with a later
 * expiry. With `changed`, only those spots are checked, and nothing is sent unless the version is new.
 */
export function sendManifest(context: HubContext, session: Session, changed?: Spots): Promise<void> {
  return manifests.run(session, () => makeManifest(context, session, changed))
}

async function makeManifest(
  context: HubContext,
  session: Session,
  changed: Spots | undefined,
): Promise<void> {
  const { keys, runtime, settings, database } = context
  const buckets = await currentBuckets(context, session, changed ?? 'all')
  const references = [...settings.references]
  const page_hashes = hashesOn(buckets)
  const hash = sha256(JSON.stringify([page_hashes, references]))
  const version = await versionManifest(database.system, session.probe.id, hash)
  session.buckets = buckets
  if (changed !== undefined && version === session.manifestVersion) return
  session.manifestVersion = version
  const nowMs = runtime.wallMs()
  const manifest = await seal(
    'manifest',
    { version, valid_until: nowMs + manifestValidMs, page_hashes, references },
    {
      key: keys.signing,
      issuer: keys.installation,
      audience: session.probe.id,
      issuedAtMs: nowMs,
      expiresAtMs: nowMs + manifestValidMs,
    },
  )
  session.socket.sendFrame({ v: wireVersion, type: 'manifest', manifest })
}

export async function sendChunks(session: Session, hashes: string[]): Promise<void> {
  for (const chunk of chunksOn(session.buckets, hashes)) {
    session.socket.sendFrame({ v: wireVersion, type: 'page', ...chunk })
    // Yield to the event loop, because there may be thousands of chunks.
    await setImmediate()
  }
}

/** Sends the jobs that wait for this probe, each once per session. */
export async function sendJobs(context: HubContext, session: Session): Promise<void> {
  const { keys, database } = context
  const waiting = await readWaitingJobs(context, session)
  session.takenUntilMore = waiting.length < testsNowAtOnce ? Number.POSITIVE_INFINITY : testsNowAtOnce / 2
  sendAtNextTurn(context, session, waiting)
  const jobs = waiting.filter((job) => job.wait_ms === 0 && !session.jobsSent?.has(job.id))
  if (jobs.length === 0) return
  session.jobsSent ??= new Map()
  // Record them before the first await, or a concurrent call could send them again.
  for (const { id, expires_at } of jobs) session.jobsSent.set(id, expires_at)
  const newestMs = Math.max(...jobs.map(({ created_at }) => created_at))
  for (const [id, expiresMs] of session.jobsSent) {
    if (expiresMs >= newestMs) break
    session.jobsSent.delete(id)
  }
  for (const { id, customer_id, cause, plan, retry_login, created_at, expires_at } of jobs) {
    const retry = retry_login && session.capabilities.includes('login_backoff')
    const owner = session.capabilities.includes('fair_share') ? { customer_id } : {}
    const job = await seal(
      'job',
      { id, cause, plan: planFor(session, plan), ...owner, ...(retry ? { retry_login: true } : {}) },
      {
        key: keys.signing,
        issuer: keys.installation,
        audience: session.probe.id,
        issuedAtMs: created_at,
        expiresAtMs: expires_at,
        id,
      },
    )
    session.socket.sendFrame({ v: wireVersion, type: 'job', job })
  }
  await markJobsSent(
    database.system,
    jobs.map((job) => job.id),
  )
}

/** Querying by customer reads the whole backlog, so it runs once per this multiple of its own duration. */
const fairReadRestFactor = 20

/** Reads the oldest jobs. Jobs expire, so during a backlog each customer's first jobs are added as well. */
async function readWaitingJobs({ database, runtime }: HubContext, session: Session): Promise<JobToSend[]> {
  const oldest = await readJobsToSend(database.system, session.probe.id)
  const startedMs = runtime.monotonicMs()
  if (oldest.length < testsNowAtOnce || startedMs < (session.nextFairReadMs ?? startedMs)) return oldest
  // Provisional value until the duration is known, so that concurrent calls do not start the same query.
  session.nextFairReadMs = startedMs + jobStartMsMax / fairReadRestFactor
  const firsts = await readJobsByCustomer(database.system, session.probe.id)
  session.nextFairReadMs = startedMs + fairReadRestFactor * (runtime.monotonicMs() - startedMs)
  return [...new Map([...oldest, ...firsts].map((job) => [job.id, job])).values()]
}

/** Jobs that become due this close together are read by one query. */
const coalesceMs = 100

/** Sets a timer for the next delayed job. If the session ends first, the next session sends the job. */
function sendAtNextTurn(context: HubContext, session: Session, waiting: readonly JobToSend[]): void {
  const waits = waiting.flatMap(({ wait_ms }) => (wait_ms > 0 ? wait_ms : []))
  if (waits.length === 0) return
  session.cancelNextTurn?.()
  session.cancelNextTurn = context.runtime.setTimer(Math.min(...waits) + coalesceMs, () => {
    sendJobs(context, session).catch((error: unknown) =>
      context.logger.error({ err: error }, `probe link: ${errorMessage(error)}`),
    )
  })
}

export async function noteJobTaken(context: HubContext, session: Session, jobId: string): Promise<void> {
  await markJobTaken(context.database.system, session.probe.id, jobId)
  if (--session.takenUntilMore === 0) await sendJobs(context, session)
}
