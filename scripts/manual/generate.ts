/**
 * `npm run manual`: writes the lists that the manual takes from the code. A page marks the place of
 * a list with two comments, of which the first names the file in `lists` whose `render` writes it.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))

const marked =
  /(<!-- Generated from (scripts\/manual\/lists\/[\w/-]+\.ts) -->\n).*?(<!-- End of the generated text -->)/gs

export async function withCurrentLists(text: string): Promise<string> {
  const rendered = new Map<string, string>()
  for (const [, , source = ''] of text.matchAll(marked)) {
    const { render }: { render: () => string } = await import(join(root, source))
    rendered.set(source, render().trim())
  }
  return text.replace(marked, (_all, start, source, end) => `${start}\n${rendered.get(source)}\n\n${end}`)
}

if (import.meta.main)
  for (const page of globSync(join(root, 'docs/**/*.md'))) {
    const text = readFileSync(page, 'utf8')
    const current = await withCurrentLists(text)
    if (current !== text) writeFileSync(page, current)
  }
