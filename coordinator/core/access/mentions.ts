/**
 * A message can be about several customers or contacts. It notes whose words are whose, so that erasing one
 * of them leaves the others' parts as they were.
 */
import { inUnicode } from '../text/international-domains.ts'
import { tidy } from '../text/tidy.ts'

/** `of`: the IDs whose erasure removes these words, such as those of a contact and of its customer. */
export type Mention = { of: string[]; words: string[] }

/** The links from a message to those whom it names. */
export type Links = {
  mentions?: Mention[] | undefined
  /** The contact or key behind `by`. */
  by_id?: string | undefined
  /** The message has no other subject, and is erased as a whole with any of these. */
  about_ids?: string[] | undefined
}

export const erased = '[erased]'
const codeField =
  /(^|_)(type|kind|code|state|of|channel|urgency|outcome|stage|gateway|ids?|regions|mentions)$/
/** A word that more have in common, such as a monitor's name "Mail", identifies none of them. */
const ownersMax = 20

function mapTexts<T>(value: T, change: (text: string) => string): T {
  if (typeof value === 'string') return change(value) as T
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, change)) as T
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, codeField.test(key) ? one : mapTexts(one, change)]),
  ) as T
}

function allTextsIn(value: unknown): string[] {
  const texts: string[] = []
  mapTexts(value, (text) => {
    texts.push(text)
    return text
  })
  return texts
}

/** The hosts, responses and sentences in some facts, without their codes. */
export const textsIn = (facts: unknown): string[] =>
  allTextsIn(facts).filter((text) => !/^[a-z_]*$/.test(text))

/** An SMS has its own list of names, which are tidied. */
const formsOf = (word: string): string[] =>
  /\s\s|[^ -~]|xn--/.test(word) ? [word, tidy(word), inUnicode(word)] : [word]

export type Party = { of: string[]; words: (string | null | undefined)[] }

/** Keeps only the words that `facts` has, because a summary of thousands names just a few. */
export function mentionsIn(facts: object, parties: readonly Party[]): Mention[] {
  const shown = allTextsIn(facts).join('\n')
  const owners = new Map<string, Map<string, string[]> | null>()
  for (const { of, words } of parties)
    for (const word of words.flatMap((one) => (one ? formsOf(one) : []))) {
      if (!owners.has(word)) owners.set(word, shown.includes(word) ? new Map() : null)
      owners.get(word)?.set(of.join(), of)
    }
  const mentions = new Map<string, Mention>()
  for (const [word, all] of owners) {
    if (all === null) continue
    for (const of of all.size > ownersMax ? [[]] : all.values()) {
      const mention = mentions.get(of.join()) ?? { of, words: [] }
      mention.words.push(word)
      mentions.set(of.join(), mention)
    }
  }
  return [...mentions.values()]
}

/** Words that somebody else has too stay, also within a longer name, until their last owner goes. */
export function withoutParty<Facts extends Links>(facts: Facts, ids: readonly string[]): Facts {
  const { mentions, by_id } = facts
  const signed = by_id !== undefined && ids.includes(by_id) ? { ...facts, by: erased } : facts
  const isErased = ({ of }: Mention) => of.some((id) => ids.includes(id))
  if (!mentions?.some(isErased)) return signed
  const others = mentions.filter((one) => !isErased(one))
  const kept = new Set(others.flatMap(({ words }) => words))
  const longestFirst = mentions.flatMap(({ words }) => words).toSorted((a, b) => b.length - a.length)
  const alternatives = longestFirst.map(RegExp.escape).join('|')
  const anyWord = new RegExp(`(?<![\\p{L}\\d])(?:${alternatives})(?![\\p{L}\\d])`, 'gu')
  const change = (text: string) => text.replace(anyWord, (word) => (kept.has(word) ? word : erased))
  return { ...mapTexts(signed, change), mentions: others }
}
