/** The monitors of the demo's further domains. Whatever exists is left as it is. */
import type { Api } from '../api.ts'
import { type ClientPorts, submissionLogin } from '../mail/client-services.ts'
import { type HostedRole, hostNameOf } from '../mail/mail-systems.ts'
import { demoDomains, findCheckOf, findMonitor, type Monitor, shortTimes } from '../setup.ts'

type Server = { role: HostedRole; port: number }
type StatusPage = { id: string; slug: string | null; monitors: { monitor_id: string; name: string }[] }

/**
 * These must never alert. While one location is cut off, a single late message from another would, and a busy
 * machine delays some by more than the demo's usual timeout.
 */
const calmRoles: readonly HostedRole[] = ['cutOff', 'reported']
const calmTimeoutS = 20

/** `first`: the demo's first monitor, whose customer and policy they share. */
export async function setUpSampleMonitors(
  api: Api,
  first: Monitor,
  servers: readonly Server[],
): Promise<void> {
  const { customer_id, escalation_policy_id } = first
  const added: { monitor_id: string; name: string }[] = []
  for (const { role, port } of servers) {
    const domain = demoDomains[role]
    if ((await findMonitor(api, domain)) !== undefined) continue
    const server = { host: hostNameOf(role), port }
    const monitors = [
      { name: `${domain} delivery`, kind: 'roundtrip', target: { address: `scout@${domain}`, ...server } },
      // What other monitors check. It stays green while the queue is stuck.
      ...(role === 'stuck'
        ? [{ name: `${domain} SMTP`, kind: 'smtp', target: { ...server, tls: 'none' } }]
        : []),
    ]
    // A responder sends each probe 600 replies an hour, which tests every 5 s in an incident would exceed.
    const times = { ...shortTimes, open_period_s: shortTimes.period_s }
    await api.post('/v1/mail-systems', {
      customer_id,
      escalation_policy_id,
      name: domain,
      monitors,
      ...times,
      ...(calmRoles.includes(role) && { timeout_s: calmTimeoutS }),
    })
    added.push({ monitor_id: (await findMonitor(api, domain))?.id ?? '', name: domain })
  }
  if (added.length === 0) return
  const { data: pages } = await api.get<{ data: StatusPage[] }>('/v1/status-pages?limit=500')
  const page = pages.find(({ slug }) => slug === 'demo')
  if (page === undefined) return
  const shown = page.monitors.map(({ monitor_id, name }) => ({ monitor_id, name }))
  const title = 'Demo customer e-mail (its history is sample data)'
  await api.patch(`/v1/status-pages/${page.id}`, { title, monitors: [...shown, ...added] })
}

/** Adds a check for each step of the main domain's mail path that its round trip does not test. */
export async function completeMailPath(api: Api, ports: ClientPorts): Promise<void> {
  const domain = demoDomains.stuck
  const { customer_id, escalation_policy_id, mail_system_id } = (await findMonitor(api, domain)) ?? {}
  const shared = { customer_id, escalation_policy_id, mail_system_id, ...shortTimes }
  const server = { host: hostNameOf('stuck'), tls: 'none' }
  const submission = { ...server, port: ports.submission, auth: submissionLogin, verify_tls: false }
  const checks = [
    ['dns', { name: `${domain} DNS`, kind: 'smtp', target: { domain, dns_only: true } }],
    ['imap', { name: `${domain} IMAP`, kind: 'imap', target: { ...server, port: ports.imap } }],
    ['submission', { name: `${domain} submission`, kind: 'smtp', target: submission }],
  ] as const
  for (const [step, check] of checks)
    if ((await findCheckOf(api, step)) === undefined) await api.post('/v1/monitors', { ...shared, ...check })
}
