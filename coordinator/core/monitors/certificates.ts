/**
 * Tracks the certificates of a monitor's servers, and decides when to warn about their expiry. A certificate
 * that clients already reject fails the test instead.
 */

import { warnFromMs } from '../../../common/certificate-warning.ts'
import { calendarDay, dayMs } from '../../../common/durations.ts'
import { routeSharedMsMax } from '../../../common/limits.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { Certificate, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'
import type { CheckedRoute } from './mail-routes.ts'

export type CertificateTest = {
  probe_id: string
  region: string
  port: number
  started_ms: number
  outcome: Outcome
  detail: ResultDetail
}
export type SeenCertificate = Certificate &
  Pick<CertificateTest, 'probe_id' | 'region' | 'port'> & {
    host: string
    /** Set for a server's second certificate. */
    key_type?: ResultDetail['key_type']
    /** The test failed because of this certificate. */
    refused: boolean
  }

/** The most urgent last. */
export const urgencies = ['normal', 'high', 'highest'] as const
export type Urgency = (typeof urgencies)[number]

const highMs = 3 * dayMs
const highestMs = dayMs

/** A target without a port is a mail domain. */
const smtpPort = 25

/** The port of the server that the test names. A mailbox check may have failed at another than the first. */
export function portOfTest(
  target: MonitorTarget,
  { outcome, detail }: Pick<CertificateTest, 'outcome' | 'detail'>,
): number {
  const submission = 'submission' in target && detail.direction === 'outgoing' ? target.submission : undefined
  return (isPass(outcome) ? undefined : (detail.port ?? submission?.port)) ?? target.port ?? smtpPort
}

/** Uses the latest test of each location and each route. */
export function certificatesSeen(
  { tests, routes }: { tests: readonly Omit<CertificateTest, 'port'>[]; routes: readonly CheckedRoute[] },
  target: MonitorTarget,
): SeenCertificate[] {
  // A route's session may be older than its test, and must not bring back a certificate that was replaced.
  const overRoutes = routes.flatMap(({ probe_id, region, outcome, detail, tested_ms }) =>
    probe_id === null || region === null || outcome === null || detail === null
      ? []
      : [{ probe_id, region, outcome, detail, started_ms: tested_ms - routeSharedMsMax }],
  )
  return certificatesOf(
    [...tests, ...overRoutes].map((test) => ({ ...test, port: portOfTest(target, test) })),
  )
}

/** The latest certificate of each server. Identical ones from machines that share a name are listed once. */
export function certificatesOf(tests: readonly CertificateTest[]): SeenCertificate[] {
  const newestFirst = tests.toSorted((a, b) => b.started_ms - a.started_ms)
  const seen = newestFirst.flatMap(({ detail, outcome, probe_id, region, port }) => {
    const { certificate, mx, address, key_type, other_certificates = [] } = detail
    const others = other_certificates.map(({ host, port, certificate }) => ({
      machine: `${host} ${port}`,
      host,
      port,
      ...certificate,
      probe_id,
      region,
      refused: false,
    }))
    if (certificate === undefined || mx === undefined) return others
    const refused = outcome === 'tls'
    return [
      {
        machine: `${mx} ${address} ${port} ${key_type}`,
        host: mx,
        port,
        ...certificate,
        ...(key_type && { key_type }),
        probe_id,
        region,
        refused,
      },
      ...others,
    ]
  })
  const byMachine = firstOf(seen, ({ machine }) => machine).map(({ machine: _, ...rest }) => rest)
  return firstOf(byMachine, ({ host, port, valid_until }) => `${host} ${port} ${valid_until}`)
}

/** Probes report no fingerprint. */
export const keyOfCertificate = ({ subject, issuer, valid_until }: Certificate): string =>
  `${subject} ${issuer} ${valid_until}`

const firstOf = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  [...Map.groupBy(items, keyOf).values()].flatMap((alike) => alike.slice(0, 1))

/**
 * A certificate that fails the test is an outage, not a warning. Clients that accept a self-signed one ignore
 * its expiry, and many mail servers have used an expired one for years. But one that the user has trusted
 * will fail the test once it has expired.
 */
export const needsExpiryWarning = (certificate: Certificate & { refused: boolean }, nowMs: number): boolean =>
  !certificate.refused &&
  (certificate.subject !== certificate.issuer || certificate.problem === undefined) &&
  warnFromMs(certificate) <= nowMs

export function urgencyOf({ valid_until }: Certificate, nowMs: number): Urgency {
  const leftMs = valid_until - nowMs
  if (leftMs > highMs) return 'normal'
  return leftMs > highestMs ? 'high' : 'highest'
}

/** When its warning begins, and when the urgency rises. */
export const expiryStepsMs = (certificate: Certificate): number[] => [
  warnFromMs(certificate),
  certificate.valid_until - highMs,
  certificate.valid_until - highestMs,
]

export function timeLeft({ valid_until }: Pick<Certificate, 'valid_until'>, nowMs: number): string {
  const days = Math.floor((valid_until - nowMs) / dayMs)
  return days < 1 ? 'in less than a day' : days === 1 ? 'in 1 day' : `in ${days} days`
}

export function expiryWarning({ host, port, valid_until, key_type }: SeenCertificate, nowMs: number): string {
  const left = timeLeft({ valid_until }, nowMs)
  const end =
    valid_until <= nowMs
      ? `expired on ${calendarDay(valid_until)}`
      : `expires on ${calendarDay(valid_until)}, ${left}`
  const remedy = 'renew it and make sure that the server uses the new one'
  return `the ${key_type ? `${key_type} ` : ''}certificate of ${host} on port ${port} ${end}: ${remedy}`
}
