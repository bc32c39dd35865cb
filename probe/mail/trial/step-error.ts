/** Why a step of a trial has failed, in words that say what to do. */
import { errorMessage, isMailscoutError } from '../../../common/errors.ts'
import type { ReasonCode } from '../../../common/reason-codes.ts'

export class StepError extends Error {
  readonly reasonCode: ReasonCode | undefined

  constructor(message: string, reasonCode?: ReasonCode | undefined) {
    super(message)
    this.reasonCode = reasonCode
  }
}

type Server = { host: string; port: number }

const tryAnother =
  "The port may be blocked at the probe's host: check it, or try another that the provider offers."

export const noConnection = ({ host, port }: Server, cause: string, code?: ReasonCode, advice = tryAnother) =>
  new StepError(`${host}: no connection to port ${port} (${cause.replace(/\.$/, '')}). ${advice}`, code)

export const loginRefused = ({ host }: Server, response: string): StepError =>
  new StepError(`${host}: ${response.replace(/\.$/, '')}. Check the user name and the password.`)

export function explained(error: unknown): string {
  if (!isMailscoutError(error) || error.code !== 'TARGET_FORBIDDEN') return errorMessage(error)
  return `${error.message.replace(/\.$/, '')}. MAILSCOUT_ALLOW_TARGETS on the probe's host decides that.`
}
