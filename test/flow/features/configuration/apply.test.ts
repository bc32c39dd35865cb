/** `mailscout export` and `mailscout apply` against the API. The tests build on each other's state. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { runConfigCommand } from '../../../../bin/config/commands.ts'
import { systemRuntime } from '../../../../common/runtime.ts'
import {
  configBytesMax,
  configEntriesMax,
} from '../../../../coordinator/features/configuration/core/limits.ts'
import { refreshStatistics } from '../../../../coordinator/features/configuration/store/statistics.ts'
import { selfSigned } from '../../../../probe/inbox/self-signed.ts'
import { type Json, startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { patienceMs } from '../../../support/patience.ts'
import { temporaryDirectory } from '../../../support/probe/probe-parts.ts'

const directory = temporaryDirectory()
const path = `${directory.path}/config.yaml`
let api: TestApi
let url: string

beforeAll(async () => {
  api = await startTestApi()
  url = await api.app.listen({ port: 0, host: '127.0.0.1' })
})
afterAll(async () => {
  await api.stop()
  directory.remove()
})

const secrets = {
  PASSWORD: ' correct  horse ',
  HOOK: 'https://hooks.example/very-secret-path',
  SIGNING: `whsec_${Buffer.alloc(24, 'signing').toString('base64')}`,
}

async function run(words: string[], environment: object = {}): Promise<string> {
  const settings = { MAILSCOUT_URL: url, MAILSCOUT_KEY: api.operatorKey, ...environment }
  const { code, text } = await runConfigCommand(words, settings)
  return `${text.replaceAll(`${path}:`, 'line ')}${code === 0 ? '' : `\nexit ${code}`}`
}

function apply(text: string | Buffer, options: string[] = [], environment: object = secrets) {
  writeFileSync(path, text)
  return run(['apply', path, ...options], environment)
}

const list = async (what: string): Promise<Json[]> =>
  (await api.operator('GET', `/v1/${what}?limit=500`)).body.data
const storedSecrets = () => api.admin`select id, box from secrets order by id`

const file = `service_levels:
  - { name: gold, vantages: 3, quorum: 2, period_min_s: 60, mode: fast, channels: [sms], sms_per_day: 9,
      monitors_max: 2, team_policy: Staff }
team:
  contacts:
    - name: Tess
      methods: [{ kind: sms, address: +61412345678 }]
  escalation_policies:
    - name: Staff
      steps: [{ after_s: 0, contacts: [Tess] }]
customers:
  - name: Acme
    service_level: gold
    country: NO
    contacts:
      - name: Ann
        methods:
          - { kind: sms, address: 40612345 }
          - { kind: webhook, address: !env HOOK, secret: !env SIGNING }
    escalation_policies:
      - name: Mail
        steps: [{ after_s: 5min, contacts: [ann] }]
    mail_systems: [{ name: Main }]
    monitors:
      - name: IMAP
        kind: imap
        target: { host: imap.acme.example, auth: { user: ann, password: !env PASSWORD } }
        period_s: 120
        escalation_policy: Mail
        mail_system: Main
        team_policy: Staff
      - { name: Trip, kind: roundtrip, target: { address: scout@acme.example }, vantages: 1 }
    maintenance_windows:
      - name: Sundays
        monitors: [IMAP]
        weekly: { days: [sun], start_time: 2:30, duration_s: 1h, time_zone: Europe/Oslo }
      - { name: Move, starts_at: 2098-01-01 10:00+01:00, ends_at: 2098-01-01T12:00:00Z }
      - { name: Over, starts_at: 2020-01-01T10:00:00Z, ends_at: 2020-01-01T12:00:00Z }
  - { name: Bolt, service_level: single }
`

test('a dry run saves nothing, an apply creates everything, and a second one changes nothing', async () => {
  expect(await apply(file, ['--dry-run'])).toContain('+ monitor "IMAP" of Acme\n')
  expect(await list('customers')).toEqual([])
  expect(await apply(file)).toMatch(/Applied: \d+ created, 0 changed/)
  expect(await list('contacts')).toMatchObject([
    { methods: expect.arrayContaining([expect.objectContaining({ address: '+4740612345' })]) },
  ])
  expect((await list('monitors')).find(({ name }) => name === 'IMAP')).toMatchObject({
    period_s: 120,
    vantages: 3,
    mode: 'seed',
    mail_system_name: 'Main',
    team_policy_id: (await api.operator('GET', '/v1/escalation-policies?customer_id=team')).body.data[0].id,
  })
  expect(await apply(file)).toMatch(/^No changes/)
})

test('an export contains no secret, and applying it changes nothing and needs no variable', async () => {
  const [acme] = (await list('customers')).filter(({ name }) => name === 'Acme')
  const methods = [{ kind: 'telegram', address: '12345', token: `123456:${'a'.repeat(35)}` }]
  for (const name of ['null', 'Twin', 'twin']) {
    const { body } = await api.operator('POST', '/v1/contacts', { customer_id: acme.id, name, methods })
    const steps = [{ after_s: 0, contact_ids: [body.id] }]
    await api.operator('POST', '/v1/escalation-policies', { customer_id: acme.id, name, steps })
  }
  const before = await storedSecrets()
  const log = await list('audit-log')
  const exported = await run(['export'])
  expect(exported).not.toMatch(/horse|very-secret|whsec|aaaaa/)
  expect(exported.match(/ id: /g)).toHaveLength(4)
  expect(await apply(exported, ['--prune', '--delete-customers'], {})).toMatch(
    /^No changes \(\d+ unchanged\).$/,
  )
  expect(await list('audit-log')).toEqual(log)

  const windows = Buffer.from(`\ufeff${exported.replace('period_s: 120', 'period_s: 180')}`, 'utf16le')
  expect(await apply(windows, [], {})).toContain('~ monitor "IMAP" of Acme\n    period_s: 120 -> 180\n')
  expect(await storedSecrets()).toEqual(before)
  expect(await apply('customers: [{ name: Acme, escalation_policies: [{ name: Twin }] }]')).toContain(
    'is ambiguous',
  )
  expect(await apply(file.slice(file.indexOf('team:')), ['--prune'])).toContain('- contact "twin" of Acme')
})

test('repeat_until_acknowledged is off unless the file says so, and is exported', async () => {
  const repeats = async () =>
    (await list('escalation-policies')).find(({ name }) => name === 'Mail').repeat_until_acknowledged
  const saying = (value: boolean) =>
    file.replace('      - name: Mail\n', `$&        repeat_until_acknowledged: ${value}\n`)
  expect(await repeats()).toBe(false)
  expect(await apply(saying(true))).toContain('repeat_until_acknowledged: false -> true')
  expect(await repeats()).toBe(true)
  const exported = await run(['export'])
  expect(exported.match(/repeat_until_acknowledged: true/g)).toHaveLength(1)
  expect(await apply(exported, [], {})).toMatch(/^No changes/)
  await apply(saying(false))
  expect(await repeats()).toBe(false)
})

test('a changed secret counts as a change, and is never shown', async () => {
  const changed = { ...secrets, PASSWORD: 'another horse', SIGNING: secrets.SIGNING.replace('c2', 'd2') }
  const output = await apply(file, [], changed)
  expect(output).toContain('methods: "(secret)" -> "(new secret)"')
  expect(output).toContain('target.auth: "(secret)" -> "(new secret)"')
  expect(output + JSON.stringify(await list('audit-log'))).not.toMatch(/horse|very-secret|whsec/)
  expect(await apply(file, [], changed)).toMatch(/^No changes/)
  expect(await storedSecrets()).toHaveLength(2)
})

test('all errors are reported with their lines, and nothing is saved', async () => {
  const broken = file
    .replace('name: Bolt', 'name: Cole')
    .replace('contacts: [Tess]', 'contacts: [Tom]')
    .replace('period_s: 120', 'period_s: 5')
    .replace('vantages: 1', 'Vantages: 1')
    .replace('Europe/Oslo', 'Oslo')
  expect((await apply(broken, [], { PASSWORD: 'x', HOOK: secrets.HOOK })).split('\n')).toEqual([
    expect.stringMatching(/^line 10: steps.0.contacts.0 names no contact: "Tom"/),
    'line 19: the environment variable SIGNING is not set, or is empty',
    'line 28: period_s must be at least 60 in the service level gold',
    'line 32: Vantages is not a known field: did you mean vantages?',
    'line 36: weekly.time_zone must be an IANA time zone like Europe/Berlin',
    'Nothing was changed.',
    'exit 1',
  ])
  const third =
    '      - { name: SMTP, kind: smtp, target: { host: mx.acme.example } }\n    maintenance_windows:'
  const overQuota = file.replace('name: Bolt', 'name: Cole').replace('    maintenance_windows:', third)
  expect(await apply(overQuota)).toMatch(/^line 33: .*allows at most 2 monitors/)
  expect((await list('customers')).map(({ name }) => name)).toEqual(['Bolt', 'Acme'])
})

test('a customer and its monitors move to another service level together', async () => {
  const moved = file.replace('service_level: gold', 'service_level: single')
  expect(await apply(moved.replace('period_s: 120', 'period_s: 90'))).toContain(
    'period_s must be at least 300',
  )
  expect(await apply(moved)).toContain('service_level: "gold" -> "single"')
  expect((await list('monitors')).find(({ name }) => name === 'IMAP')).toMatchObject({
    period_s: 300,
    vantages: 1,
  })
  expect(await apply(await run(['export']))).toMatch(/^No changes/)
  expect(await apply(file.replace('imap.acme', 'mail.acme'))).toContain(
    '"imap.acme.example" -> "mail.acme.example"',
  )
})

test("a customer's key exports and applies only its own resources", async () => {
  const [acme] = (await list('customers')).filter(({ name }) => name === 'Acme')
  const { key } = (await api.operator('POST', '/v1/api-keys', { customer_id: acme.id, scope: 'customer' }))
    .body
  const own = await run(['export'], { MAILSCOUT_KEY: key })
  expect(own).not.toMatch(/Staff|Tess|Bolt|team|service_levels/)
  const asAcme = (text: string) => apply(text, ['--prune'], { MAILSCOUT_KEY: key })
  expect(await asAcme(own)).toMatch(/^No changes/)
  expect(await asAcme(own.replace('period_s: 120', 'period_s: 240'))).toContain('0 created, 1 changed')
  expect((await list('monitors')).filter(({ team_policy_id }) => team_policy_id)).toHaveLength(1)
  expect(await asAcme(own.replace('gold', 'premium'))).toContain('can only be changed by the operator')
  expect(await asAcme(own.replace('mail.acme', 'other.acme'))).toContain('password must be entered again')
})

test('while monitors are written, their state rows stay unlocked, and a second apply is rejected', async () => {
  const monitors = await list('monitors')
  const [last] = monitors.filter(({ name }) => name === 'Trip')
  const changed = file.replace('imap.acme', 'mail.acme').replace('vantages: 1', 'vantages: 2')
  const { applying } = await api.admin.begin(async (sql) => {
    await sql`select from monitors where id = ${last.id} for share`
    const applying = apply(changed)
    await vi.waitUntil(
      async () =>
        (await sql`select from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))`)
          .length > 0,
      patienceMs,
    )
    await sql`select from monitor_states for update nowait`
    expect((await api.operator('POST', '/v1/config/apply', { customers: [] })).status).toBe(409)
    return { applying }
  })
  expect(await applying).toContain('monitor "Trip" of Acme')
})

test('a schedule is applied and exported, and keeps the overrides that the file does not mention', async () => {
  const team = `team:
  schedules:
    - { name: Rota, time_zone: Europe/Oslo, contacts: [Tess], rotation: weekly, start_date: 2026-01-05,
        handover_time: 9:00 }
  escalation_policies:
    - { name: Staff, steps: [{ after_s: 0, schedules: [Rota] }] }`
  expect(await apply(team)).toContain('+ schedule "Rota"')
  const [{ id, contact_ids }] = (await api.operator('GET', '/v1/schedules?customer_id=team')).body.data
  const overrides = ['2020', '2098'].map((year) => ({
    contact_id: contact_ids[0],
    starts_at: `${year}-01-01T00:00:00Z`,
    ends_at: `${year}-01-02T00:00:00Z`,
  }))
  await api.operator('PATCH', `/v1/schedules/${id}`, { overrides })
  expect(await apply(team)).toMatch(/^No changes/)
  expect(await apply(await run(['export']), ['--prune'])).toMatch(/^No changes/)
  expect(await apply(team.replace('weekly', 'daily'))).toContain('rotation: "weekly" -> "daily"')
  expect((await api.operator('GET', `/v1/schedules/${id}`)).body.overrides).toHaveLength(2)
  expect(await apply(team.replace('9:00', '9:00, overrides: []'))).toContain('"contact":"Tess"')
})

test('only --prune deletes, only from the lists in the file, and customers only when asked', async () => {
  const partial = 'customers:\n  - name: Acme\n    maintenance_windows: []\n'
  expect(await apply(partial)).toContain('Stored but not in the file: 3.')
  for (const empty of ['', '{}', 'customers:', partial.replace(' []', '')])
    expect(await apply(empty, ['--prune', '--delete-customers'])).toContain('exit 1')
  expect(await apply('customers: [{ name: Acme, contacts: [] }]', ['--prune'])).toContain(
    'cannot delete the contact "Ann" of Acme. The contact is used by Mail',
  )
  expect(await apply(partial, ['--prune'])).toContain(
    '2 deleted, 1 unchanged.\nCustomers not in the file: 1.',
  )
  const replaced = `${partial}    monitors: [{ name: New, kind: smtp, target: { host: mx.acme.example } }]`
  expect(await apply(replaced, ['--prune', '--delete-customers'])).toContain(
    '1 created, 0 changed, 3 deleted',
  )
  expect(await list('customers')).toMatchObject([{ name: 'Acme', monitors: 1 }])
})

test('probes get many new monitors in batches, and an unchanged secret is not replaced', async () => {
  const monitors = (period_s: number) =>
    Array.from({ length: 51 }, (_, index) => ({
      name: `M${index}`,
      kind: 'imap',
      period_s,
      target: { host: `m${index}.example`, auth: { user: 'ann', password: 'same' } },
    }))
  const many = (period_s: number) =>
    apply(
      JSON.stringify({
        customers: [{ name: 'Many', service_level: 'single', monitors: monitors(period_s) }],
      }),
    )
  await many(300)
  expect(
    await api.admin`select from monitors where name like 'M%' and assign_at > created_at + interval '2 s'`,
  ).toHaveLength(1)
  const before = await storedSecrets()
  expect(await many(600)).toContain('51 changed')
  expect(await storedSecrets()).toEqual(before)
})

test('a monitor whose target changes keeps its secret, or is assigned at once with the new one', async () => {
  const change = async (options: object) => {
    const monitors = Array.from({ length: 51 }, (_, index) => ({
      name: `M${index}`,
      kind: 'imap',
      target: { host: `m${index}.example`, auth: { user: 'ann', password: 'same' }, ...options },
    }))
    const customers = [{ name: 'Many', service_level: 'single', monitors }]
    const before = await storedSecrets()
    expect(await apply(JSON.stringify({ customers }))).toContain('51 changed')
    const replaced = (await storedSecrets()).filter(({ id }) => !before.some((old) => old.id === id))
    const times = await api.admin`select distinct assign_at from monitors where name like 'M%'`
    return { replaced: replaced.length, isSpread: times.length > 1 }
  }
  // A secret must be entered again for less protection, but not for more.
  expect.soft(await change({ verify_tls: false })).toEqual({ replaced: 51, isSpread: false })
  expect.soft(await change({ verify_tls: true })).toEqual({ replaced: 0, isSpread: true })
})

test('an edited monitor does not wait for the new monitors of the same file', async () => {
  const write = (count: number, timeout_s: number) => {
    const monitors = Array.from({ length: count }, (_, index) => ({
      name: `Grown ${index}`,
      kind: 'smtp',
      target: { host: `g${index}.example` },
      timeout_s,
    }))
    return apply(JSON.stringify({ customers: [{ name: 'Grown', service_level: 'single', monitors }] }))
  }
  await write(1, 20)
  await write(60, 25)
  const [first] = await api.admin`select name from monitors where name like 'Grown %' order by assign_at, id`
  expect(first?.name).toBe('Grown 0')
})

test("a customer's transaction can refresh the planner's statistics", async () => {
  await api.database.asCustomer((await list('customers'))[0].id, refreshStatistics)
  const [monitors] = await api.admin`select reltuples from pg_class where relname = 'monitors'`
  expect(monitors?.reltuples).toBeGreaterThan(50)
})

test('every kind of login and contact method survives an export and an unrelated change', async () => {
  const { ask, key } = await api.customer('Logins')
  const ca = selfSigned('imap.logins.example', systemRuntime).cert
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const private_key = privateKey.export({ type: 'pkcs8', format: 'pem' })
  const user = 'scout@logins.example'
  const logins = [
    { oauth: { tenant: 'logins.example', client_id: 'id', client_secret: 'hidden' } },
    { oauth: { token_url: 'https://login.example/t', client_id: 'id', refresh_token: 'hidden' } },
    { service_account: { client_email: user, private_key } },
  ]
  for (const [index, login] of logins.entries()) {
    const mailbox = { protocol: 'imap', host: 'imap.logins.example', ca, auth: { user, ...login } }
    const target = { address: user, mailbox, submission: { host: 'smtp.logins.example' } }
    const monitor = { name: `No. ${index}: #1`, kind: 'mailbox', target, slow_s: 77 }
    expect((await ask('POST', '/v1/monitors', monitor)).status).toBe(201)
  }
  const methods = [
    { kind: 'ntfy', address: 'https://ntfy.example/hidden', token: 'tk_hidden', monthly_test: true },
    { kind: 'pagerduty', address: 'hidden'.padEnd(32, '0'), url: 'https://events.example' },
    { kind: 'webhook', address: 'https://hooks.example/hidden' },
    { kind: 'email', address: user },
  ]
  expect((await ask('POST', '/v1/contacts', { name: '007', methods })).status).toBe(201)
  const exported = await run(['export'], { MAILSCOUT_KEY: key })
  expect(exported).not.toMatch(/hidden|PRIVATE/)
  expect(exported).toContain('monthly_test: true')
  expect(await apply(exported, ['--prune'], { MAILSCOUT_KEY: key })).toMatch(/^No changes/)
  const before = await storedSecrets()
  expect(await apply(exported.replaceAll('slow_s: 77', 'slow_s: 78'), [], {})).toContain('3 changed')
  expect(await storedSecrets()).toEqual(before)
})

test('a file beyond the limits is refused before anything is checked', async () => {
  expect(await apply(Buffer.alloc(configBytesMax + 1, '#'))).toContain('at most 10 MiB')
  const post = (body: object) => api.operator('POST', '/v1/config/apply', body)
  expect(await post({ customers: [{ name: 'x'.repeat(configBytesMax) }] })).toMatchObject({
    status: 413,
    body: { detail: expect.stringContaining('10 MiB') },
  })
  expect((await post({ customers: [{ monitors: Array(configEntriesMax).fill({}) }] })).status).toBe(413)
})
