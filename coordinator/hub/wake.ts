/** Sends a probe its new assignments and jobs as soon as the database announces a change for it. */
import { errorMessage } from '../../common/errors.ts'
import { sleep } from '../../common/runtime.ts'
import type { Channels, Spots } from '../store/db/announce.ts'
import { findProbe } from '../store/fleet/probe-link.ts'
import { sendManifest } from './assignments.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, Session } from './context.ts'
import { sendJobs } from './jobs.ts'
import { sendRequests } from './requests.ts'

type Also = Omit<Channels['probe'], 'probe_id'>

const retryMs = 2_000

/** Returns a function that stops listening. */
export async function wakeSessions(
  context: HubContext,
  sessions: ReadonlyMap<string, Session>,
): Promise<() => Promise<void>> {
  const { database, logger, runtime } = context
  const stale = new WeakMap<Session, Spots>()
  const retrying = new WeakSet<Session>()
  const stopping = new AbortController()
  const updateManifest = manifestUpdates(context, stale, stopping.signal)
  const fail = (error: unknown) => logger.error({ err: error }, `probe link: ${errorMessage(error)}`)

  const onProbeChanged = async (payload: string) => {
    const { probe_id, ...also } = JSON.parse(payload) as Channels['probe']
    const session = sessions.get(probe_id)
    // Another coordinator may hold its session.
    if (session === undefined) return
    if (also.orders !== undefined) stale.set(session, joined(stale.get(session) ?? [], also.orders))
    wakeOrRetry(session, also)
  }
  const wake = async (session: Session, also: Also) => {
    // The probe was retired, or its key was removed so that it can enroll again.
    if ((await findProbe(database.system, session.probe.id))?.key_id !== session.probe.key_id)
      return session.socket.close(closeCodes.policy, 'PROBE_UNKNOWN')
    await sendJobs(context, session)
    await sendRequests(context, session, also)
    await updateManifest(session, also.orders !== undefined)
  }
  // Retry on failure, because the notification is not repeated and the manifest is renewed only once an hour.
  const wakeOrRetry = (session: Session, also: Also = {}) =>
    void wake(session, also).catch(async (error: unknown) => {
      fail(error)
      if (retrying.has(session)) return
      retrying.add(session)
      await sleep(runtime, retryMs, AbortSignal.any([stopping.signal])).catch(() => {})
      retrying.delete(session)
      if (!stopping.signal.aborted && sessions.get(session.probe.id) === session) catchUp(session)
    })
  const catchUp = (session: Session) => {
    stale.set(session, 'all')
    wakeOrRetry(session, { discoveries: true, domains: true, requests: true })
  }
  // Notifications may have been missed before the listening connection was established.
  const onListening = () => {
    for (const session of sessions.values()) catchUp(session)
  }
  const unlisten = await database.listen(
    'probe',
    (payload) => void onProbeChanged(payload).catch(fail),
    onListening,
  )
  // Manifests carry the reference servers, the forward mailbox, an announced address and the mail account.
  const unsubscribe = context.settings.subscribe(() => {
    for (const session of sessions.values()) {
      stale.set(session, stale.get(session) ?? [])
      wakeOrRetry(session)
    }
  })
  return async () => {
    unsubscribe()
    stopping.abort()
    await unlisten()
  }
}

/** With more changed spots than this, nearly every bucket is affected. */
const spotsMax = 10_000

const joined = (some: Spots, more: Spots): Spots =>
  typeof some !== 'object' || typeof more !== 'object' || some.length > spotsMax ? 'all' : [...some, ...more]

/** After an update, changes accumulate for this multiple of its duration, while they keep coming. */
const restFactor = 10
const restMsMax = 30_000
/** They have stopped once none has come for this part of the rest, and for at least a second. */
const quietShare = 0.05
const quietMsMin = 1000

/** A session stays stale until its update succeeds, so that the next notification of any kind retries it. */
function manifestUpdates(
  context: HubContext,
  stale: WeakMap<Session, Spots>,
  stopping: AbortSignal,
): (session: Session, hasChanged: boolean) => Promise<void> {
  const { runtime } = context
  const updating = new WeakSet<Session>()
  const changedMs = new WeakMap<Session, number>()
  const rest = async (session: Session, restMs: number) => {
    const endMs = runtime.monotonicMs() + restMs
    const quietMs = Math.max(quietShare * restMs, quietMsMin)
    const leftMs = () => Math.min(endMs, (changedMs.get(session) ?? 0) + quietMs) - runtime.monotonicMs()
    while (!stopping.aborted && leftMs() > 0)
      await sleep(runtime, leftMs(), AbortSignal.any([stopping])).catch(() => {})
  }
  return async (session, hasChanged) => {
    if (hasChanged) changedMs.set(session, runtime.monotonicMs())
    if (updating.has(session)) return
    updating.add(session)
    try {
      while (!stopping.aborted && stale.has(session)) {
        const changed = stale.get(session)
        stale.delete(session)
        const startedMs = runtime.monotonicMs()
        await sendManifest(context, session, changed)
        await rest(session, Math.min(restFactor * (runtime.monotonicMs() - startedMs), restMsMax))
      }
    } catch (error) {
      stale.set(session, 'all')
      throw error
    } finally {
      updating.delete(session)
    }
  }
}
