/** The outage scenario with service checks instead of round trips: one monitor of each kind. */
import type { Monitor, MonitorCertificate, Result } from '../../coordinator/web/api/resources.ts'
import type { DashboardData } from './dashboard-data.ts'

const host = 'mail.example.com'
const problem = 'expired on 23 Nov 2026'
const certificate = (port: number, given: Partial<MonitorCertificate> = {}): MonitorCertificate => ({
  host,
  port,
  subject: host,
  issuer: 'R11',
  valid_from: '2026-08-25T03:02:00.000Z',
  valid_until: '2026-11-23T03:02:00.000Z',
  problem: null,
  ...given,
})

const services: Pick<Monitor, 'kind' | 'name' | 'target' | 'notices' | 'certificates'>[] = [
  {
    kind: 'imap',
    name: 'Mailboxes',
    target: {
      host,
      port: 993,
      tls: 'implicit',
      auth: { user: 'scout@example.com' },
      quota_percent: { warn: 80, fail: 95 },
    },
    notices: [],
    certificates: [certificate(993, { problem })],
  },
  {
    kind: 'smtp',
    name: 'Incoming mail',
    target: { address: 'info@example.com', port: 25, tls: 'opportunistic' },
    notices: [
      {
        kind: 'certificate_expires',
        urgency: 'high',
        probe_id: '',
        region: 'eu',
        since: '2026-11-04T12:00:00.000Z',
        text:
          'the certificate of mx1.example.com on port 25 expires on 25 Nov 2026, in 2 days: ' +
          'renew it, and see ' +
          'that the server uses the new one',
      },
    ],
    certificates: [certificate(25, { host: 'mx1.example.com', valid_until: '2026-11-25T12:00:00.000Z' })],
  },
  {
    kind: 'pop3',
    name: 'Old scanners',
    target: { host: 'pop.example.com', port: 995, tls: 'implicit' },
    notices: [],
    certificates: [],
  },
]

const systemId = '01936a00-0009-7000-8000-000000000001'

const stages = ['connect', 'tls', 'banner', 'capability'].map((name, index) => ({ name, ms: 9 + 7 * index }))

function asCheck(result: Result): Result {
  const bare = { ...result, sent_at: null, stamp_at: null, late_returned_at: null }
  if (result.rtt_ms === null) {
    const reason = `The certificate of the server ${problem}.`
    const detail = { stage: 'tls', mx: host, reason }
    return { ...bare, outcome: 'tls', place: 'tls', stages: stages.slice(0, 2), detail }
  }
  return { ...bare, rtt_ms: Math.round(result.rtt_ms / 20), stages }
}

export function asServices(data: DashboardData): DashboardData {
  const monitors = data.monitors.map((monitor, index) => ({
    ...monitor,
    ...services[index],
    ...{ mail_system_id: systemId, mail_system_name: 'Example mail' },
    ...{ period_s: 60, slow_s: 2, timeout_s: 10, open_period_s: 60 },
    verdicts: monitor.verdicts.map((verdict) => ({
      ...verdict,
      rtt_ms: verdict.rtt_ms === null ? null : Math.round(verdict.rtt_ms / 20),
    })),
  }))
  const [first] = monitors
  const incidents = data.incidents.map((incident) => ({
    ...incident,
    monitor_name: first?.name ?? '',
    monitor_kind: 'imap' as const,
    cause: { outcome: 'tls' as const, place: 'tls' as const, text: `certificate ${problem} (${host})` },
    vantages: incident.vantages.map((location) => ({ ...location, outcome: 'tls' as const })),
  }))
  const results = Object.fromEntries(Object.entries(data.results).map(([id, all]) => [id, all.map(asCheck)]))
  return { ...data, monitors, incidents, results }
}
