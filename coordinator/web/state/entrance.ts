/** Signing in and out. A password or key is sent once and exchanged for a cookie that scripts cannot read. */
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Credentials } from '../api/client.ts'
import { ApiError, errorSentence, needsSignIn } from '../api/problem.ts'
import type { SessionInfo } from '../api/resources.ts'
import { browser, storedInTab } from '../browser.ts'
import { invitationFromHash, keyFromHash, linkFromHash, overviewHref } from '../links.ts'
import { createBrowserApi } from './session.tsx'

const retryMs = 3000

const isInvalid = (error: unknown): boolean => error instanceof ApiError && error.code === 'REQUEST_INVALID'

export function useEntrance() {
  const [entrance, setEntrance] = useState<SessionInfo | null>(null)
  const [sentence, setSentence] = useState<string | null>(null)
  /** A key from the URL stays in memory, so that a wall display can sign in again when its session ends. */
  const keyFromUrl = useRef<string | undefined>(undefined)
  /** Both stay in the URL until they are used, so that the page can be reloaded. */
  const [invitation, setInvitation] = useState(() => invitationFromHash(location.hash))
  const [link, setLink] = useState(() => linkFromHash(location.hash))
  const [round, setRound] = useState(0)
  const actions = useMemo(() => {
    const api = createBrowserApi()
    const enter = (entered: SessionInfo, why: string | null = null) => {
      setEntrance(entered)
      setSentence(why)
      setRound((count) => count + 1)
    }
    const open = (): Promise<SessionInfo> =>
      keyFromUrl.current === undefined ? api.entrance() : api.signIn(keyFromUrl.current, false)
    const begin = async (why: string | null = null): Promise<void> => {
      try {
        enter(await open(), why)
      } catch (error) {
        const isRefused = keyFromUrl.current !== undefined && (needsSignIn(error) || isInvalid(error))
        if (isRefused) keyFromUrl.current = undefined
        setSentence(errorSentence(error))
        browser.setTimer(isRefused ? 0 : retryMs, () => void begin(isRefused ? errorSentence(error) : why))
      }
    }
    return {
      api,
      begin,
      onRead: setEntrance,
      signIn: async (key: string, keep: boolean) => enter(await api.signIn(key, keep)),
      async signInWith(credentials: Credentials) {
        const entered = await api.signInWith(credentials)
        if ((credentials.invitation ?? credentials.link) !== undefined) location.replace(overviewHref)
        keyFromUrl.current = undefined
        enter(entered)
      },
      async signOut() {
        keyFromUrl.current = undefined
        storedInTab.clear()
        enter(await api.signOut())
      },
    }
  }, [])
  useLayoutEffect(() => {
    /** Removes a key from the URL, so that it is not bookmarked or read off the screen. */
    const takeKey = () => {
      const key = keyFromHash(location.hash)
      if (key === undefined) return false
      keyFromUrl.current = key
      location.replace(overviewHref)
      return true
    }
    const listener = () => {
      setInvitation(invitationFromHash(location.hash))
      setLink(linkFromHash(location.hash))
      if (takeKey()) void actions.begin()
    }
    takeKey()
    void actions.begin()
    addEventListener('hashchange', listener)
    return () => removeEventListener('hashchange', listener)
  }, [actions])
  return { entrance, sentence, round, invitation, link, ...actions }
}
