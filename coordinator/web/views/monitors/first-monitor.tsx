/** The empty state of the monitor list, which explains how to add the first monitor. */
import { Empty } from '../../parts/panel.tsx'
import { useSession } from '../../state/session.tsx'

export function FirstMonitor() {
  const { state, mayAct } = useSession()
  return (
    <Empty title="No monitors yet.">
      {mayAct && (
        <p>
          {state.probes?.size === 0 && (
            <>
              First <a href="#/probes/new">add a probe</a> to run the tests.{' '}
            </>
          )}
          “Add monitor” guides you through setup and the first test. You can also use the{' '}
          <a href="./docs">API</a>.
        </p>
      )}
    </Empty>
  )
}
