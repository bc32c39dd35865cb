/** The status of a mail system's other monitors, for an alert about one of them. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { MonitorStatus } from '../evaluation/evidence.ts'
import type { Cause } from '../incidents/cause.ts'
import { misleadsAbout, type PathStep, type Tested } from '../incidents/steps.ts'

export type Member = {
  monitor_id: string
  name: string
  kind: Kind
  target?: Tested['target']
  decision: MonitorStatus
  /** The start of its newest passing test, or null if there was none in the last two days. */
  passed_ms: number | null
  incident: {
    kind: 'down' | 'unconfirmed'
    /** When its first failing test began. */
    since_ms: number
    /** When it was confirmed, or null if it is unconfirmed. */
    down_ms: number | null
    cause?: Cause
  } | null
}

/** Ignore passes this soon after an outage began: services stop in turn, and probe clocks differ. */
const shutdownMs = 60_000

type Outage = Pick<NonNullable<Member['incident']>, 'since_ms' | 'down_ms'>

/** With short intervals an outage is confirmed sooner, so at most half of the time until then is ignored. */
export function hasPassedDuring(
  { passed_ms }: Pick<Member, 'passed_ms'>,
  { since_ms, down_ms }: Outage,
): boolean {
  if (passed_ms === null || down_ms === null) return false
  return passed_ms > since_ms + Math.min(shutdownMs, (down_ms - since_ms) / 2)
}

export type SystemFacts = {
  name: string
  /** The monitor that the alert is about, such as `SMTP`. */
  part: string
  others: { down: string[]; unclear: string[]; well: string[] }
  /** Another monitor is slow, so a recovery must not read as that of the whole system. */
  has_slow?: true
}

/** Shortens `Acme mail SMTP` to `SMTP`, for use next to the name of the mail system. */
export const nameWithin = (system: string, name: string): string =>
  name.startsWith(`${system} `) ? name.slice(system.length + 1) : name

type Part = Pick<Member, 'name' | 'kind' | 'target'>

/** An SMTP monitor that checks only DNS says nothing about SMTP. */
const typeName = ({ kind, target }: Part): string => (target?.dns_only ? 'DNS' : kindName(kind))

/** A monitor's type, if no other in the mail system has it. */
export function partName(system: string, part: Part, all: readonly Part[]): string {
  const type = typeName(part)
  return all.filter((other) => typeName(other) === type).length === 1 ? type : nameWithin(system, part.name)
}

/** `suspects`: the steps at which `own` may fail. */
export function systemFacts(
  name: string,
  own: Pick<Member, 'monitor_id' | 'name' | 'kind'>,
  members: readonly Member[],
  suspects: readonly PathStep[] = [],
): SystemFacts {
  const others = members.filter(({ monitor_id }) => monitor_id !== own.monitor_id)
  // An alert does not know its monitor's target, which tells a DNS check from an SMTP check.
  const subject = members.find(({ monitor_id }) => monitor_id === own.monitor_id) ?? own
  const byType = Map.groupBy([subject, ...others], typeName)
  // Two of a type are enough to tell that it is not the only one.
  const partOf = (part: Part): string => partName(name, part, byType.get(typeName(part))?.slice(0, 2) ?? [])
  const outages = members.flatMap(({ incident }) => (incident?.kind === 'down' ? [incident] : []))
  const byStatus = Map.groupBy(others, (member) => statusOf(member, outages))
  const status = (wanted: Status) =>
    (byStatus.get(wanted) ?? [])
      .filter(({ kind, target = {} }) => wanted !== 'well' || !misleadsAbout(suspects, own, { kind, target }))
      .map(partOf)
  return {
    name,
    part: partOf(subject),
    others: { down: status('down'), unclear: status('unclear'), well: status('well') },
    ...(others.some(({ decision }) => decision === 'slow') && { has_slow: true }),
  }
}

const kindNames: Partial<Record<string, string>> = {
  roundtrip: 'round trip',
  forward: 'forward',
  mailbox: 'mailbox',
  outgoing: 'outgoing mail',
}
export const kindName = (kind: string): string => kindNames[kind] ?? kind.toUpperCase()

type Status = keyof SystemFacts['others']

/** Null if the monitor has never passed a test. */
function statusOf(member: Member, outages: readonly Outage[]): Status | null {
  const { decision, incident } = member
  if (incident?.kind === 'down') return 'down'
  if (decision === 'pending') return null
  if (!outages.every((outage) => hasPassedDuring(member, outage))) return 'unclear'
  // `down` without an incident means that the monitor is recovering right now.
  return decision === 'up' || decision === 'slow' || decision === 'down' ? 'well' : 'unclear'
}
