/** Follows a discovery, and renews it once something that it lacked has been set up. */
import { useState } from 'preact/hooks'
import { ApiError, readProblem } from '../../api/problem.ts'
import type { Discovery } from '../../api/resources.ts'
import { browser } from '../../browser.ts'
import { type Loading, useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

/** The earlier proposals stay on the page until these resolve, so that nothing typed is lost. */
export type Renewal = {
  /** Looks the domain up again, from the same probe. */
  searchAgain(): Promise<void>
  /** Waits until a probe can send test messages. */
  awaitSender(): Promise<void>
}

const pollMs = 500
const waitMsMax = 60_000
const noSender = 'The built-in probe has not started with this account. Settings shows why'

export function useDiscovery(id: string): { loading: [Loading<Discovery>, () => void]; renewal: Renewal } {
  const { api, setParams } = useSession()
  const [ended, setEnded] = useState<Discovery>()
  const second = Math.floor(useNow() / 1000)
  const read = (wanted: string) => api.get<Discovery>(`/discoveries/${encodeURIComponent(wanted)}`)
  const known = ended?.id === id ? ended : undefined
  const [polled, reload] = useLoad(
    async () => {
      const discovery = await read(id)
      if (discovery.state !== 'running') setEnded(discovery)
      return discovery
    },
    known ? null : `${id} ${second}`,
  )
  const readUntil = async (wanted: string, isReady: (discovery: Discovery) => boolean) => {
    const untilMs = browser.wallMs() + waitMsMax
    let discovery = await read(wanted)
    while (!isReady(discovery) && browser.wallMs() < untilMs) {
      await new Promise<void>((resolve) => browser.setTimer(pollMs, resolve))
      discovery = await read(wanted)
    }
    return discovery
  }
  const renewal: Renewal = {
    async searchAgain() {
      const request = { subject: known?.subject, probe_id: known?.probe_id }
      const started = await api.post<Discovery>('/discoveries', request)
      const discovery = await readUntil(started.id, ({ state }) => state !== 'running')
      if (discovery.state !== 'done')
        throw failure(discovery.failure ?? 'The probe did not answer. Try again')
      setEnded(discovery)
      setParams({ discovery: discovery.id })
    },
    async awaitSender() {
      const discovery = await readUntil(id, hasSender)
      if (!hasSender(discovery)) throw failure(noSender)
      setEnded(discovery)
    },
  }
  return { loading: [known ? { state: 'ready', value: known } : polled, reload], renewal }
}

const hasSender = ({ proposals }: Discovery): boolean =>
  !proposals.some(({ needs }) => needs.includes('mail_account'))

const failure = (detail: string) => new ApiError(readProblem(409, { detail }))
