/** The parts of an SMS that name a monitor's mail system and give the status of its other monitors. */
import type { SystemFacts } from '../monitors/mail-system.ts'
import { causeOf, fixed, nameOf, type Piece } from './fit-text.ts'
import { tidy } from './room.ts'
import { shortenName, shortestName } from './short-name.ts'

export const systemName = ({ name }: SystemFacts): Piece => nameOf({ monitor_name: name })

/** `SMTP: no connection to mx.acme.example` */
export function partOf({ part }: SystemFacts, { cause }: { cause: string }): Piece[] {
  const text = tidy(part)
  const name = { text, keeps: [Math.min(shortestName(text).length, 20), 20], shorten: shortenName } as const
  const repeated = `${part} `
  return [
    name,
    fixed(': '),
    causeOf({ cause: cause.startsWith(repeated) ? cause.slice(repeated.length) : cause }),
  ]
}

/** `; IMAP down`, `; round trip unknown; POP3 up` */
export const othersNow = ({ others: { down, unclear, well } }: SystemFacts): Piece[] => [
  listedParts(down, 'down'),
  allOrNothing([statusList(unclear, 'unknown'), statusList(well, 'up')].join('')),
]

/** `; IMAP still down; round trip unknown`. Empty if all are up. */
export const stillOthers = ({ others: { down, unclear } }: SystemFacts): Piece[] => [
  listedParts(down, 'still down'),
  allOrNothing(statusList(unclear, 'unknown')),
]

export const areOthersUp = ({ others: { down, unclear }, has_slow }: SystemFacts): boolean =>
  down.length + unclear.length === 0 && !has_slow

const statusList = (parts: readonly string[], how: string): string =>
  parts.length === 0 ? '' : `; ${tidy(parts.join(', '))} ${how}`

const listedParts = (parts: readonly string[], how: string): Piece =>
  listed(statusList(parts, how), parts.length === 0 ? '' : `; ${parts.length} more ${how}`)

/** Falls back to a count if the names do not fit, because truncating would cut off their status. */
export const listed = (names: string, count: string): Piece => ({
  text: tidy(names),
  keeps: [count.length, 40],
  shorten: (text, room, { size }) => (size(text) <= room ? text : count),
})

/** A piece that is omitted if it does not fit in full. */
export const allOrNothing = (text: string): Piece => ({
  text: tidy(text),
  keeps: [0, 36],
  shorten: (whole, room, { size }) => (size(whole) <= room ? whole : ''),
})
