/**
 * 100,000 signed reports of a year wait in a Dovecot mailbox: 20 domains, each with 14 reporters a day.
 * One domain has 75 senders and a daily botnet, so that each of its days has as many flows as are kept. The
 * floor only unpacks the same reports and runs the XML parser over them. Then they are uploaded to another
 * customer, in zip files.
 */
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { gunzipSync, gzipSync } from 'node:zlib'
import { zipSync } from 'fflate'
import { SAXParser } from 'sax'
import { dayMs, isoTime } from '../../../common/durations.ts'
import type { ReportDomain } from '../../../coordinator/features/aggregate-reports/contract/domains.ts'
import type { ReportMailboxStatus } from '../../../coordinator/features/aggregate-reports/contract/mailbox.ts'
import type { ReportSummary } from '../../../coordinator/features/aggregate-reports/contract/summary.ts'
import {
  daysAgo,
  dmarcXml,
  reportMail,
  reportZone,
  sendersOf,
} from '../../support/samples/aggregate-reports.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { createDovecot, whyNoDovecot } from '../../support/servers/dovecot.ts'
import { maildirOf } from '../../support/servers/maildir.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const total = sized(100_000, 1120)
const domains = 20
const reporters = 14
const days = Math.ceil(total / domains / reporters)
const filesPerZip = sized(2000, 560)
const mailboxPath = '/v1/settings/report-mailbox'

function reportAt(place: number) {
  const domain = `domain${place % domains}.example`
  const number = Math.floor(place / domains) % reporters
  const reporter = `dmarc${number}@receiver.example`
  const day = Math.floor(place / domains / reporters)
  const { server, invoicer, forwarder, forger } = sendersOf(domain)
  const several = <T>(count: number, make: (n: number) => T) =>
    Array.from({ length: count }, (_, n) => make(n))
  const rows =
    place % domains === 0
      ? [
          ...several(6, (n) => ({ ...server(90), ip: `10.1.0.${(number * 6 + n) % 75}` })),
          ...several(10, (n) => forger(3, `10.${2 + (day >> 8)}.${day & 255}.${number * 10 + n}`)),
        ]
      : [server(20), invoicer(5), forwarder(1), forger(2)].slice(0, 1 + (number % 4))
  const head = { domain, reporter, dayMs: daysAgo(days - day) }
  return { xml: dmarcXml(rows, head), from: reporter, arrivalMs: head.dayMs + dayMs }
}

function parseRate(files: readonly Buffer[]): number {
  const startedMs = performance.now()
  for (const file of files) new SAXParser(true).write(gunzipSync(file).toString()).close()
  return files.length / ((performance.now() - startedMs) / 1000)
}

/** The proportional set size of the coordinator and its worker processes, in MB. */
function memoryOf(pid: number): number {
  const read = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '')
  const children = read(`/proc/${pid}/task/${pid}/children`).split(' ')
  const workers = children.filter((child) => read(`/proc/${child}/cmdline`).includes('tinypool'))
  const sizes = [pid, ...workers].map((one) => /^Pss:\s+(\d+)/m.exec(read(`/proc/${one}/smaps_rollup`))?.[1])
  return sizes.reduce((sum, kB) => sum + Number(kB ?? 0) / 1024, 0)
}

const rateRow = (row: string, startedMs: number, floor: number): Row => {
  const ours = total / ((performance.now() - startedMs) / 1000)
  const goal = '500 a second, beside bare parsing'
  return { row, ours, floor, ratio: ours / floor, goal, met: ours >= 500, unit: 'reports/s', runs: 1 }
}

const send = ({ port, key }: Coordinator, method: string, path: string, body: string | Uint8Array) =>
  fetch(`http://127.0.0.1:${port}${path}`, {
    method,
    headers: {
      authorization: `Bearer ${key}`,
      'content-type': typeof body === 'string' ? 'application/json' : 'application/zip',
    },
    body,
  })

const listDomains = async ({ api }: Coordinator) =>
  (await api.get<{ data: ReportDomain[] }>('/v1/report-domains')).data

async function readMailbox(coordinator: Coordinator, settings: object, floor: number): Promise<Row[]> {
  const { api, pid } = coordinator
  const peaks = [0, 0]
  assert.ok((await send(coordinator, 'PUT', mailboxPath, JSON.stringify(settings))).ok)
  const startedMs = performance.now()
  for (let reports = 0; reports < total; await pause(500)) {
    const { reading } = await api.get<ReportMailboxStatus>(mailboxPath)
    assert.deepEqual([reading?.problem, reading?.skipped], [null, 0])
    reports = reading?.reports ?? 0
    const half = reports < total / 2 ? 0 : 1
    peaks[half] = Math.max(peaks[half] ?? 0, memoryOf(pid))
  }
  // The user also waits for the names of the senders.
  while ((await listDomains(coordinator)).some(({ reviewed }) => !reviewed)) await pause(200)
  const [first = 0, second = 0] = peaks
  const goal = 'the peak of the second half at most 1.15 times that of the first'
  const ratio = second / first
  return [
    rateRow('reports by mailbox', startedMs, floor),
    {
      row: 'reports, memory',
      ours: second,
      floor: first,
      ratio,
      goal,
      met: ratio <= 1.15,
      unit: 'MB',
      runs: 1,
    },
  ]
}

async function upload(coordinator: Coordinator, files: readonly Buffer[], floor: number): Promise<Row> {
  const { id } = await coordinator.api.post<{ id: string }>('/v1/customers', {
    name: 'Uploads',
    service_level: 'standard',
  })
  const zips = Array.from({ length: total / filesPerZip }, (_, n) =>
    zipSync(Object.fromEntries(files.slice(n * filesPerZip, (n + 1) * filesPerZip).entries()), { level: 0 }),
  )
  const startedMs = performance.now()
  for (const body of zips) {
    const response = await send(coordinator, 'POST', `/v1/aggregate-reports?customer_id=${id}`, body)
    assert.equal(((await response.json()) as { stored: number }).stored, filesPerZip)
  }
  return rateRow('reports by upload', startedMs, floor)
}

async function yearPage(coordinator: Coordinator, name: string, row: string): Promise<Row> {
  const domain = (await listDomains(coordinator)).find((one) => one.name === name)
  const path = `/v1/report-domains/${domain?.id}/summary?first_day=${isoTime(daysAgo(364)).slice(0, 10)}`
  const timesMs: number[] = []
  for (let run = 0; run < sized(21, 1); run++) {
    const startedMs = performance.now()
    const summary = await coordinator.api.get<ReportSummary>(path)
    timesMs.push(performance.now() - startedMs)
    assert.ok(
      summary.days.length >= days - 1 && summary.reporters.some(({ trust }) => trust === 'established'),
    )
  }
  return { ...againstGoal(row, median(timesMs), 100, 'ms', 'for a year'), runs: timesMs.length }
}

export async function benchAggregateReports(): Promise<Row[] | string> {
  const certificate = makeCertificate('localhost')
  if (whyNoDovecot() !== undefined || certificate === undefined) return whyNoDovecot() ?? 'openssl is missing'
  await using dovecot = await createDovecot(certificate)
  const maildir = maildirOf(dovecot, 'reports')
  const files = Array.from({ length: total }, (_, place) => {
    const { xml, from, arrivalMs } = reportAt(place)
    maildir.deliver(reportMail(xml, { from }), arrivalMs)
    // A copy, because zlib's result is a view of a much larger buffer.
    return Buffer.from(gzipSync(xml))
  })
  const floor = parseRate(files)
  await dovecot.start()
  const dns = await dnsServer(reportZone())
  const coordinator = await startCoordinator({ MAILSCOUT_DNS: dns.address })
  try {
    await coordinator.api.post('/v1/customers', { name: 'Mailbox', service_level: 'standard' })
    const imap = { host: 'localhost', port: dovecot.imapsPort }
    const login = { address: 'reports@mailscout.example', user: 'reports', password: dovecot.password }
    await coordinator.stallMs()
    return [
      ...(await readMailbox(coordinator, { ...login, imap, ca: certificate.cert }, floor)),
      await yearPage(coordinator, 'domain1.example', 'reports, usual page'),
      await yearPage(coordinator, 'domain0.example', 'reports, fullest page'),
      await upload(coordinator, files, floor),
      againstGoal('reports, stall', await coordinator.stallMs(), 250, 'ms', 'in the alerting process'),
    ]
  } finally {
    await coordinator.stop()
    dns.close()
  }
}
