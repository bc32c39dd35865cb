/** The text that all channels share in a message about several monitors. */
import type { IncidentAlert, Level, Monitors, SummaryAlert, UnreachedAlert } from './alert.ts'
import type { Keyword, TitleKeyword } from './keywords.ts'

type Named = Pick<IncidentAlert, 'monitor_name' | 'customer'>

/** An SMS and the other channels spell it alike. */
type Word = Keyword & TitleKeyword

const namesMax = 20

/** Adds the customer's name for the team, which looks after many customers. */
export const fullNameOf = ({ monitor_name, customer }: Named): string =>
  customer === undefined || monitor_name.toLowerCase().includes(customer.name.toLowerCase())
    ? monitor_name
    : `${customer.name}: ${monitor_name}`

const firstOf = (names: readonly string[]): string =>
  names.toSorted().slice(0, namesMax).join(', ') +
  (names.length > namesMax ? ` and ${names.length - namesMax} more` : '')

/** A name that several monitors share is listed once, and omitted if it only repeats `place`. */
export function listOf(monitors: readonly Named[], place: string): Monitors {
  const byName = [...Map.groupBy(monitors, ({ monitor_name }) => monitor_name)]
  const names = byName.flatMap(([name, same]) => {
    if (same.length === 1) return same.map(fullNameOf)
    const customers = firstOf([...new Set(same.flatMap(({ customer }) => customer?.name ?? []))])
    return customers !== '' && byName.length === 1 && name.includes(place)
      ? customers
      : `${name} (${customers || same.length})`
  })
  return { count: monitors.length, text: firstOf(names) }
}

const headlines: Record<SummaryAlert['of'], [Level, Word]> = {
  down: ['alert', 'DOWN'],
  maybe_down: ['alert', 'MAYBE DOWN'],
  reminder: ['alert', 'STILL DOWN'],
  acknowledged: ['info', 'ACKNOWLEDGED'],
  past: ['warning', 'WAS DOWN'],
  resolved: ['warning', 'STILL DOWN'],
}

/** `counted`: the beginning of `subject`, before a server's name. */
type Headline = { level: Level; word: Word; subject: string; counted?: string }

/** The headline is UP only if nothing is still down. Incidents closed by hand are not known to be up. */
export function headlineOf(alert: SummaryAlert): Headline {
  const { of, place, is_server, named, still_down, up, closed, customer } = alert
  const isOver = of === 'resolved' && still_down.count === 0
  const [level, usualWord] = isOver ? headlineOfEnd(alert) : headlines[of]
  const word = of === 'down' && alert.flapping ? 'UNSTABLE' : usualWord
  if (!is_server)
    return { level, word, subject: fullNameOf({ monitor_name: place, ...(customer && { customer }) }) }
  const count = named.count || still_down.count || up.count + closed.count
  const more = level === 'alert' && still_down.count > 0 ? ' more' : ''
  const counted = `${count}${more} monitor${count === 1 ? '' : 's'} at `
  return { level, word, subject: counted + place, counted }
}

function headlineOfEnd({ up, closed, delay }: SummaryAlert): [Level, Word] {
  if (delay?.state === 'ongoing') return ['warning', 'SLOW']
  return closed.count === 0 ? ['recovery', 'UP'] : ['info', up.count === 0 ? 'CLOSED' : 'UP OR CLOSED']
}

export const unreachedSubject = ({ count, incidents }: UnreachedAlert): string =>
  `${incidents[0]?.name}${count > 1 ? ` and ${count - 1} more` : ''}`
