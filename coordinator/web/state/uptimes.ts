/** The uptime of the listed monitors over 30 days, loaded a few at a time. */
import { useEffect, useRef, useState } from 'preact/hooks'
import { hourMs } from '../../../common/durations.ts'
import type { Availability, Monitor } from '../api/resources.ts'
import { useNow } from './hooks.ts'
import { useSession } from './session.tsx'

const concurrency = 4

/** The lower bound of each uptime. Null if there is none or loading failed; absent while loading. */
export type Uptimes = ReadonlyMap<string, number | null>

export function useUptimes(monitors: readonly Monitor[]): Uptimes {
  const { api } = useSession()
  const hour = Math.floor(useNow() / hourMs)
  const [uptimes, setUptimes] = useState<Uptimes>(new Map())
  const asked = useRef(new Map<string, string>())
  const running = useRef(0)
  const versionOf = ({ incident_id, decision }: Monitor) => `${incident_id} ${decision === 'pending'} ${hour}`
  // Runs after every render, so each response starts the next request.
  useEffect(() => {
    const outdated = monitors.filter((monitor) => asked.current.get(monitor.id) !== versionOf(monitor))
    for (const monitor of outdated.slice(0, concurrency - running.current)) {
      asked.current.set(monitor.id, versionOf(monitor))
      running.current += 1
      void api
        .get<Availability>(`/monitors/${monitor.id}/availability`)
        .then(
          ({ availability_min }) => availability_min,
          () => null,
        )
        .then((uptime) => {
          running.current -= 1
          setUptimes((known) => new Map(known).set(monitor.id, uptime))
        })
    }
  })
  return uptimes
}
