/** The pure rules for what providers report back. */
import { createHash, createHmac } from 'node:crypto'
import { expect, test } from 'vitest'
import { canCallBack } from '../../../coordinator/channels/http/reach.ts'
import { isSignedByTwilio } from '../../../coordinator/channels/http/twilio-signature.ts'
import { isSignedByVonage } from '../../../coordinator/channels/sms/gateways/vonage-signature.ts'

test("Twilio's signature covers the URL and every field", () => {
  const isSigned = (url: string, body: string, headers: Record<string, string>, signature_secret?: string) =>
    isSignedByTwilio(
      { url, headers, query: new URLSearchParams(), body: new URLSearchParams(body) },
      { secret: '12345', signature_secret },
    )
  // As Twilio's SDK computes it.
  const headers = { 'x-twilio-signature': 'bWFkdkSzVujzd23ke0YjsX7Wux4=' }
  expect(isSigned('https://scout.example/t?p=1', 'Digits=4&CallSid=CA1', headers)).toBe(true)
  expect(isSigned('https://scout.example:8443/t?p=1', 'Digits=4&CallSid=CA1', headers)).toBe(true)
  expect(isSigned('https://scout.example/t?p=2', 'Digits=4&CallSid=CA1', headers)).toBe(false)
  expect(isSigned('https://scout.example/t?p=1', 'Digits=5&CallSid=CA1', headers)).toBe(false)
  expect(isSigned('https://scout.example/t?p=1', 'Digits=4&CallSid=CA1', {})).toBe(false)

  const bySharedKey = {
    'x-twilio-signature': createHmac('sha256', 'shared').update('https://scout.example/tA1').digest('base64'),
    'x-twilio-webhooks-signature-settings': 'key=k1,algorithm=HMAC_SHA256',
  }
  expect(isSigned('https://scout.example/t', 'A=1', bySharedKey, 'shared')).toBe(true)
  expect(isSigned('https://scout.example/t', 'A=1', bySharedKey)).toBe(false)
})

test("Vonage's default signature is an MD5 hash of the sorted fields and the secret", () => {
  const sig = createHash('md5').update('&msisdn=61400000001&text=a_b_ckey').digest('hex')
  const fields = { text: 'a&b=c', msisdn: '61400000001' }
  expect(isSignedByVonage({ ...fields, sig }, 'key')).toBe(true)
  expect(isSignedByVonage({ ...fields, sig }, 'other')).toBe(false)
  expect(isSignedByVonage(fields, 'key')).toBe(false)
})

test.for([
  ['https://api.twilio.com', 'https://scout.example', false, true],
  ['https://api.twilio.com', 'http://localhost:8080', false, false],
  ['https://api.twilio.com', 'http://10.0.0.5:8080', false, false],
  ['https://api.twilio.com', 'https://scout.internal', false, false],
  ['http://127.0.0.1:13013', 'http://localhost:8080', true, true],
  ['http://sms.example:13013', 'http://localhost:8080', true, false],
  ['http://sms.example:13013', 'http://10.0.0.5:8080', true, true],
] as const)('%s can call %s back (own server: %s): %s', ([provider, publicUrl, isOwn, expected]) => {
  expect(canCallBack(provider, publicUrl, isOwn)).toBe(expected)
})
