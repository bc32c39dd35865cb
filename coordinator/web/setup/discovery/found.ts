/** Follows a discovery, and renews it once something that it lacked has been set up. */
import { useState } from 'preact/hooks'
import type { Discovery } from '../../api/resources.ts'
import { type Loading, usePoll } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { discover, failure, pollMs, readDiscovery, readUntil } from './discover.ts'

/** The earlier proposals stay on the page until these resolve, so that nothing typed is lost. */
export type Renewal = {
  /** Looks the domain up again, from the same probe. */
  searchAgain(): Promise<void>
  /** Waits until no proposal lacks this any more. */
  awaitMet(need: 'mail_account' | 'forward_mailbox'): Promise<void>
}

const stillLacking = {
  mail_account: 'The built-in probe has not started with this account. Settings shows why',
  forward_mailbox: 'The forward mailbox was not saved. Try again',
}

export function useDiscovery(id: string): { loading: [Loading<Discovery>, () => void]; renewal: Renewal } {
  const { api, setParams } = useSession()
  const [renewed, setRenewed] = useState<Discovery>()
  const known = renewed?.id === id ? renewed : undefined
  const [polled, reload] = usePoll(
    () => readDiscovery(api, id),
    known ? null : id,
    pollMs,
    ({ state }) => state !== 'running',
  )
  const loading: Loading<Discovery> = known ? { state: 'ready', value: known } : polled
  const renewal: Renewal = {
    async searchAgain() {
      if (loading.state !== 'ready') return
      const { subject, probe_id } = loading.value
      const discovery = await discover(api, { subject, probe_id })
      setRenewed(discovery)
      setParams({ discovery: discovery.id })
    },
    async awaitMet(need) {
      const isMet = ({ proposals }: Discovery) => !proposals.some(({ needs }) => needs.includes(need))
      const discovery = await readUntil(api, id, isMet)
      if (!isMet(discovery)) throw failure(stillLacking[need])
      setRenewed(discovery)
    },
  }
  return { loading: [loading, reload], renewal }
}
