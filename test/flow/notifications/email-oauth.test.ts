/** OAuth for the account for alert e-mails, and what the settings refuse because it could never be sent. */
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { sendMail } from '../../../coordinator/channels/email/channel.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { startTestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { submissionServer } from '../../support/servers/submission-server.ts'
import { tokenEndpoint } from '../../support/servers/token-endpoint.ts'

const settings = testSettings()
const [api, endpoint] = await Promise.all([startTestApi({ settings }), tokenEndpoint('microsoft')])
afterAll(() => Promise.all([api.stop(), endpoint.close()]))

const change = (body: object) => api.operator('PATCH', '/v1/settings', body)
const client = { token_url: endpoint.tokenUrl, client_id: 'scout', scope: 'offline_access' }
const oauth = { ...client, client_secret: 'let+me/in~', refresh_token: 'entered-token' }
const account = { host: '127.0.0.1', tls: 'none', from: 'alerts@acme.example', oauth }
const send = ({ smtp } = settings) =>
  smtp && sendMail(smtp, { from: smtp.from, to: 'ann@example.org' }, systemRuntime)

test('messages share a token, and a rotated refresh token survives an edit and a restart', async () => {
  const { port, envelopes } = await submissionServer({ password: 'eyJ0eXAi.1', portFor: () => null })
  const { body: shown } = await change({ smtp: { ...account, port } })
  expect(shown.smtp.oauth).toEqual(client)
  await Promise.all([send(), send()])
  expect(envelopes).toHaveLength(2)
  expect((await change(shown)).body).toEqual(shown)

  const restarted = testSettings()
  await restarted.load(api.database.system)
  // The server rejects the second token, so the next attempt asks for a third.
  await send(restarted)
  endpoint.fault = [400, { error: 'invalid_grant', error_description: 'AADSTS700082 refresh-2' }]
  expect((await send(restarted))?.said).toContain('was revoked (invalid_grant: AADSTS700082 …)')
  expect(endpoint.asked.map((form) => form.refresh_token)).toEqual([
    'entered-token',
    'refresh-1',
    'refresh-2',
  ])
})

test.each([
  ['oauth.refresh_token', { host: 'localhost', oauth: client }],
  ['oauth.refresh_token', { oauth: { ...client, token_url: 'https://other.example/token' } }],
  ['oauth', { user: 'alerts', password: 'as well' }],
  ['tls', { host: 'smtp.example.org' }],
])('smtp.%s is refused after %j', async (field, changed) => {
  await change({ smtp: account })
  const { body } = await change({ smtp: { ...account, ...changed } })
  expect(body.errors).toMatchObject([{ field: `smtp.${field}` }])
})

test('a sender name that fits no SMS is refused', async () => {
  const gateway = { kind: 'vonage', account: 'a', secret: 'b', sender: 'Acme Monitoring' }
  expect((await change({ sms_gateways: [gateway] })).body.errors).toMatchObject([
    { field: 'sms_gateways.0.sender' },
  ])
})

test('MAILSCOUT_SMTP sets and locks the account', async () => {
  const MAILSCOUT_SMTP =
    'smtp://alerts@acme.example@smtp.example?tenant=acme&client_id=1&client_secret=s3cret'
  const { smtp } = readCoordinatorConfig({ MAILSCOUT_SMTP })
  expect(smtp).toMatchObject({ from: account.from, oauth: { client_secret: 's3cret' } })
  const locked = await startTestApi({ settings: testSettings({ smtp }) })
  onTestFinished(locked.stop)
  const { body } = await locked.operator('GET', '/v1/settings')
  expect([body.smtp.oauth, body.locked.smtp]).toEqual([{ tenant: 'acme', client_id: '1' }, 'MAILSCOUT_SMTP'])
  expect((await locked.operator('PATCH', '/v1/settings', body)).status).toBe(200)
  expect((await locked.operator('PATCH', '/v1/settings', { smtp: null })).status).toBe(409)
  expect(() => readCoordinatorConfig({ MAILSCOUT_SMTP: 'smtp://smtp.example' })).toThrow(
    'MAILSCOUT_SMTP_FROM',
  )
})
