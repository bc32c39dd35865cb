/** DMARC and TLS reports as reporters write them, and the signed messages that carry them. */
import { createHash, generateKeyPairSync, sign } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { dayMs } from '../../../common/durations.ts'
import type { Zone } from '../servers/dns-server.ts'

/** `dkim` and `spf` are a domain and its raw result. A pass for the report's domain is aligned. */
export type SampleRow = {
  ip: string
  count: number
  dkim?: [domain: string, result: string, selector?: string]
  spf?: [domain: string, result: string]
  reason?: string
  disposition?: string
}

export type SampleHead = { domain?: string; dayMs?: number; reporter?: string; id?: string }

/** Fixed when the tests start, so that a run may pass midnight. */
const todayMs = Math.floor(Date.now() / dayMs) * dayMs
export const daysAgo = (days: number): number => todayMs - days * dayMs

export const reporter = 'dmarc@receiver.example'

const headOf = (head: SampleHead) => ({ domain: 'acme.example', dayMs: daysAgo(1), reporter, ...head })
const tag = (name: string, text: unknown) => (text === undefined ? '' : `<${name}>${text}</${name}>`)

function recordXml(
  domain: string,
  { ip, count, dkim, spf, reason, disposition = 'none' }: SampleRow,
): string {
  const aligned = ([name, result]: (string | undefined)[] = []) =>
    result === 'pass' && `.${name}`.endsWith(`.${domain}`) ? 'pass' : 'fail'
  const result = (check: string, [name, outcome, selector]: (string | undefined)[] = []) =>
    name === undefined
      ? ''
      : tag(check, tag('domain', name) + tag('selector', selector) + tag('result', outcome))
  return `  <record>
    <row>
      <source_ip>${ip}</source_ip>
      <count>${count}</count>
      <policy_evaluated>
        <disposition>${disposition}</disposition>
        <dkim>${aligned(dkim)}</dkim>
        <spf>${aligned(spf)}</spf>${tag('reason', reason && tag('type', reason))}
      </policy_evaluated>
    </row>
    <identifiers><header_from>${domain}</header_from></identifiers>
    <auth_results>${result('dkim', dkim)}${result('spf', spf)}</auth_results>
  </record>\n`
}

export function dmarcXml(rows: readonly SampleRow[], given: SampleHead = {}): string {
  const { domain, dayMs: beginMs, reporter, id = `${domain}.${beginMs}` } = headOf(given)
  return `<?xml version="1.0" encoding="UTF-8"?>
<feedback>
  <report_metadata>
    <org_name>${reporter.split('@')[1]}</org_name>
    <email>${reporter}</email>
    <report_id>${id}</report_id>
    <date_range><begin>${beginMs / 1000}</begin><end>${(beginMs + dayMs) / 1000 - 1}</end></date_range>
  </report_metadata>
  <policy_published><domain>${domain}</domain><p>none</p><pct>100</pct></policy_published>
${rows.map((row) => recordXml(domain, row)).join('')}</feedback>\n`
}

export function tlsJson(passed: number, failed: number, given: SampleHead = {}): string {
  const { domain, dayMs: beginMs, reporter, id = `${domain}.${beginMs}` } = headOf(given)
  const failure = {
    'result-type': 'certificate-expired',
    'receiving-mx-hostname': `mx.${domain}`,
    'failed-session-count': failed,
  }
  const report = {
    'organization-name': reporter.split('@')[1],
    'date-range': { 'start-datetime': new Date(beginMs), 'end-datetime': new Date(beginMs + dayMs - 1000) },
    'contact-info': reporter,
    'report-id': id,
    policies: [
      {
        policy: { 'policy-type': 'sts', 'policy-domain': domain },
        summary: { 'total-successful-session-count': passed, 'total-failure-session-count': failed },
        'failure-details': failed === 0 ? [] : [failure],
      },
    ],
  }
  return JSON.stringify(report, null, 2)
}

/** The usual senders of a domain. `hosts` has the names of their addresses. */
export function sendersOf(domain = 'acme.example') {
  return {
    server: (count: number): SampleRow => ({
      ip: '192.0.2.25',
      count,
      dkim: [domain, 'pass', 's1'],
      spf: [domain, 'pass'],
    }),
    invoicer: (count: number, dkim = 'pass', ip = '198.51.100.7'): SampleRow => ({
      ip,
      count,
      dkim: [domain, dkim, 'inv'],
      spf: ['bounce.invoicer.example', 'pass'],
    }),
    forwarder: (count: number, dkim = 'pass'): SampleRow => ({
      ip: '203.0.113.9',
      count,
      dkim: [domain, dkim, 's1'],
      spf: ['university.example', 'pass'],
    }),
    newsletter: (count: number): SampleRow => ({
      ip: '203.0.113.40',
      count,
      dkim: ['mcsv.net', 'pass', 'k1'],
      spf: ['mail7.mcsv.net', 'pass'],
    }),
    forger: (count: number, ip = '203.0.113.66'): SampleRow => ({ ip, count, spf: [domain, 'softfail'] }),
  }
}

export const hosts: Record<string, string> = {
  '192.0.2.25': 'mail.acme.example',
  '198.51.100.7': 'out1.invoicer.example',
  '198.51.100.8': 'out2.invoicer.example',
  '203.0.113.9': 'mx.university.example',
  '203.0.113.40': 'mail7.mcsv.net',
}

/** Short enough for one string of a TXT record. */
const keys = generateKeyPairSync('rsa', { modulusLength: 1024 })
const keyRecord = `v=DKIM1; p=${keys.publicKey.export({ type: 'spki', format: 'der' }).toString('base64')}`

export const keyZone = (domain: string) => ({ [`r._domainkey.${domain}`]: { TXT: [keyRecord] } })

/** The senders' names, and the DKIM keys of the usual reporter and of a stranger. */
export const reportZone = (): Zone => ({
  ...Object.fromEntries(
    Object.entries(hosts).flatMap(([ip, host]) => [
      [`${ip.split('.').reverse().join('.')}.in-addr.arpa`, { PTR: [host] }],
      [host, { A: [ip] }],
    ]),
  ),
  ...keyZone('receiver.example'),
  ...keyZone('stranger.example'),
})

/** `signedBy`: a domain, by default that of `from`. `signedLength` adds DKIM's l= tag. */
export type Envelope = { from?: string; to?: string; signedBy?: string | null; signedLength?: true }

export function reportMail(report: string, envelope: Envelope = {}): Buffer {
  const { from = reporter, to = 'reports@mailscout.example', signedBy = from.split('@')[1] } = envelope
  const packed = gzipSync(report).toString('base64').replace(/.{76}/g, '$&\r\n').trim()
  const body =
    '--part\r\nContent-Type: text/plain\r\n\r\nThis is an aggregate report.\r\n' +
    '--part\r\nContent-Type: application/gzip\r\nContent-Disposition: attachment; filename="report.gz"\r\n' +
    `Content-Transfer-Encoding: base64\r\n\r\n${packed}\r\n--part--\r\n`
  const headers = `From: ${from}\r\nTo: ${to}\r\nContent-Type: multipart/mixed; boundary=part\r\n`
  if (!signedBy) return Buffer.from(`${headers}\r\n${body}`)
  const length = envelope.signedLength ? ` l=${body.length};` : ''
  const unsigned =
    `DKIM-Signature: v=1; a=rsa-sha256; c=simple/simple; d=${signedBy}; s=r; h=From:To:Content-Type;${length}` +
    ` bh=${createHash('sha256').update(body).digest('base64')}; b=`
  const signature = sign('sha256', Buffer.from(headers + unsigned), keys.privateKey).toString('base64')
  return Buffer.from(`${unsigned}${signature}\r\n${headers}\r\n${body}`)
}
