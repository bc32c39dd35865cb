/** Sends a probe its jobs: confirmations at once, and first tests at a pace that it can follow. */
import { errorMessage } from '../../common/errors.ts'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { seal } from '../../common/wire/seal.ts'
import {
  type JobToSend,
  markJobsTaken,
  readJobsByCustomer,
  readJobsToSend,
  testsNowAtOnce,
} from '../store/fleet/probe-link.ts'
import type { HubContext, Session } from './context.ts'

/** A session's jobs are read one query at a time, because in a burst every commit announces some. */
const jobRuns = new KeyedLimiter<Session>({ runningPerKeyMax: 1 })

/** Stores which jobs the probe has taken, and sends more if they are wanted. Calls that wait share a run. */
function updateJobs(context: HubContext, session: Session): Promise<void> {
  session.nextJobRun ??= jobRuns.run(session, async () => {
    session.nextJobRun = undefined
    const taken = session.jobsTaken?.splice(0) ?? []
    await markJobsTaken(context.database.system, session.probe.id, taken)
    for (const id of taken) session.jobsSent?.delete(id)
    if (session.takenUntilMore <= 0) await sendWaitingJobs(context, session)
  })
  return session.nextJobRun
}

/** Sends the jobs that wait for this probe, each once per session. */
export function sendJobs(context: HubContext, session: Session): Promise<void> {
  session.takenUntilMore = 0
  return updateJobs(context, session)
}

export function noteJobTaken(context: HubContext, session: Session, jobId: string): Promise<void> {
  session.jobsTaken ??= []
  session.jobsTaken.push(jobId)
  session.takenUntilMore -= 1
  return updateJobs(context, session)
}

async function sendWaitingJobs(context: HubContext, session: Session): Promise<void> {
  const { keys } = context
  // Before the query, so that a call during it is not lost.
  session.takenUntilMore = testsNowAtOnce / 2
  const nowMs = context.runtime.monotonicMs()
  const pace = currentPace(session, nowMs)
  const waiting = await readWaitingJobs(context, session, pace)
  const unsent = waiting.filter((job) => !session.jobsSent?.has(job.id))
  const ready = paced(unsent, pace, nowMs)
  sendAtNextTurn(context, session, ready)
  const jobs = ready.filter((job) => job.wait_ms === 0)
  if (jobs.length === 0) return
  session.jobsSent ??= new Map()
  for (const { id, expires_at } of jobs) session.jobsSent.set(id, expires_at)
  const newestMs = Math.max(...jobs.map(({ created_at }) => created_at))
  for (const [id, expiresMs] of session.jobsSent) {
    if (expiresMs >= newestMs) break
    session.jobsSent.delete(id)
  }
  for (const { id, customer_id, cause, plan, retry_login, created_at, expires_at } of jobs) {
    const job = await seal(
      'job',
      { id, cause, plan, customer_id, ...(retry_login && { retry_login }) },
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
}

const isUrgent = ({ cause }: JobToSend): boolean => cause !== 'test_now'

const paceMs = 1000

type Pace = NonNullable<Session['pace']>

function currentPace(session: Session, nowMs: number): Pace {
  if (session.pace === undefined || nowMs >= session.pace.untilMs)
    session.pace = { untilMs: nowMs + paceMs, left: testsNowAtOnce }
  return session.pace
}

/** Makes the first tests beyond `testsNowAtOnce` in a second wait for the next. */
const paced = (jobs: readonly JobToSend[], pace: Pace, nowMs: number): JobToSend[] =>
  jobs.map((job) =>
    isUrgent(job) || job.wait_ms > 0 || pace.left-- > 0 ? job : { ...job, wait_ms: pace.untilMs - nowMs },
  )

/** Querying by customer reads the whole backlog, so it runs once per this multiple of its own duration. */
const fairReadRestFactor = 20

/** Reads the oldest unsent jobs. Jobs expire, so a backlog also adds each customer's first ones. */
async function readWaitingJobs(
  { database, runtime }: HubContext,
  session: Session,
  pace: Pace,
): Promise<JobToSend[]> {
  const sentIds = [...(session.jobsSent?.keys() ?? [])]
  const oldest = await readJobsToSend(database.system, session.probe.id, sentIds)
  const startedMs = runtime.monotonicMs()
  const sendable = pace.left > 0 ? oldest : oldest.filter(isUrgent)
  const isBacklog = sendable.length + sentIds.length >= testsNowAtOnce
  if (!isBacklog || startedMs < (session.nextFairReadMs ?? startedMs)) return oldest
  const firsts = await readJobsByCustomer(database.system, session.probe.id)
  session.nextFairReadMs = startedMs + fairReadRestFactor * (runtime.monotonicMs() - startedMs)
  return [...new Map([...oldest.filter(isUrgent), ...firsts, ...oldest].map((job) => [job.id, job])).values()]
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
