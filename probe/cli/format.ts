/** Prints a report for people, for Nagios or as JSON. All server responses are sanitized here. */
import { domainToUnicode } from 'node:url'
import { printable } from '../../common/printable.ts'
import type { Source } from '../discovery/candidates.ts'
import type { Thresholds } from './arguments.ts'
import { deliverabilityLines, deliverabilityRows } from './deliverability.ts'
import { formatMs } from './diagnose.ts'
import type { CheckOutput, ServiceOutput } from './output.ts'

/** JSON escapes only some control characters, and `jq -r` would restore those. */
export const formatJson = (report: object): string =>
  JSON.stringify(report, (_, value: unknown) => (typeof value === 'string' ? printable(value) : value), 2)

/** `run` is absent when reporting a usage error. `columns`: the width of the terminal, if it is one. */
export function formatText(
  report: CheckOutput,
  run?: Thresholds & { target: string },
  columns?: number,
): string {
  const { status, summary, provider, services, deliverability, notes } = report
  const clean = (text: string) => printable(asTyped(text, run?.target))
  const verdict = `${status} - ${summary}`
  const ofProvider = provider === undefined ? [] : ['', `Provider: ${provider}`]
  const ofNotes = notes.length === 0 ? [] : ['', ...notes.map((note) => `Note: ${note}`)]
  const details = (some: ServiceOutput[]) => some.flatMap((service) => ['', ...serviceLines(service)])
  const isDomain = deliverability !== undefined || services.some(({ sources }) => sources !== undefined)
  if (columns !== undefined && isDomain) {
    const rows = [
      ['Check', 'Status', 'Result'],
      ...services.map(({ url, status, diagnosis }) => [url, status, diagnosis]),
      ...(deliverability === undefined ? [] : deliverabilityRows(deliverability)),
    ]
    const troubled = services.filter((service) => service.status !== 'OK')
    const rest = [...details(troubled), ...ofProvider, ...ofNotes, '', verdict]
    return [
      ...tableLines(
        rows.map((row) => row.map(clean)),
        columns,
      ),
      ...rest.map(clean),
    ].join('\n')
  }
  const checks = deliverability === undefined ? [] : ['', ...deliverabilityLines(deliverability)]
  const lines = [verdict, ...ofProvider, ...details(services), ...checks, ...ofNotes]
  // Nagios treats everything after a | on any line as performance data.
  const [first, ...rest] = lines.map((line) => clean(line).replaceAll('|', '/'))
  const data = run === undefined || columns !== undefined ? '' : performanceData(services, run)
  return [data === '' ? first : `${first} | ${data}`, ...rest].join('\n')
}

/** Rows of a name, a status and a text, which wraps within its column. */
export function tableLines(rows: readonly string[][], columns: number): string[] {
  const nameWidth = Math.max(...rows.map(([name = '']) => name.length)) + 2
  return rows.flatMap(([name = '', status = '', text = '']) => {
    const start = name.padEnd(nameWidth) + status.padEnd(10)
    const line = new RegExp(`\\S.{0,${Math.max(24, columns - start.length) - 1}}(?= |$)|\\S+`, 'g')
    return (text.match(line) ?? ['']).map((part, at) => (at === 0 ? start : ' '.repeat(start.length)) + part)
  })
}

/** Shows in Unicode the labels that the user typed in Unicode, and no others. */
const asTyped = (line: string, target = ''): string =>
  line.replace(/\bxn--[a-z\d-]+/g, (label) => {
    const unicode = domainToUnicode(label)
    return unicode !== '' && target.normalize('NFC').toLowerCase().includes(unicode) ? unicode : label
  })

const sourceNames: Record<Source, string> = {
  mx: 'MX record',
  implicit_mx: "the domain's own address",
  srv: 'SRV record',
  autoconfig: 'autoconfig',
  provider: "the provider's usual server",
  guess: 'trying the usual names',
}

function serviceLines(service: ServiceOutput): string[] {
  const { url, status, sources, stages, tls, certificate, measures = {} } = service
  const second = service.second_certificate
  const failedAt = service.failed_stage === undefined ? -1 : stages.length - 1
  const rows = {
    // The diagnosis of a single service is in the first line already.
    diagnosis: sources && service.diagnosis,
    'found by': sources?.map((source) => sourceNames[source]).join(', '),
    address: service.address,
    stages: stages
      .map(({ name, ms }, at) => `${name} ${formatMs(ms)}${at === failedAt ? ' (failed)' : ''}`)
      .join(', '),
    response: service.response,
    TLS: tls && `${tls.protocol}, ${tls.cipher}`,
    certificate: certificate && `${certificate.subject}, issued by ${certificate.issuer}`,
    'valid until': certificate?.valid_until.slice(0, 10),
    trusted: certificate && (certificate.problem === undefined ? 'yes' : `no, it ${certificate.problem}`),
    'also has': second && `an ${second.key_type} certificate, valid until ${second.valid_until.slice(0, 10)}`,
    mailbox: Object.entries(measures)
      .map(([name, value]) => `${name} ${value}`)
      .join(', '),
  }
  const filled = Object.entries(rows).filter(([, value]) => value)
  return [`${url}  ${status}`, ...filled.map(([name, value]) => `  ${name.padEnd(13)}${value}`)]
}

function performanceData(services: readonly ServiceOutput[], { slowMs, timeoutMs }: Thresholds): string {
  return services
    .flatMap(({ url, sources, ms, measures = {} }) => {
      // A label may not contain the = of a query.
      const label = sources === undefined ? 'time' : `'${url.replace(/\?.*/, '')}'`
      const time = `${label}=${(ms / 1000).toFixed(4)}s;${slowMs / 1000};${timeoutMs / 1000};0`
      return [time, ...Object.entries(measures).map(([name, value]) => `${name}=${value}`)]
    })
    .join(' ')
}
