/** A world of several monitors and probes that share servers and providers, and the causes that hit them. */

import { minuteMs } from '../../../common/durations.ts'
import { overdueSMin } from '../../../common/follow-up.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { MonitorRules } from '../../../coordinator/core/evaluation/evidence.ts'
import { type Deferral, drawDeferral } from '../deferrals.ts'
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
/** A probe with a `provider` sends and receives through an account there. Its host may block port 25. */
export type Probe = ProbeSetting & { provider: string | null; hasPort25: boolean }

export type Fleet = { probes: Probe[]; monitors: Monitor[]; hasReference: boolean }

export type ServerFault =
  | 'full'
  | 'deferred'
  | 'refused'
  | 'blocked'
  | 'bounced'
  | 'swallowed'
  | 'dropped'
  | 'closed'
  | 'no_name'
  | 'no_dns'
export type OwnFault =
  'return_zone' | 'account' | 'uplink' | 'link' | 'resolver' | 'port_25' | 'intercepted' | 'inbox'

/** `monitors` have an outage, and `probes` a fault of their own. A provider that stops can have both. */
export type Cause = Span & {
  at: 'server' | 'filter' | 'zone' | 'provider' | 'probes' | 'reference' | 'delay'
  monitors: readonly Monitor[]
  fault?: ServerFault
  provider?: string
  probes: readonly Probe[]
  ownFault?: OwnFault
  /** The words of the fault `deferred`, or of greylisting. */
  deferral?: Deferral
  /** This server only makes mail late: it restarts, or begins to greylist every sender for `greylistMs`. */
  delay?: { server: Server; greylistMs: number | null }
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
      hasPort25: provider === null || random.stream(`port ${region}`).chance(0.5),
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
    const quick = isQuick && { period_s: 300 * vantages, overdue_s: overdueSMin }
    const rules = { ...classic, ...quick, vantages, quorum: Math.min(2, vantages), mode } as const
    const [id, domain] = [`monitor-${index}`, `customer-${index}.example`]
    const plan = { ...planOf({ rules }), monitor_id: id, target: { address: `scout@${domain}` } }
    return { id, domain, server: random.pick(servers), zone: random.whole(0, 1), rules, plan }
  })
  return { probes, monitors, hasReference: random.chance(0.25) }
}

/** Late mail, an outage, a fault of ours, or a fault of ours during which an outage begins. */
export function drawCauses(random: Random, fleet: Fleet, fromMs: number): Cause[] {
  const lasting = (atMs: number) => ({
    fromMs: atMs,
    toMs: atMs + Math.round(random.between(30, 70) * minuteMs),
  })
  if (random.chance(0.2)) return [drawDelay(random, fleet, fromMs)]
  if (random.chance(0.45)) return [drawOutage(random, fleet, lasting(fromMs))]
  const own = drawOwnFault(random, fleet, lasting(fromMs))
  if (random.chance(0.5)) return [own]
  const outage = drawOutage(random, fleet, lasting(fromMs + Math.round(random.between(0, 80) * minuteMs)))
  return [{ ...own, toMs: outage.toMs + 5 * minuteMs }, outage]
}

/** Only monitors behind a relay are promised to ignore a restart of two minutes. */
function drawDelay(random: Random, { monitors, probes }: Fleet, fromMs: number): Cause {
  const { server } = random.pick(monitors)
  const cause = { fromMs, at: 'delay', monitors: [], probes: [] } as const
  if (random.chance(0.3)) {
    const lastsMs = (probes.every(({ provider }) => provider !== null) ? 2 : 1) * minuteMs
    return { ...cause, toMs: fromMs + lastsMs, delay: { server, greylistMs: null } }
  }
  const named = { stage: 'rcpt', server_words: '450 4.2.0 Recipient address rejected: Greylisted' }
  const deferral = random.chance(0.5) ? named : drawDeferral(random)
  const greylistMs = random.pick([1, 5, 5, 5]) * minuteMs
  return { ...cause, toMs: fromMs + 45 * minuteMs, deferral, delay: { server, greylistMs } }
}

function drawOutage(random: Random, { monitors, probes }: Fleet, span: Span): Cause {
  const { server, zone } = random.pick(monitors)
  const hit = (at: Cause['at'], isHit: (monitor: Monitor) => boolean, faults: ServerFault[]): Cause => ({
    ...span,
    at,
    monitors: monitors.filter(isHit),
    fault: random.pick(faults),
    deferral: drawDeferral(random),
    probes: [],
  })
  const kind = random.pick(['server', 'server', 'filter', 'zone'])
  if (kind === 'zone') return hit('zone', (one) => one.zone === zone, ['no_name', 'no_dns'])
  if (kind === 'filter')
    return hit('filter', (one) => one.server.filter === server.filter, [
      'full',
      'deferred',
      'deferred',
      'bounced',
      'swallowed',
    ])
  const isThere = (one: Monitor) => one.server === server
  const { provider } = server
  if (provider === null)
    return hit('server', isThere, [
      'full',
      'deferred',
      'deferred',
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
    : ['return_zone', 'return_zone', 'port_25', 'resolver', 'intercepted', 'inbox']
  const ownFault = random.pick<OwnFault>([...own, 'uplink', 'link'])
  const isShared = ownFault === 'return_zone' || (ownFault !== 'intercepted' && random.chance(0.4))
  const hit = isShared ? probes.filter(({ provider }) => provider === first.provider) : [first]
  return { ...span, at: 'probes', monitors: [], probes: hit, ownFault }
}

export const describeCause = ({ at, fault, delay, monitors, ownFault, probes }: Cause): string =>
  [
    at,
    fault,
    delay && (delay.greylistMs ?? 'restart'),
    ...monitors.map(({ id }) => id),
    ...probes.map(({ id }) => `${ownFault} at ${id}`),
  ]
    .filter(Boolean)
    .join(' ')
