/**
 * Encodes credentials, and redacts them from server responses. Some servers echo what they were sent, in full
 * or truncated, and responses are stored and displayed.
 */

const mark = '…'
/** A shorter prefix of a password could match any word. */
const pieceCharsMin = 5

/** `isToken`: `password` is an OAuth access token. */
export type Credentials = { user: string; password: string; isToken?: boolean }
export type Endpoint = { host: string; port: number }

/** `secret`: the password of this login, or its access token if it has `oauth`. */
export const credentialsOf = (login: { user: string; oauth?: unknown }, secret: string): Credentials => ({
  user: login.user,
  password: secret,
  isToken: login.oauth !== undefined,
})

export const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** RFC 4616. */
export const plainResponse = ({ user, password }: Credentials): string => base64(`\0${user}\0${password}`)

/** As Google and Microsoft define it. */
export const xoauth2Response = ({ user, password }: Credentials): string =>
  base64(`user=${user}\x01auth=Bearer ${password}\x01\x01`)

/** RFC 7628 §3.1. */
export function bearerResponse({ user, password }: Credentials, { host, port }: Endpoint): string {
  const name = user.replaceAll('=', '=3D').replaceAll(',', '=2C')
  return base64(`n,a=${name},\x01host=${host}\x01port=${port}\x01auth=Bearer ${password}\x01\x01`)
}

/** Only for text that is stored or shown: it also alters text that happens to resemble the password. */
export function redactor(login: Credentials | undefined, server?: Endpoint): (text: string) => string {
  if (login === undefined) return (text) => text
  const { password } = login
  const responses = login.isToken
    ? [xoauth2Response(login), ...(server ? [bearerResponse(login, server)] : [])]
    : [plainResponse(login)]
  const encoded = [base64(password), ...responses].map((form) => form.replace(/=+$/, ''))
  const forms = [password, quoted(password), ...encoded]
  const secrets = [...new Set(forms)].filter((form) => form !== '').map(lowerCase)
  return (text) => secrets.reduce(without, text)
}

export const quoted = (text: string): string => text.replace(/[\\"]/g, '\\$&')

/** Preserves string offsets: the lower case of İ would be two characters. */
const lowerCase = (text: string): string => text.replaceAll('İ', 'i').toLowerCase()

/** Redacts the secret, and any prefix of it with at least `pieceCharsMin` characters. */
function without(text: string, secret: string): string {
  const lower = lowerCase(text)
  const beginning = secret.slice(0, pieceCharsMin)
  let kept = ''
  let from = 0
  for (let at = lower.indexOf(beginning); at >= 0; at = lower.indexOf(beginning, from)) {
    let length = beginning.length
    while (length < secret.length && lower[at + length] === secret[length]) length += 1
    kept += `${text.slice(from, at)}${mark}`
    from = at + length
  }
  return kept + text.slice(from)
}
