/** A drill while it runs, and its result afterwards. */
import { secondMs } from '../../../common/durations.ts'
import { teamId } from '../../core/access/team.ts'
import type { Drill } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { LoadingPage } from '../parts/loading-page.tsx'
import { StateShape } from '../parts/mark.tsx'
import { Page } from '../parts/page.tsx'
import { ActionError, Loaded, Panel } from '../parts/panel.tsx'
import { useAction, useNow, usePoll } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { drillFacts, drillResult } from '../text/drills.ts'
import { DrillLadder } from './ladders.tsx'
import { drilledBy, policyHrefOf } from './origin.ts'
import { RunDrill } from './run-drill.tsx'

/** Drills send no events. */
const pollMs = 2 * secondMs

/** A message may still be on its way when the drill ends. */
const isSettled = ({ status, messages }: Drill): boolean =>
  status !== 'running' && !messages.some((one) => one.status === 'sending' || one.status === 'retrying')

export function DrillPage({ id }: { id: string }) {
  const { api } = useSession()
  const [loading, reload] = usePoll(() => api.get(apiUrl('/drills/:id', { id })), id, pollMs, isSettled)
  if (loading.state !== 'ready') return <LoadingPage what="the drill" loading={loading} onRetry={reload} />
  const drill = loading.value
  const about = (
    <>
      Test alerts with the code <span class="code">{drill.code}</span> ·{' '}
      {drill.has_policy ? (
        <a href={policyHrefOf(drill)}>{drill.customer_id === teamId ? 'View team policy' : 'View policy'}</a>
      ) : (
        'Its policy has been deleted'
      )}
    </>
  )
  const tools =
    drill.status === 'running' ? (
      <EndButtons id={id} onEnded={reload} />
    ) : (
      drill.has_policy && <RunDrill of={drilledBy(drill)} label="Run it again" />
    )
  return (
    <Page title={`Drill: ${drill.name}`} about={about} tools={tools}>
      <Result drill={drill} />
      <Panel title="Escalation">
        <Loaded of={[loading, reload]} what="the drill">
          {() => <DrillLadder drill={drill} />}
        </Loaded>
      </Panel>
    </Page>
  )
}

function Result({ drill }: { drill: Drill }) {
  const { tone, shape, sentence } = drillResult(drill)
  return (
    <section class={`status tone-${tone}`}>
      <StateShape shape={shape} />
      <div>
        <h2 aria-live="polite">{sentence}</h2>
        <p class="status-facts">{drillFacts(drill, useNow())}</p>
      </div>
    </section>
  )
}

function EndButtons({ id, onEnded }: { id: string; onEnded: () => void }) {
  const { api, mayAct } = useSession()
  const end = (verb: 'acknowledge' | 'stop') => () =>
    api.post(apiUrl(`/drills/:id/${verb}`, { id })).then(onEnded)
  const [acknowledging, acknowledge] = useAction(end('acknowledge'))
  const [stopping, stop] = useAction(end('stop'))
  if (!mayAct) return null
  const isBusy = acknowledging.state === 'busy' || stopping.state === 'busy'
  return (
    <>
      <button type="button" class="button" aria-disabled={isBusy} onClick={acknowledge}>
        Acknowledge
      </button>
      <button type="button" class="button" aria-disabled={isBusy} onClick={stop}>
        Stop
      </button>
      <ActionError of={[acknowledging, stopping]} />
    </>
  )
}
