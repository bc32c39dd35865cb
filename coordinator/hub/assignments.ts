/** The orders that a connected probe is sent: its manifest and pages, and its jobs. */

import { setImmediate } from 'node:timers/promises'
import { errorMessage } from '../../common/errors.ts'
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
import { inTurn } from './in-turn.ts'

/**
 * Sends the manifest: a new version if the orders have changed, else the old one with a later end. With
 * `changed`, only those spots are looked at, and only a new version is sent.
 */
export function sendManifest(context: HubContext, session: Session, changed?: Spots): Promise<void> {
  // Each starts from the shelves of the one before.
  return inTurn(session, () => makeManifest(context, session, changed))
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
  session.shelves = buckets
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
  for (const chunk of chunksOn(session.shelves, hashes)) {
    session.socket.sendFrame({ v: wireVersion, type: 'page', ...chunk })
    // There may be thousands, and others are waiting.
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
  // Before the first await: otherwise a second call could send them again.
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

/** The look-up by customer reads the whole backlog, so it rests this many times as long as it took. */
const fairReadRestFactor = 20

/** The oldest jobs. Jobs expire, so in a backlog each customer's first ones are sent along with them. */
async function readWaitingJobs({ database, runtime }: HubContext, session: Session): Promise<JobToSend[]> {
  const oldest = await readJobsToSend(database.system, session.probe.id)
  const startedMs = runtime.monotonicMs()
  if (oldest.length < testsNowAtOnce || startedMs < (session.nextFairReadMs ?? startedMs)) return oldest
  // Until the duration is known, so that calls in the meantime do not start the same look-up.
  session.nextFairReadMs = startedMs + jobStartMsMax / fairReadRestFactor
  const firsts = await readJobsByCustomer(database.system, session.probe.id)
  session.nextFairReadMs = startedMs + fairReadRestFactor * (runtime.monotonicMs() - startedMs)
  return [...new Map([...oldest, ...firsts].map((job) => [job.id, job])).values()]
}

/** Turns that are this close together are served by one query. */
const turnGatherMs = 100

/** The job itself is a row: if this timer is lost with its session, the next session sends it. */
function sendAtNextTurn(context: HubContext, session: Session, waiting: readonly JobToSend[]): void {
  const waits = waiting.flatMap(({ wait_ms }) => (wait_ms > 0 ? wait_ms : []))
  if (waits.length === 0) return
  session.cancelNextTurn?.()
  session.cancelNextTurn = context.runtime.setTimer(Math.min(...waits) + turnGatherMs, () => {
    sendJobs(context, session).catch((error: unknown) =>
      context.logger.error({ err: error }, `probe link: ${errorMessage(error)}`),
    )
  })
}

export async function noteJobTaken(context: HubContext, session: Session, jobId: string): Promise<void> {
  await markJobTaken(context.database.system, session.probe.id, jobId)
  if (--session.takenUntilMore === 0) await sendJobs(context, session)
}
