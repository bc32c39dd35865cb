/** Which problems of different probes have one cause, and the words for that cause. */
import { minuteMs } from '../../../../common/durations.ts'
import { organizationOf } from '../../domains/organization.ts'
import { type Brief, briefly } from '../../notifications/brief.ts'
import { clockTime } from '../../notifications/short-time.ts'
import { builtInProbeId } from '../../operations/built-in.ts'
import { some } from '../../operations/readiness/item.ts'
import type { ProbeFact } from '../probe-fact.ts'
import { type ProbeProblem, type ProblemCode, problemKinds } from './problem.ts'
import { neededVersion } from './too-old.ts'

const sourceOf = {
  offline: 'link',
  refused: 'link',
  too_old: 'version',
  needs_token: 'root_key',
  clock_wrong: 'clock',
  inbox_failing: 'provider',
  relay_failing: 'provider',
  return_domain_missing: 'zone',
  inbox_unreachable: 'mx',
  port_25_blocked: 'port_25',
  no_results: 'results',
} as const satisfies Partial<Record<ProblemCode, string>>

/** What one probe's problem may have in common with another's. Faults store it. */
export type Trace = {
  source: (typeof sourceOf)[keyof typeof sourceOf]
  /** The registered domain of the provider or the zone. Empty for the other sources. */
  domain: string
  probe: { id: string; name: string }
  since_ms: number | null
  /** Another program's words. */
  quote: string | null
  /** Set if the coordinator refuses the probe. */
  refusal?: { reason: string; remedy: string }
  /** The probe has never connected. */
  is_new?: true
  /** Set if the probe is too old. */
  version?: string | null
}

/** Undefined for a problem that is the host's own, such as a full disk. */
export function traceOf(problem: ProbeProblem, probe: ProbeFact): Trace | undefined {
  const { code, since_ms, brief, remedy, reason } = problem
  const source = (sourceOf as Partial<Record<ProblemCode, Trace['source']>>)[code]
  const host = hostOf(problem, probe)
  if (source === undefined || host === null || problem.check === 'mail') return undefined
  return {
    source,
    domain: organizationOf(host.toLowerCase()),
    probe: { id: probe.id, name: probe.name },
    since_ms,
    quote: brief.quote ?? null,
    ...(reason !== undefined && { refusal: { reason, remedy } }),
    ...(code === 'offline' && probe.last_seen_ms === null && { is_new: true }),
    ...(source === 'version' && { version: probe.version }),
  }
}

/** Null if the failing part is on the probe's own host. */
function hostOf({ code }: ProbeProblem, { abilities, health, return_domain }: ProbeFact): string | null {
  if (code === 'relay_failing') return abilities?.relay ?? null
  if (code === 'return_domain_missing' || code === 'inbox_unreachable') return return_domain
  if (code !== 'inbox_failing') return ''
  const inbox = health?.inbox_source
  return inbox?.kind === 'mailbox' ? inbox.host : null
}

function togetherMs({ source }: Trace): number {
  // Old probes have one cause, whenever each was last seen.
  if (source === 'version') return Number.POSITIVE_INFINITY
  // A broken link shows at once. The others show only with each probe's next check, or as caches expire.
  return (source === 'link' ? 2 : 30) * minuteMs
}

/** One firewall rule can close the inboxes of several zones. */
export const haveOneSource = (a: Trace, b: Trace): boolean =>
  a.source === b.source && (a.domain === b.domain || a.source === 'mx')

/** An unknown start is taken to be now. */
export const haveOneCause = (a: Trace, b: Trace, nowMs: number): boolean =>
  haveOneSource(a, b) && Math.abs((a.since_ms ?? nowMs) - (b.since_ms ?? nowMs)) <= togetherMs(a)

export const probesAmong = (traces: readonly Trace[]): Trace['probe'][] =>
  [...new Map(traces.map(({ probe }) => [probe.id, probe])).values()].toSorted((a, b) =>
    a.name.localeCompare(b.name),
  )

/** The groups that span several probes. Each begins with its earliest problem. */
export function groupByCause<T extends { trace: Trace }>(found: readonly T[], nowMs: number): T[][] {
  const groups: T[][] = []
  for (const one of found.toSorted((a, b) => (a.trace.since_ms ?? nowMs) - (b.trace.since_ms ?? nowMs))) {
    const group = groups.find(([first]) => first && haveOneCause(first.trace, one.trace, nowMs))
    if (group === undefined) groups.push([one])
    else group.push(one)
  }
  return groups.filter((group) => probesAmong(group.map(({ trace }) => trace)).length > 1)
}

/** `brief` continues `name`. So does `was`, in the message about its end. */
export type SharedWords = { name: string; text: string; brief: Brief; was: Brief; advice: string }

const namedMax = 5

/** `fleetIds`: the probes that should be testing. */
export function sharedWords(
  traces: readonly Trace[],
  fleetIds: readonly string[],
  nowMs: number,
): SharedWords {
  const probes = probesAmong(traces)
  const spared = fleetIds.filter((id) => !probes.some((probe) => probe.id === id))
  // The built-in probe does not use the coordinator's public address.
  const isAll = spared.every((id) => id === builtInProbeId)
  const name = isAll
    ? `${probes.length === 2 ? 'Both' : `All ${probes.length}`} ${spared.length > 0 ? 'remote ' : ''}probes`
    : `${probes.length} of ${probes.length + spared.length} probes`
  const { forms, advice, quote, kept } = causeOf(traces, isAll, nowMs)
  const names = some(
    probes.slice(0, namedMax).map((probe) => withVersion(probe, traces)),
    probes.length,
  )
  const brief = kept ? briefly(`${forms[0]}. ${kept}`) : { forms, notes: [advice] }
  return {
    name,
    text: `${name} ${forms[0]}. This affects ${names}${quote ? `. The first reports: ${quote}` : '.'}`,
    brief: traces[0]?.source === 'version' ? tooOldBrief(names) : brief,
    was: { forms },
    advice,
  }
}

function withVersion({ id, name }: Trace['probe'], traces: readonly Trace[]): string {
  const version = traces.find(({ probe }) => probe.id === id)?.version
  return version ? `${name} (${version})` : name
}

const tooOldBrief = (names: string): Brief =>
  briefly(`are too old. Upgrade ${names}`, 'are too old. Upgrade them')

const checkShared = 'Check the hosts or network that they share'

/** `kept`: advice that alone says where to look, so that an SMS keeps it rather than its link. */
type Cause = { forms: string[]; advice: string; kept?: string; quote?: string | null | undefined }

function causeOf(traces: readonly Trace[], isAll: boolean, nowMs: number): Cause {
  const [{ source = 'link', domain = '', since_ms = null, quote, refusal } = {}] = traces
  switch (source) {
    case 'link': {
      if (refusal !== undefined && traces.every((one) => one.refusal?.reason === refusal.reason))
        return {
          forms: [`are refused, each because ${refusal.reason}`],
          advice: refusal.remedy,
        }
      const forms = traces.every((one) => one.is_new)
        ? ['have never connected']
        : [`lost the coordinator at ${clockTime(since_ms ?? nowMs, 'UTC')}`]
      if (!isAll) return { forms, advice: `${checkShared}.`, kept: checkShared }
      const advice = "Check the coordinator's address and certificate."
      return { forms, advice, kept: 'Check its address and certificate' }
    }
    case 'version':
      return {
        forms: [`are refused, because ${neededVersion}`, 'are too old'],
        advice: "Click Upgrade on each probe's page, and run the command on its host.",
      }
    case 'root_key':
      return { forms: ['need a new token for the new root key'], advice: problemKinds.needs_token.remedy }
    case 'clock':
      return {
        forms: ['are rejected because the clocks differ'],
        advice: "Check the coordinator's clock first.",
      }
    case 'provider':
      return {
        forms: [`cannot use their mail provider ${domain}`, 'cannot use their mail provider'],
        advice: "Check the provider's status and the accounts.",
        quote,
      }
    case 'zone':
      return {
        forms: [`lost their DNS records in ${domain}`, 'lost their DNS records'],
        advice: 'Check that zone and its registration.',
      }
    case 'mx':
      return {
        forms: ['get no mail at their MX'],
        advice: 'Check their incoming port 25 and DNS records.',
      }
    case 'port_25':
      return { forms: ['lost outgoing port 25'], advice: 'Check their firewalls and hosting providers.' }
    case 'results':
      return { forms: ['are connected, but have no usable results'], advice: "Read the coordinator's log." }
  }
}
