/** Renders the manual beside the dashboard, so that an installation has the manual of its version. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import type { Heading, Passage } from '../../coordinator/web/manual/passage.ts'
import { indexPage, partsOf } from './contents.ts'
import { layOut } from './layout.ts'
import { asHtml, type Rendered, render } from './render.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const read = (path: string) => readFileSync(join(root, path), 'utf8')

/** Their entries would bury the pages that describe today's product. */
const unsearched = [indexPage, 'CHANGELOG.md']

export async function buildManual(outDir: string): Promise<void> {
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(outDir, path)), { recursive: true })
    writeFileSync(join(outDir, path), text)
  }
  const parts = partsOf(read(indexPage))
  const lines = new Map(parts.flatMap(({ pages }) => pages.map(({ path, line }) => [path, line])))
  const installed = [indexPage, ...lines.keys()]
  const pages = installed.map((path) => render(path, read(path), installed))
  for (const page of pages) write(asHtml(page.path), layOut(page, parts))

  const passages = pages
    .filter(({ path }) => !unsearched.includes(path))
    .flatMap((page) => passagesOf(page, lines.get(page.path) ?? ''))
  write('passages.json', JSON.stringify(passages))
  write(
    'headings.json',
    JSON.stringify(passages.map(({ href, page, title }): Heading => ({ href, page, title }))),
  )

  cpSync(join(root, 'docs/images'), join(outDir, 'docs/images'), { recursive: true })
  await build({
    entryPoints: { manual: join(root, 'coordinator/web/manual/main.ts') },
    outdir: outDir,
    bundle: true,
    minify: true,
    loader: { '.woff2': 'file' },
    logLevel: 'warning',
  })
}

/** A page's first section is also found by its `line` in the index. */
const passagesOf = ({ path, title: page, sections }: Rendered, line: string): Passage[] =>
  sections.map(({ id, level, title, text, keywords }) => ({
    href: asHtml(path) + (level === 1 ? '' : `#${id}`),
    page,
    title,
    text,
    keywords: level === 1 ? `${keywords} ${line}` : keywords,
  }))
