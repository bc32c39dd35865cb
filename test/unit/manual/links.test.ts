import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { Marked } from 'marked'
import { gfmHeadingId } from 'marked-gfm-heading-id'
import { expect, test } from 'vitest'
import { checkout } from '../../support/checkout.ts'

const valuesIn = (html: string, pattern: RegExp) => [...html.matchAll(pattern)].map(([, value = '']) => value)

const pages = new Map(
  globSync(['*.md', 'docs/**/*.md', 'test/**/README.md'], { cwd: checkout }).map((page) => {
    const html = new Marked(gfmHeadingId()).parse(readFileSync(join(checkout, page), 'utf8'), {
      async: false,
    })
    const links = valuesIn(html, /<(?:a href|img src)="([^"]+)"/g)
      .filter((href) => !URL.canParse(href))
      .map((href) => (href.startsWith('#') ? `${page}${href}` : posix.join(posix.dirname(page), href)))
    return [page, { links, headings: valuesIn(html, /<(?:h\d|a) id="([^"]+)"/g) }]
  }),
)

test('every link in the manual leads to a file, and to a heading in it', () => {
  const isBroken = (link: string) => {
    const [path = '', heading] = link.split('#')
    return heading === undefined
      ? !existsSync(join(checkout, path))
      : !pages.get(path)?.headings.includes(heading)
  }
  const broken = [...pages].flatMap(([page, { links }]) =>
    links.filter(isBroken).map((to) => `${page}: ${to}`),
  )
  expect(broken).toEqual([])
})

test.each(['ARCHITECTURE.md', 'CONTRIBUTING.md'])('every path in %s exists', (page) => {
  const roots = ['', 'coordinator']
  const folders = roots.flatMap((root) => readdirSync(join(checkout, root)))
  const paths = valuesIn(readFileSync(join(checkout, page), 'utf8'), /`([a-z]+\/[a-z\d/.-]+)`/g)
    .filter((path) => folders.includes(path.split('/')[0] ?? ''))
    .filter((path) => !/^(data|dist)\//.test(path))
  expect(paths.length).toBeGreaterThan(50)
  expect(paths.filter((path) => !roots.some((root) => existsSync(join(checkout, root, path))))).toEqual([])
})

test('the manual or the index of the internals lists every page', () => {
  const listed = ['docs/README.md', 'docs/internals/README.md'].flatMap(
    (index) => pages.get(index)?.links ?? [],
  )
  expect([...pages.keys()].filter((page) => page.startsWith('docs/') && !listed.includes(page))).toEqual([])
})
