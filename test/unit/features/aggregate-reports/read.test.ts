/** Reading report files in the forms that reporters send and people save. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { organizationOf } from '../../../../coordinator/core/domains/organization.ts'
import { aggregateLimits } from '../../../../coordinator/features/aggregate-reports/core/limits.ts'
import { dayOf } from '../../../../coordinator/features/aggregate-reports/core/report.ts'
import { findReports } from '../../../../coordinator/features/aggregate-reports/flow/read/files.ts'
import { verifySigner } from '../../../../coordinator/flow/mailboxes/signer.ts'
import {
  dmarcXml,
  keyZone,
  reporter,
  reportMail,
  type SampleRow,
  sendersOf,
  tlsJson,
} from '../../../support/samples/aggregate-reports.ts'
import { type DnsTable, tableDns } from '../../../support/servers/table-dns.ts'
import { byLevel } from '../../../support/thorough.ts'

type File = string | Uint8Array

const { server, invoicer, forger } = sendersOf()
const head = { dayMs: Date.UTC(2026, 10, 23), id: '0012' }
const xml = dmarcXml([server(40), invoicer(7, 'fail'), forger(3)], head)
const json = tlsJson(90, 10, head)

const read = (file: File, name = 'report') => findReports(name, Buffer.from(file))
const reportIn = async (file: File, name?: string) => {
  const [found, second] = await read(file, name)
  expect([found?.refusal, second]).toEqual([undefined, undefined])
  return found?.report
}
const zipped = (files: Record<string, File>, level: 0 | 6 = 6) =>
  zipSync(Object.fromEntries(Object.entries(files).map(([name, file]) => [name, Buffer.from(file)])), {
    level,
  })
const wholeBody = (file: File, type: string) =>
  `From: ${reporter}\nContent-Type: ${type}\nContent-Transfer-Encoding: base64\n\n${Buffer.from(file).toString('base64')}\n`

const packings: Record<string, (text: string) => File> = {
  plain: (text) => text,
  gzip: (text) => gzipSync(text),
  'gzip with a line break after it': (text) => Buffer.concat([gzipSync(text), Buffer.from('\r\n')]),
  'gzip twice': (text) => gzipSync(gzipSync(text)),
  zip: (text) => zipped({ 'a/report': text, '__MACOSX/a/._report': 'x', 'a/.DS_Store': 'x' }),
  'zip without compression': (text) => zipped({ report: gzipSync(text) }, 0),
  message: (text) => reportMail(text),
  'message in an mbox file': (text) => `From ${reporter} Tue Nov 24 09:00:00 2026\n${reportMail(text)}`,
  'message that is only a gzip, labeled as zip': (text) => wholeBody(gzipSync(text), 'application/zip'),
  'message whose text is the report': (text) => wholeBody(text, 'text/plain; charset=utf-8'),
  'forwarded message': (text) =>
    `From: ann@acme.example\nContent-Type: message/rfc822\n\n${reportMail(text)}`,
  'byte order mark': (text) => `\ufeff${text}`,
  'UTF-16': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'Windows line ends, after an empty line': (text) => `\n${text}`.replaceAll('\n', '\r\n'),
}

const dialects: Record<string, (text: string) => string> = {
  'no declaration, on one line': (text) => text.replace(/^<\?.*\?>|\n */g, ''),
  'a namespace': (text) => text.replace('<feedback>', '<feedback xmlns="urn:ietf:params:xml:ns:dmarc-2.0">'),
  'a prefix': (text) => text.replace(/<(\/?)(?=\w)/g, '<$1d:'),
  'upper-case names': (text) => text.replace(/<\/?\w+>/g, (tag) => tag.toUpperCase()),
  'upper-case values': (text) =>
    text.replace(/>(pass|fail|none|acme\.example)</g, (value) => value.toUpperCase()),
  'padded values': (text) => text.replace(/>([^<\s]+)</g, '>\n  $1 <'),
  CDATA: (text) => text.replace(/>([^<\s]+)</g, '><![CDATA[$1]]><'),
  'an unclosed wrapper': (text) => text.replace('<feedback>', '<xs:schema xmlns:xs="x"><feedback>'),
  'unescaped characters': (text) =>
    text.replaceAll('<header_from>', '<human_result>a<b & <c@d></human_result>$&'),
  'an extension with known names': (text) => text.replaceAll('</row>', '<x><count>9</count></x>$&'),
  'fractions and milliseconds': (text) => text.replace('</begin>', '.25$&').replace('</end>', '000$&'),
  'a final dot': (text) => text.replaceAll('acme.example</domain>', 'acme.example.</domain>'),
}

test('a DMARC report gives its totals, and one row for each record', async () => {
  expect(await reportIn(xml)).toMatchObject({
    kind: 'dmarc',
    domain: 'acme.example',
    reporter,
    report_id: '0012',
    policy: 'none',
    records: 3,
    total: 50,
    passed: 40,
    rows: [
      { address: '192.0.2.25', spf: 'aligned', dkim: 'aligned', selector: 's1' },
      { spf: 'passed', spf_domain: 'invoicer.example', dkim: 'failed', selector: 'inv' },
      { spf: 'failed', spf_domain: 'acme.example', dkim: 'none' },
    ],
  })
})

test.each(Object.entries(packings))('%s gives the same report', async (_, pack) => {
  for (const text of [xml, json]) expect(await reportIn(pack(text))).toEqual(await reportIn(text))
})

test.each(Object.entries(dialects))('XML with %s gives the same report', async (_, change) => {
  expect(await reportIn(change(xml))).toEqual(await reportIn(xml))
})

const row = fc.record<SampleRow, 'ip' | 'count'>(
  {
    ip: fc.oneof(fc.ipV4(), fc.ipV6(), fc.constant('')),
    count: fc.nat(100_000),
    dkim: fc.tuple(fc.constantFrom('acme.example', 'x.example'), fc.constantFrom('pass', 'fail', '')),
    spf: fc.tuple(fc.constantFrom('acme.example', 'x.example'), fc.constantFrom('pass', 'hardfail', 'None')),
  },
  { requiredKeys: ['ip', 'count'] },
)
const rows = fc.array(row, { maxLength: 8 })
const oneOf = <T>(options: Record<string, T>) => fc.constantFrom(...Object.values(options))

test('any rows, in any dialect and packing, give their totals', async () => {
  const isAligned = (result: unknown[] = []) => result.join() === 'acme.example,pass'
  const sum = (some: SampleRow[]) => some.reduce((total, { count }) => total + count, 0)
  await fc.assert(
    fc.property(rows, oneOf(dialects), oneOf(packings), async (given, change, pack) => {
      expect(await reportIn(pack(change(dmarcXml(given, head))))).toMatchObject({
        records: given.length,
        total: sum(given),
        passed: sum(given.filter(({ dkim, spf }) => isAligned(dkim) || isAligned(spf))),
      })
    }),
  )
})

test('a report that is cut anywhere is refused, never read in part', async () => {
  const files = [xml.trim(), json, gzipSync(xml), zipped({ xml })].map((file) => Buffer.from(file))
  await fc.assert(
    fc.property(fc.constantFrom(...files), fc.nat(), async (file, at) => {
      const length = at % file.length
      const code = length > 60 ? 'truncated' : expect.any(String)
      expect(await read(file.subarray(0, length))).toMatchObject([{ refusal: { code } }])
    }),
    { numRuns: byLevel({ gate: 100, all: 300 }) },
  )
})

test('changed bytes give a report that can be stored, or a refusal', async () => {
  const files = Object.values(packings).flatMap((pack) => [xml, json].map((text) => Buffer.from(pack(text))))
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 })
  await fc.assert(
    fc.property(fc.constantFrom(...files), changes, async (file, changed) => {
      const copy = Buffer.from(file)
      for (const [at, byte] of changed) copy[at % copy.length] = byte
      for (const { report, refusal } of await read(copy)) {
        expect(refusal?.reason).not.toBe('cannot be read')
        expect(JSON.stringify(report ?? null)).not.toMatch(/\\u/)
        if (report) expect(dayOf(report)).toMatch(/^\d{4}-\d\d-\d\d$/)
      }
    }),
    { numRuns: byLevel({ gate: 100, all: 300 }) },
  )
})

const from = (start: string) => xml.slice(xml.indexOf(start))
const upTo = (end: string) => xml.slice(0, xml.indexOf(end))
const huge = Buffer.alloc(aggregateLimits.unpackedBytes + 1, ' ')
const many = Object.fromEntries(Array.from({ length: 10_001 }, (_, n) => [n, '']))

test.each<[string, () => File, string]>([
  ['a lost middle', () => upTo('<p>') + from('<result>'), 'truncated'],
  ['a record that runs into the next', () => upTo('</row>') + from('<record>'), 'truncated'],
  ['no domain', () => xml.replace('<domain>acme.example</domain><p>', '<p>'), 'incomplete'],
  ['no period', () => xml.replace(/<date_range>.*/, ''), 'incomplete'],
  ['nothing', () => '', 'not_a_report'],
  ['one word', () => gzipSync('unused'), 'not_a_report'],
  ['other XML', () => '<html><body>Hello</body></html>', 'not_a_report'],
  ['other JSON', () => '{"name": "x"}', 'not_a_report'],
  ['other mail', () => 'From: ann@acme.example\nSubject: Hello\n\nHello', 'not_a_report'],
  [
    'a forensic report',
    () => wholeBody('x', 'multipart/report; report-type=feedback-report'),
    'failure_report',
  ],
  ['too much in a gzip', () => gzipSync(huge, { level: 1 }), 'too_large'],
  ['too many files', () => zipped(many, 0), 'too_large'],
  ['too large a file', () => huge.subarray(0, aggregateLimits.packedBytes + 1), 'too_large'],
  ['XML 20 million deep', () => gzipSync(`<feedback>${'<a>'.repeat(20_000_000)}`, { level: 1 }), 'damaged'],
  ['JSON 20 million deep', () => gzipSync(`{"policies":${'['.repeat(20_000_000)}`, { level: 1 }), 'damaged'],
  ['endless packing', () => Array.from({ length: 9 }).reduce<File>((file) => gzipSync(file), xml), 'damaged'],
])('%s is refused', async (_, file, code) => {
  expect(await read(file())).toMatchObject([{ refusal: { code } }])
})

test('entities of a DTD are not expanded', async () => {
  const file = xml.replace('<feedback>', '<!DOCTYPE feedback [<!ENTITY a "boom">]>$&').replace('0012', '&a;')
  expect((await reportIn(file))?.report_id).toBe('&a;')
})

test('a bad file in an archive is named, and costs no other', async () => {
  const found = await read(
    zipped({ 'a.xml': xml, 'b.zip': zipped({ 'c.xml': upTo('</row>') }), 'd.json': json }),
  )
  expect(found.map(({ name, report, refusal }) => [name, report?.kind ?? refusal?.code])).toEqual([
    ['a.xml', 'dmarc'],
    ['b.zip/c.xml', 'truncated'],
    ['d.json', 'tls'],
  ])
})

test('all reports in one file or mbox are read', async () => {
  expect(await read(xml + xml)).toMatchObject([{ report: { total: 50 } }, { report: { total: 50 } }])
  const mbox = [xml, json].map((text) => `From x Tue Nov 24 09:00:00 2026\n${reportMail(text)}\n`).join('')
  expect((await read(mbox)).map(({ report }) => report?.kind)).toEqual(['dmarc', 'tls'])
})

test('a record without a count is skipped and counted, and one without an address is kept', async () => {
  const file = xml.replace('<count>7</count>', '<count>many</count>').replace('203.0.113.66', '')
  expect(await reportIn(file)).toMatchObject({ records: 3, skipped_records: 1, total: 43 })
  expect(await reportIn(json.replace(': 90', ': "n/a"'))).toMatchObject({ skipped_records: 1, total: 0 })
})

test('text from a report cannot reach a terminal or an alert as anything but text', async () => {
  const file = xml.replace('<org_name>', '$&\x1b[2J\0').replace('>inv<', '>call +1 555 0100<')
  expect(await reportIn(file)).toMatchObject({
    organization: '[2J receiver.example',
    rows: [{}, { selector: '' }, {}],
  })
})

test('a TLS report is split by domain, and a policy without one takes it from the file name', async () => {
  const report = JSON.parse(json)
  const [policy] = report.policies
  const withPolicies = (...policies: object[]) => JSON.stringify({ ...report, policies })
  const other = { ...policy, policy: { 'policy-domain': 'Bücher.example' } }
  expect((await read(withPolicies(policy, policy, other))).map((one) => one.report)).toMatchObject([
    { domain: 'acme.example', records: 2, total: 200, passed: 180 },
    { domain: 'xn--bcher-kva.example', total: 100, rows: [{ reason: 'certificate-expired', sessions: 10 }] },
  ])
  for (const file of [withPolicies({ ...policy, policy: {} }), withPolicies()]) {
    expect((await reportIn(file, 'receiver.example!acme.example!1!2.json'))?.domain).toBe('acme.example')
    expect(await read(file)).toMatchObject([{ refusal: { code: 'incomplete' } }])
  }
})

const policyOf = (type: string, name: string, passed: number, failed: number, mx = 'mx.hoster.example') => ({
  policy: { 'policy-type': type, 'policy-domain': name, 'mx-host': [mx] },
  summary: { 'total-successful-session-count': passed, 'total-failure-session-count': failed },
})
const tlsWith = (...policies: object[]) => JSON.stringify({ ...JSON.parse(json), policies })
const dane = policyOf('tlsa', 'MX.hoster.example.', 0, 40)
const named = 'receiver.example!acme.example!1!2.json'

test.each<[string, string, string]>([
  ['beside MTA-STS', tlsWith(policyOf('sts', 'acme.example', 5, 0), dane), 'report'],
  ['before MTA-STS', tlsWith(dane, policyOf('sts', 'acme.example', 5, 0)), 'report'],
  ['for two MX', tlsWith(dane, policyOf('tlsa', 'mx2.hoster.example', 5, 0)), named],
  ['without a policy', tlsWith(dane, policyOf('no-policy-found', 'mx.hoster.example', 5, 0)), named],
])('sessions under the name of an MX, %s, count for the domain that gets the mail', async (_, file, name) => {
  expect(await reportIn(file, name)).toMatchObject({ domain: 'acme.example', total: 45, passed: 5 })
})

test.each([
  ['mail.acme.eu.org', 'acme.eu.org'],
  ['acme.uk.com', 'acme.uk.com'],
  ['mail.acme.co.uk', 'acme.co.uk'],
])('%s belongs to %s, not to its registry', (name, organization) => {
  expect(organizationOf(name)).toBe(organization)
})

test('a key that is limited to TLS reports authenticates those, and nothing else', async () => {
  const name = 'r._domainkey.receiver.example'
  const key = keyZone('receiver.example')[name]?.TXT[0] ?? ''
  const dns = tableDns({ [name]: { TXT: [key.replace('; p=', '; s=tlsrpt; p=')] } })
  const signerOf = async (isTlsReport: boolean) =>
    (await verifySigner(reportMail(json), head.dayMs, dns, { isTlsReport })).signer
  expect([await signerOf(true), await signerOf(false)]).toEqual([reporter, null])
})

test('the example for nginx lets the largest upload through', () => {
  const guide = readFileSync(new URL('../../../../docs/operation/network.md', import.meta.url), 'utf8')
  expect(Number(/client_max_body_size (\d+)m;/.exec(guide)?.[1]) * 2 ** 20).toBeGreaterThan(
    aggregateLimits.packedBytes,
  )
})

test('the failures of a TLS report are added up by MX and reason, the rarest without their MX', async () => {
  const report = JSON.parse(json)
  const [failure] = report.policies[0]['failure-details']
  report.policies[0]['failure-details'] = Array.from({ length: 1000 }, (_, n) => ({
    ...failure,
    'receiving-mx-hostname': `mx${n % 100}.acme.example`,
  }))
  expect((await reportIn(JSON.stringify(report)))?.rows).toMatchObject({
    length: 21,
    0: { mx: '', sessions: 8000 },
  })
})

test('only a signature of the From domain that covers the whole message authenticates it', async () => {
  const zone: DnsTable = { ...keyZone('receiver.example'), ...keyZone('stranger.example') }
  const verify = (mail: Buffer, table = zone) => verifySigner(mail, head.dayMs, tableDns(table))
  expect(await verify(reportMail(xml))).toEqual({ signer: reporter, is_undecided: false })
  const appended = (mail: Buffer) => Buffer.concat([mail, Buffer.from('more\r\n')])
  for (const mail of [
    reportMail(xml, { signedBy: null }),
    reportMail(xml, { signedBy: 'stranger.example' }),
    appended(reportMail(xml)),
    appended(reportMail(xml, { signedLength: true })),
    Buffer.concat([Buffer.from('From: boss@receiver.example\r\n'), reportMail(xml)]),
  ])
    expect(await verify(mail)).toEqual({ signer: null, is_undecided: false })
  const broken: DnsTable = { 'r._domainkey.receiver.example': 'servfail' }
  expect(await verify(reportMail(xml), broken)).toEqual({ signer: null, is_undecided: true })
})
