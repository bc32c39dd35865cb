/** Tests every route with two customers: no response to one contains data of the other. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { upload } from '../../support/coordinator/aggregate-reports.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson, password } from '../../support/coordinator/people.ts'
import { dmarcXml } from '../../support/samples/aggregate-reports.ts'
import { addAssignment, addIncident, addProbe, addResult, addWarning } from '../../support/samples/records.ts'
import { serverReport } from '../../support/samples/server-reports.ts'

let api: TestApi
type Party = { id: string; key: string; ask: Ask; browser: Ask; ids: Record<string, string>; marks: string[] }
let acme: Party
let other: Party

/** Creates a customer with one of every resource. `marks` are strings that the other must never see. */
async function populate(name: string, code: string, probe: { id: string; region: string }): Promise<Party> {
  const { id, key, ask } = await api.customer(name)
  await api.operator('PATCH', `/v1/customers/${id}`, { external_id: name, labels: { owner: name } })
  const method = { kind: 'sms', address: '+61412345678' }
  const contact = (await ask('POST', '/v1/contacts', { name: `${name} contact`, methods: [method] })).body
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const policy = (await ask('POST', '/v1/escalation-policies', { name: `${name} policy`, steps })).body
  const rota = { ...samples.schedules, name: `${name} schedule`, contact_ids: [contact.id] }
  const schedule = (await ask('POST', '/v1/schedules', rota)).body
  const system = (await ask('POST', '/v1/mail-systems', { name: `${name} system` })).body
  const target = { address: `scout@${name}.example` }
  const monitor = (
    await ask('POST', '/v1/monitors', {
      external_id: name,
      name: `${name} monitor`,
      kind: 'roundtrip',
      target,
      escalation_policy_id: policy.id,
      mail_system_id: system.id,
    })
  ).body
  const apiKey = (await ask('POST', '/v1/api-keys', { scope: 'read' })).body
  const weekly = { days: ['sun'], start_time: '02:00', duration_s: 3600, time_zone: 'Europe/Berlin' }
  const window = (await ask('POST', '/v1/maintenance-windows', { name: `${name} window`, weekly })).body
  await addAssignment(api.admin, monitor, probe.id)
  const result = await addResult(api.admin, monitor, probe, {
    outcome: 'ok',
    startedMs: Date.parse('2026-11-23T12:00:00Z'),
    rttMs: 900,
  })
  const incident = await addIncident(api.admin, monitor, probe.id, code)
  const smsTest = (await ask('POST', '/v1/sms-tests', { contact_id: contact.id })).body
  const finding = await addWarning(api.admin, monitor)
  const discovery = (await ask('POST', '/v1/discoveries', { subject: `${name}.example` })).body
  const [domain] = (await ask('GET', '/v1/domains')).body.data
  await api.admin`
    insert into domain_changes select gen_random_uuid(), ${id}, ${domain.id}, 'mx', ${domain.name}, '[]', '[]',
      since_at, since_at
    from incidents where id = ${incident.id}`
  const monitors = [{ monitor_id: monitor.id, name: 'Mail' }]
  const statusPage = (await ask('POST', '/v1/status-pages', { title: `${name} status`, monitors })).body
  const written = { status_page_id: statusPage.id, incident_id: incident.id, state: 'info', text: name }
  const csv = `customer,domain\n${name},${name}.example`
  const person = await addPerson(api, ask, { name, scope: 'customer', contact_id: contact.id })
  const reporter = (await ask('POST', '/v1/reporters', { name: `${name} server` })).body
  await api.as(reporter.token)('POST', '/v1/server-reports', serverReport({ host: `mx.${name}.example` }))
  const report = await upload(ask, dmarcXml([], { domain: domain.name }))
  const lostMs = Date.parse('2025-11-23T12:00:00Z')
  await api.admin`insert into missing_messages values (${id}, ${monitor.id}, ${monitor.id}, ${lostMs}, null, 'lost')`
  const lostMail = { monitor_id: monitor.id, from: '2025-11-23T12:00:00Z', to: '2025-11-23T13:00:00Z' }
  const correction = await api.operator('POST', '/v1/corrections', {
    ...lostMail,
    counts_as: 'none',
    reason: name,
  })
  const ids = {
    corrections: correction.body.id,
    'report-domains': report.body.files[0].report_domain_id,
    reporters: reporter.id,
    people: person.id,
    imports: (await api.operator('POST', '/v1/imports', { csv })).body.id,
    domains: domain.id,
    'status-pages': statusPage.id,
    'status-updates': (await ask('POST', '/v1/status-updates', written)).body.id,
    schedules: schedule.id,
    discoveries: discovery.id,
    findings: finding,
    customers: id,
    reports: id,
    contacts: contact.id,
    'escalation-policies': policy.id,
    monitors: monitor.id,
    'mail-systems': system.id,
    'api-keys': apiKey.id,
    'maintenance-windows': window.id,
    incidents: incident.id,
    pages: incident.pageId,
    'sms-tests': smsTest.id,
    drills: (await ask('POST', '/v1/drills', { escalation_policy_id: policy.id })).body.id,
  }
  return {
    id,
    key,
    ask,
    browser: person.ask,
    ids,
    marks: [person.email, ...Object.values(ids), result, name, code],
  }
}

beforeAll(async () => {
  api = await startTestApi()
  const probe = await addProbe(api.admin, 'eu')
  acme = await populate('acmemark', 'ACM2', probe)
  other = await populate('othermark', 'OTH7', probe)
})
afterAll(() => api.stop())

/** Every method and path of the OpenAPI document, filled with the ids of `owner`. */
async function everyRoute(owner: Party): Promise<{ method: string; url: string; collection: string }[]> {
  const { body } = await api.as('')('GET', '/openapi.json')
  return Object.entries(body.paths as Record<string, object>).flatMap(([path, methods]) => {
    const collection = path.split('/')[2] ?? ''
    const url = path.replace('{id}', owner.ids[collection] ?? owner.ids.monitors ?? '')
    return Object.keys(methods).map((method) => ({ method: method.toUpperCase(), url, collection }))
  })
}

const reads = async () =>
  (await everyRoute(other)).filter(
    ({ method, url }) => method === 'GET' && url.startsWith('/v1') && url !== '/v1/stream',
  )

test('no read, by list or by id, shows data of the other customer', async () => {
  const routes = await reads()
  expect(routes.length).toBeGreaterThan(20)
  for (const { url } of routes) {
    const answer = await acme.ask('GET', url)
    const text = JSON.stringify(answer.body)
    for (const mark of other.marks) expect(text, `GET ${url}`).not.toContain(mark)
    if (url.includes(other.id) || /[0-9a-f]{8}-/.test(url))
      expect([403, 404], `GET ${url}`).toContain(answer.status)
  }
})

test('the same reads show each customer its own data', async () => {
  for (const { url, collection } of await reads()) {
    // Skip responses without names or ids. Access to the other customer's is tested above.
    if (
      ['probes', 'readiness', 'rollout', 'service-levels', 'settings', 'sms-gateways', 'me'].includes(
        collection,
      ) ||
      // It needs words, and has a test of its own.
      collection === 'search' ||
      collection === 'imports' ||
      collection === 'deletions' ||
      url.endsWith('/leftovers') ||
      collection === 'server-windows' ||
      collection === 'sign-in-rules' ||
      url === '/v1/reports' ||
      collection === 'branding' ||
      ['backups', 'restores'].includes(collection) ||
      collection === 'sending-addresses' ||
      collection === 'probe-installer' ||
      collection === 'operator-access' ||
      collection === 'probe-summaries' ||
      // Its monitor is no forward. forwards.slow.test.ts has two customers with one each.
      url.includes('/forward') ||
      // Its monitor has no login. monitors/repairs.test.ts has two customers with the same one.
      url.endsWith('/same-login') ||
      url.endsWith('/private-addresses') ||
      /\/(availability|certificate-changes|counts|deletion|failure-periods|history|preview|progress|report-records|time-changes)$/.test(
        url,
      )
    )
      continue
    const answer = await other.ask('GET', url)
    expect(answer.status, `GET ${url}`).toBe(200)
    expect(
      other.marks.some((mark) => JSON.stringify(answer.body).includes(mark)),
      `GET ${url}`,
    ).toBe(true)
  }
})

test('a search finds each kind of thing only for its own customer', async () => {
  const types = async ({ ask }: Party, q: string) =>
    (await ask('GET', `/v1/search?q=${q}`)).body.data.map(({ type }: { type: string }) => type)
  expect(new Set(await types(other, 'othermark'))).toEqual(
    new Set(['domain', 'customer', 'monitor', 'contact']),
  )
  expect(await types(other, 'OTH7')).toEqual(['incident'])
  for (const q of ['othermark', 'OTH7', other.ids.monitors ?? '']) expect(await types(acme, q), q).toEqual([])
  // Both have a contact with this number.
  expect((await acme.ask('GET', '/v1/search?q=0412345678')).body.data).toMatchObject([
    { customer_id: acme.id },
  ])
})

test('list filters cannot select the other customer', async () => {
  for (const list of [
    'customer-summaries',
    'domain-summaries',
    'contacts',
    'escalation-policies',
    'monitors',
    'incidents',
    'corrections',
    'findings',
    'domains',
    'report-domains',
    'status-pages',
    'status-updates',
    'schedules',
    'pages',
    'maintenance-windows',
    'api-keys',
    'people',
    'audit-log',
    'sms-tests',
    'drills',
    'mail-systems',
    'reporters',
  ])
    expect(await acme.ask('GET', `/v1/${list}?customer_id=${other.id}`), list).toMatchObject({
      status: 403,
      body: { code: 'FORBIDDEN' },
    })
  const narrowed = [
    `findings?monitor_id=${other.ids.monitors}`,
    `domains?monitor_id=${other.ids.monitors}`,
    `report-domains?domain_id=${other.ids.domains}`,
    `incidents?monitor_id=${other.ids.monitors}`,
    `maintenance-windows?monitor_id=${other.ids.monitors}`,
    `status-updates?status_page_id=${other.ids['status-pages']}`,
    `pages?incident_id=${other.ids.incidents}`,
    'customer-summaries?search=othermark',
    'customer-summaries?label=owner=othermark',
    'domain-summaries?name=othermark.example',
    'incidents?domain=othermark.example',
    'monitors?domain=othermark.example',
    'report-domains?related_to=othermark.example',
    'customers?external_id=othermark',
    'customers?label=owner=othermark',
    'monitors?external_id=othermark',
    'monitors?label=owner=othermark',
  ]
  for (const list of narrowed) expect((await acme.ask('GET', `/v1/${list}`)).body.data).toEqual([])
})

test('no change affects the other customer', async () => {
  const before = await snapshot()
  const changes = (await everyRoute(other)).filter(
    ({ method, url }) => method !== 'GET' && /[0-9a-f]{8}-/.test(url),
  )
  expect(changes.length).toBeGreaterThan(12)
  for (const { method, url } of changes) {
    const body = url.endsWith('/overrides') ? { ...span, contact_id: acme.ids.contacts } : {}
    const answer = await acme.ask(method, url, method === 'DELETE' ? undefined : body)
    expect([403, 404], `${method} ${url}`).toContain(answer.status)
  }
  for (const collection of [
    'contacts',
    'monitors',
    'escalation-policies',
    'maintenance-windows',
    'api-keys',
    'people',
    'mail-systems',
    'schedules',
    'reporters',
  ]) {
    const body = { customer_id: other.id, ...samples[collection] }
    expect(await acme.ask('POST', `/v1/${collection}`, body), collection).toMatchObject({ status: 403 })
  }
  expect((await upload(acme.ask, dmarcXml([]), `?customer_id=${other.id}`)).status).toBe(403)
  for (const external_id of ['acmemark', 'othermark'])
    expect((await acme.ask('POST', '/v1/customers/onboard', { external_id, name: 'x' })).status).toBe(403)
  for (const verb of ['suspend', 'unsuspend'])
    expect((await acme.ask('POST', `/v1/customers/${acme.id}/${verb}`)).status).toBe(403)
  const ids = [acme.ids.incidents, other.ids.incidents]
  expect((await acme.ask('POST', '/v1/incidents/acknowledge', { ids })).status).toBe(404)
  expect(await snapshot()).toEqual(before)
})

const span = { starts_at: '2026-01-01T00:00:00Z', ends_at: '2026-01-02T00:00:00Z' }
const samples: Record<string, object> = {
  schedules: {
    name: 'x',
    time_zone: 'UTC',
    rotation: 'weekly',
    start_date: '2026-01-05',
    handover_time: '09:00',
    contact_ids: ['0192f0c1-0000-7000-8000-000000000000'],
  },
  contacts: { name: 'x', methods: [{ kind: 'sms', address: '+61412345678' }] },
  'mail-systems': { name: 'x' },
  reporters: { name: 'x' },
  monitors: { name: 'x', kind: 'roundtrip', target: { address: 'a@x.example' } },
  'escalation-policies': {
    name: 'x',
    steps: [{ after_s: 0, contact_ids: ['0192f0c1-0000-7000-8000-000000000000'] }],
  },
  'api-keys': { scope: 'read' },
  people: { scope: 'read', name: 'x', email: 'x@x.example' },
  'maintenance-windows': { name: 'x', ...span },
}

/** Everything that the other customer sees of itself. */
async function snapshot(): Promise<unknown> {
  const lists = [
    'contacts',
    'escalation-policies',
    'monitors',
    'incidents',
    'domains',
    'report-domains',
    'status-pages',
    'status-updates',
    'schedules',
    'pages',
    'maintenance-windows',
    'api-keys',
    'people',
    'audit-log',
    'sms-tests',
    'drills',
    'mail-systems',
    'reporters',
  ]
  return Promise.all(lists.map(async (list) => withoutUse((await other.ask('GET', `/v1/${list}`)).body.data)))
}
const withoutUse = (rows: object[]) => rows.map((row) => ({ ...row, last_used_at: null }))

test('a configuration cannot affect another customer, by name or by id', async () => {
  const before = await snapshot()
  const monitor = { ...samples.monitors, escalation_policy: other.ids['escalation-policies'] }
  for (const config of [
    { customers: [{ name: 'othermark', monitors: [] }] },
    { customers: [{ name: 'x', id: other.id, monitors: [] }] },
    { customers: [{ name: 'acmemark', monitors: [{ ...samples.monitors, id: other.ids.monitors }] }] },
    { customers: [{ name: 'acmemark', monitors: [monitor] }] },
    { customers: [{ name: 'x', external_id: 'othermark', monitors: [] }] },
    { team: { contacts: [] } },
    { service_levels: [] },
  ])
    expect((await acme.ask('POST', '/v1/config/apply?prune=true', config)).status).toBe(400)
  const all = '/v1/config/apply?prune=true&delete_customers=true'
  expect((await acme.ask('POST', all, { customers: [] })).status).toBe(403)
  expect((await acme.ask('GET', `/v1/config?customer=${other.id}`)).status).toBe(400)
  expect(await snapshot()).toEqual(before)
})

test("a status page cannot use the other customer's resources or receive its updates", async () => {
  const before = await snapshot()
  const monitors = [{ monitor_id: other.ids.monitors, name: 'x' }]
  const own = acme.ids['status-pages']
  const foreign = other.ids['status-pages']
  const update = { state: 'info', text: 'x' }
  const answers = [
    await acme.ask('POST', '/v1/status-pages', { customer_id: other.id, title: 'x', monitors }),
    await acme.ask('POST', '/v1/status-pages', { title: 'x', monitors }),
    await acme.ask('PATCH', `/v1/status-pages/${own}`, { monitors }),
    await acme.ask('POST', '/v1/status-updates', { ...update, status_page_id: foreign, title: 'x' }),
    await acme.ask('POST', '/v1/status-updates', {
      ...update,
      status_page_id: own,
      incident_id: other.ids.incidents,
    }),
    await acme.ask('PATCH', '/v1/branding', { name: 'x' }),
  ]
  expect(answers.map(({ status }) => status)).toEqual([403, 400, 400, 404, 400, 403])
  expect(await snapshot()).toEqual(before)
})

test("a customer's admin gains no role, and reaches nobody else's people, contacts or sessions", async () => {
  const staff = await addPerson(api, api.operator, { scope: 'operator' })
  const before = await snapshot()
  const own = `/v1/people/${acme.ids.people}`
  const [{ id: session_id }] = (await other.browser('GET', '/account')).body.sessions
  const requests: [Ask, string, string, object, number][] = [
    [acme.ask, 'POST', '/v1/people', { ...samples.people, scope: 'operator' }, 403],
    [acme.ask, 'POST', '/v1/people', { ...samples.people, customer_id: null }, 403],
    [acme.ask, 'POST', '/v1/people', { ...samples.people, contact_id: other.ids.contacts }, 400],
    [acme.ask, 'POST', `/v1/people/${staff.id}/invitation`, {}, 404],
    [acme.ask, 'PATCH', own, { scope: 'operator' }, 400],
    [acme.ask, 'PATCH', own, { contact_id: other.ids.contacts }, 400],
    [acme.ask, 'POST', `${own}/removal`, { replacement_contact_id: other.ids.contacts }, 400],
    [acme.ask, 'POST', `${own}/removal`, { replace_api_keys: [other.ids['api-keys']] }, 400],
    [acme.ask, 'POST', `${own}/removal`, { replace_feeds: [other.ids.schedules] }, 400],
    [acme.ask, 'POST', `${own}/sign-out`, { session_id }, 200],
    [acme.ask, 'PATCH', '/v1/sign-in-rules', {}, 403],
    [acme.browser, 'POST', '/account/sign-out', { session_id }, 204],
    [acme.browser, 'POST', '/account', { email: staff.email, password }, 403],
    [acme.browser, 'POST', '/session/invitation', { token: other.ids.people }, 401],
  ]
  for (const [ask, method, url, body, status] of requests)
    expect((await ask(method, url, body)).status, `${url} ${JSON.stringify(body)}`).toBe(status)
  for (const { browser } of [acme, other])
    expect((await browser('GET', '/account')).body.sessions).toHaveLength(1)
  expect(await snapshot()).toEqual(before)
})

test("only the operator's staff, in any role, see the figures of a probe or find it", async () => {
  const [{ id }] = (await api.operator('GET', '/v1/probes')).body.data
  const viewer = await addPerson(api, api.operator, { scope: 'read', customer_id: null })
  for (const ask of [api.operator, viewer.ask, acme.ask, acme.browser]) {
    const isStaff = ask === api.operator || ask === viewer.ask
    for (const path of ['probes', 'probe-summaries', `probes/${id}/summary`, `probes/${id}/failing-monitors`])
      expect((await ask('GET', `/v1/${path}`)).status, path).toBe(isStaff ? 200 : 403)
    for (const q of ['probe-eu', id])
      expect((await ask('GET', `/v1/search?q=${q}`)).body.data).toHaveLength(isStaff ? 1 : 0)
  }
})

test('only the operator can use imports', async () => {
  expect((await acme.ask('POST', '/v1/imports', { csv: 'customer,host\nx,x.example' })).status).toBe(403)
  expect((await acme.ask('GET', `/v1/imports/${acme.ids.imports}`)).status).toBe(403)
})

test('a customer cannot see notifications sent to the operator', async () => {
  const own = (await acme.ask('GET', '/v1/pages')).body.data
  expect(own.map((page: { id: string }) => page.id)).toEqual([acme.ids.pages])
  const all = (await api.operator('GET', `/v1/pages?customer_id=${acme.id}`)).body.data
  expect(all).toHaveLength(2)
})

test('even a query without a condition shows a customer only its own rows', async () => {
  const tables = [
    'contacts',
    'contact_methods',
    'accounts',
    'escalation_policies',
    'monitors',
    'monitor_states',
    'results',
    'incidents',
    'pages',
    'maintenance_windows',
    'mail_systems',
    'status_pages',
    'status_updates',
    'corrections',
    'sms_tests',
    'reporters',
  ]
  for (const table of tables) {
    const rows = await api.database.asCustomer(
      acme.id,
      (sql) => sql`select distinct customer_id from ${sql(table)}`,
    )
    expect(
      rows.map((row) => row.customer_id),
      table,
    ).toEqual([acme.id])
  }
})

test('a read-only key changes nothing, and only an operator sees probes', async () => {
  const { body } = await acme.ask('POST', '/v1/api-keys', { scope: 'read' })
  const reader = api.as(body.key)
  expect((await reader('GET', '/v1/monitors')).body.data).toHaveLength(1)
  for (const { method, url } of (await everyRoute(acme)).filter(
    ({ method, url }) => method !== 'GET' && !/^\/(session|responder)/.test(url),
  ))
    expect(await reader(method, url, method === 'DELETE' ? undefined : {}), `${method} ${url}`).toMatchObject(
      {
        status: 403,
        body: { code: 'FORBIDDEN' },
      },
    )
  expect((await acme.ask('GET', '/v1/probes')).status).toBe(403)
})
