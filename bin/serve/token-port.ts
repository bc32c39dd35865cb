/**
 * Passes access tokens from the coordinator to the built-in probe's thread. The OAuth credentials then have
 * one owner, which stores a rotated refresh token encrypted.
 */
import { once } from 'node:events'
import { MessageChannel, type MessagePort } from 'node:worker_threads'
import { errorMessage } from '../../common/errors.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { isRefusal } from '../../probe/inbox/oauth.ts'

/** The time is relative, because threads need not share a monotonic clock. */
type Answer = { text: string; renewInMs: number } | { reason: string; authenticationFailed: boolean }

/** Returns the port for `tokensFrom`. It closes with the thread that it is given to. */
export function offerTokens(tokens: AccessTokens): MessagePort {
  const { port1, port2 } = new MessageChannel()
  port1.on('message', async (request: MessagePort | 'forget') => {
    if (request === 'forget') return tokens.forget()
    const answer: Answer = await tokens.current().then(
      ({ text, renewAtMs }) => ({ text, renewInMs: renewAtMs - runtime.monotonicMs() }),
      (error: unknown) => ({ reason: errorMessage(error), authenticationFailed: isRefusal(error) }),
    )
    request.postMessage(answer)
  })
  return port2
}

export const tokensFrom = (port: MessagePort): AccessTokens => ({
  async current() {
    const { port1, port2 } = new MessageChannel()
    port.postMessage(port2, [port2])
    const [answer] = (await once(port1, 'message')) as [Answer]
    port1.close()
    if ('reason' in answer) throw Object.assign(new Error(answer.reason), answer)
    return { text: answer.text, renewAtMs: runtime.monotonicMs() + answer.renewInMs }
  },
  forget: () => port.postMessage('forget'),
})
