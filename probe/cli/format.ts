/** Prints a report as Nagios plugin output or as JSON. All server responses are sanitized here. */
import { domainToUnicode } from 'node:url'
import { printable } from '../../common/printable.ts'
import type { Source } from '../discovery/candidates.ts'
import type { Thresholds } from './arguments.ts'
import { deliverabilityLines } from './deliverability.ts'
import { formatMs } from './diagnose.ts'
import type { Report, ServiceReport } from './report.ts'

/** JSON escapes only some control characters, and `jq -r` would restore those. */
export const formatJson = (report: Report): string =>
  JSON.stringify(report, (_, value: unknown) => (typeof value === 'string' ? printable(value) : value), 2)

/** `run` is absent when reporting a usage error. */
export function formatText(report: Report, run?: Thresholds & { target: string }): string {
  const { status, summary, provider, services, deliverability, notes } = report
  const lines = [
    `${status} - ${summary}`,
    ...(provider === undefined ? [] : ['', `Provider: ${provider}`]),
    ...services.flatMap((service) => ['', ...serviceLines(service)]),
    ...(deliverability === undefined ? [] : ['', ...deliverabilityLines(deliverability)]),
    ...(notes.length === 0 ? [] : ['', ...notes.map((note) => `Note: ${note}`)]),
  ]
  // Nagios treats everything after a | on any line as performance data.
  const [first, ...rest] = lines.map((line) => printable(asTyped(line, run?.target)).replaceAll('|', '/'))
  const data = run === undefined ? '' : performanceData(services, run)
  return [data === '' ? first : `${first} | ${data}`, ...rest].join('\n')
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

function serviceLines(service: ServiceReport): string[] {
  const { url, status, sources, stages, tls, certificate, measures = {} } = service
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
    mailbox: Object.entries(measures)
      .map(([name, value]) => `${name} ${value}`)
      .join(', '),
  }
  const filled = Object.entries(rows).filter(([, value]) => value)
  return [`${url}  ${status}`, ...filled.map(([name, value]) => `  ${name.padEnd(13)}${value}`)]
}

function performanceData(services: readonly ServiceReport[], { slowMs, timeoutMs }: Thresholds): string {
  return services
    .flatMap(({ url, sources, ms, measures = {} }) => {
      // A label may not contain the = of a query.
      const label = sources === undefined ? 'time' : `'${url.replace(/\?.*/, '')}'`
      const time = `${label}=${(ms / 1000).toFixed(4)}s;${slowMs / 1000};${timeoutMs / 1000};0`
      return [time, ...Object.entries(measures).map(([name, value]) => `${name}=${value}`)]
    })
    .join(' ')
}
