/** The lists of domains and customers with their status, and the search. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { hourMs, isoTime } from '../../../common/durations.ts'
import { authenticationMark, authentications, otherProblems } from '../../../coordinator/web/text/domains.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addHosted, type Seen, setChecks } from '../../support/samples/provider.ts'
import { addIncident, addProbe, addWarning } from '../../support/samples/records.ts'

let api: TestApi
const made: Record<string, Json> = {}
const checks: Record<string, Seen> = {
  healthy: {},
  rotated: { dkim: 'absent', dnssec: 'absent' },
  nodmarc: { dmarc: 'absent' },
  listed: { blocklist: 'listed' },
  unsigned: { message_dkim: 'dkim_bad_signature' },
  down: {},
  planned: {},
  paused: {},
}

beforeAll(async () => {
  api = await startTestApi()
  const probe = await addProbe(api.admin, 'eu')
  for (const [name, seen] of Object.entries(checks)) {
    made[name] = await addHosted(api, `${name} Ltd`, `${name}.example`)
    await setChecks(api.admin, `${name}.example`, seen)
  }
  const monitorOf = (name: string) => ({ id: made[name].monitors[0].id, customer_id: made[name].customer.id })
  await addIncident(api.admin, monitorOf('down'), probe.id, 'K7QX')
  await addIncident(api.admin, monitorOf('planned'), probe.id, 'W2W2')
  await addWarning(api.admin, monitorOf('listed'))
  const times = { starts_at: isoTime(Date.now() - hourMs), ends_at: isoTime(Date.now() + hourMs) }
  await api.operator('POST', '/v1/maintenance-windows', {
    customer_id: made.planned.customer.id,
    name: 'x',
    ...times,
  })
  await api.operator('POST', `/v1/customers/${made.paused.customer.id}/pause`, {})
  await api.customer('Empty')
})
afterAll(() => api.stop())

/** In pages of three, so that the cursor is tested with every filter. */
async function list(path: string): Promise<Json[]> {
  const rows: Json[] = []
  for (let cursor = ''; ;) {
    const { body } = await api.operator('GET', `/v1/${path}${path.includes('?') ? '&' : '?'}limit=3${cursor}`)
    rows.push(...body.data)
    if (body.next_cursor === null) return rows
    cursor = `&cursor=${encodeURIComponent(body.next_cursor)}`
  }
}

test('domains come worst first', async () => {
  expect((await list('domain-summaries')).map(({ name, standing }) => `${name} ${standing}`)).toEqual([
    'down.example down',
    'listed.example up',
    'unsigned.example up',
    'nodmarc.example up',
    'healthy.example up',
    'paused.example paused',
    'planned.example maintenance',
    'rotated.example up',
  ])
})

test('the filter selects exactly the rows that the list shows in red or amber', async () => {
  const isMarked = (domain: Json) =>
    domain.standing === 'down' ||
    [...authentications.map((which) => authenticationMark(domain, which)), ...otherProblems(domain)].some(
      ({ tone }) => tone === 'bad' || tone === 'warn',
    )
  const all = await list('domain-summaries')
  expect(await list('domain-summaries?problem=true')).toEqual(all.filter(isMarked))
  expect(await list('domain-summaries?problem=false')).toEqual(all.filter((domain) => !isMarked(domain)))
})

test('customers come worst first, with their open incidents and warnings', async () => {
  const rows = await list('customer-summaries')
  expect(rows.map((one) => [one.name, one.standing, one.open_incidents, one.open_warnings].join())).toEqual([
    'down Ltd,down,1,0',
    'planned Ltd,maintenance,1,0',
    'paused Ltd,paused,0,0',
    'healthy Ltd,up,0,0',
    'listed Ltd,up,0,1',
    'nodmarc Ltd,up,0,0',
    'rotated Ltd,up,0,0',
    'unsigned Ltd,up,0,0',
    'Empty,,0,0',
  ])
})

test('the counts say how many monitors are down during maintenance', async () => {
  const { standings } = (await api.operator('GET', '/v1/monitors/counts')).body
  expect(standings).toContainEqual(expect.objectContaining({ standing: 'maintenance', monitors: 2, down: 1 }))
})

const search = async (q: string) =>
  (await api.operator('GET', `/v1/search?q=${encodeURIComponent(q)}`)).body.data.map(
    ({ type, name }: Json) => `${type} ${name}`,
  )

test.each([
  [' <Sales@Healthy.example>, ', ['monitor healthy Ltd sales']],
  ['it@healthy.example', ['contact Postmaster']],
  ['C-healthy', ['customer healthy Ltd']],
  ['k7qx', ['incident K7QX']],
  ['%', []],
  ['', []],
])('a search for "%s" finds %j', async (q, expected) => {
  expect(await search(q)).toEqual(expected)
})

test('a domain finds its customer, and a search says where it has more', async () => {
  expect((await search('rotated.example')).slice(0, 2)).toEqual([
    'domain rotated.example',
    'customer rotated Ltd',
  ])
  expect((await api.operator('GET', '/v1/search?q=example')).body.more).toContain('domain')
})

test('the name under which the table shows a monitor finds it, also in Unicode', async () => {
  const { ask } = await api.customer('Shop')
  const { id: mail_system_id } = (await ask('POST', '/v1/mail-systems', { name: 'gshop.example' })).body
  await ask('POST', '/v1/monitors', {
    name: 'IMAP',
    kind: 'imap',
    target: { host: 'imap.hoster.example' },
    mail_system_id,
  })
  await ask('POST', '/v1/monitors', {
    name: 'Books',
    kind: 'roundtrip',
    target: { address: 'x@bücher.example' },
  })
  for (const filter of ['search=gshop', 'domain=gshop.example'])
    expect(await list(`monitors?${filter}`)).toMatchObject([{ name: 'IMAP' }])
  expect(await search('gshop')).toEqual(['domain gshop.example', 'customer Shop'])
  expect(await search('Bücher.example')).toContain('domain xn--bcher-kva.example')
})
