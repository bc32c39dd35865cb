/** Tells from a provider's response whether it rejects this number or every SMS. */
import { MailscoutError } from '../../../../common/errors.ts'
import type { RejectionCause } from '../../../core/notifications/sms/blame.ts'

/** The first pattern that matches the response decides. `null`: it can have several causes. */
export type Causes = readonly (readonly [RegExp, RejectionCause | null])[]

const wrong = 'invalid|incorrect|wrong|bad|unknown|expired|missing|not a valid'
const isWrong = (what: string) =>
  new RegExp(`(?:${wrong})[\\W_]+(?:${what})(?![a-z])|(?:${what})[\\W_]+(?:is |has )?(?:${wrong})`, 'i')

/** For providers without codes, and for codes that a kind does not list. */
const usualWords: Causes = [
  [isWrong('(?:from|sender|originator|source)(?: (?:phone )?number| id)?'), 'sender'],
  [isWrong('to|(?:phone |mobile )?number|phone|destination|recipients?|msisdn'), 'number'],
  [/unsubscribed|opted.out|landline/i, 'number'],
  [isWrong('credentials?|login|user(?:name)?|password|(?:auth |access )?token|(?:api|access).?key'), 'login'],
  [/unauthori[sz]ed|auth\w*[\W_]+(?:fail|error)/i, 'login'],
  [/credit|balance|funds|quota/i, 'account'],
]

/** Undefined if the response does not tell. */
export function causeOf(status: number, response: string, own: Causes = []): RejectionCause | undefined {
  if (status === 401) return 'login'
  // A proxy's long page may have any of the words.
  const beginning = response.slice(0, 300)
  const known = [...own, ...usualWords].find(([pattern]) => pattern.test(beginning))
  if (known !== undefined) return known[1] ?? undefined
  const isRedirect = status >= 300 && status < 400
  return isRedirect || [402, 403, 404, 405, 407].includes(status) ? 'account' : undefined
}

export class Rejection extends MailscoutError {
  readonly about: RejectionCause

  constructor(about: RejectionCause, message: string) {
    super('GATEWAY_REFUSED', about === 'login' ? `${message}; the credentials were rejected` : message)
    this.about = about
  }
}
