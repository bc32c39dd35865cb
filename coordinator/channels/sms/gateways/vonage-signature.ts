/** The field `sig` of Vonage's SMS API. */
import { createHash, createHmac } from 'node:crypto'
import { isSameSecret } from '../../http/callback.ts'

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
