/** Renders the manual as HTML beside the dashboard, so that an installation has the manual of its version. */
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Marked } from 'marked'
import { gfmHeadingId } from 'marked-gfm-heading-id'

const root = fileURLToPath(new URL('../..', import.meta.url))
const asHtml = (path: string): string => path.replace(/\.md(?=#|$)/, '.html')

export function buildManual(outDir: string): void {
  const pages = globSync(['*.md', 'docs/**/*.md'], { cwd: root })
  for (const page of pages) {
    const target = join(outDir, asHtml(page))
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, render(page, pages))
  }
  cpSync(join(root, 'docs/images'), join(outDir, 'docs/images'), { recursive: true })
  cpSync(new URL('manual.css', import.meta.url), join(outDir, 'manual.css'))
}

function render(page: string, pages: readonly string[]): string {
  const to = (path: string) => posix.relative(posix.dirname(page), path)
  const marked = new Marked(gfmHeadingId(), {
    renderer: {
      link(token) {
        const [path = ''] = token.href.split('#')
        if (path === '' || URL.canParse(path)) return false
        // Source files are not served, so a link to one becomes its text.
        if (!pages.includes(posix.join(posix.dirname(page), path)))
          return this.parser.parseInline(token.tokens)
        token.href = asHtml(token.href)
        return false
      },
    },
  })
  const body = marked.parse(readFileSync(join(root, page), 'utf8'), { async: false })
  const title = /<h1[^>]*>(.*?)<\/h1>/.exec(body)?.[1]?.replace(/<[^>]*>/g, '') ?? 'Mailscout'
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${to('manual.css')}">
<nav><a href="${to('docs/README.html')}">Mailscout manual</a></nav>
<main>${body}</main>
</html>
`
}
