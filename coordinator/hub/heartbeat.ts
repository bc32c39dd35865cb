/** Keeps a probe's connection alive: notices silence, and renews what would expire. */
import type { WebSocket } from 'ws'
import { errorMessage } from '../../common/errors.ts'
import { heartbeatMs, linkSilenceMsMax, manifestRenewMs } from '../../common/limits.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { touchSession } from '../store/probe-link.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, Session } from './context.ts'
import { currentCertificate } from './handshake.ts'
import { sendManifest } from './orders.ts'
import type { Connection } from './session.ts'

/** Whoever has not proved its identity by then is cut off. */
const handshakeMsMax = 15_000

/** Returns how to stop it. */
export function keepAlive(context: HubContext, socket: WebSocket, connection: Connection): () => void {
  const { database, logger, runtime } = context
  const startedMs = runtime.monotonicMs()
  let heardMs = startedMs
  let renewedMs = startedMs
  const hear = () => {
    heardMs = runtime.monotonicMs()
  }
  socket.on('pong', hear)
  socket.on('message', hear)

  const beat = async () => {
    const nowMs = runtime.monotonicMs()
    const session = connection.session()
    if (nowMs - heardMs > linkSilenceMsMax || (session === null && nowMs - startedMs > handshakeMsMax))
      return socket.terminate()
    socket.ping()
    if (session === null) return
    const ours = await touchSession(database.system, session.probe.id, session.id, nowMs - heardMs)
    if (!ours) return socket.close(closeCodes.superseded, 'a newer session has taken over')
    if (nowMs - renewedMs <= manifestRenewMs) return
    renewedMs = nowMs
    await renew(context, session)
  }
  let cancel = () => {}
  const next = () => {
    if (socket.readyState === socket.CLOSED) return
    cancel = runtime.setTimer(heartbeatMs, () => {
      beat()
        .catch((error: unknown) => logger.error({ err: error }, `heartbeat: ${errorMessage(error)}`))
        .finally(next)
    })
  }
  next()
  return () => cancel()
}

async function renew(context: HubContext, session: Session): Promise<void> {
  const certificate = await currentCertificate(context, context.database.system, session.probe)
  session.send({ v: wireVersion, type: 'certificate', certificate })
  await sendManifest(context, session)
}
