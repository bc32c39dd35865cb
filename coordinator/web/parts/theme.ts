/** The light or dark theme: the user's choice, or else the device's setting. */
import { createContext } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { storedTheme, type Theme } from '../browser.ts'

/** For canvas drawings, which must be redrawn when the theme changes. */
export const ThemeContext = createContext<'light' | 'dark'>('dark')

export function useTheme(): { theme: Theme; shown: 'light' | 'dark'; choose: (theme: Theme) => void } {
  const [theme, setTheme] = useState<Theme>(storedTheme.read)
  const [deviceDark, setDeviceDark] = useState(() => matchMedia('(prefers-color-scheme: dark)').matches)
  useEffect(() => {
    const query = matchMedia('(prefers-color-scheme: dark)')
    const listener = () => setDeviceDark(query.matches)
    query.addEventListener('change', listener)
    return () => query.removeEventListener('change', listener)
  }, [])
  // Set before the views draw, because a canvas reads its colours from the current style.
  document.documentElement.dataset.theme = theme
  const choose = (chosen: Theme) => {
    storedTheme.write(chosen)
    setTheme(chosen)
  }
  return { theme, shown: theme === 'auto' ? (deviceDark ? 'dark' : 'light') : theme, choose }
}
