/**
 * Certificates of the servers that a monitor meets, and when somebody must be told to renew one. One that
 * clients refuse fails the test; here is what comes before that.
 */
import { noticeFromMs } from '../../../common/certificate-warning.ts'
import { calendarDay, dayMs } from '../../../common/durations.ts'
import type { Certificate, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { CheckedRoute } from './mail-routes.ts'

/** A test that may have met one. */
export type Meeting = {
  probe_id: string
  region: string
  port: number
  started_ms: number
  outcome: Outcome
  detail: ResultDetail
}
export type SeenCertificate = Certificate &
  Pick<Meeting, 'probe_id' | 'region' | 'port'> & {
    host: string
    /** The test failed by it. */
    refused: boolean
  }

/** The most urgent last. */
export const urgencies = ['normal', 'high', 'highest'] as const
export type Urgency = (typeof urgencies)[number]

const highMs = 3 * dayMs
const highestMs = dayMs

/** Where a target names no port, it is a mail domain. */
const smtpPort = 25

/** By the latest test of each location and of each route. `port`: that of the monitor's target. */
export function certificatesSeen(
  { tests, routes }: { tests: readonly Omit<Meeting, 'port'>[]; routes: readonly CheckedRoute[] },
  port: number | null,
): SeenCertificate[] {
  const overRoutes = routes.flatMap(({ probe_id, region, outcome, detail, tested_ms }) =>
    probe_id === null || region === null || outcome === null || detail === null
      ? []
      : [{ probe_id, region, outcome, detail, started_ms: tested_ms }],
  )
  return certificatesOf([...tests, ...overRoutes].map((test) => ({ ...test, port: port ?? smtpPort })))
}

/** What each server showed last; alike ones once, although several machines may answer to one name. */
export function certificatesOf(meetings: readonly Meeting[]): SeenCertificate[] {
  const newestFirst = meetings.toSorted((a, b) => b.started_ms - a.started_ms)
  const seen = newestFirst.flatMap(({ detail, outcome, probe_id, region, port }) => {
    const { certificate, mx, address } = detail
    if (certificate === undefined || mx === undefined) return []
    const refused = outcome === 'tls'
    return [
      { machine: `${mx} ${address} ${port}`, host: mx, port, ...certificate, probe_id, region, refused },
    ]
  })
  const byMachine = firstOf(seen, ({ machine }) => machine).map(({ machine: _, ...rest }) => rest)
  return firstOf(byMachine, ({ host, port, valid_until }) => `${host} ${port} ${valid_until}`)
}

const firstOf = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  [...Map.groupBy(items, keyOf).values()].flatMap((alike) => alike.slice(0, 1))

/**
 * Where the test fails by it, that is an outage and no notice. Whoever takes a self-signed one does not ask
 * when it ends: many mail servers have shown an expired one for years.
 */
export const needsNotice = (certificate: Certificate & { refused: boolean }, nowMs: number): boolean =>
  !certificate.refused && certificate.subject !== certificate.issuer && noticeFromMs(certificate) <= nowMs

export function urgencyOf({ valid_until }: Certificate, nowMs: number): Urgency {
  const leftMs = valid_until - nowMs
  if (leftMs > highMs) return 'normal'
  return leftMs > highestMs ? 'high' : 'highest'
}

/** When its warning begins, and when the urgency rises. */
export const expiryStepsMs = (certificate: Certificate): number[] => [
  noticeFromMs(certificate),
  certificate.valid_until - highMs,
  certificate.valid_until - highestMs,
]

export function expiryNotice({ host, port, valid_until }: SeenCertificate, nowMs: number): string {
  const days = Math.floor((valid_until - nowMs) / dayMs)
  const left = days < 1 ? 'in less than a day' : days === 1 ? 'in 1 day' : `in ${days} days`
  const end =
    valid_until <= nowMs
      ? `expired on ${calendarDay(valid_until)}`
      : `expires on ${calendarDay(valid_until)}, ${left}`
  const remedy = 'renew it and make sure that the server uses the new one'
  return `the certificate of ${host} on port ${port} ${end}: ${remedy}`
}
