/** Invitations, passwords, the second factor, limits on attempts, and sessions. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { createLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { attemptLimits } from '../../../coordinator/core/access/passwords.ts'
import { rotateSecrets } from '../../../coordinator/flow/monitors/secrets.ts'
import { createSignInLink } from '../../../coordinator/manage/access/sign-in-links.ts'
import { openSnapshot } from '../../../coordinator/store/db/backup.ts'
import { type Ask, secretKeysOf, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson, codeAt, enrol, newBrowser, password, tokenOf } from '../../support/coordinator/people.ts'

let api: TestApi
let nowMs = Date.parse('2026-03-02T10:00:00Z')
const oldKey = 'a'.repeat(44)
const newKey = 'b'.repeat(44)
let keys = secretKeysOf(oldKey)
const log: string[] = []
beforeAll(async () => {
  api = await startTestApi({
    runtime: { ...systemRuntime, wallMs: () => nowMs },
    secretKeys: () => keys(),
    logger: createLogger('test', 'trace', undefined, { write: (line) => log.push(line) }),
  })
})
afterAll(() => api.stop())

const admin = { scope: 'operator' }
const add = (fields: object = admin) => addPerson(api, api.operator, fields)
const signIn = (email: string, more = {}, ask: Ask = newBrowser(api)) =>
  ask('POST', '/session', { email, password, ...more })
const statusOf = async (ask: Ask) => (await ask('GET', '/v1/me')).status
const accept = (link: { url: string }, chosen = password) =>
  newBrowser(api)('POST', '/session', { invitation: tokenOf(link), password: chosen })
const newLink = async (id: string, by = api.operator) =>
  (await by('POST', `/v1/people/${id}/invitation`)).body
const wrong = { password: 'not the password' }

test('address and password are recognized however they are typed', async () => {
  const { id } = await add({ ...admin, email: 'Ann@Bücher.example' })
  const typed = await signIn(' ANN@xn--bcher-kva.example ', { password: password.normalize('NFD') })
  expect(typed.body.me).toMatchObject({ key_id: id, name: 'Ann', may_set_password: false })
  const again = await api.operator('POST', '/v1/people', { ...admin, name: 'x', email: 'ann@BÜCHER.example' })
  expect(again.status).toBe(409)
  expect((await api.operator('DELETE', `/v1/api-keys/${id}`)).status).toBe(404)
})

describe('a link', () => {
  test('survives a weak password, works once, and resets second factor and sessions', async () => {
    const ann = await add()
    await enrol(ann.ask, nowMs)
    const link = await newLink(ann.id)
    expect((await accept(link, 'short')).body.detail).toBe('password must have at least 12 characters')
    for (const common of ['qwerty123456', 'Password@123'])
      expect((await accept(link, common)).body.errors).toMatchObject([{ field: 'password' }])
    expect(await statusOf(ann.ask)).toBe(200)
    const both = await Promise.all([accept(link, wrong.password), accept(link, wrong.password)])
    expect(both.map(({ status }) => status).sort()).toEqual([200, 401])
    expect(await statusOf(ann.ask)).toBe(401)
    expect((await signIn(ann.email)).body.code).toBe('UNAUTHENTICATED')
    expect((await signIn(ann.email, wrong)).status).toBe(200)
  })

  test('stops working when it is replaced, expires, or its issuer is demoted', async () => {
    const ann = await add()
    const ben = await add()
    const replaced = await newLink(ann.id)
    const expired = await newLink(ann.id)
    expect((await accept(replaced)).status).toBe(401)
    await api.admin`update accounts set invitation_expires_at = invitation_expires_at - interval '7 days'`
    expect((await accept(expired)).status).toBe(401)
    const ofBen = await newLink(ann.id, ben.ask)
    await ann.ask('PATCH', `/v1/people/${ben.id}`, { scope: 'read' })
    expect((await accept(ofBen)).status).toBe(401)
  })

  test('from the host creates an account, and later resets it', async () => {
    const claim = async () => {
      const ask = newBrowser(api)
      const link = await createSignInLink(api.database.system, systemRuntime)
      expect((await ask('POST', '/session', { link })).body.me.may_set_password).toBe(true)
      await ask('POST', '/account', { email: 'lone@example.com', password })
      return { ask, me: (await ask('GET', '/session')).body.me }
    }
    const first = await claim()
    expect(first.me).toMatchObject({ name: 'lone@example.com', ...admin, may_set_password: false })
    expect((await first.ask('POST', '/account', { email: 'x@example.com', password })).status).toBe(403)
    await enrol(first.ask, nowMs)
    expect((await claim()).me).toEqual(first.me)
    expect(await statusOf(first.ask)).toBe(401)
    expect((await signIn('lone@example.com')).status).toBe(200)
  })
})

describe('the second factor', () => {
  test('accepts each code once, also with spaces, and after the keys are rotated', async () => {
    const { ask, email } = await add()
    const { secret, recovery_codes } = await enrol(ask, nowMs)
    for (const code of ['', codeAt(secret, nowMs), codeAt(secret, nowMs + 90_000)])
      expect((await signIn(email, { code })).body.code).toBe('SECOND_FACTOR_REQUIRED')
    await rotateSecrets(api.database, secretKeysOf(newKey, oldKey)())
    nowMs += 30_000
    expect((await signIn(email, { code: '123456' })).body.detail).toMatch(/use a recovery code/)
    keys = secretKeysOf(newKey)
    for (const code of [codeAt(secret, nowMs).replace(/.../, ' $& '), recovery_codes[3]?.toUpperCase()]) {
      const both = await Promise.all([signIn(email, { code }), signIn(email, { code })])
      expect(both.map(({ status }) => status).sort()).toEqual([200, 401])
    }
    expect((await ask('GET', '/account')).body.recovery_codes_left).toBe(9)
    expect((await ask('POST', '/account/second-factor/remove', wrong)).status).toBe(400)
    await ask('POST', '/account/second-factor/remove', { password })
    expect((await signIn(email)).status).toBe(200)
  })

  test('once required, lets sessions only enrol; like a new role, it ends streams', async () => {
    const ann = await add({ scope: 'read', customer_id: null })
    const ben = await add()
    await enrol(ben.ask, nowMs)
    const other = newBrowser(api)
    await signIn(ann.email, {}, other)
    const base = await api.app.listen({ port: 0, host: '127.0.0.1' })
    const streams = await Promise.all(
      [ann, ben].map(({ ask }) => fetch(`${base}/v1/stream`, { headers: { cookie: ask.cookie() } })),
    )
    await ben.ask('PATCH', '/v1/sign-in-rules', { require_second_factor: true })
    await api.operator('PATCH', `/v1/people/${ben.id}`, { scope: 'read' })
    for (const stream of streams) expect(await stream.text()).toMatch(/^: mailscout/)
    expect((await ann.ask('GET', '/session')).body.me.must_enrol).toBe(true)
    for (const url of ['/v1/monitors', '/account'])
      expect((await ann.ask('GET', url)).body.code).toBe('SECOND_FACTOR_REQUIRED')
    await enrol(ann.ask, nowMs)
    expect([await statusOf(ann.ask), await statusOf(other)]).toEqual([200, 401])
    expect((await ann.ask('POST', '/account/second-factor/remove', { password })).status).toBe(409)
    await api.operator('PATCH', '/v1/sign-in-rules', { require_second_factor: false })
  })
})

describe('attempts', () => {
  /** Empties every bucket that has been used, as many more attempts would. */
  const exhaust = () => api.admin`update sign_in_attempts set full_at = now() + interval '1 day'`

  test("one client's failures stop only that client", async () => {
    const { email } = await add()
    const stranger = newBrowser(api)
    const tries = Array.from({ length: attemptLimits.client.burst + 2 }, () => signIn(email, wrong, stranger))
    expect((await Promise.all(tries)).filter(({ status }) => status === 429)).toHaveLength(2)
    expect((await signIn(email, {}, stranger)).status).toBe(429)
    expect((await signIn(email)).status).toBe(200)
    await api.admin`update sign_in_attempts set full_at = full_at - interval '5 minutes'`
    expect((await signIn(email, {}, stranger)).status).toBe(200)
  })

  test('get the same answers with and without an account, and never stop a known browser', async () => {
    const { id, email, ask } = await add()
    await ask('DELETE', '/session')
    for (const status of [401, 429]) {
      const known = await signIn(email, wrong)
      const unknown = await signIn('nobody@example.com', wrong)
      expect([known.status, known.body]).toEqual([status, unknown.body])
      await exhaust()
    }
    expect((await signIn(email, wrong, ask)).status).toBe(401)
    expect((await signIn(email, {}, ask)).status).toBe(200)
    await accept(await newLink(id))
    expect((await signIn(email, {}, ask)).status, 'a new password forgets the browser').toBe(429)
  })

  test('at the code are limited across clients', async () => {
    const { email, ask } = await add()
    const [code] = (await enrol(ask, nowMs)).recovery_codes
    for (let n = 0; n < attemptLimits.code.burst; n++) await signIn(email, { code: 'wrong' })
    expect((await signIn(email, { code })).status).toBe(429)
    expect((await signIn(email, { code }, ask)).status).toBe(200)
  })

  test('two customers can invite one address, and neither gets more attempts at the other', async () => {
    const acme = await api.customer('Acme')
    const other = await api.customer('Other')
    const fields = { scope: 'customer', email: 'both@example.com' }
    await addPerson(api, acme.ask, fields)
    const second = await addPerson(api, other.ask, fields, wrong.password)
    expect((await signIn(fields.email)).body.me.customer_id).toBe(acme.id)
    expect((await signIn(fields.email, wrong)).body.me.customer_id).toBe(other.id)
    await exhaust()
    expect((await signIn(fields.email, {}, second.ask)).status).toBe(401)
    await api.operator('DELETE', `/v1/customers/${other.id}`)
    expect(await api.admin`select from accounts where email = ${fields.email}`).toHaveLength(1)
  })
})

test('sessions end one by one, by a new password, or by an administrator', async () => {
  const { id, email, ask } = await add({ scope: 'read', customer_id: null })
  const phone = newBrowser(api)
  const laptop = newBrowser(api)
  for (const browser of [laptop, phone]) await signIn(email, {}, browser)
  const statuses = () => Promise.all([phone, laptop, ask].map(statusOf))
  const { sessions } = (await ask('GET', '/account')).body
  expect(sessions).toMatchObject([
    { browser: 'Safari on iPhone' },
    { is_current: false },
    { is_current: true },
  ])
  expect((await ask('POST', '/account/sign-out', {}, { 'sec-fetch-site': 'same-site' })).status).toBe(403)
  await ask('POST', '/account/sign-out', { session_id: sessions[0].id })
  expect((await ask('PATCH', '/account', { ...wrong, new_password: password })).status).toBe(400)
  expect(await statuses()).toEqual([401, 200, 200])
  await ask('PATCH', '/account', { password, new_password: 'quite another one' })
  expect(await statuses()).toEqual([401, 401, 200])
  const signOut = await api.operator('POST', `/v1/people/${id}/sign-out`, {}, { 'idempotency-key': 'out' })
  expect([signOut.status, await statusOf(ask)]).toEqual([200, 401])
})

test('no secret is in a later response, an export, the log or a backup', async () => {
  const repeatable =
    (ask: Ask): Ask =>
    (method, url, body) =>
      ask(method, url, body, { 'idempotency-key': url })
  const { id, email, ask } = await addPerson(api, repeatable(api.operator), admin)
  const { secret, recovery_codes } = await enrol(repeatable(ask), nowMs)
  const link = await newLink(id, repeatable(api.operator))
  expect((await newLink(id, repeatable(api.operator))).url).toBe(null)
  const answers = [
    await signIn(email, { code: recovery_codes[0] }),
    await signIn(email, { password: password.repeat(20) }),
  ]
  for (const url of ['/account', '/v1/people', `/v1/people/${id}/removal`, '/v1/audit-log', '/v1/config'])
    answers.push(await ask('GET', url))
  const backup: unknown[] = []
  await api.admin.begin(async (sql) => {
    for await (const rows of (await openSnapshot(sql)).rows) backup.push(rows)
  })
  expect(JSON.stringify(backup)).toContain('$argon2id$v=19$m=19456,t=2,p=1$')
  expect(JSON.stringify([answers, log])).not.toContain('argon2')
  const all = JSON.stringify([answers, log, backup]).replaceAll('-', '')
  for (const one of [password, secret, tokenOf(link), '#invitation', ...recovery_codes])
    expect(all).not.toContain(one.replaceAll('-', ''))
})
