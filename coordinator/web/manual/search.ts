/** Finds the sections of the manual that best answer a few words, or a whole question. Pure. */
import MiniSearch from 'minisearch'
import type { Passage } from './passage.ts'

export type Match = Passage & { excerpt: string }

const matchesMax = 20
const excerptLength = 220

/** Questions are full of these. "Not", "up" and "down" are missing, because alerts begin with them. */
const fillers = new Set(
  `a an and are at be by can do does for from how i if in is it me my of on or our the this to we what when
  which why will with you your`.split(/\s+/),
)

/** So that "escalating" and "escalation" find "escalate". */
function stemOf(word: string): string | null {
  const lower = word.toLowerCase()
  if (fillers.has(lower)) return null
  return lower.length > 4 ? lower.replace(/(ions?|ing|ed|es|e|(?<!s)s)$/, '') : lower
}

/** A name such as `MAILSCOUT_SMTP` is one word. */
const wordsOf = (text: string): string[] =>
  text.replace(/\be-mail/gi, 'email').match(/[\p{L}\p{N}]+(_[\p{L}\p{N}]+)*/gu) ?? []

const withParts = (text: string): string[] =>
  wordsOf(text).flatMap((word) => (word.includes('_') ? [word, ...word.split('_')] : word))

export function searchIn(passages: readonly Passage[]): (typed: string) => Match[] {
  const fields = ['title', 'page', 'text', 'keywords']
  const index = new MiniSearch({ fields, tokenize: withParts, processTerm: stemOf })
  index.addAll(passages.map((passage, id) => ({ ...passage, id })))
  return (typed) => {
    const found = index.search(typed, {
      tokenize: wordsOf,
      boost: { title: 3, page: 1.5, keywords: 2 },
      prefix: (term, at, terms) => at === terms.length - 1 && term.length > 2,
      fuzzy: (term) => (term.length > 4 && !term.includes('_') ? 1 : false),
    })
    return found
      .flatMap(({ id, terms }) => {
        const passage = passages[id]
        return passage ? { passage, terms, named: namedLength(passage, typed) } : []
      })
      .sort((a, b) => b.named - a.named)
      .slice(0, matchesMax)
      .map(({ passage, terms }) => ({ ...passage, excerpt: excerptOf(passage.text, terms) }))
  }
}

/**
 * The length of the section's title or keyword that was typed, or 0. A pasted alert only begins with its
 * keyword, and shares its other words with every sample in the manual.
 */
function namedLength({ title, keywords }: Passage, typed: string): number {
  const words = `${wordsOf(typed.replace('(repeat)', '')).join(' ')} `
  const names = [title, ...keywords.split(', ')].map((name) => `${wordsOf(name).join(' ')} `)
  const isTyped = (name: string) =>
    name.toLowerCase() === words.toLowerCase() || (/^[A-Z ]+$/.test(name) && words.startsWith(name))
  return Math.max(0, ...names.filter(isTyped).map(({ length }) => length))
}

/** From the start of the sentence that has the longest of the matching words. */
function excerptOf(text: string, terms: readonly string[]): string {
  const lower = text.toLowerCase()
  const found = terms.toSorted((a, b) => b.length - a.length).map((term) => lower.indexOf(term))
  const at = found.find((position) => position >= 0) ?? 0
  const sentence = text.lastIndexOf('. ', at)
  const start = Math.max(sentence < 0 ? 0 : sentence + 2, text.lastIndexOf(' ', at - excerptLength / 2) + 1)
  const rest = text.slice(start)
  return rest.length > excerptLength ? `${rest.slice(0, rest.lastIndexOf(' ', excerptLength))} …` : rest
}
