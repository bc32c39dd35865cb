/** The one search. It is a combobox: the arrow keys choose, and Enter opens. */
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { SearchResults } from '../../contract/operations/search.ts'
import { apiUrl } from '../api/routes.ts'
import { browser } from '../browser.ts'
import { manualRoot } from '../help/links.ts'
import type { Heading } from '../manual/passage.ts'
import { pagesFor } from '../navigation/sections.ts'
import { useDebounced, useLoad, useNow } from '../state/hooks.ts'
import { servesSeveral } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { type Entry, entriesOf, helpEntriesOf, manualSearchEntry } from './entries.ts'

const searchDelayMs = 120
const nothing: SearchResults = { data: [], more: [] }

export function SearchDialog({ onChoose, onClose }: { onChoose: () => void; onClose: () => void }) {
  const id = useId()
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  const [text, setText] = useState('')
  const [position, setPosition] = useState(0)
  const [isEntered, setEntered] = useState(false)
  const { entries, isCurrent, note } = useEntries(text.trim())
  const open = ({ href, isFile }: Entry) => {
    dialog.current?.close()
    onChoose()
    if (isFile) window.open(href, '_blank', 'noopener')
    else location.assign(href)
  }
  // A quick typist presses Enter before the matches arrive.
  useEffect(() => {
    if (!isEntered || !isCurrent) return
    setEntered(false)
    if (entries[position]) open(entries[position])
  }, [isEntered, isCurrent])
  useEffect(
    () => document.getElementById(`${id}-${position}`)?.scrollIntoView({ block: 'nearest' }),
    [position],
  )
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key]
    if (step === undefined || event.isComposing) return
    event.preventDefault()
    if (step === 0) setEntered(true)
    else setPosition((position + step + entries.length) % Math.max(1, entries.length))
  }
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: a click on the backdrop does what Escape does.
    <dialog
      ref={dialog}
      class="dialog search-dialog"
      aria-label="Search"
      onClose={onClose}
      onClick={(event) => event.target === dialog.current && dialog.current?.close()}
    >
      <input
        type="text"
        role="combobox"
        aria-label="Search"
        aria-expanded={entries.length > 0}
        aria-controls={id}
        aria-activedescendant={entries[position] && `${id}-${position}`}
        placeholder="Domain, name, address, incident code, page or help"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        maxLength={400}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value)
          setPosition(0)
          setEntered(false)
        }}
        onKeyDown={onKeyDown}
      />
      <div id={id} role="listbox" aria-label="Matches" aria-busy={!isCurrent} hidden={entries.length === 0}>
        {entries.map((entry, index) => (
          <Option
            key={entry.href}
            id={`${id}-${index}`}
            entry={entry}
            isChosen={index === position}
            open={open}
          />
        ))}
      </div>
      <p class="quiet small" role="status">
        {note}
      </p>
    </dialog>
  )
}

type OptionProps = { id: string; entry: Entry; isChosen: boolean; open: (entry: Entry) => void }

const Option = ({ id, entry, isChosen, open }: OptionProps) => (
  // biome-ignore lint/a11y/useKeyWithClickEvents: the field keeps the focus and handles the keys.
  <div id={id} role="option" aria-selected={isChosen} tabIndex={-1} onClick={() => open(entry)}>
    <span class="quiet small">{entry.kind}</span>{' '}
    <span>
      <span class="strong">{entry.title}</span> <span class="quiet small">{entry.note}</span>
    </span>
  </div>
)

const loadHeadings = async (): Promise<Heading[]> =>
  (await browser.fetch(`${manualRoot}headings.json`)).json()

/** Earlier matches stay until those of the current text arrive, so that the list does not flicker. */
function useEntries(typed: string): { entries: Entry[]; isCurrent: boolean; note: string } {
  const session = useSession()
  const { api, me } = session
  const asked = useDebounced(typed, searchDelayMs)
  const find = async () => ({
    asked,
    ...(asked === '' ? nothing : await api.get(apiUrl('/search', { q: asked }))),
  })
  const [found] = useLoad(find, '', asked)
  const [settings] = useLoad(
    async () => (await import('../setup/settings/pages.tsx')).settingsPages,
    me.customer_id === null ? '' : null,
  )
  const [headings] = useLoad(loadHeadings, '')
  const help = helpEntriesOf(typed, headings.state === 'ready' ? headings.value : [])
  const viewer = { seesCustomers: servesSeveral(session), nowMs: useNow() }
  const pages = [
    ...pagesFor(me, viewer.seesCustomers),
    ...(settings.state === 'ready' && typed !== '' ? settings.value : []),
  ]
  const { data, more } = found.state === 'ready' && typed !== '' ? found.value : nothing
  const entries = [...entriesOf(typed, data, pages, viewer), ...help]
  const failure =
    found.state === 'failed' ? found.sentence : found.state === 'ready' ? found.failure : undefined
  if (failure !== undefined)
    return { entries: [...entriesOf(typed, [], pages, viewer), ...help], isCurrent: true, note: failure }
  const isCurrent = found.state === 'ready' && found.value.asked === typed
  if (isCurrent && entries.length === 0)
    return { entries: [manualSearchEntry(typed)], isCurrent, note: 'Nothing found in the dashboard.' }
  const hasMore = more.some((type) => type !== 'customer' || viewer.seesCustomers)
  return { entries, isCurrent, note: hasMore ? 'There are more matches. Be more specific.' : '' }
}
