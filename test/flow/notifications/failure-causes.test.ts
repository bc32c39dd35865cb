/** The providers' documented failures, and whose they are. docs/reference/notifications.md has the table. */
import { afterAll, expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { Destination, Outlets } from '../../../coordinator/channels/channel.ts'
import { sendTo, standaloneMessage } from '../../../coordinator/channels/kinds.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { loopbackAllowed, startChatProviders } from '../../support/notifications/chat-providers.ts'
import { startMailAccount } from '../../support/notifications/operator-accounts.ts'
import { providers, serveProvider } from '../../support/notifications/sms-providers.ts'

const [server, chats, mail] = await Promise.all([serveProvider(), startChatProviders(), startMailAccount()])
afterAll(() => Promise.all([server.close(), chats.close(), mail.close()]))

const address = '+61412345678'
function send(destination: Destination, own: Partial<Outlets> = {}) {
  const outlets = { gateways: [], smtp: null, voice: null, network: loopbackAllowed, ...own }
  const message = standaloneMessage('page-1', { type: 'test' }, 0)
  return sendTo(destination, message, { outlets, runtime, isCustomers: false })
}

function gatewaysOf(kind: string, more = {}) {
  const url = kind === 'http' ? `${server.url}/?to={to}&text={text}` : server.url
  const settings = JSON.stringify([{ kind, ...providers[kind]?.settings, url, ...more }])
  return createGateways(parseGateways(settings), { runtime, write() {} })
}
function sendSms(kind: string, status: number, body: unknown, more = {}) {
  server.reply = () => ({ status, body })
  return send({ kind: 'sms', address }, { gateways: gatewaysOf(kind, more) })
}

/** Each row is a cause, followed by the codes or responses that have it. */
const cases = <T>(...rows: [string | undefined, ...T[]][]) =>
  rows.flatMap(([cause, ...inputs]) => inputs.map((input): [T, string | undefined] => [input, cause]))

test.each(
  cases(
    ['account', 20005, 21608, 30002, 30037],
    ['limit', 30023, 63038],
    ['sender', 21212, 21606, 21659, 21660, 21703, 21704, 30032, 30034],
    ['address', 21211, 21614],
    ['opt_out', 21610],
    ['content', 21617],
    [undefined, 21408, 21612],
  ),
)('Twilio rejects an SMS with %d: %s', async (code, cause) => {
  expect((await sendSms('twilio', 400, { code, message: 'No' })).cause).toBe(cause)
})

test.each(
  cases(
    ['outage', 1, 10],
    ['login', 4, 14],
    ['account', 8, 11, 29],
    ['limit', 9],
    ['sender', 15],
    ['address', 6, 7, 33],
    ['content', 12],
  ),
)('Vonage responds with status %d: %s', async (status, cause) => {
  expect((await sendSms('vonage', 200, { messages: [{ status: String(status) }] })).cause).toBe(cause)
})

test.each(
  cases(
    ['login', 1],
    ['account', 2, 3, 7, 28, 38, 39, 46],
    ['limit', 20],
    ['sender', 44, 45, 110],
    ['address', 25, 27],
    ['opt_out', 26],
    ['content', 24, 100],
  ),
)('Clickatell responds with code %d: %s', async (code, cause) => {
  const body = { messages: [{ accepted: false, error: { code } }] }
  expect((await sendSms('clickatell', 202, body)).cause).toBe(cause)
})

test.each([
  ['messagebird', 422, { errors: [{ code: 25, description: 'Not enough balance' }] }, 'limit'],
  ['messagebird', 422, { errors: [{ code: 9, description: 'no (correct) recipients found' }] }, 'address'],
  ['messagebird', 422, { errors: [{ code: 10, description: 'originator is invalid' }] }, 'sender'],
  ['bulksms', 403, { title: 'Insufficient Credits' }, 'limit'],
  ['bulksms', 201, [{ id: '1', status: { type: 'FAILED', subtype: 'BLOCKED' } }], 'address'],
  ['46elks', 403, 'Not enough credits', 'limit'],
  ['46elks', 403, 'Invalid to number', 'address'],
  ['kannel', 403, 'Authorization failed for sendsms', 'login'],
  ['kannel', 400, 'Sender missing and no global set, rejected', 'sender'],
  ['kannel', 403, 'Not routable. Do not try again.', undefined],
  ['http', 400, 'Your account has been suspended', 'account'],
  ['http', 400, 'The recipient has opted out', 'opt_out'],
  ['http', 400, 'Message too long', 'content'],
])('%s responds with %d %j: %s', async (kind, status, body, cause) => {
  expect((await sendSms(kind, status, body)).cause).toBe(cause)
})

test.each([
  '<!DOCTYPE html><html><title>Sign in</title></html>',
  '\ufeff<!-- parked --><html><body>This domain is for sale</body></html>',
  '<?xml version="1.0"?>\n<!DOCTYPE html PUBLIC "-//W3C//DTD XHTML 1.0 Strict//EN"><html></html>',
  '<head><meta http-equiv="refresh" content="0;url=/login"></head>',
  '<script>location.href="/lander"</script>',
  '{"status":"failed"}',
  '{"Status":"REJECTED","id":7}',
  '{"result":"error","message":"No route"}',
  '{"success":"false"}',
  '{"success":0}',
  '{"error_code":104}',
  '{"code":401,"message":"Denied"}',
  '[{"to":"61412345678","status":"failed"}]',
  '{"data":{"messages":[{"status":"INSUFFICIENT_CREDIT"}]}}',
  '<response><status>error</status></response>',
  '<response><error>No route</error></response>',
  'FAILED',
  'status=failed&id=0',
  'Authentication failed',
  'Invalid username or password',
  'Insufficient credits',
  'Message not sent',
  'false',
  '"Invalid API key"',
  '{"status":false}',
  '{"message":"Insufficient balance"}',
  'No credit',
  '-1',
  '{"type":"error"}',
  '{"response_code":"FAILED"}',
  '<h1>Forbidden</h1>',
  '<br />\n<b>Fatal error</b>: Uncaught PDOException',
])('the generic gateway does not take 200 %s for success', async (body) => {
  expect(await sendSms('http', 200, body)).toMatchObject({ attempts: [{ outcome: 'refused' }] })
})

test.each([
  '',
  'OK: 1, credits left: 90',
  '1 sent, 0 failed',
  '"OK"',
  '{"status":0,"notes":[{"type":"invalid_sender_replaced"}]}',
  '{"status":"queued","sent":false,"message":"DOWN Mail: login failed"}',
  '<br />\n<b>Warning</b>: Undefined variable<br />OK',
  '{"status":"queued","error_code":null,"errors":[],"failed":0}',
  '{"code":200,"data":{"messages":[{"status":"SUCCESS","body":"failed: invalid password"}]}}',
  '{"code":1701,"error":"0"}',
  '<response><status>OK</status><error>0</error></response>',
])('the generic gateway takes 200 %s for success', async (body) => {
  expect((await sendSms('http', 200, body)).outcome).toBe('accepted')
})

test('a web page is a success if success.body says so', async () => {
  const success = { body: 'Message Submitted' }
  expect((await sendSms('http', 200, '<html>Message Submitted</html>', { success })).outcome).toBe('accepted')
})

const receiptOf = (kind: string, fields: Record<string, string>) =>
  gatewaysOf(kind)[0]?.callbacks?.readReceipt({
    url: '',
    headers: {},
    query: new URLSearchParams(),
    body: new URLSearchParams(fields),
  })

test.each(
  cases(
    ['limit', 30001],
    ['account', 30002],
    ['filter', 30007],
    ['sender', 21703, 21704, 30032, 30034],
    ['address', 30005, 30006],
    ['opt_out', 21610],
    [undefined, 30003, 30004, 30008],
  ),
)("Twilio's receipt has error %d: %s", (code, cause) => {
  expect(receiptOf('twilio', { MessageStatus: 'undelivered', ErrorCode: String(code) })?.cause).toBe(cause)
})

test.each(
  cases(
    ['filter', 6],
    ['account', 11, 99],
    ['address', 3, 4, 5, 12, 13, 14, 15],
    ['opt_out', 9],
    ['content', 10],
    [undefined, 1, 2, 7, 8],
  ),
)("Vonage's receipt has error %d: %s", (code, cause) => {
  expect(receiptOf('vonage', { status: 'failed', 'err-code': String(code) })?.cause).toBe(cause)
})

test.each(
  cases(
    ['sender', 21210, 21212],
    ['account', 10001, 21216, 21219],
    ['address', 21211, 21214, 21217],
    [undefined, 21215],
  ),
)('Twilio rejects a call with %d: %s', async (code, cause) => {
  server.reply = () => ({ status: 400, body: { code, message: 'No' } })
  const voice = { account: 'AC1', secret: 's', sender: '+61290000000', countries: ['AU'], url: server.url }
  expect((await send({ kind: 'voice', address: `tel:${address}` }, { voice })).cause).toBe(cause)
})

const exception = '554 5.2.0 STOREDRV.Submission.Exception:'
test.each(
  cases<string>(
    [
      'limit',
      'data 550 5.4.5 Daily user sending limit exceeded.',
      `data ${exception}SubmissionQuotaExceededException`,
      'data 454 Throttling failure: Daily message quota exceeded.',
      'data 552 Message would take you over your relay quota of 500',
      'rcpt 550 5.7.1 Daily SMTP relay limit exceeded for user.',
    ],
    [
      'account',
      `data ${exception}OutboundSpamException`,
      'data 550 5.1.8 Access denied, bad outbound sender',
      'data 554 Sending paused for this account.',
      'data 554 Access denied: User is not authorized to perform ses:SendRawEmail',
      'data 421 Domain scout.example is not allowed to send: Sandbox subdomains are for test purposes only',
      'rcpt 554 5.7.1 <ann@example.org>: Relay access denied',
      'rcpt 554 5.7.1 <unknown[192.0.2.1]>: Client host rejected: Access denied',
    ],
    [
      'sender',
      `data ${exception}SendAsDeniedException.MapiExceptionSendAsDenied`,
      'data 550 5.7.60 SMTP; Client does not have permissions to send as this sender',
      'data 554 Message rejected: Email address is not verified.',
      'data 550 The from address does not match a verified Sender Identity.',
      'rcpt 553 5.7.1 <alerts@scout.example>: Sender address rejected: not owned by user scout',
      'rcpt 550 5.1.0 <alerts@scout.example>: Sender address rejected: User unknown in virtual mailbox table',
    ],
    ['login', 'rcpt 530 5.7.0 Authentication Required'],
    ['outage', 'data 451 4.3.0 Error: queue file write error'],
    [
      'address',
      'rcpt 550 5.1.1 <ann@example.org>: Recipient address rejected: User unknown',
      'rcpt 550 5.1.1 <quota@daily-limit.example>: Recipient address rejected: User unknown',
      'rcpt 450 4.1.2 <ann@example.org>: Recipient address rejected: Domain not found',
      'rcpt 552 5.2.2 Mailbox is full: quota exceeded',
    ],
    ['content', 'data 552 5.3.4 Message size exceeds fixed limit', 'data 554 5.7.1 Spam message rejected'],
    [undefined, 'rcpt 550 No', 'rcpt 450 4.2.0 Greylisted', 'data 554 5.0.0 No'],
  ),
)('a mail server responds at %s: %s', async (line, cause) => {
  mail.rejection = { stage: line.startsWith('rcpt') ? 'rcpt' : 'data', response: line.slice(5) }
  expect((await send({ kind: 'email', address: 'ann@example.org' }, { smtp: mail.smtp })).cause).toBe(cause)
})

test.each([
  ['ntfy', 429, { code: 42908, error: 'limit reached: daily message quota reached' }, 'limit'],
  ['ntfy', 429, { code: 42901, error: 'limit reached: too many requests' }, 'outage'],
  ['ntfy', 403, { code: 40301, error: 'forbidden' }, 'address'],
  ['ntfy', 400, { code: 40014, error: 'invalid request: attachments not allowed' }, 'content'],
  ['telegram', 403, { ok: false, description: 'Forbidden: bot was blocked by the user' }, 'address'],
  ['telegram', 400, { ok: false, description: 'Bad Request: message is too long' }, 'content'],
  ['slack', 410, 'channel_is_archived', 'address'],
  ['discord', 404, { code: 10015, message: 'Unknown Webhook' }, 'address'],
  ['teams', 413, '', 'content'],
  ['webhook', 410, '', 'address'],
] as const)('%s responds with %d %j: %s', async (kind, status, body, cause) => {
  chats.answer(kind, { status, body })
  const { address } = chats.methods[kind]
  expect((await send(kind === 'ntfy' ? { kind, address } : chats.methods[kind])).cause).toBe(cause)
})
