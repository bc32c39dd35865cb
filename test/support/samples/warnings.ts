/** A monitored IMAP service, and test details that open warnings. */
import { dayMs } from '../../../common/durations.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { Json, TestApi } from '../coordinator/api.ts'
import { WatchedMonitor } from './watched-monitor.ts'

const loadedMs = Date.now()
export const server = { mx: 'mail.acme.example', address: '192.0.2.7' }

/** Valid for 90 days. The same `leftDays` gives the same certificate. */
export function withCertificate(leftDays: number): ResultDetail {
  const valid_until = Math.round(loadedMs + leftDays * dayMs)
  const certificate = { subject: server.mx, issuer: 'R11', valid_from: valid_until - 90 * dayMs, valid_until }
  return { ...server, certificate }
}

export const withQuota = (value: number): ResultDetail => ({
  ...server,
  findings: [{ what: 'quota_percent', value, limit: 80, level: 'warn' }],
})

export async function watchService(api: TestApi, beside?: WatchedMonitor) {
  const target = { host: server.mx, port: 993, tls: 'implicit' as const }
  const monitor = await WatchedMonitor.create(api, {
    settings: { kind: 'imap', target },
    ...(beside && { beside }),
  })
  let agoS = 500
  /** Reports a passing test from each region, later than all earlier ones. */
  const report = async (detail: ResultDetail, regions = ['eu']) => {
    for (const region of regions)
      await monitor.report(region, [{ outcome: 'ok', agoS: agoS--, cause: 'open', detail }])
  }
  return {
    monitor,
    report,
    /** Like `report`, followed by the review. */
    async see(detail: ResultDetail, regions?: string[]): Promise<void> {
      await report(detail, regions)
      await monitor.reviewWarnings()
    },
    /** Newest first. */
    findings: async (): Promise<Json[]> =>
      (await api.operator('GET', `/v1/findings?monitor_id=${monitor.id}`)).body.data,
  }
}
