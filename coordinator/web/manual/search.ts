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

/** So that "upgrading" finds "upgrade", and "e-mails" finds "email". */
function stemOf(word: string): string | null {
  const lower = word.toLowerCase()
  if (fillers.has(lower)) return null
  return lower.length > 4 ? lower.replace(/(ing|ed|es|e|(?<!s)s)$/, '') : lower
}

const wordsOf = (text: string): string[] => text.replace(/\be-mail/gi, 'email').match(/[\p{L}\p{N}]+/gu) ?? []

export function searchIn(passages: readonly Passage[]): (typed: string) => Match[] {
  const index = new MiniSearch({ fields: ['title', 'page', 'text'], tokenize: wordsOf, processTerm: stemOf })
  index.addAll(passages.map((passage, id) => ({ ...passage, id })))
  return (typed) =>
    index
      .search(typed, {
        boost: { title: 3, page: 1.5 },
        prefix: (term, at, terms) => at === terms.length - 1 && term.length > 2,
        fuzzy: (term) => (term.length > 5 ? 1 : false),
      })
      .slice(0, matchesMax)
      .flatMap(({ id, terms }) => {
        const passage = passages[id]
        return passage ? { ...passage, excerpt: excerptOf(passage.text, terms) } : []
      })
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
