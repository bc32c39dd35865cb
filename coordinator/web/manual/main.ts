/** The script of the installed manual: the dashboard's theme, and the search. The pages work without it. */
import { browser, storedTheme } from '../browser.ts'
import { type Match, searchIn } from './search.ts'
import './manual.css'

// The script runs before the page is drawn, so that a dark theme does not flash.
document.documentElement.dataset.theme = storedTheme.read()
const root = new URL('.', document.querySelector('script')?.src)

let loaded: ReturnType<typeof load> | undefined

async function load() {
  const response = await browser.fetch(new URL('passages.json', root))
  return searchIn(await response.json())
}

function element(tag: string, properties: object, ...children: (Node | string)[]): HTMLElement {
  const made = Object.assign(document.createElement(tag), properties)
  made.append(...children)
  return made
}

const itemOf = ({ href, page, title, excerpt }: Match) =>
  element(
    'li',
    {},
    element('a', { href: new URL(href, root) }, title),
    page === title ? '' : element('span', { className: 'quiet small' }, page),
    element('p', {}, excerpt),
  )

addEventListener('DOMContentLoaded', () => {
  const field = document.querySelector('input')
  const page = document.getElementById('manual-page')
  const matches = document.getElementById('manual-matches')
  if (!field || !page || !matches) return

  const show = (status: string, found: readonly Match[]) => {
    matches.querySelector('[role=status]')?.replaceChildren(status)
    matches.querySelector('ol')?.replaceChildren(...found.map(itemOf))
  }
  const update = async () => {
    page.hidden = field.value.trim() !== ''
    matches.hidden = !page.hidden
    if (matches.hidden) return
    scrollTo(0, 0)
    try {
      loaded ??= load()
      const found = (await loaded)(field.value)
      show(found.length > 0 ? 'The best matches come first.' : 'Nothing found. Try other words.', found)
    } catch {
      loaded = undefined
      show('The search could not be loaded. Check your connection, and type again.', [])
    }
  }
  const clear = () => {
    field.value = ''
    void update()
  }

  field.addEventListener('input', update)
  field.addEventListener('keydown', async ({ key, isComposing }) => {
    if (key === 'Escape') clear()
    if (key !== 'Enter' || isComposing || matches.hidden) return
    await update()
    matches.querySelector('a')?.click()
  })
  // A match on this very page loads nothing, so the page must be back before the browser scrolls to it.
  matches.addEventListener('click', ({ target, ctrlKey, metaKey }) => {
    if (target instanceof HTMLAnchorElement && !ctrlKey && !metaKey) clear()
  })
  addEventListener('keydown', (event) => {
    const isShortcut = event.key === 'k' ? event.ctrlKey || event.metaKey : event.key === '/'
    if (!isShortcut || (event.key === '/' && event.target === field)) return
    event.preventDefault()
    field.focus()
  })
})
