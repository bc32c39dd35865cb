/**
 * Explains a login that a provider refuses although the credentials may be right. The text decides, because
 * Microsoft also uses 5.7.139 for a wrong password, and others use 5.7.30 for REQUIRETLS and DKIM.
 */
const advice: readonly (readonly [RegExp, string])[] = [
  [
    /SmtpClientAuthentication is disabled/i,
    'Microsoft has turned off SMTP logins: enable Authenticated SMTP for the mailbox, and use OAuth.',
  ],
  [
    /basic authentication is (disabled|not supported)|BasicAuthBlocked/i,
    'Microsoft has turned off passwords for this account: use OAuth.',
  ],
  [
    /\b5\.7\.139\b(?!.*credentials were incorrect)/is,
    'A Microsoft sign-in policy blocks this login: use OAuth, or check Conditional Access.',
  ],
  [/Application-specific password required/i, 'Google needs an app password or OAuth.'],
  [
    /Authentication failed: Maximum credits exceeded/i,
    'The sending quota is used up, or the plan has ended.',
  ],
  [/\b525\b.*Unauthorized IP address/i, 'The service admits only listed IP addresses: add those that send.'],
]

export const loginAdvice = (response: string): string | undefined =>
  advice.find(([pattern]) => pattern.test(response))?.[1]

/** Puts the advice before a text that quotes the response, because long texts are cut at the end. */
export function withLoginAdvice(text: string): string {
  const found = loginAdvice(text)
  return found === undefined || text.includes(found) ? text : `${found} ${text}`
}
