/** Logs wrong guesses. deploy/fail2ban/mailscout.conf depends on the exact form of the line. */
import type { FastifyRequest } from 'fastify'
import { isMailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { TokenBuckets } from '../rate-limit.ts'

/** `code` is the second factor, and `api` a request to /v1 with a key. */
export type SignInMethod = 'password' | 'code' | 'key' | 'link' | 'invitation' | 'api'

/** Per client: more than a ban needs, but too few to fill a disk. */
const lineRate = { burst: 30, perSecond: 1 }

export class FailedSignIns {
  readonly #logger: Logger
  readonly #runtime: Runtime
  readonly #lines = new TokenBuckets(lineRate)

  constructor(logger: Logger, runtime: Runtime) {
    this.#logger = logger
    this.#runtime = runtime
  }

  /** Returns the result of `attempt`, and logs a failure if it rejects the credentials. */
  async watch<T>(request: FastifyRequest, method: SignInMethod, attempt: Promise<T>): Promise<T> {
    try {
      return await attempt
    } catch (error) {
      if (isMailscoutError(error, method === 'code' ? 'SECOND_FACTOR_REQUIRED' : 'UNAUTHENTICATED'))
        this.#log(request, method)
      throw error
    }
  }

  /**
   * The line has nothing that the client chose: no e-mail address, which may be a password in the wrong
   * field, and no request id. Each method has its own allowance, so that one cannot hide another.
   */
  #log({ client }: FastifyRequest, method: SignInMethod): void {
    if (this.#lines.take(`${client.network} ${method}`, this.#runtime.monotonicMs()).taken)
      this.#logger.warn({ client: client.address, method }, 'sign-in failed')
  }
}
