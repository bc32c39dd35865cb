/**
 * Detects temporary login failures. Mistaking a server problem for a wrong password would keep us from
 * logging in again long after the server has recovered.
 */
import { anyOf } from '../patterns.ts'

/** Response codes of IMAP (RFC 9051 §7.1) and POP3 (RFC 2449 §8.1, RFC 3206 §4). */
const codes = /\[(UNAVAILABLE|INUSE|LIMIT|SERVERBUG|CONTACTADMIN|SYS\/TEMP|IN-USE|LOGIN-DELAY)\]/i
/** Codes that point to the account rather than the server. */
const otherCodes = /\[(AUTH|AUTHENTICATIONFAILED|AUTHORIZATIONFAILED|EXPIRED|SYS\/PERM)\]/i

/** Many servers send no code, or a generic one: Courier, Exchange, UW IMAP, Qpopper, Cyrus SASL. */
const serverProblems = anyOf(
  '\\b(temporary|internal|server|system) (\\w+ )?(error|failure|problem)\\b',
  '\\b(server|service|system) (is )?(\\w+ )?(unavailable|busy)\\b',
  '\\bgeneric failure\\b|\\bconnection lost\\b|\\bno such file\\b|\\bchdir\\b',
  '\\b(mail ?drop|mail ?box) (is )?(already )?(locked|in use|busy)\\b|\\block busy\\b',
  '\\b(too many|maximum number of) (\\w+ )?connections\\b',
)
/** An account that was locked after too many logins must not get another attempt. */
const accountWords = anyOf('\\b(accounts?|attempts|passwords?|credentials)\\b')

export const isTemporaryLoginFailure = (reply: string): boolean =>
  codes.test(reply) || (!otherCodes.test(reply) && serverProblems.test(reply) && !accountWords.test(reply))
