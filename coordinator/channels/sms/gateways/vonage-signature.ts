/** Vonage's signatures: the field `sig` of its SMS API, and the bearer token of its Messages API. */
import { createHash, createHmac } from 'node:crypto'
import { type Callback, isSameSecret } from '../../http/callback.ts'

/** Accepts every signature method that an account can choose, so that the operator need not configure it. */
export function isSignedByVonage(
  { sig = '', ...fields }: Partial<Record<string, string>>,
  key: string,
): boolean {
  const text = Object.keys(fields)
    .sort()
    .map((name) => `&${name}=${fields[name]?.replace(/[&=]/g, '_')}`)
    .join('')
  const hmacs = ['md5', 'sha1', 'sha256', 'sha512'].map((hash) => createHmac(hash, key).update(text))
  const methods = [createHash('md5').update(text + key), ...hmacs]
  return methods.some((method) => isSameSecret(method.digest('hex'), sig.toLowerCase()))
}

/** A JSON Web Token, which is always checked as HS256. Only its signature is checked, not its claims. */
export function hasTokenOfVonage({ headers }: Callback, key: string): boolean {
  const [, signed, signature = ''] =
    /^Bearer ([\w-]+\.[\w-]+)\.([\w-]+)$/i.exec(String(headers.authorization)) ?? []
  return (
    signed !== undefined &&
    isSameSecret(createHmac('sha256', key).update(signed).digest('base64url'), signature)
  )
}
