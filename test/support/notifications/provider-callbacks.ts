/** The requests by which SMS providers report back, built as their documentation says. */
import { createHash, createHmac } from 'node:crypto'

type Fields = Record<string, string>
export type CallbackRequest = { method: 'GET' | 'POST'; url: string; headers: Fields; payload?: string }

export type CallingProvider = {
  /** The field of a send request that contains the receipt URL. */
  urlField: string
  receipt(url: string, status: 'on its way' | 'delivered' | 'failed'): CallbackRequest
  /** `url`: as the operator has entered it. */
  reply(url: string, sms: { id: string; from: string; text: string }): CallbackRequest
}

const form = (url: string, fields: Fields, headers: Fields = {}): CallbackRequest => ({
  method: 'POST',
  url,
  headers: { 'content-type': 'application/x-www-form-urlencoded', ...headers },
  payload: new URLSearchParams(fields).toString(),
})
const get = (url: string): CallbackRequest => ({ method: 'GET', url, headers: {} })
const sorted = (fields: Fields) => Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1))

export function fromTwilio(entered: string, fields: Fields, authToken = 's3cret'): CallbackRequest {
  // The fragment has options for Twilio itself, and is neither sent nor signed.
  const url = entered.replace(/#.*/, '')
  const all = { ...fields, AccountSid: 'AC1' }
  const signature = createHmac('sha1', authToken).update(url + sorted(all).flat().join(''))
  return form(url, all, { 'x-twilio-signature': signature.digest('base64') })
}

export const vonageSignatureSecret = 'signing-s3cret'

function signedByVonage(fields: Fields): Fields {
  const all = { ...fields, timestamp: '1798233600', nonce: 'n-1' }
  const text = sorted(all).map(([name, value]) => `&${name}=${value.replace(/[&=]/g, '_')}`)
  const sig = createHmac('sha256', vonageSignatureSecret).update(text.join('')).digest('hex')
  return { ...all, sig: sig.toUpperCase() }
}

/** An account that is set to the Messages API posts JSON, and signs a bearer token instead of the fields. */
export function fromVonageMessages(
  url: string,
  { id, from, text }: { id: string; from: string; text: string },
  key = vonageSignatureSecret,
): CallbackRequest {
  const payload = JSON.stringify({ channel: 'sms', message_uuid: id, from: from.slice(1), text })
  const claims = { iss: 'Vonage', payload_hash: createHash('sha256').update(payload).digest('hex') }
  const signed = [{ alg: 'HS256', typ: 'JWT' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const authorization = `Bearer ${signed}.${createHmac('sha256', key).update(signed).digest('base64url')}`
  return { method: 'POST', url, headers: { 'content-type': 'application/json', authorization }, payload }
}

export const callingProviders = {
  twilio: {
    urlField: 'StatusCallback',
    receipt(url, status) {
      const MessageStatus = { 'on its way': 'sent', delivered: 'delivered', failed: 'undelivered' }[status]
      return fromTwilio(url, {
        MessageSid: 'SM42',
        MessageStatus,
        ...(status === 'failed' && { ErrorCode: '30007' }),
      })
    },
    reply: (url, { id, from, text }) => fromTwilio(url, { MessageSid: id, From: from, Body: text }),
  },
  // An account chooses between GET, POST and POST with JSON.
  vonage: {
    urlField: 'callback',
    receipt(url, status) {
      const fields = {
        messageId: '0A01',
        status: status === 'on its way' ? 'buffered' : status,
        'err-code': status === 'failed' ? '6' : '0',
      }
      return get(`${url}?${new URLSearchParams(signedByVonage(fields))}`)
    },
    reply: (url, { id, from, text }) => ({
      method: 'POST',
      url,
      headers: { 'content-type': 'application/json' },
      payload: JSON.stringify(signedByVonage({ messageId: id, msisdn: from.slice(1), text })),
    }),
  },
  '46elks': {
    urlField: 'whendelivered',
    receipt: (url, status) => form(url, { id: 's123abc', status: status === 'on its way' ? 'sent' : status }),
    reply: (url, { id, from, text }) => form(url, { id, from, to: '+46700000000', message: text }),
  },
  kannel: {
    urlField: 'dlr-url',
    receipt: (url, status) =>
      get(url.replace('%d', { 'on its way': '8', delivered: '1', failed: '2' }[status])),
    reply(url, { id, from, text }) {
      const values: Fields = { '%I': id, '%p': from, '%b': text }
      return get(url.replace(/%[Ipb]/g, (name) => encodeURIComponent(values[name] ?? '')))
    },
  },
} satisfies Record<string, CallingProvider>
