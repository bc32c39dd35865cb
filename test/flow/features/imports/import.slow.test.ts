/** Imports through the API. The tests run the worker's steps, and answer discoveries instead of a probe. */

import { writeXlsx } from 'hucre/xlsx'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { silentLogger } from '../../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../../common/runtime.ts'
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import { importDiscoveriesPerProbe } from '../../../../coordinator/features/imports/core/discovered.ts'
import {
  importLookUpQueue,
  importProposalQueue,
  importQueue,
} from '../../../../coordinator/features/imports/manage/queues.ts'
import {
  readDiscoveriesToSend,
  saveDiscoveryResult,
} from '../../../../coordinator/store/monitors/discoveries.ts'
import { type Json, startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { withHeavyWork } from '../../../support/coordinator/heavy-work.ts'
import { assignNext, deriveNext, nextOf } from '../../../support/coordinator/queues.ts'
import { testKeys, testSettings } from '../../../support/coordinator/settings.ts'
import { addProbe } from '../../../support/samples/records.ts'

let api: TestApi
let probeId: string

beforeAll(async () => {
  api = await startTestApi()
  probeId = (await addProbe(api.admin, 'eu')).id
  await api.admin`update probes set last_seen_at = now() + interval '1 hour'`
})
afterAll(() => api.stop())

const advanceImports = nextOf<Parameters<typeof importQueue>[0]>(
  importProposalQueue,
  importLookUpQueue,
  importQueue,
)

/** Each step has a new context, as after a restart. */
const step = () =>
  advanceImports(
    withHeavyWork({
      database: api.database,
      runtime: systemRuntime,
      logger: silentLogger,
      coordinatorId: uuidv7(systemRuntime),
      settings: testSettings(),
      operatorWaitMs: 0,
      publicUrl: null,
      keys: { rootX: '', rootKid: '' },
      secretKeys: testKeys,
    }),
  )

const service = (role: string, host: string, port: number, tls: string, state = 'ok') =>
  ({ role, host, port, tls, state, ms: 5, sources: ['srv'] }) as DiscoveredService

const outages: Record<string, Partial<DiscoveredService>> = {
  'refusing.example': { state: 'refused' },
  'busy.example': { state: 'failed', reason: '421 4.3.2 Service not available' },
}

async function answerDiscoveries(): Promise<number> {
  const asked = await readDiscoveriesToSend(api.admin, probeId)
  for (const { id, subject } of asked) {
    const services = [
      service('mx', 'mx.shared.example', 25, 'opportunistic'),
      service('imap', `imap.${subject}`, 993, 'implicit'),
      service('pop3', `pop.${subject}`, 995, 'implicit', 'untrusted'),
    ].map((one) => ({ ...one, ...outages[subject] }))
    const found = subject === 'gone.example' ? { services: [], mx_problem: 'No such domain.' } : { services }
    await saveDiscoveryResult(api.admin, probeId, { id, ...found, private_addresses: [], notes: [] })
  }
  return asked.length
}

async function settled(id: string): Promise<Json> {
  while ((await step()) || (await answerDiscoveries()) > 0);
  return (await api.operator('GET', `/v1/imports/${id}`)).body
}

const upload = async (csv: string, query = '') =>
  (await api.operator('POST', `/v1/imports${query}`, { csv })).body
const list = async (what: string): Promise<Json[]> =>
  (await api.operator('GET', `/v1/${what}?limit=500`)).body.data

async function imported(csv: string, query = ''): Promise<Json> {
  const { id } = await upload(csv, query)
  await api.operator('POST', `/v1/imports/${id}/start`)
  return await settled(id)
}

const table = `Customer;Domain;Host;Country;Contact;Contact phone;Service level;Notes
Acme;acme.example;;AU;Ann;0412 345 678;
Acme;acme-shop.example
Bolt;;smtp.bolt.example;;;;premium
Gone;gone.example
Odd;;smtp.odd.example;;Bob;12;
Gold;;smtp.gold.example;;;;gold`

test('a preview creates nothing; then the valid rows are imported, and only once', async () => {
  const uploaded = await upload(table, '?service_level=single')
  expect(uploaded).toMatchObject({ state: 'preparing', ignored_columns: ['Notes'] })
  const preview = await settled(uploaded.id)
  expect(preview.state).toBe('ready')
  expect(preview.rows[0]).toMatchObject({
    number: 2,
    created: [
      'customer Acme',
      'contact Ann',
      'escalation policy Alert Ann',
      'mail system acme.example',
      'monitor Mail servers of acme.example',
      'monitor IMAP imap.acme.example',
    ],
    left_out: [expect.stringMatching(/^POP3 .*not trusted/)],
  })
  expect(preview.rows.slice(3)).toMatchObject([
    { error: expect.stringContaining('No working mail server'), left_out: ['No such domain.'] },
    { error: expect.stringMatching(/^The contact address /) },
    { error: expect.stringMatching(/^The service level .*"gold"/) },
  ])
  expect(await list('customers')).toEqual([])

  await api.operator('POST', `/v1/imports/${uploaded.id}/start`)
  const done = await settled(uploaded.id)
  expect(done.state).toBe('done')
  expect(done.rows[1].existing).toEqual(['customer Acme'])
  expect(await list('customers')).toMatchObject([
    { name: 'Bolt', service_level: 'premium', monitors: 1 },
    { name: 'Acme', service_level: 'single', country: 'AU', monitors: 4 },
  ])
  expect(await list('monitors')).toMatchObject(Array(5).fill({ mode: 'seed', retest_wait_s: 75 }))
  expect(await list('contacts')).toMatchObject([{ name: 'Ann', methods: [{ address: '+61412345678' }] }])
  const monitor = (await list('monitors')).find(({ name }) => name === 'IMAP imap.acme.example')
  expect(monitor.escalation_policy_id).toBe((await list('escalation-policies'))[0].id)
  expect((await list('audit-log')).filter(({ action }) => action === 'monitor.create')).toHaveLength(5)

  const target = { ...monitor.target, auth: { user: 'ann', password: 'secret' } }
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { name: 'Renamed', target })
  const again = await imported(table.replaceAll('Acme', 'ACME').replace('Bolt', 'Ｂｏｌｔ'))
  expect(again.rows.flatMap(({ created }: Json) => created)).toEqual([])
  expect(await list('monitors')).toHaveLength(5)
})

test('a row beyond the quota or with an ambiguous customer fails, and leaves nothing', async () => {
  const level = { vantages: 1, quorum: 1, period_min_s: 60, mode: 'seed', channels: [], sms_per_day: 0 }
  await api.operator('POST', '/v1/service-levels', { ...level, name: 'tiny', monitors_max: 1 })
  await Promise.all([api.customer('Twin'), api.customer('twin')])
  const { rows } = await imported(
    'customer,domain\nSmall,small.example\nTwin,twin.example',
    '?service_level=tiny',
  )
  expect(rows[0].error).toContain('allows at most 1 monitor')
  expect(rows[1].error).toContain('more than one stored customer is named "Twin"')
  expect((await list('customers')).map(({ name }) => name)).not.toContain('Small')
})

test('discoveries run concurrently, leave capacity for others, and are retried once', async () => {
  const rows = Array.from({ length: 8 }, (_, index) => `Many,d${index}.example`)
  const { id } = await upload(['customer,domain', ...rows].join('\n'))
  while (await step());
  expect(await readDiscoveriesToSend(api.admin, probeId)).toHaveLength(importDiscoveriesPerProbe)
  expect((await api.operator('POST', '/v1/discoveries', { subject: 'other.example' })).status).toBe(202)
  await api.admin`update discoveries set answer_by = now()`
  expect((await settled(id)).rows.map(({ state }: Json) => state)).toEqual(rows.map(() => 'ready'))
  expect((await api.operator('DELETE', `/v1/imports/${id}`)).status).toBe(204)
  expect((await api.operator('GET', `/v1/imports/${id}`)).status).toBe(404)
})

test('the file itself can be the body, and one that is too large is refused', async () => {
  const post = (body: Buffer) => api.operator('POST', '/v1/imports', body, { 'content-type': 'text/csv' })
  const file = Buffer.from('customer;host\nMüller;mx.example.org', 'latin1')
  expect(await post(file)).toMatchObject({ status: 202, body: { rows: [{ customer: 'Müller' }] } })
  for (const mebibytes of [1.1, 3])
    expect(await post(Buffer.alloc(Math.round(mebibytes * 2 ** 20), 'a'))).toMatchObject({
      status: 413,
      body: { detail: expect.stringContaining('at most 1 MiB') },
    })
})

test('a workbook can be the body, and its other sheets are named', async () => {
  const rows = [
    ['Customer', 'Host'],
    ['Book', 'mx.book.example'],
  ]
  const file = Buffer.from(
    await writeXlsx({
      sheets: [
        { name: 'Now', rows },
        { name: 'Former', rows },
      ],
    }),
  )
  const type = 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet'
  const { body } = await api.operator('POST', '/v1/imports', file, { 'content-type': type })
  expect(body).toMatchObject({ ignored_sheets: ['Former'], rows: [{ customer: 'Book' }] })
})

test.each(['Kunde;Domäne', 'Client;Domaine'])('the columns %s are guessed', async (header) => {
  expect(await upload(`${header}\nAa;aa.example`)).toMatchObject({
    rows: [{ customer: 'Aa', subject: 'aa.example' }],
  })
})

test('columns that cannot be guessed are shown, and can be mapped', async () => {
  const csv = 'Ref;Who;Where\n7;Aa;aa.example'
  expect((await api.operator('POST', '/v1/imports/columns', { csv })).body).toMatchObject({
    problem: expect.stringContaining('customer'),
    columns: [{ field: null }, { heading: 'Who', examples: ['Aa'], field: null }, { field: 'domain' }],
  })
  expect((await upload(csv, '?columns=,Customer,domain')).rows).toMatchObject([{ customer: 'Aa' }])
  expect((await upload(csv, '?columns=,who,domain')).detail).toContain('"who"')
})

test('Email and Phone make a contact, and the preview shows what will be stored', async () => {
  const { id } = await upload(`Customer,Host,Contact,Email,Phone,Country
Eins,mx.other.example,,a@else.example,0151 12345678,Germany
Zwei,mx.other.example,Bo,b@else.example,4915112345678,
Zwei,mx2.other.example,Bo,c@else.example,,`)
  const { rows } = await settled(id)
  expect(rows[0].details.map(({ label, settings }: Json) => `${label}: ${settings}`)).toEqual([
    'customer Eins: service level standard, country DE, time zone UTC',
    'contact a@else.example: e-mail a@else.example, SMS +4915112345678',
    'escalation policy Alert a@else.example: alerts a@else.example at once',
    'mail system Eins: ',
    expect.stringMatching(
      /^monitor SMTP .*: mx.other.example port 25, .*every .*Alert a@else.example, time to/,
    ),
  ])
  expect(rows[1]).toMatchObject({ state: 'ready', warnings: [expect.stringContaining('+4915112345678?')] })
  expect(rows[2].warnings).toEqual([expect.stringContaining('c@else.example')])
  await api.operator('POST', `/v1/imports/${id}/start`)
  expect((await settled(id)).rows).toEqual(
    rows.map((row: Json) => ({ ...row, state: 'imported', customer_id: expect.any(String) })),
  )
})

test('the preview marks duplicates, and lists everything once, as the import then creates it', async () => {
  const { id } = await upload(
    'Customer,Domain\nD2,D2.EXAMPLE.\nd2,d2.example\nD2,shop.example\nD3,d2.example',
  )
  const { rows } = await settled(id)
  expect(rows).toMatchObject([
    { duplicate_of: null },
    { duplicate_of: 2, created: [] },
    {
      duplicate_of: null,
      created: [
        'mail system shop.example',
        'monitor Mail servers of shop.example',
        'monitor IMAP imap.shop.example',
      ],
    },
    { duplicate_of: null, warnings: ['Row 2 has the same domain for D2.'] },
  ])
  await api.operator('POST', `/v1/imports/${id}/start`)
  expect((await settled(id)).rows).toEqual(
    rows.map((row: Json) => ({ ...row, state: 'imported', customer_id: expect.any(String) })),
  )
})

test('a monitor that has another name is not created again', async () => {
  const target = { host: 'imap.early.example', port: 993, tls: 'implicit' }
  const { ask } = await api.customer('Early')
  await ask('POST', '/v1/monitors', { name: 'Mailboxes', kind: 'imap', target })
  const { rows } = await imported('Customer,Domain,Types\nEarly,early.example,imap')
  expect(rows).toMatchObject([{ created: [], existing: ['customer Early', 'monitor Mailboxes'] }])
})

test('without a probe, a row that needs one reports that', async () => {
  await api.admin`update probes set retired_at = now()`
  const { rows } = await imported('customer,domain,host\nLone,lone.example\nLone,,mx.lone.example')
  expect(rows).toMatchObject([
    { error: expect.stringContaining('No connected probe') },
    { state: 'imported' },
  ])
})

test("with the preset Quick, all rows share the quota of a relay's account", async () => {
  const health = {
    abilities: { return_mail: true, relay: 'smtp.gmail.com' },
    inbox_detail: 'listening on 25',
  }
  await api.admin`update monitors set assign_at = null`
  await api.admin`update probes set health = ${api.admin.json(health)}, retired_at = null`
  const level = {
    name: 'single',
    vantages: 1,
    quorum: 1,
    period_min_s: 60,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 10,
  }
  await api.operator('POST', '/v1/service-levels', level)
  const rows = ['one', 'two', 'three'].map((name) => `Quick ${name},scout@${name}.example,round trip`)
  const { id } = await upload(
    ['Customer,Address,Types', ...rows].join('\n'),
    '?service_level=single&preset=quick',
  )
  await settled(id)
  await api.operator('POST', `/v1/imports/${id}/start`)
  expect(await settled(id)).toMatchObject({ state: 'done', preset: 'quick' })
  while (await assignNext(api.context)) {}
  while (await deriveNext(api.context)) {}
  const quick = (await list('monitors')).filter(({ follow_up }) => follow_up)
  expect(quick.map(({ period_s }) => period_s)).toEqual([600, 600, 600])
})

test("a row is one mail system with its domain's name, whichever host it shares", async () => {
  const csv = `customer,domain,host,types
One,one.example,mx.hosting.example,
Two,scout@two.example,mx.hosting.example,smtp roundtrip
Three,,mx.hosting.example,`
  const { rows } = await imported(csv)
  expect(rows.map(({ mail_system }: Json) => mail_system)).toEqual(['one.example', 'two.example', 'Three'])
  const groupOf = async (customer: string) =>
    (await list('monitors'))
      .filter(({ customer_name }) => customer_name === customer)
      .map(({ group, name }) => `${group}: ${name}`)
      .sort()
  expect(await groupOf('Two')).toEqual([
    'two.example: DNS of two.example',
    'two.example: Round trip two.example',
    'two.example: SMTP two.example (mx.hosting.example)',
  ])
  expect(await groupOf('Three')).toEqual(['Three: SMTP mx.hosting.example'])
})

test('the preview names each cause once that would keep the delivery tests from working', async () => {
  const csv = 'customer,domain\nFour,four.example\nFive,five.example'
  const { id } = await upload(csv, '?delivery_test=recommended')
  const { rows, obstacles } = await settled(id)
  expect(rows[0]).toMatchObject({ recommended_test: 'forward', stack: null })
  expect(rows[0].created).toContain('monitor Forward four.example')
  expect(obstacles).toMatchObject([
    { code: 'no_forward_mailbox', monitors: 2 },
    { code: 'no_alerts', monitors: 6 },
  ])
  const abilities = { return_mail: false, relay: null, relay_problem: null, port_25: 'blocked' }
  await api.admin`update probes set health = ${api.admin.json({ abilities })}`
  expect((await settled(id)).obstacles.map(({ code }: Json) => code)).toEqual([
    'no_mail_account',
    'port_25_blocked',
    'no_alerts',
  ])
  await api.admin`update probes set health = null`
})

test.each(Object.keys(outages))('%s is imported although its servers are down just then', async (domain) => {
  const { rows } = await imported(`Customer,Domain\n${domain},${domain}`)
  expect(rows[0]).toMatchObject({
    created: expect.arrayContaining([`monitor Mail servers of ${domain}`]),
    warnings: [expect.stringContaining('stays pending')],
  })
})

test('a row that asks only for a service that is down is not told to check its domain', async () => {
  const { rows } = await imported('Customer,Domain,Monitor types\nReader,refusing.example,imap')
  expect(rows[0].error).toContain('import the row again')
})

test('a domain whose MX is silent for one probe is looked up by another before it counts as down', async () => {
  const other = await addProbe(api.admin, 'us')
  await api.admin`
    update probes set health = '{"abilities": {"port_25": "open"}}', retired_at = null,
      last_seen_at = now() + interval '1 hour'
    where id in (${probeId}, ${other.id})`
  const names = ['one', 'two', 'three', 'four', 'five', 'six', 'dead']
  const { id } = await upload(`Customer;Domain\n${names.map((name) => `${name};${name}.example`).join('\n')}`)
  while (await step())
    for (const asked of [probeId, other.id])
      for (const { id, subject } of await readDiscoveriesToSend(api.admin, asked)) {
        const state = asked === probeId || subject === 'dead.example' ? 'timeout' : 'ok'
        const services = [service('mx', `mx.${subject}`, 25, 'opportunistic', state)]
        await saveDiscoveryResult(api.admin, asked, { id, services, private_addresses: [], notes: [] })
      }
  const { rows } = await settled(id)
  expect(rows.map(({ state }: Json) => state)).toEqual(Array(7).fill('ready'))
  expect(rows.map(({ warnings }: Json) => warnings.length)).toEqual([0, 0, 0, 0, 0, 0, 1])
})

test.each([
  ['', /every 20 min.*time to alert \d+ min( \d+ s)?$/, true],
  ['&preset=quick', /preset Quick.*time to alert \d+ min( \d+ s)?$/, false],
])('a preview with the query "%s" has the time to alert, and notes', async (preset, time, advisesQuick) => {
  const csv = 'customer,address,types,contact phone\nTimed,scout@timed.example,round trip,+61412345678'
  const { rows, obstacles } = await settled((await upload(csv, `?service_level=single${preset}`)).id)
  const [{ details, notes }] = rows
  expect(obstacles.at(-1)).toMatchObject({
    code: 'sms_gateway',
    text: expect.stringContaining('not been tested'),
  })
  expect(details.find(({ type }: Json) => type === 'monitor').settings).toMatch(time)
  expect(notes.join()).toContain('second time')
  expect(notes.join().includes('With the preset Quick')).toBe(advisesQuick)
})

test('monitors without a policy get the contact of a corrected row, and the others keep theirs', async () => {
  const table = (phone: string) =>
    `Customer,Host,Contact,Phone\n${['a', 'b', 'c'].map((host) => `Fix,${host}.fix.example,Cy,${phone}`).join('\n')}`
  const unalerted = ({ obstacles }: Json) =>
    obstacles.find(({ code }: Json) => code === 'no_alerts')?.monitors
  const first = await imported(table('12345'))
  expect([unalerted(first), unalerted(await imported(table('12345')))]).toEqual([3, 3])

  const { id: customer_id } = (await list('customers')).find(({ name }) => name === 'Fix')
  expect(first.rows[0].customer_id).toBe(customer_id)
  const monitors = async () => (await list('monitors')).filter((one) => one.customer_id === customer_id)
  const add = async (path: string, body: object) =>
    (await api.operator('POST', `/v1/${path}`, { customer_id, name: 'Di', ...body })).body.id
  const di = await add('contacts', { methods: [{ kind: 'email', address: 'di@else.example' }] })
  const chosen = await add('escalation-policies', { steps: [{ after_s: 0, contact_ids: [di] }] })
  await api.operator('PATCH', `/v1/monitors/${(await monitors())[0].id}`, { escalation_policy_id: chosen })
  const before = await monitors()

  const corrected = await imported(table('+61491570157'))
  const { id: ofRow } = (await list('escalation-policies')).find(({ name }) => name === 'Alert Cy')
  const after = await monitors()
  expect(after.map(({ escalation_policy_id }) => escalation_policy_id)).toEqual([chosen, ofRow, ofRow])
  const settings = ({ name, target, set_fields, period_s, mail_system_id }: Json) =>
    JSON.stringify([name, target, set_fields, period_s, mail_system_id])
  expect(after.map(settings)).toEqual(before.map(settings))
  expect(unalerted(corrected)).toBeUndefined()
  expect(corrected.rows[1]).toMatchObject({ created: [], given_policy: [after[1].name], warnings: [] })
  const kept = [expect.stringContaining('keeps the policy "Di"')]
  expect(corrected.rows[2].warnings).toEqual(kept)
  expect((await imported(table('+61491570157'))).rows[2].warnings).toEqual(kept)
})
