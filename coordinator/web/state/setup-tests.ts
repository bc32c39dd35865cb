/** Requests tests of a round trip while its installation steps are shown, at the pace of `setup-pace`. */
import { useEffect, useState } from 'preact/hooks'
import type { Monitor } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { browser } from '../browser.ts'
import { useSession } from './session.tsx'
import { nextSetupTest, type SetupTest, startPace } from './setup-pace.ts'

/** Call `hurry` when a command is copied. */
export function useSetupTests({ id, decision, pause }: Monitor): { isRepeating: boolean; hurry: () => void } {
  const { api, mayAct } = useSession()
  const [pace, setPace] = useState(() => startPace(browser.wallMs()))
  const next = mayAct && pause === null ? nextSetupTest(pace, decision === 'pending') : null
  const request = async ({ isPrompted }: SetupTest) => {
    const { items } = await api.list(apiUrl('/monitors/:id/results', { id }), 1)
    // A server that blocks the probe by policy would take repeated tests for abuse.
    if (isPrompted || items[0]?.outcome !== 'blocked') await api.post(apiUrl('/monitors/:id/test', { id }))
  }
  useEffect(() => {
    if (next === null) return
    return browser.setTimer(next.atMs - browser.wallMs(), () => {
      setPace((old) => ({ ...old, requestedMs: browser.wallMs(), requests: old.requests + 1 }))
      // Another page may have used up the monitor's requested tests. The next request makes up for it.
      request(next).catch(() => {})
    })
  }, [next?.atMs, pace.requests])
  useEffect(() => {
    const onFocus = () => setPace((old) => ({ ...old, returnedMs: browser.wallMs() }))
    addEventListener('focus', onFocus)
    return () => removeEventListener('focus', onFocus)
  }, [])
  return {
    isRepeating: next !== null,
    hurry: () => setPace((old) => ({ ...old, copiedMs: browser.wallMs() })),
  }
}
