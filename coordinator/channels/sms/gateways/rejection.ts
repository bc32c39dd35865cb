/** Tells from a provider's response whether it rejects this number or every SMS. */
import { MailscoutError } from '../../../../common/errors.ts'
import type { Cause } from '../../../core/notifications/blame.ts'

const wrong = 'invalid|incorrect|wrong|bad|unknown|expired|missing|not a valid'
const isWrong = (what: string) =>
  new RegExp(`(?:${wrong})[\\W_]+(?:${what})(?![a-z])|(?:${what})[\\W_]+(?:is |has )?(?:${wrong})`, 'i')

/** For providers without codes, and for codes that a kind does not list. The first match decides. */
const usualWords: readonly (readonly [RegExp, Cause])[] = [
  [isWrong('(?:from|sender|originator|source)(?: (?:phone )?number| id)?'), 'sender'],
  [isWrong('to|(?:phone |mobile )?number|phone|destination|recipients?|msisdn'), 'address'],
  [/landline/i, 'address'],
  // Not the name of a field, as in `"opted_out": false`.
  [/(unsubscribed|opted.out)(?!"?\s*[:=]\s*(false|null|0|\[\]))/i, 'opt_out'],
  [isWrong('credentials?|login|user(?:name)?|password|(?:auth |access )?token|(?:api|access).?key'), 'login'],
  [/unauthori[sz]ed|auth\w*[\W_]+(?:fail|error)/i, 'login'],
  [/credit|balance|funds|quota/i, 'limit'],
  [/account.{0,20}(suspended|disabled|blocked|barred|inactive|not active)/i, 'account'],
  [/(message|text|body).{0,10}too long/i, 'content'],
]

/** Undefined if the response does not tell. */
export function causeOf(status: number, response: string): Cause | undefined {
  if (status === 401) return 'login'
  // A proxy's long page may have any of the words.
  const beginning = response.slice(0, 300)
  const known = usualWords.find(([pattern]) => pattern.test(beginning))
  if (known !== undefined) return known[1]
  const isRedirect = status >= 300 && status < 400
  return isRedirect || [402, 403, 404, 405, 407].includes(status) ? 'account' : undefined
}

export class Rejection extends MailscoutError {
  readonly about: Cause

  constructor(about: Cause, message: string) {
    super('GATEWAY_REFUSED', about === 'login' ? `${message}; the credentials were rejected` : message)
    this.about = about
  }
}
