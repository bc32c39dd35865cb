/** Uploads: what is stored, whose it is, and when it goes. */

import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { gzipSync } from 'node:zlib'
import { zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { isoTime } from '../../../../common/durations.ts'
import { expiredReports } from '../../../../coordinator/features/aggregate-reports/store/expiry.ts'
import { tidyUp } from '../../../../coordinator/store/db/housekeeping.ts'
import { type ReportsApi, startReportsApi, upload } from '../../../support/coordinator/aggregate-reports.ts'
import type { Json } from '../../../support/coordinator/api.ts'
import { temporaryDirectory } from '../../../support/probe/probe-parts.ts'
import {
  daysAgo,
  dmarcXml,
  reporter,
  reportMail,
  sendersOf,
  tlsJson,
} from '../../../support/samples/aggregate-reports.ts'

const { server, invoicer, forger } = sendersOf()
const xml = dmarcXml([server(40), invoicer(7), forger(3)])
const dateOf = (days: number) => isoTime(daysAgo(days)).slice(0, 10)
const namesIn = (summary: Json) => summary.senders.map(({ name }: Json) => name)

async function addressOf(api: ReportsApi, customerId: string): Promise<string> {
  const [row] = await api.admin`select report_tag from customers where id = ${customerId}`
  return `Reports+${row?.report_tag.toUpperCase()}@mailscout.example`
}

test('an upload counts at once and once, its senders get names, and the command shows the same', async () => {
  await using api = await startReportsApi()
  const { id, ask } = await api.customer('Acme')
  const files = {
    'a.xml.gz': gzipSync(xml),
    'b.xml': xml,
    'c.xml': xml.slice(0, 700),
    'd.json': tlsJson(9, 1),
  }
  const archive = Buffer.from(
    zipSync(Object.fromEntries(Object.entries(files).map(([name, file]) => [name, Buffer.from(file)]))),
  )
  expect((await upload(api.operator, archive, '?name=all.zip')).body).toMatchObject({
    stored: 2,
    duplicates: 1,
    refused: 1,
    files: [
      { name: 'all.zip/a.xml.gz', status: 'stored', kind: 'dmarc', records: 3, total: 50, passed: 47 },
      { status: 'duplicate' },
      { name: 'all.zip/c.xml', status: 'refused', code: 'truncated' },
      { status: 'stored', kind: 'tls', total: 10, passed: 9 },
    ],
  })
  for (const type of ['application/json', 'text/plain', 'application/x-www-form-urlencoded'])
    expect((await upload(ask, tlsJson(9, 1), '', type)).body, type).toMatchObject({ duplicates: 1 })
  expect(await api.domains(ask)).toMatchObject([{ customer_id: id, last_day: dateOf(1), reviewed: false }])
  expect(namesIn(await api.summary())).toEqual(['192.0.2.25', '198.51.100.7', '203.0.113.66'])
  await api.review()
  const summary = await api.summary('acme.example', `?first_day=${dateOf(1)}&last_day=${dateOf(1)}`, ask)
  expect(summary).toMatchObject({ reports: 2, messages: 50, tls: { failures: [{ mx: 'mx.acme.example' }] } })
  expect(namesIn(summary)).toEqual(['mail.acme.example', 'invoicer.example', '203.0.113.66'])

  const folder = temporaryDirectory()
  for (const name of ['cur', 'new', '.DMARC']) mkdirSync(join(folder.path, name))
  writeFileSync(join(folder.path, 'dovecot-uidlist'), '3 V1')
  writeFileSync(join(folder.path, '.DMARC/all.zip'), archive)
  const command = [join(import.meta.dirname, '../../../../bin/cli.ts'), 'dmarc', folder.path]
  const env = { MAILSCOUT_DNS: api.dns.address }
  const run = (...flags: string[]) =>
    promisify(execFile)(process.execPath, [...command, ...flags], { env }).catch((error) => error)
  const [json, text] = await Promise.all([run('--json'), run()]).finally(folder.remove)
  expect(JSON.parse(json.stdout).domains).toEqual([summary])
  expect(text).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^.*all.zip\/c.xml is truncated.*\n$/),
  })
  expect(text.stdout).toMatch(/would have rejected 3 of 50 messages[\s\S]*invoicer.example +7 +0 /)

  const period = `first_day=${dateOf(3)}&last_day=${dateOf(0)}`
  expect((await ask('GET', `/v1/reports/${id}?${period}`)).body.reported_domains).toEqual([
    {
      domain: 'acme.example',
      own_messages: 47,
      own_failed: 0,
      other_failed: 3,
      tls_sessions: 10,
      tls_failed: 1,
    },
  ])
  expect((await ask('GET', `/v1/reports/${id}?${period}&format=html`)).body).toContain(
    'other providers report',
  )
})

test('a file that cannot be used is refused by name, and nothing is stored', async () => {
  await using api = await startReportsApi()
  const future = dmarcXml([server(1)], { dayMs: daysAgo(-5) })
  for (const [file, status, detail] of [
    [xml.slice(0, 700), 400, 'r.xml is truncated'],
    [future, 400, 'r.xml is about days in the future'],
    ['', 400, 'r.xml is empty'],
    [Buffer.alloc(21 * 2 ** 20), 413, 'larger than 20 MiB'],
  ] as const)
    expect(await upload(api.operator, file, '?name=r.xml')).toMatchObject({
      status,
      body: { detail: expect.stringContaining(detail) },
    })
  expect((await upload(api.operator, xml, '', 'multipart/form-data; boundary=x')).status).toBe(415)
  expect(await api.domains()).toEqual([])
})

test("an authenticated copy replaces another, and the reporter's own is never replaced", async () => {
  await using api = await startReportsApi()
  const copy = (count: number) => dmarcXml([server(count)])
  const after = async (file: Buffer | string) => {
    await upload(api.operator, file)
    const { messages, reporters } = await api.summary()
    return [messages, ...reporters.map(({ name, trust }: Json) => `${name} ${trust}`)]
  }
  const stranger = { from: 'x@stranger.example' }
  expect(await after(copy(1))).toEqual([1, 'receiver.example unauthenticated'])
  expect(await after(reportMail(copy(2), stranger))).toEqual([2, 'x@stranger.example new'])
  expect(await after(reportMail(copy(3)))).toEqual([3, `${reporter} new`])
  for (const file of [copy(4), reportMail(copy(5), stranger), reportMail(copy(6))])
    expect(await after(file)).toEqual([3, `${reporter} new`])
})

test('uploads at the same time count each report once, and all of a day', async () => {
  await using api = await startReportsApi()
  const files = [1, 1, 2, 2, 3, 4].map((id) => dmarcXml([server(10)], { id: `${id}` }))
  const answers = await Promise.all(files.map((file) => upload(api.operator, file)))
  expect(answers.reduce((sum, { body }) => sum + body.stored, 0)).toBe(4)
  expect(await api.summary()).toMatchObject({ reports: 4, messages: 40 })
})

test('with several customers, only the address or the operator decides whose a report is', async () => {
  await using api = await startReportsApi()
  const acme = await api.customer('Acme')
  const other = await api.customer('Other')
  await other.ask('POST', '/v1/monitors', {
    name: 'x',
    kind: 'roundtrip',
    target: { address: 'x@acme.example' },
  })
  const arrive = (id: string, to = 'reports@mailscout.example') =>
    upload(api.operator, reportMail(dmarcXml([server(10)], { id }), { to }))
  const messagesOf = async ({ ask }: typeof acme) => (await api.summary('acme.example', '', ask)).messages

  await upload(
    other.ask,
    reportMail(dmarcXml([server(1)], { id: 'a' }), { to: await addressOf(api, acme.id) }),
  )
  await arrive('a', await addressOf(api, acme.id))
  await arrive('a')
  await arrive('b', 'reports+0123456789abcde@mailscout.example')
  expect([await messagesOf(acme), await messagesOf(other)]).toEqual([10, 1])
  const [waiting] = await api.domains(api.operator, '?unassigned=true')
  expect(waiting).toMatchObject({ customer_id: null, assigned: false })
  const path = `/v1/report-domains/${waiting.id}`
  expect((await other.ask('GET', `${path}/summary`)).status).toBe(404)
  expect((await other.ask('POST', `${path}/assign`, { customer_id: other.id })).status).toBe(403)

  expect((await api.operator('POST', `${path}/assign`, { customer_id: acme.id })).body).toMatchObject({
    customer_id: acme.id,
    assigned: true,
  })
  await api.review()
  expect(await messagesOf(acme)).toBe(20)
  await arrive('c')
  expect([await messagesOf(acme), await messagesOf(other)]).toEqual([30, 1])
  expect(await api.domains(api.operator, '?unassigned=true')).toEqual([])

  // What was the deleted customer's must not fall to the only one that is left.
  const formerAddress = await addressOf(api, acme.id)
  await api.operator('DELETE', `/v1/customers/${acme.id}`)
  expect((await arrive('d', formerAddress)).body.files).toMatchObject([{ status: 'dropped' }])
  await arrive('e')
  expect((await api.domains()).map(({ customer_id }) => customer_id)).toEqual([null, other.id])
  for (const table of ['aggregate_reports', 'report_days'])
    expect(await api.admin`select from ${api.admin(table)} where customer_id = ${acme.id}`).toHaveLength(0)
})

test('an unassigned domain suggests its customer, and a reassignment leaves the first its own uploads', async () => {
  await using api = await startReportsApi()
  const [acme, bolt] = [await api.customer('Acme'), await api.customer('Bolt')]
  const target = { address: 'x@mail.acme.example' }
  await acme.ask('POST', '/v1/monitors', { name: 'x', kind: 'roundtrip', target })
  await upload(api.operator, reportMail(dmarcXml([server(10)], { id: 'mailbox' })))
  const [waiting] = await api.domains(api.operator, '?unassigned=true')
  expect(waiting.suggested_customers).toEqual([{ id: acme.id, name: 'Acme' }])
  const assign = async (id: string, customer_id: string) =>
    (await api.operator('POST', `/v1/report-domains/${id}/assign`, { customer_id })).body.id
  const ofAcme = await assign(waiting.id, acme.id)
  await upload(acme.ask, dmarcXml([server(3)], { id: 'own' }))
  await assign(ofAcme, bolt.id)
  await api.review()
  const messagesOf = async ({ ask }: typeof acme) => (await api.summary('acme.example', '', ask)).messages
  expect([await messagesOf(acme), await messagesOf(bolt)]).toEqual([3, 10])
  expect(await api.domains(acme.ask, '?related_to=mail.acme.example')).toMatchObject([{ assigned: false }])
})

test("a subdomain's reports follow its parent, unless it is assigned itself", async () => {
  await using api = await startReportsApi()
  const [acme, bolt] = [await api.customer('Acme'), await api.customer('Bolt')]
  const arrive = (domain: string) => upload(api.operator, reportMail(dmarcXml([forger(100)], { domain })))
  const assign = async (name: string, customer_id: string) => {
    const { id } = (await api.domains(api.operator)).find((one: Json) => one.name === name)
    await api.operator('POST', `/v1/report-domains/${id}/assign`, { customer_id })
  }
  const namesOf = async ({ ask }: typeof acme) =>
    (await api.domains(ask)).map(({ name }: Json) => name).sort()
  for (const name of ['acme', 'early.acme', 'bolt.acme', 'a.bolt.acme', 'notacme'])
    await arrive(`${name}.example`)
  await assign('bolt.acme.example', bolt.id)
  await assign('acme.example', acme.id)
  await arrive('news.acme.example')
  expect(await namesOf(acme)).toEqual(['acme.example', 'early.acme.example', 'news.acme.example'])
  expect(await namesOf(bolt)).toEqual(['a.bolt.acme.example', 'bolt.acme.example'])
  expect((await api.summary('news.acme.example', '', acme.ask)).messages).toBe(100)
  await assign('acme.example', bolt.id)
  expect(await namesOf(acme)).toEqual([])
})

test("a TLS report that names only an MX goes to its customer's domain there, never to another's", async () => {
  await using api = await startReportsApi()
  const [acme, bolt] = [await api.customer('Acme'), await api.customer('Bolt')]
  await acme.ask('POST', '/v1/monitors', {
    name: 'x',
    kind: 'roundtrip',
    target: { address: 'x@acme.example' },
  })
  const mx = { kind: 'mx', name: 'acme.example', values: ['10 mx.hoster.example'], seen_ms: 0 }
  await api.admin`update domains set records = ${api.admin.json([mx])}`
  const report = tlsJson(0, 40, { domain: 'mx.hoster.example' }).replace('"sts"', '"tlsa"')
  for (const { ask } of [acme, bolt]) await upload(ask, report)
  expect(await api.domains(acme.ask)).toMatchObject([{ name: 'acme.example' }])
  expect(await api.domains(bolt.ask)).toMatchObject([{ name: 'mx.hoster.example' }])
  expect((await api.summary('acme.example', '', acme.ask)).tls).toMatchObject({ sessions: 40, failed: 40 })
})

test('the first customer keeps only its monitored domains when a second one comes', async () => {
  await using api = await startReportsApi()
  const first = await api.customer('First')
  await first.ask('POST', '/v1/monitors', {
    name: 'x',
    kind: 'roundtrip',
    target: { address: 'x@acme.example' },
  })
  const arrive = async (id: string) => {
    for (const domain of ['acme.example', 'bolt.example'])
      await upload(api.operator, dmarcXml([], { domain, id }))
  }
  await arrive('a')
  await api.customer('Second')
  const [{ id }] = await api.domains(first.ask, '?search=acme')
  await first.ask('DELETE', `/v1/report-domains/${id}`)
  await arrive('b')
  expect(await api.domains(api.operator, '?unassigned=true')).toMatchObject([{ name: 'bolt.example' }])
  expect((await api.summary('acme.example', '', first.ask)).reports).toBe(1)
})

test('large reports end a page of the export early', async () => {
  await using api = await startReportsApi()
  for (const id of ['a', 'b', 'c']) await upload(api.operator, dmarcXml([server(1)], { id }))
  await api.admin`update aggregate_reports set records = 15000`
  const path = `/v1/report-domains/${(await api.domains())[0].id}/reports`
  const { data, next_cursor } = (await api.operator('GET', path)).body
  const last = (await api.operator('GET', `${path}?cursor=${next_cursor}`)).body
  expect([data.length, last.data.length, last.next_cursor]).toEqual([2, 1, null])
})

test('reports can be exported and deleted, and expire 400 days after they were stored', async () => {
  await using api = await startReportsApi()
  const { ask } = await api.customer('Acme')
  for (const domain of ['kept.example', 'deleted.example', 'expired.example'])
    await upload(ask, dmarcXml([server(5)], { domain, dayMs: daysAgo(2000) }))
  const [expired, deleted, kept] = await api.domains(ask)
  expect((await ask('GET', `/v1/report-domains/${kept.id}/reports`)).body.data).toMatchObject([
    { domain: 'kept.example', trust: 'unauthenticated', rows: [{ address: '192.0.2.25', messages: 5 }] },
  ])
  const tooLong = await ask('GET', `/v1/report-domains/${kept.id}/summary?first_day=${dateOf(2000)}`)
  expect(tooLong.body.detail).toContain('at most 400 days')
  expect((await ask('DELETE', `/v1/report-domains/${deleted.id}`)).status).toBe(204)
  for (const table of ['aggregate_reports', 'report_days'])
    await api.admin`update ${api.admin(table)} set stored_at = now() - interval '401 days' where domain_id = ${expired.id}`
  await tidyUp(api.database.system, [expiredReports])
  expect(await api.domains(ask)).toMatchObject([{ name: 'kept.example' }])
  expect(await api.admin`select from aggregate_reports`).toHaveLength(1)
})

test('a failed look-up is repeated later, and does not replace a known name', async () => {
  await using api = await startReportsApi()
  const { dnsServers } = api.work.setup
  const reviewWith = async (servers = ['127.0.0.1:1']) => {
    api.work.setup.dnsServers = servers
    await api.admin`update address_names set expires_at = now()`
    await api.admin`update report_days set due_at = now() where due_at is not null`
    await api.admin`update report_domains set review_at = now() where review_at is not null`
    await api.review()
    return namesIn(await api.summary())
  }
  await upload(api.operator, dmarcXml([invoicer(5)]))
  expect(await reviewWith()).toEqual(['198.51.100.7'])
  expect(await reviewWith([...(dnsServers ?? [])])).toEqual(['invoicer.example'])
  await api.admin`update address_names set expires_at = now()`
  await upload(api.operator, dmarcXml([invoicer(5)], { id: 'b' }))
  expect(await reviewWith()).toEqual(['invoicer.example'])
})
