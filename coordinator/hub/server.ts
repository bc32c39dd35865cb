/** Accepts probes' WebSocket connections on `/probe`, and tracks their sessions. */

import type { IncomingMessage, Server } from 'node:http'
import type { Duplex } from 'node:stream'
import { WebSocketServer } from 'ws'
import { frameBytesMax } from '../../common/limits.ts'
import { hostHeaderOf } from '../core/fleet/address-change.ts'
import { MonitorTokens } from '../flow/monitors/access-tokens.ts'
import { announce } from '../store/db/announce.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, LinkContext, Session } from './context.ts'
import { keepAlive } from './heartbeat.ts'
import { type Open, ProbeSocket } from './socket.ts'
import { wakeSessions } from './wake.ts'

export type Hub = {
  /** Sessions open here, for the metrics. */
  readonly sessions: ReadonlyMap<string, Session>
  readonly counts: Readonly<LinkContext['counts']>
  close(): Promise<void>
}

/** Limit on unauthenticated connections, so that they cannot crowd out probes. */
const unauthenticatedMax = 500
/** How long a stopping coordinator waits for a probe to close its side. The host may be offline. */
const closeMsMax = 2_000

/** `isForOtherHost`: the request names a host that does not offer the probe link. */
export async function startHub(
  context: HubContext,
  httpServer: Server,
  isForOtherHost: (request: IncomingMessage) => boolean = () => false,
  addressOf: (request: IncomingMessage) => string | null = () => null,
): Promise<Hub> {
  const { database, logger, runtime } = context
  const sockets = new WebSocketServer({
    WebSocket: ProbeSocket,
    noServer: true,
    clientTracking: false,
    maxPayload: frameBytesMax,
    perMessageDeflate: false,
  })
  const counts = { setAside: 0 }
  const open: Open = {
    context: { ...context, counts, tokens: new MonitorTokens(context) },
    all: new Set(),
    sessions: new Map(),
    unauthenticated: new Set(),
  }

  const note = (error: Error) => logger.debug({ reason: error.message }, 'probe link')
  const onUpgrade = (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    // Node removes its own listeners from an upgraded socket. Without this one, a reset would crash the
    // coordinator.
    socket.on('error', note)
    if (request.url?.split('?', 1)[0] !== '/probe' || isForOtherHost(request))
      return dismiss(socket, '404 Not Found')
    if (open.unauthenticated.size >= unauthenticatedMax)
      return dismiss(socket, '503 Service Unavailable\r\nRetry-After: 10')
    // From here on, `ws` handles errors.
    socket.off('error', note)
    sockets.handleUpgrade(request, socket, head, (webSocket) =>
      webSocket.serve(open, socket, { address: addressOf(request), host: hostHeaderOf(request) }),
    )
  }
  httpServer.on('upgrade', onUpgrade)
  const stopWaking = await wakeSessions(context, open.sessions)
  const stopBeating = keepAlive(context, open.all)
  return {
    sessions: open.sessions,
    counts,
    async close() {
      httpServer.off('upgrade', onUpgrade)
      stopBeating()
      await stopWaking()
      for (const socket of open.all) {
        socket.close(closeCodes.goingAway, 'the coordinator is stopping')
        socket.once(
          'close',
          runtime.setTimer(closeMsMax, () => socket.terminate()),
        )
      }
      sockets.close()
      for (const session of open.sessions.values())
        await announce(database.system, 'live', { kind: 'probe', customer_id: null, id: session.probe.id })
    },
  }
}

function dismiss(socket: Duplex, status: string): void {
  socket.once('finish', () => socket.destroy())
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
}
