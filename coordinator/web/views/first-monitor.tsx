/** Stands in the list of monitors until there is one: how to get there. */
import { Empty } from '../parts/panel.tsx'
import { useSession } from '../state/session.tsx'

export function FirstMonitor() {
  const { state, mayAct } = useSession()
  return (
    <Empty title="Nothing is watched yet.">
      {mayAct && (
        <p>
          {state.probes?.size === 0 && (
            <>
              First <a href="#/probes/new">add a probe</a>: it sends the test mails.{' '}
            </>
          )}
          “Add monitor” leads from the test address to the first mail that comes back. Programs use the{' '}
          <a href="./docs">API</a>.
        </p>
      )}
    </Empty>
  )
}
