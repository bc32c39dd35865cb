/**
 * Builds an SMS from whole parts. Each part offers its wordings, and this only chooses among them, so it
 * cannot cut a word.
 */

import { onOneLine, tidy } from '../../text/tidy.ts'
import { septets, toGsm7 } from './gsm7.ts'
import { withoutLinks } from './without-links.ts'

/** These are always sent, at least in their last form. A name keeps its first form for as long as it can. */
const required = ['fixed', 'name', 'cause', 'monitors', 'escalation'] as const
type Role = (typeof required)[number] | 'others' | 'locations' | 'time' | 'quote' | 'note' | 'host' | 'extra'

/**
 * A piece of an SMS. `forms` has its wordings, the fullest first, each with the punctuation that leads up to
 * it. `spare` has still fuller ones, which must not push out another part.
 */
export type SmsPart = { role: Role; forms: readonly string[]; spare?: readonly string[] }

export const part = (role: Role, ...forms: string[]): SmsPart => ({ role, forms })

/** Who gets the room that is left, in this order, and for which of their forms. */
const turns: readonly [Role, 'shortest' | 'any' | 'spare'][] = [
  ['others', 'shortest'],
  ['monitors', 'any'],
  ['others', 'any'],
  ['locations', 'shortest'],
  ['time', 'shortest'],
  ['cause', 'any'],
  ['quote', 'any'],
  ['note', 'any'],
  ['host', 'any'],
  ['monitors', 'spare'],
  ['others', 'spare'],
  ['escalation', 'any'],
  ['time', 'any'],
  ['locations', 'any'],
  ['extra', 'any'],
]

const septetsMax = 160
/** As UCS-2, three segments of 67 characters hold about the same text. */
const unicodeMax = 3 * 67

export type SmsText = { text: string; hasRoomForLink: boolean }

type Fits = (texts: readonly string[]) => boolean

/** How much to leave free for a link. With `no_links`, nothing in the text may even look like one. */
export type LinkRoom = number | 'no_links'

/**
 * Chooses a wording for each part, so that the SMS fits. A name is shortened to keep the link, but
 * `lastNames` are too mangled for that.
 */
export function chooseWordings(
  parts: readonly SmsPart[],
  linkRoom: LinkRoom = 0,
  lastNames: () => readonly string[] = () => [],
): SmsText {
  if (linkRoom !== 'no_links') return choose(parts, linkRoom, lastNames)
  const writtenWith = (dot: string) => {
    const plain = (forms: readonly string[] = []) => forms.map((form) => withoutLinks(form, dot))
    const rewritten = parts.map(({ role, forms, spare }) => ({
      role,
      forms: plain(forms),
      spare: plain(spare),
    }))
    return choose(rewritten, 0, () => plain(lastNames()))
  }
  const clearest = writtenWith('(.)')
  // An underscore needs no more room than a dot.
  return leavingRoom(0, true)([clearest.text]) ? clearest : writtenWith('_')
}

function choose(parts: readonly SmsPart[], linkRoom: number, lastNames: () => readonly string[]): SmsText {
  const names = parts.find(({ role }) => role === 'name')?.forms ?? ['']
  // Only the recipient's own names are worth three segments, not a server's emoji.
  const allowsUnicode = parts.some(
    ({ role, forms: [full = ''] }) =>
      ['name', 'monitors', 'others'].includes(role) && toGsm7(tidy(full)) === null,
  )
  const textWith = (candidates: readonly string[], room: number) => {
    const fits = leavingRoom(room, allowsUnicode)
    const name = candidates.find((one) => fits(leastOf(parts, one)))
    return name === undefined ? undefined : write(fill(parts, leastOf(parts, name), fits))
  }
  const linked = textWith(names, linkRoom)
  if (linked !== undefined) return { text: linked, hasRoomForLink: linkRoom > 0 }
  const text = textWith([...names, ...lastNames()], 0) ?? write(leastOf(parts, ''))
  return { text, hasRoomForLink: false }
}

const leastOf = (parts: readonly SmsPart[], name: string): string[] =>
  parts.map(({ role, forms }) => {
    if (role === 'name') return name
    return required.some((one) => one === role) ? (forms.at(-1) ?? '') : ''
  })

function fill(parts: readonly SmsPart[], least: readonly string[], fits: Fits): string[] {
  const texts = [...least]
  for (const [turn, which] of turns) {
    for (const [index, { role, forms, spare = [] }] of parts.entries()) {
      if (role !== turn) continue
      const offered = { shortest: forms.slice(-1), any: forms, spare }[which]
      const form = offered.find((one) => fits(texts.with(index, one)))
      if (form !== undefined) texts[index] = form
    }
  }
  return texts
}

function leavingRoom(room: number, allowsUnicode: boolean): Fits {
  const known = new Map<string, number>()
  /** Infinite for a text that needs Unicode. */
  const sizeOf = (text: string): number => {
    const size = known.get(text) ?? septets(toGsm7(onOneLine(text)) ?? text) ?? Number.POSITIVE_INFINITY
    known.set(text, size)
    return size
  }
  return (texts) => {
    const size = texts.reduce((sum, text) => sum + sizeOf(text), room)
    if (Number.isFinite(size)) return size <= septetsMax
    return allowsUnicode && texts.join('').length + room <= unicodeMax
  }
}

function write(texts: readonly string[]): string {
  // A name or a shortened text may bring its own full stop.
  const text = tidy(texts.reduce((all, next) => all + (all.endsWith('.') ? next.replace(/^\./, '') : next)))
  return toGsm7(text) ?? text
}
