/** The output of `mailscout check`. It is also the JSON format of docs/reference/command-output.md. Pure. */
import { isoTime } from '../../common/durations.ts'
import type { DomainCheckResults } from '../../common/wire/deliverability.ts'
import type { Service, ServiceResult } from '../checks/service.ts'
import type { Discovery } from '../discovery/discover.ts'
import { isPort25Silent, type Proposal } from '../discovery/proposals.ts'
import type { BothResults } from './both-certificates.ts'
import {
  type DeliverabilityOutput,
  deliverabilityGaps,
  deliverabilityProblem,
  reportDeliverability,
} from './deliverability.ts'
import { type DiagnosisContext, diagnose, type Status, worstOf } from './diagnose.ts'
import { urlOf } from './target.ts'

export type ServiceOutput = ReturnType<typeof describe> & Partial<Pick<Proposal, 'role' | 'sources'>>

export type CheckOutput = {
  status: Status
  summary: string
  provider?: string | undefined
  services: ServiceOutput[]
  deliverability?: DeliverabilityOutput
  notes: string[]
}

export function reportService(service: Service, result: BothResults, context: DiagnosisContext): CheckOutput {
  const described = describe(service, result, context)
  const hint = isPort25Silent([result])
    ? " If other servers time out too, this machine's hosting provider probably blocks outgoing port 25."
    : ''
  return { status: described.status, summary: summaryOf(described) + hint, services: [described], notes: [] }
}

export function reportDomain(typed: string, discovery: Discovery, context: DiagnosisContext): CheckOutput {
  const { provider, mxProblem, proposals, notes } = discovery
  const hasWorkingMx = proposals.some(({ role, result }) => role === 'mx' && result.outcome === 'ok')
  const services = proposals.map((proposal): ServiceOutput => {
    const { role, sources } = proposal
    const described = describe(proposal, proposal.result, context)
    // Mail still arrives through another MX, and a guessed name may be one that nobody uses.
    const isMinor = (role === 'mx' && hasWorkingMx) || sources.includes('guess')
    const status = isMinor && described.status === 'CRITICAL' ? 'WARNING' : described.status
    const lead = sources.includes('implicit_mx') ? 'There is no MX record. ' : ''
    return { ...described, status, diagnosis: lead + described.diagnosis, role, sources }
  })
  const status = mxProblem === undefined ? worstOf(services.map((service) => service.status)) : 'CRITICAL'
  const worst = status === 'OK' ? undefined : services.find((service) => service.status === status)
  const problem = isPort25Silent(proposals.map(({ result }) => result))
    ? "Port 25 timed out on every server. This machine's hosting provider probably blocks outgoing port 25."
    : (mxProblem ?? (worst && summaryOf(worst)))
  const working = services.filter((service) => service.status === 'OK').length
  const count = services.length === 0 ? undefined : `${working} of ${services.length} services OK.`
  const summary = [`${typed}:`, count, problem].filter((part) => part !== undefined).join(' ')
  return { status, summary, provider, services, notes }
}

/** Raises the status to WARNING at most, as in the dashboard. CRITICAL is for services that are down. */
export function withDeliverability(report: CheckOutput, checked: DomainCheckResults): CheckOutput {
  const deliverability = reportDeliverability(checked)
  const problem = deliverabilityProblem(deliverability)
  if (problem === undefined) {
    const gaps = report.status === 'OK' ? deliverabilityGaps(deliverability) : []
    return { ...report, summary: [report.summary, ...gaps].join(' '), deliverability }
  }
  const status = worstOf([report.status, 'WARNING'])
  return { ...report, status, summary: `${report.summary} ${problem}`, deliverability }
}

const summaryOf = ({ url, diagnosis }: ServiceOutput): string => `${url}: ${diagnosis}`

function certificateOf({ tls }: ServiceResult) {
  if (tls?.certificate === undefined) return undefined
  const { valid_from, valid_until } = tls.certificate
  return { ...tls.certificate, valid_from: isoTime(valid_from), valid_until: isoTime(valid_until) }
}

function describe(service: Service, result: BothResults, context: DiagnosisContext) {
  const { outcome, detail, tls, measures, attempts, second } = result
  const secondCertificate = second && certificateOf(second)
  return {
    url: urlOf(service),
    kind: service.kind,
    target: service.target,
    ...diagnose(service, result, context),
    outcome,
    ms: rounded(result.ms),
    stages: result.stages.map(({ name, ms }) => ({ name, ms: rounded(ms) })),
    failed_stage: detail.stage,
    address: detail.address,
    response: detail.server_words,
    tls: tls && { protocol: tls.protocol, cipher: tls.cipher, trusted: tls.authorized },
    certificate: certificateOf(result),
    second_certificate: secondCertificate && { key_type: second.detail.key_type, ...secondCertificate },
    measures,
    attempts: attempts.map(({ host, address, port, outcome }) => ({ host, address, port, outcome })),
  }
}

const rounded = (ms: number): number => Math.round(ms * 10) / 10
