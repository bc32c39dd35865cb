import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withCurrentLists } from '../../../scripts/manual/generate.ts'
import { checkout } from '../../support/checkout.ts'

const read = (page: string) => readFileSync(join(checkout, page), 'utf8')
const pages = globSync('docs/**/*.md', { cwd: checkout }).filter((page) =>
  read(page).includes('<!-- Generated'),
)

test.each(pages)('the lists in %s are those of the code; `npm run manual` writes them', async (page) => {
  expect(read(page)).toBe(await withCurrentLists(read(page)))
})

test('a list that is out of date is written anew', async () => {
  for (const page of pages) {
    const cut = read(page).replace(/(<!-- Generated .*\n\n).*\n/g, '$1')
    expect(cut).not.toBe(read(page))
    expect(await withCurrentLists(cut)).toBe(read(page))
  }
  expect(pages.length).toBeGreaterThan(0)
})
