/** One connection to a probe: reads its frames in order, and refuses bad ones. */
import type { WebSocket } from 'ws'
import { errorMessage, isMailscoutError } from '../../common/errors.ts'
import { type CoordinatorFrame, readProbeFrame, wireVersion, writeFrame } from '../../common/wire/frames.ts'
import { closeCodes } from './close-codes.ts'
import type { HubContext, Session } from './context.ts'
import { keepAlive } from './heartbeat.ts'
import { sendManifest } from './orders.ts'
import { type Connection, createConnection } from './session.ts'

/** Frames that may wait while one is handled. Probes wait for acknowledgements and never come near this. */
const framesQueuedMax = 200

export function serveSocket(
  context: HubContext,
  socket: WebSocket,
  onOpen: (session: Session) => void,
): Connection {
  const send = (frame: CoordinatorFrame) => {
    if (socket.readyState === socket.OPEN) socket.send(writeFrame(frame))
  }
  const fail = (error: unknown) => refuse(context, error, connection, socket, send)
  const connection = createConnection(context, send, (session) => {
    onOpen(session)
    // Beside the frames: large orders take longer to sign than a batch may wait for its answer.
    sendManifest(context, session).catch(fail)
  })
  const stopHeart = keepAlive(context, socket, connection)
  readInOrder(socket, connection, fail)
  socket.on('error', (error) => context.logger.debug({ reason: error.message }, 'probe link'))
  socket.on('close', stopHeart)
  return connection
}

/** Handles one frame after the other, so that no acknowledgement overtakes what it acknowledges. */
function readInOrder(socket: WebSocket, connection: Connection, onError: (error: unknown) => void): void {
  let queue: Promise<void> = Promise.resolve()
  let waiting = 0
  socket.on('message', (data, isBinary) => {
    if (isBinary || ++waiting > framesQueuedMax)
      return socket.close(closeCodes.policy, isBinary ? 'frames are text' : 'too many frames')
    // Frames that a stranger sent before it was refused are not handled any more.
    const heard = () => connection.session() !== null || socket.readyState === socket.OPEN
    queue = queue
      .then(() => (heard() ? connection.receive(readProbeFrame(data.toString())) : undefined))
      .catch(onError)
      .finally(() => waiting--)
  })
}

function refuse(
  { logger }: HubContext,
  error: unknown,
  connection: Connection,
  socket: WebSocket,
  send: (frame: CoordinatorFrame) => void,
): void {
  const known = isMailscoutError(error)
  const code = known ? error.code : 'INTERNAL'
  const probe = connection.session()?.probe.id
  logger.warn(
    { probe, code, ...(known ? {} : { err: error }) },
    `a frame was refused: ${errorMessage(error)}`,
  )
  const detail = known ? error.message.slice(0, 1000) : 'The coordinator failed; send it again'
  send({ v: wireVersion, type: 'error', code, detail })
  // An open session survives a bad frame. It ends if the fault is ours, and the probe sends again over a new
  // one. A stranger that fails to prove itself gets no second try.
  if (connection.session() === null || !known)
    socket.close(known ? closeCodes.policy : closeCodes.fault, code)
}
