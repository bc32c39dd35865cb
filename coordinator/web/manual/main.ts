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
  let place = 0
  const update = async () => {
    const isSearching = field.value.trim() !== ''
    if (isSearching && matches.hidden) place = scrollY
    if (!isSearching && matches.hidden) return
    page.hidden = isSearching
    matches.hidden = !isSearching
    scrollTo(0, isSearching ? 0 : place)
    if (!isSearching) return
    try {
      loaded ??= load()
      const found = (await loaded)(field.value)
      show(found.length > 0 ? 'The best matches come first.' : 'Nothing found. Try other words.', found)
    } catch {
      loaded = undefined
      show('The search could not be loaded. Check your connection, and type again.', [])
    }
  }
  const searchFor = (typed: string) => {
    field.value = typed
    void update()
  }
  /** So that Back returns from a match to the other matches. */
  const remember = () => history.replaceState({ typed: field.value }, '')
  const recall = (typed: string) => searchFor(history.state?.typed ?? typed)

  // The dashboard's search passes on what it could not find.
  recall(new URLSearchParams(location.search).get('q') ?? '')
  addEventListener('pageshow', ({ persisted }) => persisted && recall(''))
  addEventListener('popstate', () => recall(''))
  field.addEventListener('input', update)
  field.addEventListener('keydown', async ({ key, isComposing }) => {
    if (key === 'Escape') {
      searchFor('')
      remember()
    }
    if (key !== 'Enter' || isComposing || matches.hidden) return
    await update()
    matches.querySelector('a')?.click()
  })
  // A match on this very page loads nothing, so the page must be back before the browser scrolls to it.
  matches.addEventListener('click', ({ target, ctrlKey, metaKey }) => {
    if (!(target instanceof HTMLAnchorElement) || ctrlKey || metaKey) return
    if (target.href !== location.href) remember()
    searchFor('')
  })
  addEventListener('keydown', (event) => {
    const isShortcut = event.key === 'k' ? event.ctrlKey || event.metaKey : event.key === '/'
    if (!isShortcut || (event.key === '/' && event.target === field)) return
    event.preventDefault()
    field.focus()
  })
})
