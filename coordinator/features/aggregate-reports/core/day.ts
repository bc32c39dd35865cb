/** Sums up one domain's reports for one day. Pages and warnings read only these sums. */
import { isInOrganization, organizationOf } from '../../../core/domains/organization.ts'
import {
  type AggregateReport,
  type Authentication,
  type DmarcRow,
  passes,
  type ReportKind,
  type Signed,
  sumOf,
  type TlsFailure,
  type Trust,
} from './report.ts'
import { otherSenders, senderOf } from './sender.ts'
import { isService } from './services.ts'

/** The mail of one sender that was authenticated in one way. `addresses` holds a few examples. */
export type Flow = Authentication & { sender: string; addresses: string[]; messages: number; blocked: number }

export type ReportingOrganization = { name: string; trust: Trust; reports: number }

export type DaySum = {
  reporters: ReportingOrganization[]
  policy: string | null
  flows: Flow[]
  tls: { sessions: number; failed: number; failures: TlsFailure[] }
  /** When the newest report of each kind arrived. */
  received_ms: Partial<Record<ReportKind, number>>
}

export type Day = { date: string; sum: DaySum }

export type ReceivedReport = AggregateReport & Signed & { trust: Trust; received_ms: number }

/** The forward-confirmed name of an address, or null. */
export type HostOf = (address: string) => string | null

/** Beyond these, the smallest are added up without their names, so that a year stays quick to read. */
const flowsMax = 100
/** Of those, how many may be nothing but an address that fails. */
const bareFlowsMax = 25
const failuresMax = 20
const organizationsMax = 20
const examplesMax = 3
/** A botnet can bring thousands of addresses a day, and nobody needs their names. */
const namedAddressesMax = 1000

export function sumDay(domain: string, reports: readonly ReceivedReport[], hostOf: HostOf): DaySum {
  const own = organizationOf(domain)
  const flows = mergeFlows(
    rowsOf(reports).map((row) => {
      const { address, ...rest } = row
      return { ...rest, sender: senderOf(row, hostOf(address), own), addresses: address ? [address] : [] }
    }),
  )
  const tls = reports.filter((report) => report.kind === 'tls')
  const byArrival = reports.toSorted((a, b) => a.received_ms - b.received_ms)
  return {
    reporters: limitOrganizations(
      reports.map(({ signer, organization, trust }) => ({ name: signer ?? organization, trust, reports: 1 })),
    ),
    policy: byArrival.findLast(({ policy }) => policy !== null)?.policy ?? null,
    flows: limitFlows(flows, own),
    tls: {
      sessions: sumOf(tls, ({ total }) => total),
      failed: sumOf(tls, ({ total, passed }) => total - passed),
      failures: limitFailures(tls.flatMap(({ rows }) => rows)),
    },
    received_ms: Object.fromEntries(byArrival.map(({ kind, received_ms }) => [kind, received_ms])),
  }
}

const rowsOf = (reports: readonly AggregateReport[]): DmarcRow[] =>
  reports.flatMap((report) => (report.kind === 'dmarc' ? report.rows : []))

/** The addresses whose names are worth looking up, the most important first. */
export function addressesToName(reports: readonly AggregateReport[]): string[] {
  const rows = rowsOf(reports).sort(
    (a, b) => Number(passes(b)) - Number(passes(a)) || b.messages - a.messages,
  )
  return [...new Set(rows.flatMap(({ address }) => address || []))].slice(0, namedAddressesMax)
}

/** Merges items that have the same key into copies, so that the given ones stay unchanged. */
function merge<T>(items: Iterable<T>, keyOf: (item: T) => string, add: (sum: T, item: T) => void): T[] {
  const sums = new Map<string, T>()
  for (const item of items) {
    const key = keyOf(item)
    const sum = sums.get(key)
    if (sum === undefined) sums.set(key, { ...item })
    else add(sum, item)
  }
  return [...sums.values()]
}

export const examplesOf = (addresses: readonly string[]): string[] =>
  [...new Set(addresses)].slice(0, examplesMax)

const mergeFlows = (flows: readonly Flow[]): Flow[] =>
  merge(
    flows,
    ({ sender, spf, spf_domain, dkim, dkim_domain, selector, forwarded }) =>
      `${sender} ${spf} ${spf_domain} ${dkim} ${dkim_domain} ${selector} ${forwarded}`,
    (sum, flow) => {
      sum.messages += flow.messages
      sum.blocked += flow.blocked
      if (sum.addresses.length < examplesMax)
        sum.addresses = examplesOf([...sum.addresses, ...flow.addresses])
    },
  )

/** A flood of forged mail must not push out a small sender that has just broken. */
function limitFlows(flows: Flow[], own: string): Flow[] {
  const isLikelyOwn = (flow: Flow) =>
    passes(flow) ||
    isService(flow.sender) ||
    isInOrganization(flow.sender, own) ||
    isInOrganization(flow.dkim_domain, own)
  const rank = (flow: Flow) => (isLikelyOwn(flow) ? 2 : flow.addresses.includes(flow.sender) ? 0 : 1)
  const sorted = flows.sort((a, b) => rank(b) - rank(a) || b.messages - a.messages)
  const nameless = { sender: otherSenders, addresses: [], spf_domain: '', dkim_domain: '', selector: '' }
  const count = Math.min(flowsMax, sorted.filter((flow) => rank(flow) > 0).length + bareFlowsMax)
  return mergeFlows(sorted.map((flow, place) => (place < count ? flow : { ...flow, ...nameless })))
}

const mergeFailures = (failures: readonly TlsFailure[]): TlsFailure[] =>
  merge(
    failures,
    ({ mx, reason }) => `${mx} ${reason}`,
    (sum, failure) => {
      sum.sessions += failure.sessions
      sum.detail ||= failure.detail
    },
  ).sort((a, b) => b.sessions - a.sessions)

/** By MX and reason, the most frequent first. */
export const limitFailures = (failures: readonly TlsFailure[]): TlsFailure[] =>
  mergeFailures(
    mergeFailures(failures).map((one, place) => (place < failuresMax ? one : { ...one, mx: '', detail: '' })),
  )

const mergeOrganizations = (reporters: readonly ReportingOrganization[]): ReportingOrganization[] =>
  merge(
    reporters,
    ({ name, trust }) => `${trust} ${name}`,
    (sum, reporter) => {
      sum.reports += reporter.reports
    },
  ).sort((a, b) => Number(a.name === '') - Number(b.name === '') || b.reports - a.reports)

/** The most frequent first. The rest has an empty name. */
export const limitOrganizations = (reporters: readonly ReportingOrganization[]): ReportingOrganization[] =>
  mergeOrganizations(
    mergeOrganizations(reporters).map((one, place) =>
      place < organizationsMax ? one : { ...one, name: '' },
    ),
  )
