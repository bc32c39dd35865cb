import { errorMessage } from '../../common/errors.ts'
import { heartbeatMs, linkSilenceMsMax, manifestRenewMs } from '../../common/limits.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { coordinatorCertificateMs } from '../settings/keys/signing-keys.ts'
import { touchSessions } from '../store/fleet/probe-link.ts'
import { sendChangedPeers, sendManifest } from './assignments.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, Session } from './context.ts'
import { currentCertificate } from './handshake.ts'
import type { ProbeSocket } from './socket.ts'

/** Sockets that become due within this time share a statement. */
const tickMsMin = 250
/** A probe gets our certificate only in the handshake, and rejects all that we sign after its end. */
const sessionMsMax = coordinatorCertificateMs / 3

/** Sends heartbeats, each socket on its own schedule. Returns a function that stops them. */
export function keepAlive(context: HubContext, sockets: ReadonlySet<ProbeSocket>): () => void {
  const { logger, runtime } = context
  const tick = () => {
    const nowMs = runtime.monotonicMs()
    const due = [...sockets.values().filter(({ beatMs }) => nowMs - beatMs >= heartbeatMs)]
    beat(context, due, nowMs).catch((error: unknown) =>
      logger.error({ err: error }, `heartbeat: ${errorMessage(error)}`),
    )
    const oldestMs = sockets.values().reduce((ms, { beatMs }) => Math.min(ms, beatMs), nowMs)
    cancel = runtime.setTimer(Math.max(tickMsMin, oldestMs + heartbeatMs - nowMs), tick)
  }
  let cancel = runtime.setTimer(tickMsMin, tick)
  return () => cancel()
}

/** Updates all due sessions in one statement. With thousands of probes, one each would crowd out others. */
async function beat(context: HubContext, due: ProbeSocket[], nowMs: number): Promise<void> {
  const alive: [ProbeSocket, Session][] = []
  for (const socket of due) {
    socket.beatMs = nowMs
    // A connection that has not authenticated by its first heartbeat is dropped.
    if (socket.session === null || nowMs - socket.lastReceivedMs > linkSilenceMsMax) socket.terminate()
    else alive.push([socket, socket.session])
  }
  if (alive.length === 0) return
  for (const [socket] of alive) socket.ping()
  const activity = alive.map(([{ lastReceivedMs }, { id, probe }]) => ({
    id,
    probe_id: probe.id,
    silent_ms: nowMs - lastReceivedMs,
  }))
  const ours = await touchSessions(context.database.system, activity)
  const wallMs = context.runtime.wallMs()
  const renewals: Promise<void>[] = []
  for (const [socket, session] of alive) {
    if (!ours.has(session.id)) socket.close(closeCodes.superseded, 'a newer session has taken over')
    else if (wallMs - socket.openedWallMs > sessionMsMax)
      socket.close(closeCodes.goingAway, "a new session renews the coordinator's certificate")
    else if (Math.abs(wallMs - socket.renewedWallMs) > manifestRenewMs) {
      socket.renewedWallMs = wallMs
      renewals.push(renew(context, session))
    } else renewals.push(sendChangedPeers(context, session))
  }
  await Promise.all(renewals)
}

async function renew(context: HubContext, session: Session): Promise<void> {
  const certificate = await currentCertificate(context, context.database.system, session.probe)
  session.socket.sendFrame({ v: wireVersion, type: 'certificate', certificate })
  await sendManifest(context, session)
}
