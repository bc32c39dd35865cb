/**
 * Has whatever answers at a link prove that it is our coordinator. The probe does not authenticate in turn,
 * because that would displace its open session.
 */
import { errorMessage } from '../../../common/errors.ts'
import { readCoordinatorFrame, writeFrame } from '../../../common/wire/frames.ts'
import { freshNonce, type LinkOptions } from '../link.ts'
import { greet, step } from '../session.ts'
import { dial } from '../socket.ts'

export type VerifyOptions = Pick<LinkOptions, 'runtime' | 'proxies' | 'identity' | 'version' | 'admit'>

const answerMsMax = 15_000

/** Resolves to the problem, or null if there is none. It never rejects. */
export function verifyLink(
  link: string,
  options: VerifyOptions,
  signal: AbortSignal,
): Promise<string | null> {
  const { runtime, identity, version } = options
  const { promise, resolve } = Promise.withResolvers<string | null>()
  const { state, send } = greet(identity, freshNonce(runtime), version, runtime.bootId)
  const judge = async (text: string): Promise<string | null> => {
    const frame = readCoordinatorFrame(text)
    if (frame.type === 'error') return `a coordinator answers that does not know this probe (${frame.code})`
    await step(state, frame, identity, runtime.wallMs())
    return null
  }
  const socket = dial(link, options, {
    opened: () => send && socket.send(writeFrame(send)),
    async frame(text) {
      resolve(await judge(text).catch((error) => `it is not this installation: ${errorMessage(error)}`))
      socket.close('the address has been checked')
    },
    closed: (why) => resolve(why),
  })
  const giveUp = () => socket.close('it did not answer in time')
  const cancel = runtime.setTimer(answerMsMax, giveUp)
  signal.addEventListener('abort', giveUp, { once: true })
  return promise.finally(() => {
    cancel()
    signal.removeEventListener('abort', giveUp)
  })
}
