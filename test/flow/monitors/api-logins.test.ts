/** Monitors that log in: the API accepts their passwords, and never returns them. */

import { createHash } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import {
  type Answer,
  type Ask,
  type Json,
  secretKeysOf,
  startTestApi,
  type TestApi,
} from '../../support/coordinator/api.ts'
import { everyRow } from '../../support/database/database.ts'

const password = '  Tr0ub4dor "&" 3 '
const auth = { user: 'scout', password }
const mailbox = { host: 'imap.acme.example', auth }
const secretKeys = secretKeysOf('the key under which this test keeps passwords')

let api: TestApi
let acme: { id: string; ask: Ask }
beforeAll(async () => {
  api = await startTestApi({ secretKeys })
  acme = await api.customer('Acme')
})
afterAll(() => api.stop())

const create = (target: object, { kind = 'imap', headers = {} } = {}): Promise<Answer> =>
  acme.ask('POST', '/v1/monitors', { name: 'Mailbox', kind, target }, headers)
const change = (id: string, target: object): Promise<Answer> =>
  acme.ask('PATCH', `/v1/monitors/${id}`, { target })

/** What a probe would be given. */
async function storedPasswords(monitorId: string): Promise<string[]> {
  const rows = await api.admin<{ customer_id: string; id: string; key_id: string; box: Uint8Array }[]>`
    select s.* from secrets s join monitors m on m.customer_id = s.customer_id
      and m.target#>>'{auth,secret}' = s.id::text
    where m.id = ${monitorId}`
  return rows.map(secretKeys().decrypt)
}
const countSecrets = async () => (await api.admin`select from secrets`).length

describe('a password', () => {
  test('is stored exactly, and never shown', async () => {
    const headers = { 'idempotency-key': 'login-1' }
    const { status, body } = await create(mailbox, { headers })
    expect({ status, target: body.target }).toEqual({
      status: 201,
      target: { host: 'imap.acme.example', port: 993, tls: 'implicit', auth: { user: 'scout' } },
    })
    expect(await storedPasswords(body.id)).toEqual([password])

    const again = await create(mailbox, { headers })
    expect(again).toMatchObject({ status: 201, body: { id: body.id } })
    const guessed = await create({ ...mailbox, auth: { ...auth, password: 'guess' } }, { headers })
    expect(guessed.body.code).toBe('IDEMPOTENCY_CONFLICT')

    expect(
      (await change(body.id, { ...mailbox, auth: { ...auth, password: 'another-Tr0ub4dor' } })).status,
    ).toBe(200)
    const answers = await Promise.all(
      [`monitors/${body.id}`, 'monitors', 'audit-log'].map((path) => api.operator('GET', `/v1/${path}`)),
    )
    const everything = JSON.stringify([body, again.body, answers]) + (await everyRow(api.admin))
    expect(everything).toContain('imap.acme.example')
    expect(everything).toContain('password_changed')
    expect(everything).not.toContain('Tr0ub4dor')
  })

  test('is kept when other target fields change, but must be entered again for another host, port or user', async () => {
    const { body } = await create(mailbox)
    const withoutPassword = { ...mailbox, auth: { user: 'scout' } }
    const kept = await change(body.id, { ...withoutPassword, messages: { fail: 100 }, port: 993 })
    expect(kept).toMatchObject({ status: 200, body: { target: { auth: { user: 'scout' } } } })
    expect((await acme.ask('PATCH', `/v1/monitors/${body.id}`, { name: 'Box' })).status).toBe(200)
    expect(await storedPasswords(body.id)).toEqual([password])

    const elsewhere = [{ host: 'imap.thief.example' }, { port: 1993 }, { auth: { user: 'other' } }]
    for (const part of elsewhere) {
      expect((await change(body.id, { ...withoutPassword, ...part })).body.errors).toEqual([
        {
          field: 'target.auth.password',
          message: 'must be entered again, because the host, port or user has changed',
        },
      ])
    }
    expect(await storedPasswords(body.id)).toEqual([password])
  })

  test('must be entered again when the TLS settings are weakened', async () => {
    const withoutPassword = { ...mailbox, auth: { user: 'scout' } }
    const any = { verify_tls: false }
    const { body } = await create(mailbox)
    const weaken = async (part: object) =>
      (await change(body.id, { ...withoutPassword, ...part })).body.errors
    const fault = {
      field: 'target.auth.password',
      message: 'must be entered again, because the new tls and verify_tls settings protect it less',
    }
    expect(await weaken(any)).toEqual([fault])
    expect(await weaken({ ...any, port: 993, tls: 'none' })).toEqual([fault])

    expect((await change(body.id, { ...mailbox, ...any })).status).toBe(200)
    expect((await change(body.id, { ...withoutPassword, ...any, messages: { fail: 9 } })).status).toBe(200)
    expect(await weaken({ ...any, port: 993, tls: 'none' })).toEqual([fault])
    expect((await change(body.id, withoutPassword)).status).toBe(200)
    expect(await storedPasswords(body.id)).toEqual([password])
  })

  test('of a mailbox is sent only to a submission server that its owner has specified', async () => {
    const target = (login: object, submission?: object) => ({
      address: 'scout@acme.example',
      mailbox: { protocol: 'imap', host: 'imap.acme.example', auth: login },
      submission,
    })
    const own = { host: 'smtps://SMTP.acme.example' }
    const { body } = await create(target(auth, own), { kind: 'mailbox' })
    expect(body.target.submission).toEqual({ host: 'smtp.acme.example', port: 465, tls: 'implicit' })
    const faults = async (submission?: object) =>
      (await change(body.id, target({ user: 'scout' }, submission))).body.errors?.map(
        ({ field }: { field: string }) => field,
      )
    const needsPassword = ['target.mailbox.auth.password']
    expect(await faults({ host: 'smtp.thief.example', port: 465 })).toEqual(needsPassword)
    expect(await faults({ ...own, verify_tls: false })).toEqual(needsPassword)
    expect(await faults({ host: 'smtp.acme.example', tls: 'none' })).toContain('target.submission.tls')
    expect([await faults(own), await faults(), await faults(own)]).toEqual([
      undefined,
      undefined,
      needsPassword,
    ])
  })

  test('without a host is bound to the domain of the address', async () => {
    const target = { address: 'info@acme.example', port: 587 }
    const { body } = await create({ ...target, auth }, { kind: 'smtp' })
    const login = { auth: { user: 'scout' } }
    expect((await change(body.id, { ...target, ...login, address: 'sales@acme.example' })).status).toBe(200)
    expect((await change(body.id, { ...target, ...login, address: 'info@thief.example' })).status).toBe(400)
  })

  test('is deleted with its login, and with its monitor', async () => {
    const before = await countSecrets()
    const { body } = await create(mailbox)
    await change(body.id, { ...mailbox, auth: { ...auth, password: 'new' } })
    expect(await countSecrets()).toBe(before + 1)
    await change(body.id, { host: 'imap.acme.example' })
    expect(await countSecrets()).toBe(before)
    await change(body.id, mailbox)
    expect(await countSecrets()).toBe(before + 1)
    await acme.ask('DELETE', `/v1/monitors/${body.id}`)
    expect(await countSecrets()).toBe(before)
  })

  test('cannot be guessed from the stored record of an idempotent request', async () => {
    const hashOf = (target: object) =>
      createHash('sha256')
        .update(`POST /v1/monitors\n${JSON.stringify({ name: 'Mailbox', kind: 'imap', target })}`)
        .digest('base64url')
    const bare = { host: 'imap.acme.example' }
    await create(bare, { headers: { 'idempotency-key': 'hash-1' } })
    await create(mailbox, { headers: { 'idempotency-key': 'hash-2' } })
    const kept = await api.admin<{ key: string; request_hash: string }[]>`
      select key, request_hash from idempotency_keys where key like 'hash-%' order by key`
    expect(kept[0]?.request_hash).toBe(hashOf(bare))
    expect(kept[1]?.request_hash).not.toBe(hashOf(mailbox))
  })

  test('is not quoted in the error for a body that is not JSON', async () => {
    const { statusCode, body } = await api.app.inject({
      method: 'POST',
      url: '/v1/monitors',
      headers: { authorization: `Bearer ${api.operatorKey}`, 'content-type': 'application/json' },
      payload: '{"target":{"auth":{"password": hunter2}}}',
    })
    expect(statusCode).toBe(400)
    expect(body).toContain('line 1, column 32')
    expect(body).not.toContain('unter2')
  })
})

describe('a login is refused', () => {
  test.each<[string, object, string, { field: string; message: unknown }]>([
    [
      'in plain text',
      { ...mailbox, tls: 'none' },
      'imap',
      { field: 'target.tls', message: expect.stringContaining('plain text') },
    ],
    [
      'where TLS is only tried',
      { host: 'mx.acme.example', auth },
      'smtp',
      { field: 'target.tls', message: expect.stringContaining('plain text') },
    ],
    [
      'without a password',
      { ...mailbox, auth: { user: 'scout' } },
      'imap',
      { field: 'target.auth.password', message: 'is required for a login' },
    ],
    [
      'with a password that would begin another command',
      { ...mailbox, auth: { user: 'scout', password: 'x\r\nDELE 1' } },
      'pop3',
      { field: 'target.auth.password', message: expect.stringMatching(/^must be a password/) },
    ],
    [
      'where a mail is sent',
      { address: 'scout@acme.example', auth },
      'roundtrip',
      { field: 'target.auth', message: expect.stringContaining('is not allowed') },
    ],
  ])('%s', async (_, target, kind, fault) => {
    const { status, body } = await create(target, { kind })
    expect({ status, errors: body.errors }).toEqual({ status: 400, errors: [fault] })
  })

  test('unless plain text is asked for', async () => {
    expect((await create({ ...mailbox, tls: 'none', verify_tls: false })).status).toBe(201)
  })
})

describe('OAuth and TLS options', () => {
  const ca = selfSigned('ca.acme.example', systemRuntime).cert
  const app = { tenant: 'acme.onmicrosoft.com', client_id: 'app' }
  const byOAuth = (oauth: object, more = {}) => ({ ...mailbox, auth: { user: 'scout', oauth }, ...more })
  const errorsOf = ({ body }: Answer) =>
    body.errors?.map(({ field, message }: Json) => `${field} ${message}`).join()

  test('a tenant is enough for Microsoft 365, and the response can be sent back unchanged', async () => {
    const { body } = await create(byOAuth({ ...app, client_secret: ' s3cret-value ' }))
    expect(body.target.auth).toEqual({ user: 'scout', oauth: app })
    expect((await change(body.id, { ...body.target, messages: { fail: 9 } })).status).toBe(200)
    expect((await storedPasswords(body.id)).map((text) => JSON.parse(text))).toMatchObject([
      {
        token_url: 'https://login.microsoftonline.com/acme.onmicrosoft.com/oauth2/v2.0/token',
        scope: 'https://outlook.office365.com/.default',
        client_secret: 's3cret-value',
      },
    ])
    expect(JSON.stringify(await api.operator('GET', '/v1/audit-log'))).not.toContain('s3cret')
  })

  test('the secret must be entered again for any change that could send it or its token elsewhere', async () => {
    const { body } = await create(byOAuth({ ...app, client_secret: 's3cret' }))
    const changed = [
      byOAuth({ ...app, token_url: 'https://thief.example/token' }),
      byOAuth({ ...app, scope: 'https://graph.microsoft.com/.default' }),
      byOAuth(app, { ca }),
      byOAuth(app, { legacy_tls: true }),
      byOAuth(app, { host: 'imap.thief.example' }),
    ]
    for (const target of changed)
      expect(errorsOf(await change(body.id, target))).toMatch(
        /^target.auth.oauth.client_secret must be entered again/,
      )
    const asPassword = await change(body.id, { ...mailbox, auth: { user: 'scout' } })
    expect(errorsOf(asPassword)).toMatch(/^target.auth.password must be entered again/)
    expect(
      (await change(body.id, byOAuth(app, { legacy_tls: false }))).body.target.legacy_tls,
    ).toBeUndefined()
  })

  test('a new client secret does not drop the refresh token', async () => {
    const { body } = await create(byOAuth({ ...app, client_secret: 'old', refresh_token: 'token' }))
    const renewed = await change(body.id, byOAuth({ ...app, client_secret: 'new' }))
    expect(errorsOf(renewed)).toContain('refresh_token must be entered again')
  })

  test.each([
    ['with CRLF and text around it', `subject=CN=ca\r\n${ca.replaceAll('\n', '\r\n')}\r\nBye`],
    ['on one line', ca.replaceAll('\n', ' ')],
    ['with \\n written out', ca.replaceAll('\n', '\\n')],
    ['without its first and last line', ca.replace(/-----.*/g, '')],
  ])('a CA %s is stored in its usual form', async (_, pasted) => {
    expect((await create({ ...mailbox, ca: pasted })).body.target.ca.trim()).toBe(ca.trim())
  })

  test.each([
    [{ ...mailbox, ca: ca.slice(0, 200) }, 'target.ca must be a complete certificate'],
    [{ ...mailbox, ca: ca + selfSigned('x.example', systemRuntime).key }, 'contains a private key'],
    [{ ...mailbox, ca: ca.repeat(20) }, 'too many certificates'],
    [byOAuth({ client_id: 'app', client_secret: 'x' }), 'target.auth.oauth.token_url is missing'],
    [
      byOAuth({ client_id: 'app', client_secret: 'x', token_url: 'http://login.example' }),
      'must be an https://',
    ],
    [
      byOAuth({ client_id: 'app', client_secret: 'x' }, { host: 'imap.gmail.com' }),
      'refresh_token is required',
    ],
    [{ ...mailbox, auth: { ...auth, oauth: { ...app, client_secret: 'x' } } }, 'use one login method'],
    [
      { ...mailbox, auth: { user: 'a', service_account: { client_email: 'a@b', private_key: 'x' } } },
      'complete key',
    ],
  ])('the error names the mistake: %#', async (target, text) => {
    expect(errorsOf(await create(target))).toContain(text)
  })
})
