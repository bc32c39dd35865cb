/** A WebSocket to a coordinator. Delivers text frames in turn, and limits size, backlog and idle time. */

import { WebSocket } from 'ws'
import { webSocketProxy } from '../../common/http/connect.ts'
import type { Proxies } from '../../common/http/proxies.ts'
import { onWrongAnswer } from '../../common/http/wrong-answer.ts'
import { frameBytesMax, heartbeatMs, linkSilenceMsMax } from '../../common/limits.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Admit } from './addresses/policy.ts'

const handshakeMsMax = 10_000
/** The socket is paused when this many frames are waiting to be handled. */
const waitingFramesMax = 64
/** How long the closing handshake may take before the connection is terminated. */
const closeMsMax = 1000

/** The close code with which a coordinator says that a newer session of the same probe has taken over. */
const closeSuperseded = 4001

export type SocketHandlers = {
  opened(): void
  /** The next frame is delivered only after this resolves. */
  frame(text: string): Promise<void>
  /** Called once, even if it never opened. */
  closed(why: string, more: Closing): void
}

/** `superseded`: a newer session of this probe took over. `advice`: for an unexpected HTTP response. */
export type Closing = { superseded?: boolean; advice?: string | undefined }

export type Socket = {
  send(text: string): void
  /** Starts the closing handshake, and terminates soon after. No handler except `closed` runs afterwards. */
  close(why: string): void
}

export function dial(
  url: string,
  { runtime, proxies, admit }: { runtime: Runtime; proxies: Proxies; admit?: Admit },
  handlers: SocketHandlers,
): Socket {
  const socket = new WebSocket(url, {
    maxPayload: frameBytesMax,
    handshakeTimeout: handshakeMsMax,
    // Compression costs 30 times the CPU here and saves nothing on signed text.
    perMessageDeflate: false,
    followRedirects: false,
    ...webSocketProxy(new URL(url), proxies, handshakeMsMax, admit?.(url)),
  })
  const frames = frameQueue(socket, handlers)
  let lastReceivedMs = runtime.monotonicMs()
  let ended = false
  let cancelWatch = (): void => {}

  const end = (why: string, more: Closing = {}): void => {
    if (ended) return
    ended = true
    cancelWatch()
    frames.clear()
    handlers.closed(why, more)
  }

  const watch = (): void => {
    cancelWatch = runtime.setTimer(heartbeatMs, () => {
      const silentMs = runtime.monotonicMs() - lastReceivedMs
      if (silentMs < linkSilenceMsMax) return watch()
      end(`nothing received for ${Math.round(silentMs / 1000)} s`)
      socket.terminate()
    })
  }

  const noteReceived = (): void => {
    lastReceivedMs = runtime.monotonicMs()
  }

  socket.on('open', () => {
    if (ended) return
    noteReceived()
    handlers.opened()
  })
  socket.on('ping', noteReceived)
  socket.on('message', (data, isBinary) => {
    if (ended) return
    noteReceived()
    // A binary frame is treated as empty text, so it gets the same coded error as any other malformed frame.
    frames.push(isBinary ? '' : data.toString())
  })
  onWrongAnswer(socket, ({ message, advice }) => end(message, { advice: advice?.replace(/\.$/, '') }))
  socket.on('error', (error) => end(error.message))
  socket.on('close', (code, reason) =>
    end(`closed by the other side (${code}${reason.length > 0 ? ` ${reason}` : ''})`, {
      superseded: code === closeSuperseded,
    }),
  )
  watch()

  return {
    send(text) {
      if (socket.readyState === WebSocket.OPEN) socket.send(text)
    },
    close(why) {
      end(why)
      if (socket.readyState !== WebSocket.OPEN) return socket.terminate()
      socket.close(1000)
      const cancel = runtime.setTimer(closeMsMax, () => socket.terminate())
      socket.once('close', cancel)
    },
  }
}

/** Delivers frames one at a time, and pauses the socket if too many are waiting. */
function frameQueue(socket: WebSocket, handlers: Pick<SocketHandlers, 'frame'>) {
  const waiting: string[] = []
  let reading = false

  const read = async (): Promise<void> => {
    if (reading) return
    reading = true
    for (let text = waiting.shift(); text !== undefined; text = waiting.shift()) {
      await handlers.frame(text)
      if (socket.isPaused && waiting.length < waitingFramesMax / 2) socket.resume()
    }
    reading = false
  }

  return {
    push(text: string): void {
      waiting.push(text)
      if (waiting.length >= waitingFramesMax) socket.pause()
      void read()
    },
    clear(): void {
      waiting.length = 0
    },
  }
}
