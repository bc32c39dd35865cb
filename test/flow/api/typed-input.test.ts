/**
 * Normalization of user input: responses, the audit log and repeated requests all use the one stored form.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
let ask: Ask
let customerId: string

beforeAll(async () => {
  api = await startTestApi()
  const acme = await api.customer('Acme')
  ask = acme.ask
  customerId = acme.id
})
afterAll(() => api.stop())

const sms = (...numbers: string[]) => numbers.map((address) => ({ kind: 'sms', address }))

describe('phone numbers', () => {
  test('are stored normalized, with a warning for a doubtful one', async () => {
    const { status, body } = await ask('POST', '/v1/contacts', {
      name: 'Ann',
      methods: sms('+61 (0)412 345 678', '+61 2 9374 4000'),
    })
    expect(status).toBe(201)
    expect(body.methods).toMatchObject([
      { address: '+61412345678', notice: null },
      { address: '+61293744000', notice: expect.stringContaining('is a landline') },
    ])
    expect((await ask('GET', `/v1/contacts/${body.id}`)).body).toEqual(body)
    const { body: audit } = await ask('GET', '/v1/audit-log?limit=1')
    expect(audit.data[0].detail).toEqual({ name: 'Ann', methods: sms('+61412345678', '+61293744000') })
  })

  test('that are invalid are all rejected at once, with a suggested correction', async () => {
    const refused = await ask('POST', '/v1/contacts', {
      name: 'Ann',
      methods: sms('+610412345678', '+61400000001', '+6141234567'),
    })
    expect(refused).toMatchObject({
      status: 400,
      body: {
        errors: [
          { field: 'methods.0.address', message: expect.stringContaining('did you mean +61412345678?') },
          { field: 'methods.2.address', message: expect.stringContaining('has too few digits') },
        ],
      },
    })
  })

  test("may be in the national format of the customer's country", async () => {
    const contact = { customer_id: customerId, name: 'Ann', methods: sms('0412 345 678') }
    expect(await api.operator('POST', '/v1/contacts', contact)).toMatchObject({ status: 400 })
    const changed = await api.operator('PATCH', `/v1/customers/${customerId}`, { country: 'au' })
    expect(changed.body).toMatchObject({ name: 'Acme', country: 'AU' })
    const { status, body } = await api.operator('POST', '/v1/contacts', contact)
    expect({ status, body }).toMatchObject({ status: 201, body: { methods: [{ address: '+61412345678' }] } })
    const patched = await ask('PATCH', `/v1/contacts/${body.id}`, {
      methods: sms('(04) 1234 5678', '0400 000 001'),
    })
    expect(patched.body.methods).toMatchObject([body.methods[0], { address: '+61400000001' }])
    expect(
      (await api.operator('PATCH', `/v1/customers/${customerId}`, { country: null })).body.country,
    ).toBeNull()
  })

  test('that are already stored are kept even if they are invalid', async () => {
    const { body } = await ask('POST', '/v1/contacts', { name: 'Old', methods: sms('+61412345678') })
    await api.admin`update contact_methods set address = '+610412345678' where contact_id = ${body.id}`
    const renamed = await ask('PATCH', `/v1/contacts/${body.id}`, { name: 'Older' })
    const impossible = {
      id: body.methods[0].id,
      address: '+610412345678',
      notice: expect.stringContaining('+61412345678?'),
    }
    expect(renamed).toMatchObject({ status: 200, body: { name: 'Older', methods: [impossible] } })
    const sentBack = await ask('PATCH', `/v1/contacts/${body.id}`, {
      methods: sms('+610412345678', '+61400000001'),
    })
    expect(sentBack).toMatchObject({
      status: 200,
      body: { methods: [impossible, { address: '+61400000001' }] },
    })
  })
})

describe('targets', () => {
  const monitor = (target: object) => ({ name: 'M', kind: 'roundtrip', target })
  test.each<[object, object]>([
    [{ address: 'Scout <scout@ACME.example>' }, { address: 'scout@acme.example' }],
    [{ address: 'mailto:scout@acme.example.' }, { address: 'scout@acme.example' }],
    [
      { address: 'a@x.example', host: 'mail.example:25' },
      { address: 'a@x.example', host: 'mail.example', port: 25 },
    ],
    [
      { address: 'a@x.example', host: 'smtp://Mail.example.' },
      { address: 'a@x.example', host: 'mail.example' },
    ],
    [
      { address: 'a@x.example', host: '[2001:db8::1]:25' },
      { address: 'a@x.example', host: '2001:db8::1', port: 25 },
    ],
    [
      { address: 'a@x.example', host: 'm:26', port: 26, tls: 'Never' },
      { address: 'a@x.example', host: 'm', port: 26, tls: 'never' },
    ],
    [
      { address: 'a@127.0.0.1', host: '127.0.0.1' },
      { address: 'a@127.0.0.1', host: '127.0.0.1' },
    ],
    [{ address: 'a@[2001:DB8::1]' }, { address: 'a@[IPv6:2001:db8::1]' }],
  ])('%j', async (typed, stored) => {
    const { status, body } = await ask('POST', '/v1/monitors', monitor(typed))
    expect({ status, target: body.target }).toEqual({ status: 201, target: stored })
  })

  test.each([
    ['a@192.0.2.1', 'needs its IP address in brackets: a@[192.0.2.1]'],
    ['a@2001:db8::1', 'needs its IP address in brackets: a@[IPv6:2001:db8::1]'],
    ['a@[192.0.2.300]', 'has no IP address in its brackets'],
  ])('%s is rejected with the correct form', async (address, cause) => {
    expect(await ask('POST', '/v1/monitors', monitor({ address }))).toMatchObject({
      status: 400,
      body: { errors: [{ field: 'target.address', message: expect.stringContaining(cause) }] },
    })
  })

  test('a mailbox accepts common notations, and missing fields are named', async () => {
    const auth = { user: 'scout', password: 'correct horse' }
    const asking = (mailbox: object) =>
      ask('POST', '/v1/monitors', {
        ...monitor({ address: 'scout@acme.example', mailbox }),
        kind: 'mailbox',
      })
    const mailbox = { protocol: 'IMAP', host: 'imap://Mail.acme.example:143' }
    expect((await asking({ ...mailbox, auth })).body.target.mailbox).toEqual({
      protocol: 'imap',
      host: 'mail.acme.example',
      port: 143,
      tls: 'starttls',
      auth: { user: 'scout' },
    })
    expect((await asking({ ...mailbox, auth: { user: 'scout' } })).body.errors).toEqual([
      { field: 'target.mailbox.auth.password', message: 'is required for a login' },
    ])
    expect((await asking(mailbox)).body.errors).toEqual([
      { field: 'target.mailbox.auth', message: expect.stringContaining('is missing') },
    ])
  })

  test.each([
    ['imap', { host: ' imaps://Mail.Acme.example ' }, { port: 993, tls: 'implicit' }],
    ['imap', { host: 'imap://mail.acme.example' }, { port: 143, tls: 'starttls' }],
    ['pop3', { host: 'pop3://mail.acme.example/' }, { port: 110, tls: 'starttls' }],
    ['smtp', { host: 'smtps://mail.acme.example' }, { port: 465, tls: 'implicit' }],
    ['imap', { host: 'mail.acme.example', tls: 'SSL' }, { port: 993, tls: 'implicit' }],
    ['pop3', { host: 'mail.acme.example', port: 110, tls: 'SSL/TLS' }, { port: 110, tls: 'implicit' }],
  ])('a service of kind %s at %j', async (kind, typed, stored) => {
    const { body } = await ask('POST', '/v1/monitors', { name: 'S', kind, target: typed })
    expect(body.target).toEqual({ host: 'mail.acme.example', ...stored })
  })

  test.each([
    [{ tls: 'opportunistic' }, 'tls', 'must be one of implicit, starttls, none for a monitor of kind imap'],
    [{ port: 995 }, 'port', 'is a port for POP3, but the monitor is of kind imap'],
    [{ host: 'pop3s://mail.acme.example' }, 'port', 'is a port for POP3, but the monitor is of kind imap'],
  ])('an IMAP server with %j is rejected with exactly one error', async (part, name, message) => {
    const target = { host: 'mail.acme.example', ...part }
    const { body } = await ask('POST', '/v1/monitors', { name: 'S', kind: 'imap', target })
    expect(body.errors).toEqual([{ field: `target.${name}`, message }])
  })

  test('the same target in another notation changes nothing', async () => {
    const { body } = await ask(
      'POST',
      '/v1/monitors',
      monitor({ address: 'scout@acme.example', host: 'mx.acme.example', port: 25 }),
    )
    const same = { target: { address: 'Scout <scout@acme.example>', host: 'MX.acme.example:25' } }
    expect((await ask('PATCH', `/v1/monitors/${body.id}`, same)).body).toEqual(body)
  })

  test('a stored host that can never resolve does not block other changes', async () => {
    const { body } = await ask('POST', '/v1/monitors', monitor({ address: 'scout@acme.example' }))
    await api.admin`update monitors set target = target || '{"host": "mail.example:25"}'
      where id = ${body.id}`
    expect(await ask('PATCH', `/v1/monitors/${body.id}`, { name: 'N' })).toMatchObject({
      status: 200,
      body: { name: 'N' },
    })
  })
})

test('names are trimmed and normalized, and ids are case-insensitive', async () => {
  const { body } = await api.operator('POST', '/v1/customers', {
    name: ' Zu\u0308rich\tMail\r\n',
    service_level: 'Standard ',
  })
  expect(body).toMatchObject({ name: 'Zürich Mail', service_level: 'standard', country: null })
  expect((await api.operator('GET', `/v1/customers/${body.id.toUpperCase()}`)).body).toEqual(body)
})

test('a service level whose stored name has surrounding spaces is still found', async () => {
  await api.admin`update service_levels set name = ' Old gold ' where name = 'single'`
  const { body } = await api.operator('POST', '/v1/customers', { name: 'A', service_level: ' Old gold ' })
  expect(body.service_level).toBe(' Old gold ')
})

test('a request repeated in another notation counts as the same request', async () => {
  const once = { 'idempotency-key': 'typed-1' }
  const first = await ask('POST', '/v1/contacts', { name: 'Ann', methods: sms('+61412345678') }, once)
  const again = await ask('POST', '/v1/contacts', { name: ' Ann ', methods: sms('0061 412 345 678') }, once)
  expect(again).toMatchObject({ status: 201, body: first.body, headers: { 'idempotency-replayed': 'true' } })
})

describe('the body', () => {
  const text = JSON.stringify({ name: 'Zürich', methods: sms('+61412345678') })
  const json = { 'content-type': 'application/json' }
  test.each<[string, Buffer, Record<string, string>]>([
    ['with a byte-order mark', Buffer.from(`\ufeff${text}`), json],
    ['in UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le'), json],
    [
      'in the charset that it declares',
      Buffer.from(text, 'latin1'),
      { 'content-type': 'application/json; charset="ISO-8859-1"' },
    ],
  ])('%s is accepted', async (_, bytes, headers) => {
    expect(await ask('POST', '/v1/contacts', bytes, headers)).toMatchObject({
      status: 201,
      body: { name: 'Zürich' },
    })
  })

  test.each<[string, Buffer | string, string]>([
    [
      'that is not UTF-8',
      Buffer.from(text, 'latin1'),
      'The body is not UTF-8 (see line 1, column 11): save it as UTF-8',
    ],
    ['with typographic quotes', '{“name”: 1}', 'line 1, column 2: use plain double quotes (")'],
    [
      'with a comma too many',
      '{"name": "A",}',
      'The body is not valid JSON: line 1, column 14: remove the comma',
    ],
  ])('%s is rejected with the reason', async (_, bytes, cause) => {
    const { status, body } = await ask('POST', '/v1/contacts', bytes, json)
    expect({ status, body }).toMatchObject({
      status: 400,
      body: { code: 'REQUEST_INVALID', detail: expect.stringContaining(cause) },
    })
  })
})
