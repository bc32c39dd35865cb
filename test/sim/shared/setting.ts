/** A world of several monitors and probes that share servers and providers, and the causes that hit them. */
import { minuteMs } from '../../../common/durations.ts'
import { overdueSMin } from '../../../common/follow-up.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { MonitorRules } from '../../../coordinator/core/evaluation/evidence.ts'
import type { Span } from '../oracle.ts'
import type { Random } from '../random.ts'
import { type ProbeSetting, planOf } from '../setting.ts'

/** `provider`: it also has the accounts of probes. `verifies`: it rejects senders whose domain is missing. */
export type Server = { address: string; filter: number; provider: string | null; verifies: boolean }
export type Monitor = {
  id: string
  domain: string
  server: Server
  zone: number
  rules: MonitorRules
  plan: TestPlan
}
/** A probe with a `provider` sends and receives through an account there. */
export type Probe = ProbeSetting & { provider: string | null }

export type Fleet = { probes: Probe[]; monitors: Monitor[]; hasReference: boolean }

export type ServerFault =
  'full' | 'refused' | 'blocked' | 'bounced' | 'swallowed' | 'dropped' | 'closed' | 'no_name' | 'no_dns'
export type OwnFault = 'return_zone' | 'account' | 'uplink' | 'link' | 'resolver' | 'port_25' | 'intercepted'

/** `monitors` have an outage, and `probes` a fault of their own. A provider that stops can have both. */
export type Cause = Span & {
  at: 'server' | 'filter' | 'zone' | 'provider' | 'probes' | 'reference'
  monitors: readonly Monitor[]
  fault?: ServerFault
  provider?: string
  probes: readonly Probe[]
  ownFault?: OwnFault
}

export const startMs = Date.UTC(2026, 0, 1)
const regions = ['eu', 'us', 'ap', 'sa']
const providers = ['provider-a.example', 'provider-b.example']
const classic = {
  period_s: 1200,
  timeout_s: 600,
  slow_s: 120,
  retest_wait_s: 30,
  hard_confirm_s: 180,
  open_period_s: 300,
}

export function drawFleet(random: Random, isQuick: boolean): Fleet {
  const probes = regions.slice(0, random.pick([1, 2, 3, 3, 3, 4])).map((region, index): Probe => {
    const provider = random.chance(0.25) ? random.pick(providers) : null
    const return_domain = provider ?? `${region}.probes.example`
    return {
      id: region,
      provider,
      domain: { region, asn: 64501 + index, return_domain, ...(provider && { relay: `smtp.${provider}` }) },
      clock: { driftPpm: 0, aheadMs: 0, readingErrorMs: 0 },
    }
  })
  const servers = Array.from(
    { length: random.pick([1, 1, 2, 3]) },
    (_, index): Server => ({
      address: `93.184.216.${index + 1}`,
      filter: random.whole(0, 1),
      provider: random.chance(0.25) ? (providers[index] ?? null) : null,
      verifies: random.chance(0.6),
    }),
  )
  const locations = new Set(probes.map(({ domain }) => domain.return_domain)).size
  const monitors = Array.from({ length: random.whole(2, 8) }, (_, index): Monitor => {
    const vantages = random.chance(0.6) ? Math.min(3, locations) : random.whole(1, Math.min(3, locations))
    const mode = vantages === 1 ? 'seed' : random.pick(['seed', 'fast', 'hedged'] as const)
    const quick = isQuick && { period_s: vantages < 3 ? 300 : 1200, overdue_s: overdueSMin }
    const rules = { ...classic, ...quick, vantages, quorum: Math.min(2, vantages), mode } as const
    const [id, domain] = [`monitor-${index}`, `customer-${index}.example`]
    const plan = { ...planOf({ rules }), monitor_id: id, target: { address: `scout@${domain}` } }
    return { id, domain, server: random.pick(servers), zone: random.whole(0, 1), rules, plan }
  })
  return { probes, monitors, hasReference: random.chance(0.25) }
}

/** An outage, a fault of ours, or a fault of ours during which an outage begins. */
export function drawCauses(random: Random, fleet: Fleet, fromMs: number): Cause[] {
  const lasting = (atMs: number) => ({
    fromMs: atMs,
    toMs: atMs + Math.round(random.between(30, 70) * minuteMs),
  })
  if (random.chance(0.45)) return [drawOutage(random, fleet, lasting(fromMs))]
  const own = drawOwnFault(random, fleet, lasting(fromMs))
  if (random.chance(0.5)) return [own]
  const outage = drawOutage(random, fleet, lasting(fromMs + Math.round(random.between(0, 80) * minuteMs)))
  return [{ ...own, toMs: outage.toMs + 5 * minuteMs }, outage]
}

function drawOutage(random: Random, { monitors, probes }: Fleet, span: Span): Cause {
  const { server, zone } = random.pick(monitors)
  const hit = (at: Cause['at'], isHit: (monitor: Monitor) => boolean, faults: ServerFault[]): Cause => ({
    ...span,
    at,
    monitors: monitors.filter(isHit),
    fault: random.pick(faults),
    probes: [],
  })
  const kind = random.pick(['server', 'server', 'filter', 'zone'])
  if (kind === 'zone') return hit('zone', (one) => one.zone === zone, ['no_name', 'no_dns'])
  if (kind === 'filter')
    return hit('filter', (one) => one.server.filter === server.filter, ['full', 'bounced', 'swallowed'])
  const isThere = (one: Monitor) => one.server === server
  const { provider } = server
  if (provider === null)
    return hit('server', isThere, [
      'full',
      'full',
      'refused',
      'blocked',
      'bounced',
      'swallowed',
      'dropped',
      'closed',
    ])
  const accounts = random.chance(0.5) ? probes.filter((probe) => probe.provider === provider) : []
  return { ...hit('provider', isThere, ['dropped']), provider, probes: accounts, ownFault: 'account' }
}

function drawOwnFault(random: Random, { probes, hasReference }: Fleet, span: Span): Cause {
  if (hasReference && random.chance(0.4)) return { ...span, at: 'reference', monitors: [], probes: [] }
  const first = random.pick(probes)
  const own: OwnFault[] = first.provider
    ? ['account', 'account']
    : ['return_zone', 'return_zone', 'port_25', 'resolver', 'intercepted']
  const ownFault = random.pick<OwnFault>([...own, 'uplink', 'link'])
  const isShared = ownFault === 'return_zone' || (ownFault !== 'intercepted' && random.chance(0.4))
  const hit = isShared ? probes.filter(({ provider }) => provider === first.provider) : [first]
  return { ...span, at: 'probes', monitors: [], probes: hit, ownFault }
}

export const describeCause = ({ at, fault, monitors, ownFault, probes }: Cause): string =>
  [at, fault, ...monitors.map(({ id }) => id), ...probes.map(({ id }) => `${ownFault} at ${id}`)]
    .filter(Boolean)
    .join(' ')
