/** One HTTP request. Not with `fetch`, which takes more CPU time to load than all the rest of a command. */
import type { IncomingMessage } from 'node:http'

export type Request = {
  headers: Record<string, string>
  body: string | undefined
  signal: AbortSignal | undefined
}
export type Response = { status: number; type: string; text: string }

const silenceMsMax = 300_000

/** A POST if it has a body. Follows no redirect, because the request contains secrets. */
export async function request(url: URL, { headers, body, signal }: Request): Promise<Response> {
  // An `import` would evaluate their lazy exports, and so load `fetch` after all.
  const client =
    url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  const method = body === undefined ? 'GET' : 'POST'
  const sent = client.request(url, { method, headers, signal, timeout: silenceMsMax })
  sent.on('timeout', () => sent.destroy(new Error('the connection has timed out')))
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    sent.on('response', resolve).on('error', reject).end(body)
  })
  let text = ''
  try {
    for await (const chunk of response.setEncoding('utf8')) text += chunk
  } catch (error) {
    // The response itself only says "aborted".
    throw signal?.aborted ? signal.reason : error
  }
  return { status: response.statusCode ?? 0, type: response.headers['content-type'] ?? '', text }
}
