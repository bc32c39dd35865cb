/** Groups subjects that are reported together, because they share a monitor, a mail system or a server. */
import { createHash } from 'node:crypto'

export type Groupable = {
  id: string
  /** A drill has its own id here, so it shares nothing with another subject. */
  monitor_id: string
  mail_system_id: string | null
  server: string | null
  server_name: string | null
  is_warning: boolean
  is_drill?: boolean
  was_unconfirmed: boolean
}

type Dated = { opened_ms: number; monitor_name: string }
export const byAge = (a: Dated, b: Dated): number =>
  a.opened_ms - b.opened_ms || a.monitor_name.localeCompare(b.monitor_name)

const keysOf = ({ is_warning, monitor_id, mail_system_id, server, server_name }: Groupable) =>
  is_warning ? [] : [monitor_id, mail_system_id, server, server_name]

/** What joins other subjects to these in a run. `isUnconfirmed`: see `withTheirGroups`. */
export function linksOf(subjects: readonly (Groupable & { customer_id: string })[]) {
  const distinct = (read: (subject: (typeof subjects)[number]) => (string | null)[]): string[] =>
    [...new Set(subjects.flatMap(read))].filter((key) => key !== null)
  return {
    customerIds: distinct(({ customer_id }) => [customer_id]),
    monitorIds: distinct(({ monitor_id }) => [monitor_id]),
    systemIds: distinct(({ mail_system_id }) => [mail_system_id]),
    servers: distinct(({ server, server_name }) => [server, server_name]),
    isUnconfirmed: subjects.some(({ was_unconfirmed }) => was_unconfirmed),
  }
}

export type Links = ReturnType<typeof linksOf>

/** Divides subjects into groups. Links are transitive, so a mail system that spans two servers joins them. */
export const groupsOf = <T extends Groupable>(subjects: readonly T[]): T[][] => connected(subjects, keysOf)

/**
 * Selects the subjects for one run: the groups of `wantedIds`, in that order, up to about `max` subjects. All
 * unconfirmed incidents count as one group, because one NOT WATCHED message covers them all.
 */
export function withTheirGroups<T extends Groupable>(
  all: readonly T[],
  wantedIds: readonly string[],
  max = Number.POSITIVE_INFINITY,
): T[] {
  const groups = connected(all, (one) => [...keysOf(one), one.was_unconfirmed ? ' unconfirmed' : null])
  const partOf = new Map(
    groups.flatMap((group) => split(group, max)).flatMap((part) => part.map(({ id }) => [id, part] as const)),
  )
  const chosen: T[] = []
  for (const part of new Set(wantedIds.map((id) => partOf.get(id) ?? []))) {
    if (chosen.length > 0 && chosen.length + part.length > max) break
    for (const subject of part) chosen.push(subject)
  }
  return chosen
}

/** Splits by a hash of the monitor id, so that the parts are stable until the group doubles or halves. */
function split<T extends Groupable>(group: T[], max: number): T[][] {
  if (group.length <= max) return [group]
  const parts = 2 ** Math.ceil(Math.log2(group.length / max))
  const partOf = ({ monitor_id }: T) =>
    createHash('sha256').update(monitor_id).digest().readUInt32BE() % parts
  return [...Map.groupBy(group, partOf).values()]
}

function connected<T>(items: readonly T[], keysOfItem: (item: T) => (string | null)[]): T[][] {
  const parents = items.map((_, index) => index)
  const rootOf = (index: number): number => {
    let at = index
    for (let parent = parents[at] ?? at; parent !== at; parent = parents[at] ?? at) {
      parents[at] = parents[parent] ?? parent
      at = parent
    }
    return at
  }
  const firstWith = new Map<string, number>()
  for (const [index, item] of items.entries()) {
    for (const link of keysOfItem(item).filter((one) => one !== null)) {
      if (!firstWith.has(link)) firstWith.set(link, index)
      parents[rootOf(index)] = rootOf(firstWith.get(link) ?? index)
    }
  }
  return [...Map.groupBy(items, (_, index) => rootOf(index)).values()]
}
