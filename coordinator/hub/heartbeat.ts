import { errorMessage } from '../../common/errors.ts'
import { heartbeatMs, linkSilenceMsMax, manifestRenewMs } from '../../common/limits.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { touchSession } from '../store/probe-link.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, Session } from './context.ts'
import { currentCertificate } from './handshake.ts'
import { sendManifest } from './orders.ts'
import type { ProbeSocket } from './socket.ts'

const lookMs = 250

/** Each socket beats at its own time. Returns how to stop it. */
export function keepAlive(context: HubContext, sockets: ReadonlySet<ProbeSocket>): () => void {
  const { logger, runtime } = context
  const look = () => {
    const nowMs = runtime.monotonicMs()
    for (const socket of sockets) {
      if (nowMs - socket.beatMs < heartbeatMs) continue
      socket.beatMs = nowMs
      beat(context, socket, nowMs).catch((error: unknown) =>
        logger.error({ err: error }, `heartbeat: ${errorMessage(error)}`),
      )
    }
    cancel = runtime.setTimer(lookMs, look)
  }
  let cancel = runtime.setTimer(lookMs, look)
  return () => cancel()
}

async function beat(context: HubContext, socket: ProbeSocket, nowMs: number): Promise<void> {
  const { session, heardMs, renewedMs } = socket
  // Whoever has not proved its identity by its first beat is cut off.
  if (session === null || nowMs - heardMs > linkSilenceMsMax) return socket.terminate()
  socket.ping()
  const ours = await touchSession(context.database.system, session.probe.id, session.id, nowMs - heardMs)
  if (!ours) return socket.close(closeCodes.superseded, 'a newer session has taken over')
  if (nowMs - renewedMs <= manifestRenewMs) return
  socket.renewedMs = nowMs
  await renew(context, session)
}

async function renew(context: HubContext, session: Session): Promise<void> {
  const certificate = await currentCertificate(context, context.database.system, session.probe)
  session.socket.sendFrame({ v: wireVersion, type: 'certificate', certificate })
  await sendManifest(context, session)
}
