/** The dashboard's runtime: only this module reads the clock, draws random numbers or stores anything. */
import type { Zone } from './text/time.ts'

export const browser = {
  wallMs: (): number => Date.now(),
  random: (): number => (crypto.getRandomValues(new Uint32Array(1))[0] ?? 0) / 2 ** 32,
  /** crypto.randomUUID exists only on https, and a dashboard in a private network may be plain http. */
  randomId: (): string =>
    Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join(
      '',
    ),
  setTimer(delayMs: number, callback: () => void): () => void {
    const timer = setTimeout(callback, delayMs)
    return () => clearTimeout(timer)
  },
  fetch: (input: RequestInfo | URL, init?: RequestInit): Promise<Response> => fetch(input, init),
}

export type Theme = 'auto' | 'light' | 'dark'
const zoneItem = 'mailscout.zone'
const themeItem = 'mailscout.theme'

export const storedZone = {
  read: (): Zone => (read(() => localStorage.getItem(zoneItem)) === 'utc' ? 'utc' : 'local'),
  write: (zone: Zone): void => attempt(() => localStorage.setItem(zoneItem, zone)),
}

export const storedTheme = {
  read(): Theme {
    const theme = read(() => localStorage.getItem(themeItem))
    return theme === 'light' || theme === 'dark' ? theme : 'auto'
  },
  write: (theme: Theme): void => attempt(() => localStorage.setItem(themeItem, theme)),
}

/** Survives a reload, but not the tab. Writing null removes it. */
export const storedInTab = {
  read: (name: string): string | null => read(() => sessionStorage.getItem(`mailscout.${name}`)),
  write: (name: string, value: string | null): void =>
    attempt(() =>
      value === null
        ? sessionStorage.removeItem(`mailscout.${name}`)
        : sessionStorage.setItem(`mailscout.${name}`, value),
    ),
  clear: (): void =>
    attempt(() => {
      for (const key of Object.keys(sessionStorage))
        if (key.startsWith('mailscout.')) sessionStorage.removeItem(key)
    }),
}

/** A browser may block storage. The dashboard then works without saving preferences. */
function read(get: () => string | null): string | null {
  try {
    return get()
  } catch {
    return null
  }
}

function attempt(set: () => void): void {
  try {
    set()
  } catch {
    // See `read`.
  }
}
