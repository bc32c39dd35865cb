/**
 * One HTTP request to a provider, and its answer.
 *
 * It uses `node:http` because `fetch` does not tell whether a request may have reached the other side. If it
 * cannot have, the next gateway is tried. Otherwise the message may be on its way.
 */
import { type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { HttpRequest } from './request.ts'

/** Two gateways that hang take 20 s, which is all that the promised time leaves for failover. */
export const gatewayMsMax = 10_000
/** Answers are a line or a small JSON object. Longer ones are cut off. */
const answerBytesMax = 64 * 1024

export type Answer = { status: number; location: string; body: string; complete: boolean }

export function exchange(
  name: string,
  request: HttpRequest,
  runtime: Runtime,
  signal?: AbortSignal,
): Promise<Answer> {
  const { url, method, body } = request
  const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) }
  const headers = { 'user-agent': 'mailscout', ...request.headers, ...length }
  return new Promise((resolve, reject) => {
    // `agent: false` makes a new connection. A kept one that the gateway has just closed would leave the
    // outcome unknown.
    const sending = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, {
      method,
      headers,
      agent: false,
    })
    const sent = watchConnection(sending, url)
    let answered = false

    const cancelTimer = runtime.setTimer(gatewayMsMax, () =>
      sending.destroy(new Error(`no response within ${gatewayMsMax / 1000} s`)),
    )
    const abort = () => sending.destroy(new Error('aborted because the coordinator is stopping'))
    if (signal?.aborted) abort()
    signal?.addEventListener('abort', abort, { once: true })
    const release = () => {
      cancelTimer()
      signal?.removeEventListener('abort', abort)
    }

    sending.on('response', (response) => {
      answered = true
      void readAnswer(response).then((answer) => {
        release()
        sending.destroy()
        resolve(answer)
      })
    })
    sending.on('error', (error) => {
      // With a status line there is an answer: readAnswer returns as much of it as has come.
      if (answered) return
      release()
      // The URL may hold a password, so only its origin is named.
      const words = errorMessage(error) || (error as NodeJS.ErrnoException).code
      const message = `${name} (${url.origin}): ${words}`
      reject(
        new MailscoutError(sent() ? 'GATEWAY_OUTCOME_UNKNOWN' : 'GATEWAY_UNAVAILABLE', message, {
          cause: error,
        }),
      )
    })
    sending.end(body)
  })
}

/** No byte of the request leaves before the connection is made, including the handshake of TLS. */
function watchConnection(request: ClientRequest, url: URL): () => boolean {
  let connected = false
  request.on('socket', (socket) => {
    socket.once(url.protocol === 'https:' ? 'secureConnect' : 'connect', () => {
      connected = true
    })
  })
  return () => connected
}

/** Never rejects, because a status with half a body is still an answer. */
function readAnswer(response: IncomingMessage): Promise<Answer> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const finish = () => {
      const body = Buffer.concat(chunks).subarray(0, answerBytesMax).toString('utf8')
      resolve({
        status: response.statusCode ?? 0,
        location: response.headers.location ?? '',
        body,
        complete: response.complete,
      })
    }
    response.on('data', (chunk: Buffer) => {
      chunks.push(chunk)
      bytes += chunk.length
      if (bytes >= answerBytesMax) finish()
    })
    response.on('end', finish)
    response.on('close', finish)
    response.on('error', finish)
  })
}
