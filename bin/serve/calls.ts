/** Function calls in both directions between the coordinator and the built-in probe's process. */
import { errorMessage } from '../../common/errors.ts'
import { isRefusal } from '../../probe/inbox/oauth.ts'

type Functions = Record<string, (...args: never[]) => Promise<unknown>>

/** `authenticationFailed` tells a refused OAuth token from a server that is down. */
type Failure = { message: string; authenticationFailed: boolean }
export type Message = { id: number } & (
  | { name: string; args: never[] }
  | { value?: unknown; failure?: Failure }
)

export class Calls<Theirs extends Functions> {
  readonly #ours: Functions
  readonly #send: (message: Message) => void
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>()
  #count = 0
  #ended: Error | null = null

  constructor(ours: Functions, send: (message: Message) => void) {
    this.#ours = ours
    this.#send = send
  }

  call<Name extends keyof Theirs & string>(name: Name, ...args: Parameters<Theirs[Name]>) {
    const answer = Promise.withResolvers<unknown>()
    if (this.#ended !== null) answer.reject(this.#ended)
    else {
      this.#count += 1
      this.#waiting.set(this.#count, answer)
      this.#send({ id: this.#count, name, args })
    }
    return answer.promise as ReturnType<Theirs[Name]>
  }

  async receive(message: Message): Promise<void> {
    const { id } = message
    if ('name' in message) {
      try {
        this.#send({ id, value: await this.#ours[message.name]?.(...message.args) })
      } catch (error) {
        this.#send({ id, failure: { message: errorMessage(error), authenticationFailed: isRefusal(error) } })
      }
      return
    }
    const { value, failure } = message
    if (failure === undefined) this.#waiting.get(id)?.resolve(value)
    else this.#waiting.get(id)?.reject(Object.assign(new Error(failure.message), failure))
    this.#waiting.delete(id)
  }

  /** Fails the calls that are waiting, and all later ones. */
  end(reason: string): void {
    this.#ended = new Error(reason)
    for (const { reject } of this.#waiting.values()) reject(this.#ended)
    this.#waiting.clear()
  }
}
