/** Verifies X-Twilio-Signature, which Twilio sends with callbacks for both SMS and calls. */
import { createHmac } from 'node:crypto'
import { type Callback, isSameSecret } from './callback.ts'

/** `signature_secret`: the shared key, if a webhook rule of the account signs with one. */
type Keys = { secret: string; signature_secret?: string | undefined }

export function isSignedByTwilio({ url, headers, body }: Callback, keys: Keys): boolean {
  const settings = headers['x-twilio-webhooks-signature-settings']
  const key = settings === undefined ? keys.secret : keys.signature_secret
  if (key === undefined) return false
  const hash = String(settings).includes('HMAC_SHA256') ? 'sha256' : 'sha1'
  const sorted = new URLSearchParams(body)
  sorted.sort()
  const fields = [...sorted].flat().join('')
  return spellingsOf(url).some((spelling) => {
    const expected = createHmac(hash, key).update(spelling + fields)
    return isSameSecret(expected.digest('base64'), String(headers['x-twilio-signature']))
  })
}

/** Twilio signs some requests with the port in the URL and some without. */
function spellingsOf(url: string): string[] {
  const { protocol, hostname, port, origin } = new URL(url)
  const host = `${protocol}//${hostname}`
  const rest = url.slice(origin.length)
  return [host + rest, `${host}:${port || (protocol === 'https:' ? 443 : 80)}${rest}`]
}
