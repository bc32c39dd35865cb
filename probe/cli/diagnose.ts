/** Turns the result of one service check into a Nagios status and a plain diagnosis. Pure. */

import { warnFromMs } from '../../common/certificate-warning.ts'
import { calendarDay } from '../../common/durations.ts'
import type { LimitExcess, Outcome } from '../../common/wire/results.ts'
import { exceededLimits, type Limits } from '../checks/limits.ts'
import type { Service, ServiceResult } from '../checks/service.ts'
import { isVagueDeferral } from '../runner/refusal.ts'
import type { BothResults } from './both-certificates.ts'

export type Status = 'OK' | 'WARNING' | 'CRITICAL' | 'UNKNOWN'
export type Diagnosis = { status: Status; diagnosis: string }
export type DiagnosisContext = { slowMs: number; nowMs: number }

export const exitCodes: Record<Status, number> = { OK: 0, WARNING: 1, CRITICAL: 2, UNKNOWN: 3 }

/** The order of the Nagios plugins: a known problem outranks an unknown one. */
export const worstOf = (statuses: readonly Status[]): Status =>
  (['CRITICAL', 'WARNING', 'UNKNOWN'] as const).find((status) => statuses.includes(status)) ?? 'OK'

export const formatMs = (ms: number): string =>
  ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`

export function diagnose(service: Service, result: BothResults, context: DiagnosisContext): Diagnosis {
  if (result.outcome !== 'ok') {
    // These may be caused by this machine, and so say nothing about the service.
    const mayBeOurs = ['blocked', 'not_run'].includes(result.outcome) || isVagueDeferral(result)
    const status = mayBeOurs ? 'UNKNOWN' : 'CRITICAL'
    return { status, diagnosis: [describeFailure(service, result), ...advice(service, result)].join(' ') }
  }
  const problems = [
    ...(result.second === undefined ? [] : secondCertificateProblems(result.second, context)),
    ...exceededLimits(result.measures ?? {}, service.target as Limits).map(overLimit),
    ...warnings(result, context).map((diagnosis): Diagnosis => ({ status: 'WARNING', diagnosis })),
  ]
  if (problems.length === 0) return { status: 'OK', diagnosis: describeSuccess(result) }
  return {
    status: worstOf(problems.map(({ status }) => status)),
    diagnosis: problems.map(({ diagnosis }) => diagnosis).join(' '),
  }
}

function describeSuccess({ stages, ms, tls }: ServiceResult): string {
  const passed = (stage: string) => stages.some(({ name }) => name === stage)
  const what = passed('rcpt') ? 'Accepted the recipient' : passed('auth') ? 'Login succeeded' : 'Answered'
  return `${what} in ${formatMs(ms)}${tls === undefined ? ', without TLS' : ''}.`
}

const leads: Partial<Record<Outcome, string>> = {
  auth: 'The login was rejected.',
  blocked:
    "The server rejects this machine's address or name, so the result says nothing about other senders.",
  deferred: 'The server has a temporary problem.',
}

function describeFailure({ target: { port } }: Service, result: ServiceResult): string {
  const { outcome, noConnection, ms, detail } = result
  if (noConnection === 'refused')
    return `Connection refused: nothing listens on port ${port}, or a firewall rejects it.`
  if (noConnection === 'timeout')
    return `No connection within ${formatMs(ms)}: the host is down, or a firewall drops port ${port}.`
  const lead = outcome === 'unreachable' ? `Failed at stage ${detail.stage}.` : leads[outcome]
  return [lead, detail.reason].filter((part) => part !== undefined).join(' ')
}

function advice({ target }: Service, { detail: { stage, reason_code }, tls }: ServiceResult) {
  if (reason_code === 'unknown_authority')
    return ['To trust a private CA, add ca=FILE. To check it anyway, add verify_tls=false.']
  if (stage === 'tls' && tls?.authorized === false) return ['To check it anyway, add verify_tls=false.']
  if (reason_code === 'not_tls' && target.tls === 'implicit')
    return ['The port seems to begin in plain text: try STARTTLS.']
  if (reason_code === 'tls_not_offered') return ['To check it anyway, add tls=none.']
  if (reason_code === 'timed_out' && stage === 'banner' && target.tls !== 'implicit')
    return ['If the port expects TLS from the start, add tls=implicit.']
  return []
}

function overLimit({ what, value, limit, level }: LimitExcess): Diagnosis {
  const diagnosis = {
    messages: `The mailbox has ${value} messages (limit: ${limit}).`,
    oldest_s: `The oldest message is ${value} s old (limit: ${limit} s).`,
    quota_percent: `The mailbox is ${value} % full (limit: ${limit} %).`,
  }[what]
  return { status: level === 'fail' ? 'CRITICAL' : 'WARNING', diagnosis }
}

/** Only the handshake counts. What follows it was checked in the first session. */
function secondCertificateProblems({ detail, tls }: ServiceResult, { nowMs }: DiagnosisContext): Diagnosis[] {
  const name = `${detail.key_type} certificate`
  if (detail.stage === 'tls')
    return [{ status: 'CRITICAL', diagnosis: `Clients that get the ${name} fail: ${detail.reason}` }]
  return expiryWarnings(name, tls, nowMs).map((diagnosis) => ({ status: 'WARNING', diagnosis }))
}

function expiryWarnings(name: string, tls: ServiceResult['tls'], nowMs: number): string[] {
  if (tls?.certificate === undefined || warnFromMs(tls.certificate) > nowMs) return []
  const { valid_until } = tls.certificate
  return [`The ${name} ${valid_until > nowMs ? 'expires' : 'expired'} on ${calendarDay(valid_until)}.`]
}

function warnings({ ms, tls, attempts }: ServiceResult, { slowMs, nowMs }: DiagnosisContext): string[] {
  const found = expiryWarnings('certificate', tls, nowMs)
  // Ignore failed connections, because this machine may simply lack IPv4 or IPv6.
  const earlier = attempts.slice(0, -1).find(({ connected }) => connected)
  if (earlier !== undefined) {
    const how = tls === undefined ? ', without TLS' : ''
    found.push(`Only a later attempt worked${how}. ${earlier.address} failed at ${earlier.outcome}`)
  }
  if (ms > slowMs) found.push(`Slow: it took ${formatMs(ms)} (limit: ${formatMs(slowMs)}).`)
  return found
}
