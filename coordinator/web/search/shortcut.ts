import { useLayoutEffect, useState } from 'preact/hooks'

/** `/` is ordinary text in a field, and another dialog must be answered first. */
function opensSearch({ key, ctrlKey, metaKey, altKey, target }: KeyboardEvent): boolean {
  if (document.querySelector('dialog[open]') !== null) return false
  if (ctrlKey || metaKey) return !altKey && key.toLowerCase() === 'k'
  const fields = 'textarea, select, input:not([type="checkbox"], [type="radio"])'
  return key === '/' && !(target instanceof Element && target.matches(fields))
}

export function useSearchShortcut(isEnabled: boolean) {
  const [isOpen, setOpen] = useState(false)
  useLayoutEffect(() => {
    if (!isEnabled) return
    const listener = (event: KeyboardEvent) => {
      if (!opensSearch(event)) return
      event.preventDefault()
      setOpen(true)
    }
    addEventListener('keydown', listener)
    return () => removeEventListener('keydown', listener)
  }, [isEnabled])
  return { isOpen, open: () => setOpen(true), close: () => setOpen(false) }
}
