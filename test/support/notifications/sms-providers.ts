/** Simulated SMS providers. Each validates the login and fields, and responds as its documentation says. */
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { septets } from '../../../coordinator/core/notifications/sms/gsm7.ts'

export type Asked = {
  path: string
  headers: IncomingHttpHeaders
  fields: Record<string, string>
  json: unknown
}
/** What a phone shows. `to` is always without a plus sign, however the provider wants it. */
type Ring = { to: string; from?: string | undefined; text: string }
type Reply = { status: number; body: unknown; ring?: Ring }
type Outcome = 'refused' | 'unavailable' | 'unknown' | 'queued'

export type Provider = {
  settings: Record<string, string>
  receive: (asked: Asked) => Reply
  /** The id that it gives to an accepted message. */
  id: string | undefined
  /** Its response to an accepted message. */
  said: string
  /** Its response to a wrong secret. */
  wrongLogin: string
  /** Further documented responses: the situation, status, body, expected outcome and expected text. */
  answers: [what: string, status: number, body: unknown, outcome: Outcome, words: string][]
}

const to = '61400000000'
/** Characters outside the GSM alphabet are lost unless the request asks for Unicode. */
const shown = (text: string, isUnicode: boolean): string =>
  isUnicode ? text : Array.from(text, (character) => (septets(character) === null ? '?' : character)).join('')
const isBasic = ({ headers }: Asked, account: string, secret: string): boolean =>
  headers.authorization === `Basic ${Buffer.from(`${account}:${secret}`).toString('base64')}`
const isBare = (number: string | undefined): boolean => /^\d{7,15}$/.test(number ?? '')
const isPlus = (number: string | undefined): boolean => /^\+\d{7,15}$/.test(number ?? '')
const bare = (number: string | undefined): string => String(number).replace('+', '')

const kannel: Provider = {
  settings: { account: 'scout', secret: 's3cret' },
  id: undefined,
  said: '0: Accepted for delivery',
  wrongLogin: 'Authorization failed for sendsms',
  receive({ path, fields }) {
    if (path !== '/cgi-bin/sendsms') return { status: 404, body: 'Unknown request.' }
    const isLogin = fields.username === 'scout' && fields.password === 's3cret'
    if (!isLogin) return { status: 403, body: 'Authorization failed for sendsms' }
    // Without a charset, some versions assume a different encoding.
    const text = fields.charset === 'UTF-8' ? shown(fields.text ?? '', fields.coding === '2') : 'garbled'
    return { status: 202, body: '0: Accepted for delivery', ring: { to: bare(fields.to), text } }
  },
  answers: [
    ['no link to an SMS centre is up', 202, '3: Queued for later delivery', 'queued', 'no SMSC link is up'],
    ['it answers before it knows', 202, 'Sent.', 'queued', 'immediate-sendsms-reply = false'],
    ['no route to that number', 403, 'Not routable. Do not try again.', 'refused', 'Not routable'],
    ['its queue is full', 503, 'Temporal failure, try again later.', 'unavailable', 'Temporal failure'],
  ],
}

const twilio: Provider = {
  settings: { account: 'AC1', secret: 's3cret', sender: '+15005550006' },
  id: 'SM42',
  said: 'queued',
  wrongLogin: '20003 Authenticate',
  receive(asked) {
    const { To, From, Body = '' } = asked.fields
    if (asked.path !== '/2010-04-01/Accounts/AC1/Messages.json')
      return refusal(404, 20404, 'The requested resource was not found')
    if (!isBasic(asked, 'AC1', 's3cret')) return refusal(401, 20003, 'Authenticate')
    if (!isPlus(To)) return refusal(400, 21211, `Invalid 'To' Phone Number: ${To}`)
    return {
      status: 201,
      body: { sid: 'SM42', status: 'queued', error_code: null },
      ring: { to: bare(To), from: From, text: Body },
    }
    function refusal(status: number, code: number, message: string): Reply {
      return {
        status,
        body: { code, message, more_info: `https://www.twilio.com/docs/errors/${code}`, status },
      }
    }
  },
  answers: [
    [
      'a message that failed as it was made',
      201,
      { sid: 'SM1', status: 'failed', error_code: 30001 },
      'refused',
      'failed',
    ],
    ['a trial account', 400, { code: 572006, message: 'Invalid template name.' }, 'refused', 'upgrade'],
    [
      'a number that has said STOP',
      400,
      { code: 21610, message: 'Attempt to send to unsubscribed recipient' },
      'refused',
      '21610',
    ],
    [
      'too fast: never processed',
      429,
      { code: 20429, message: 'Too Many Requests' },
      'unavailable',
      'Too Many Requests',
    ],
    [
      'an internal error: a repeat may send twice',
      500,
      { code: 20500, message: 'Internal error' },
      'unknown',
      'Internal error',
    ],
  ],
}

const vonage: Provider = {
  settings: { account: 'abcd1234', secret: 's3cretS3cret0000', sender: '+447700900001' },
  id: '0A01',
  said: 'status 0',
  wrongLogin: 'status 4 Bad Credentials',
  receive(asked) {
    const { path, fields } = asked
    if (path !== '/sms/json') return { status: 404, body: 'Not Found' }
    if (!isBasic(asked, 'abcd1234', 's3cretS3cret0000')) return failed('4', 'Bad Credentials')
    if (!isBare(fields.to)) return failed('3', 'Invalid value for parameter: to')
    const text = shown(fields.text ?? '', fields.type === 'unicode')
    const message = { to: fields.to, 'message-id': '0A01', status: '0', 'remaining-balance': '3.14' }
    const ring = { to: String(fields.to), from: fields.from, text }
    return { status: 200, body: { 'message-count': '1', messages: [message] }, ring }
    function failed(status: string, text: string): Reply {
      return { status: 200, body: { 'message-count': '1', messages: [{ status, 'error-text': text }] } }
    }
  },
  answers: [
    [
      'too fast',
      200,
      { messages: [{ status: '1', 'error-text': 'Throughput Rate Exceeded' }] },
      'unavailable',
      'Throughput',
    ],
    [
      'no credit',
      200,
      { messages: [{ status: '9', 'error-text': 'Quota Exceeded' }] },
      'refused',
      'status 9 Quota Exceeded',
    ],
    [
      'an internal error',
      200,
      { messages: [{ status: '5', 'error-text': 'Internal Error' }] },
      'unknown',
      'Internal Error',
    ],
    [
      'one part taken, another not',
      200,
      { messages: [{ status: '0' }, { status: '1' }] },
      'unknown',
      'part of the message was accepted',
    ],
    ['the page of a proxy', 200, '<html>Please log in</html>', 'unknown', 'Please log in'],
  ],
}

const clickatell: Provider = {
  settings: { secret: 'k3y==' },
  id: 'fd49',
  said: 'accepted',
  wrongLogin: '401',
  receive({ path, headers, json }) {
    if (path !== '/v1/message') return { status: 404, body: '' }
    if (headers.authorization !== 'k3y==') return { status: 401, body: '' }
    const [message] = (json as { messages: { channel: string; to: string; content: string }[] }).messages
    if (message?.channel !== 'sms' || !isBare(message.to)) return failed(25, 'Invalid destination address')
    const accepted = { apiMessageId: 'fd49', accepted: true, to: message.to, error: null }
    return {
      status: 202,
      body: { messages: [accepted], error: null },
      ring: { to: message.to, text: message.content },
    }
    function failed(code: number, description: string): Reply {
      return {
        status: 400,
        body: { messages: [{ accepted: false, error: { code, description } }], error: null },
      }
    }
  },
  answers: [
    ['no credit, inside a 202', 202, fault(20, 'Insufficient balance'), 'refused', '20 Insufficient balance'],
    ['too fast, inside a 202', 202, fault(43, 'Rate limiting exceeded'), 'unavailable', '43 Rate'],
    ['too fast, inside a 400', 400, fault(43, 'Rate limiting exceeded'), 'unavailable', '43 Rate'],
    ['an internal error, inside a 400', 400, fault(19, 'Internal error'), 'unknown', '19 Internal error'],
    ['a bad number, inside a 400', 400, fault(25, 'Invalid destination'), 'refused', '25 Invalid'],
    ['an internal error, inside a 202', 202, fault(18, 'Internal error'), 'unknown', '18 Internal error'],
    [
      'all of the request',
      202,
      { messages: [], error: { code: 28, description: 'Sandbox' } },
      'refused',
      '28 Sandbox',
    ],
    ['out of funds', 402, '', 'refused', '402'],
  ],
}
function fault(code: number, description: string) {
  return {
    messages: [{ apiMessageId: null, accepted: false, to, error: { code, description } }],
    error: null,
  }
}

const messagebird: Provider = {
  settings: { secret: 'live_k3y', sender: 'Scout' },
  id: 'e8077d80',
  said: 'sent',
  wrongLogin: '2 Request not allowed (incorrect access_key); keys of the newer Bird platform',
  receive({ path, headers, json }) {
    if (path !== '/messages')
      return { status: 404, body: { errors: [{ code: 20, description: 'not found', parameter: null }] } }
    if (headers.authorization !== 'AccessKey live_k3y')
      return failed(401, 2, 'Request not allowed (incorrect access_key)')
    const { recipients, originator, body, datacoding } = json as Record<string, string>
    if (!isBare(recipients)) return failed(422, 9, 'no (correct) recipients found')
    const items = [{ recipient: Number(recipients), status: 'sent' }]
    const ring = {
      to: String(recipients),
      from: originator,
      text: shown(body ?? '', datacoding === 'unicode'),
    }
    return { status: 201, body: { id: 'e8077d80', body, recipients: { totalCount: 1, items } }, ring }
    function failed(status: number, code: number, description: string): Reply {
      return { status, body: { errors: [{ code, description, parameter: null }] } }
    }
  },
  answers: [
    [
      'errors, whatever the status',
      200,
      { errors: [{ code: 25, description: 'not enough balance' }] },
      'refused',
      '25 not enough',
    ],
    [
      'a number that it cannot reach',
      201,
      { id: 'a', recipients: { items: [{ status: 'delivery_failed' }] } },
      'refused',
      'failed',
    ],
  ],
}

const bulksms: Provider = {
  settings: { account: 'token', secret: 's3cret' },
  id: '4023457654',
  said: 'ACCEPTED',
  wrongLogin: 'Unauthorized: Bad credentials',
  receive(asked) {
    if (asked.path !== '/v1/messages')
      return { status: 404, body: { title: 'Not Found', status: 404, type: '…' } }
    if (!isBasic(asked, 'token', 's3cret'))
      return { status: 401, body: { title: 'Unauthorized', detail: 'Bad credentials' } }
    const { to, body, encoding } = asked.json as Record<string, string>
    const message = {
      id: '4023457654',
      type: 'SENT',
      to: bare(to),
      body,
      status: { id: 'ACCEPTED.null', type: 'ACCEPTED' },
    }
    return {
      status: 201,
      body: [message],
      ring: { to: bare(to), text: shown(body ?? '', encoding === 'UNICODE') },
    }
  },
  answers: [
    [
      'no credit',
      403,
      { type: '…', title: 'Insufficient Credits', status: 403 },
      'refused',
      'Insufficient Credits',
    ],
    [
      'a blocked number, inside a 201',
      201,
      [{ id: '1', status: { type: 'FAILED', subtype: 'BLOCKED' } }],
      'refused',
      'BLOCKED',
    ],
    ['a state that it does not know', 201, [{ id: '1', status: { type: 'UNKNOWN' } }], 'unknown', 'UNKNOWN'],
  ],
}

const elks46: Provider = {
  settings: { account: 'u1', secret: 's3cret', sender: '0046 70-000 00 00' },
  id: 's123abc',
  said: 'created',
  wrongLogin: '401',
  receive(asked) {
    const { from, to, message = '' } = asked.fields
    if (asked.path !== '/a1/sms') return { status: 404, body: 'Not found' }
    if (!isBasic(asked, 'u1', 's3cret')) return { status: 401, body: '' }
    if (!isPlus(to))
      return { status: 400, body: 'Invalid to number. A valid phone number in E.164 format is required' }
    if (from !== '+46700000000') return { status: 400, body: 'Invalid from' }
    return {
      status: 200,
      body: { id: 's123abc', status: 'created', from, to, message },
      ring: { to: bare(to), from, text: message },
    }
  },
  answers: [
    ['a message that failed as it was made', 200, { id: 's1', status: 'failed' }, 'refused', 'failed'],
    ['no credit, in plain text', 403, 'Not enough credits', 'refused', 'Not enough credits'],
  ],
}

export const providers: Record<string, Provider> = {
  kannel,
  twilio,
  vonage,
  clickatell,
  messagebird,
  bulksms,
  '46elks': elks46,
}

export type ProviderServer = {
  url: string
  rings: Ring[]
  /** How it behaves from the next request on. */
  reply: (asked: Asked) => Reply
  close(): void
}

export async function serveProvider(): Promise<ProviderServer> {
  const server: Server = createServer((request, response) => {
    void readText(request).then((body) => {
      const { pathname, searchParams } = new URL(request.url ?? '/', 'http://provider')
      const isJson = request.headers['content-type'] === 'application/json'
      const fields = Object.fromEntries([...searchParams, ...(isJson ? [] : new URLSearchParams(body))])
      const {
        status,
        body: answer,
        ring,
      } = served.reply({
        path: pathname,
        headers: request.headers,
        fields,
        json: isJson ? JSON.parse(body) : null,
      })
      if (ring !== undefined) served.rings.push(ring)
      response.writeHead(status).end(typeof answer === 'string' ? answer : JSON.stringify(answer))
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const served: ProviderServer = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    rings: [],
    reply: () => ({ status: 404, body: '' }),
    close() {
      server.closeAllConnections()
      server.close()
    },
  }
  return served
}
