/** Says that a menu's list is incomplete, and searches the rest. */
import { createContext } from 'preact'
import { useContext, useId } from 'preact/hooks'
import type { Rest } from '../state/hooks.ts'

/** True for the menus of an incomplete list, whose current choice may be missing from it. */
export const IsPartlyListed = createContext(false)
export const useIsPartlyListed = (): boolean => useContext(IsPartlyListed)

export function Finder({ rest: { listed, search } }: { rest: Rest }) {
  const id = useId()
  const note = `Only the newest ${listed.toLocaleString('en')} are listed.`
  if (search === null) return <p class="field-wide field-hint">{note} Choose others through the API.</p>
  return (
    <div class="field">
      <label for={id}>Find more {search.what}</label>
      <input
        id={id}
        type="search"
        maxLength={400}
        aria-describedby={`${id}-note`}
        value={search.text}
        onInput={(event) => search.setText(event.currentTarget.value)}
        // Enter would submit the form around it.
        onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
      <p id={`${id}-note`} class="field-hint" aria-live="polite">
        {search.outcome ?? note}
      </p>
    </div>
  )
}
