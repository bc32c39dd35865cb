/** The index of the manual decides which pages an installation has, and in which order. */
import { posix } from 'node:path'
import { Marked, type Token } from 'marked'

export const indexPage = 'docs/README.md'

/** `path` starts at the root of the checkout. `line` is its whole entry, without the link's target. */
export type Listed = { path: string; title: string; line: string }
export type Part = { title: string; pages: Listed[] }

/** Each heading of the index is a part, and each list item below it begins with the link to a page. */
export function partsOf(index: string): Part[] {
  const marked = new Marked()
  const parts: Part[] = []
  const firstLinkOf = (item: Token): Listed[] => {
    const links: Listed[] = []
    const line = item.raw.replace(/\(\S+\.md\)/g, '').trim()
    void marked.walkTokens([item], (token) => {
      if (token.type === 'link')
        links.push({ path: posix.join(posix.dirname(indexPage), token.href), title: token.text, line })
    })
    return links.slice(0, 1)
  }
  for (const token of marked.lexer(index)) {
    if (token.type === 'heading' && token.depth === 2) parts.push({ title: token.text, pages: [] })
    if (token.type === 'list') parts.at(-1)?.pages.push(...token.items.flatMap(firstLinkOf))
  }
  return parts.filter(({ pages }) => pages.length > 0)
}
