/**
 * Monitors of one mail system belong together. While somebody has been paged about one of them and nobody has
 * acknowledged it, the pages of that incident speak for the others that failed with it.
 *
 * One fact decides both what an SMS says and what may join: whether a monitor has passed a test since the
 * outage began. Only then is it reported as healthy, and then its failure is news.
 */
import { hourMs } from '../../common/durations.ts'
import type { Kind } from '../../common/wire/assignment.ts'
import type { Decision } from './judgement/evidence.ts'

export type Member = {
  monitor_id: string
  name: string
  kind: Kind
  escalation_policy_id: string | null
  decision: Decision
  /** When its newest test that passed began; null: none did in the last two days. */
  passed_ms: number | null
  /** Its open incident. */
  incident: {
    id: string
    code: string
    kind: 'down' | 'unconfirmed'
    acknowledged: boolean
    /** Mail is back, and only the all-clear waits. */
    returns: boolean
    flapping: boolean
    /** When its first failing test began. */
    since_ms: number
    /** When it was confirmed; null: it is unconfirmed. */
    down_ms: number | null
    /** When its escalation first and last paged somebody; null: it has paged nobody. */
    first_paged_ms: number | null
    paged_ms: number | null
  } | null
}

/** Whoever was paged longer ago may take no notice any more. */
const pageAgeMsMax = hourMs

/** The services of a server that shuts down stop one after the other, and the clocks of probes differ. */
const shutdownMs = 60_000

type Outage = NonNullable<Member['incident']>

/** With short intervals an outage is confirmed within that minute. Then half of the time is left out. */
function hasPassedDuring({ passed_ms }: Member, { since_ms, down_ms }: Outage): boolean {
  if (passed_ms === null || down_ms === null) return false
  return passed_ms > since_ms + Math.min(shutdownMs, (down_ms - since_ms) / 2)
}

/**
 * The incidents that may speak for a new one of this monitor, the last paged first. Only one with the same
 * escalation policy reaches everybody who must hear of it.
 */
export function leadersFor(
  monitorId: string,
  members: readonly Member[],
  nowMs: number,
): { monitor_id: string; incident_id: string; code: string }[] {
  const own = members.find(({ monitor_id }) => monitor_id === monitorId)
  if (own === undefined || own.escalation_policy_id === null) return []
  const paged = members.flatMap(({ monitor_id, escalation_policy_id, incident }) => {
    if (monitor_id === monitorId || incident?.kind !== 'down') return []
    const { paged_ms } = incident
    const isRecent = paged_ms !== null && paged_ms > nowMs - pageAgeMsMax
    return isRecent ? [{ ...incident, monitor_id, escalation_policy_id, paged_ms }] : []
  })
  // Everything passes between the outages of a flapping server, and each of them must not alert for all.
  const mayBeReportedWell = paged.some((other) => !other.flapping && hasPassedDuring(own, other))
  const downMs = own.incident?.down_ms ?? nowMs
  const speaksForOwn = (other: Outage): boolean =>
    // Its first SMS listed this monitor as down already.
    (other.first_paged_ms ?? 0) > downMs || !(mayBeReportedWell || hasPassedDuring(own, other))
  return paged
    .filter((other) => other.escalation_policy_id === own.escalation_policy_id)
    .filter((other) => !other.acknowledged && !other.returns && speaksForOwn(other))
    .toSorted((a, b) => b.paged_ms - a.paged_ms)
    .map(({ monitor_id, id, code, paged_ms }) => ({ monitor_id, incident_id: id, code, paged_ms }))
}

/**
 * After a leading incident has ended, what had joined it gets so long to come back as well: the services of a
 * server that starts again do so one after the other.
 */
export const comebackMs = 60_000

/** How the monitors of a mail system stand, for a page about one of them. */
export type SystemFacts = {
  name: string
  /** What the page is about, as `SMTP`. */
  part: string
  others: { down: string[]; unclear: string[]; well: string[] }
}

/** `SMTP` for `Acme mail SMTP`, where the name of the mail system stands beside it. */
export const nameWithin = (system: string, name: string): string =>
  name.startsWith(`${system} `) ? name.slice(system.length + 1) : name

export function systemFacts(
  name: string,
  own: Pick<Member, 'monitor_id' | 'name' | 'kind'>,
  members: readonly Member[],
): SystemFacts {
  const others = members.filter(({ monitor_id }) => monitor_id !== own.monitor_id)
  const partOf = (part: Pick<Member, 'name' | 'kind'>): string =>
    [own, ...others].filter(({ kind }) => kind === part.kind).length === 1
      ? kindName(part.kind)
      : nameWithin(name, part.name)
  const outages = members.flatMap(({ incident }) => (incident?.kind === 'down' ? [incident] : []))
  const standing = (wanted: Standing) =>
    others.filter((member) => standingOf(member, outages) === wanted).map(partOf)
  return {
    name,
    part: partOf(own),
    others: { down: standing('down'), unclear: standing('unclear'), well: standing('well') },
  }
}

const kindNames: Partial<Record<string, string>> = { roundtrip: 'round trip', mailbox: 'mailbox' }
export const kindName = (kind: string): string => kindNames[kind] ?? kind.toUpperCase()

type Standing = keyof SystemFacts['others']

/** Null: it has never been well, so nothing can be said of it. */
function standingOf(member: Member, outages: readonly Outage[]): Standing | null {
  const { decision, incident } = member
  if (incident?.kind === 'down') return incident.returns ? 'unclear' : 'down'
  if (decision === 'pending') return null
  if (!outages.every((outage) => hasPassedDuring(member, outage))) return 'unclear'
  // Down without an incident: it ends at this moment.
  return decision === 'up' || decision === 'slow' || decision === 'down' ? 'well' : 'unclear'
}
