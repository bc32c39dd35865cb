/** Shows whom a drill would wake and what it would cost, and starts it. */
import type { ComponentChildren } from 'preact'
import { ApiError, asSentence, readProblem } from '../api/problem.ts'
import type { DrillPreview, NewDrill } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { drillHref, monitorHref, withQuery } from '../links.ts'
import { LoadingPage } from '../parts/loading-page.tsx'
import { StateShape } from '../parts/mark.tsx'
import { Page } from '../parts/page.tsx'
import { ActionError, Loaded, Panel } from '../parts/panel.tsx'
import { Segments } from '../parts/segments.tsx'
import { useAction, useLoad, useRound } from '../state/hooks.ts'
import { useMonitor } from '../state/monitors.ts'
import { useSession } from '../state/session.tsx'
import { drillCost } from '../text/drills.ts'
import { seconds } from '../text/time.ts'
import { PlannedLadder } from './ladders.tsx'
import { policyHrefOf } from './origin.ts'

const fastWaitS = 60
/** Who is on call may change while the page is open, and a drill that is in the way may end. */
const renewMs = 10_000

const paces = [
  { value: '', label: 'Fast' },
  { value: 'policy', label: 'The policy’s own pace' },
]
const owners = [
  { value: '', label: 'The customer’s policy' },
  { value: 'team', label: 'The team’s policy' },
]

export function PreviewPage() {
  const { route, mayAct } = useSession()
  const { monitor, policy = '' } = route.params
  if (!mayAct) return <Page title="You do not have access to this page" />
  return monitor === undefined ? (
    <Choices of={{ escalation_policy_id: policy }} />
  ) : (
    <OfMonitor id={monitor} />
  )
}

function OfMonitor({ id }: { id: string }) {
  const { me, route, setParams } = useSession()
  const { monitor, loading, reload } = useMonitor(id)
  if (monitor === undefined) return <LoadingPage what="the monitor" loading={loading} onRetry={reload} />
  const hasBoth = me.customer_id === null && monitor.alerts_team && monitor.escalation_policy_id !== null
  const isTeam = hasBoth && route.params.owner === 'team'
  return (
    <Choices of={{ monitor_id: id, ...(isTeam && { owner: 'team' }) }}>
      {hasBoth && (
        <div>
          <Segments
            legend="Policy"
            name="owner"
            options={owners}
            value={isTeam ? 'team' : ''}
            onChange={(owner) => setParams({ owner })}
          />
        </div>
      )}
    </Choices>
  )
}

function Choices({ of, children }: { of: NewDrill; children?: ComponentChildren }) {
  const { route, setParams } = useSession()
  const isFast = route.params.pace !== 'policy'
  const wanted = { ...of, max_wait_s: isFast ? fastWaitS : null }
  return (
    <Page
      title="Run a drill"
      about="Real people get real messages, which start with TEST. Uptime and reports are not affected."
    >
      <div class="panel stack">
        {children}
        <div>
          <Segments
            legend="Pace"
            name="pace"
            options={paces}
            value={isFast ? '' : 'policy'}
            onChange={(pace) => setParams({ pace })}
          />
          <p class="field-hint">
            {isFast
              ? `It begins at once, with at most ${seconds(fastWaitS)} between steps.`
              : 'Each step waits as long as in a real outage.'}
          </p>
        </div>
      </div>
      {/* With a key, Start never stands below the preview of an earlier choice. */}
      <Preview key={JSON.stringify(wanted)} wanted={wanted} />
    </Page>
  )
}

function Preview({ wanted }: { wanted: NewDrill }) {
  const { api } = useSession()
  const load = () => api.post('/drills/preview', wanted).catch(rewordTooLong)
  const [loading, reload] = useLoad(load, '', useRound(renewMs))
  const [starting, start] = useAction(async () => {
    const { id } = await api.post('/drills', wanted)
    location.replace(drillHref(id))
  })
  return (
    <Loaded of={[loading, reload]} what="the preview">
      {(preview) => (
        <Panel title={`Who is alerted for ${preview.name}`}>
          <div class="stack">
            <PlannedLadder preview={preview} />
            <p>
              <strong>{drillCost(preview)}.</strong> The drill ends after {seconds(preview.duration_s)}, or as
              soon as somebody acknowledges it.
            </p>
            {preview.refusal !== null && <Refusal preview={preview} />}
            <div class="actions">
              {preview.refusal === null && (
                <button
                  type="button"
                  class="button button-primary"
                  aria-disabled={starting.state === 'busy'}
                  onClick={start}
                >
                  Start the drill
                </button>
              )}
              <a class="button" href={backHrefOf(preview)}>
                Cancel
              </a>
              {preview.refusal === null && <ActionError of={[starting]} />}
            </div>
          </div>
        </Panel>
      )}
    </Loaded>
  )
}

/** The API's message names a field that this page does not have. */
function rewordTooLong(error: unknown): never {
  if (!(error instanceof ApiError && error.errors.some(({ field }) => field === 'max_wait_s'))) throw error
  const detail = 'At this pace, the drill would last too long. Choose Fast.'
  throw new ApiError(readProblem(error.status, { detail }))
}

const backHrefOf = (preview: DrillPreview): string =>
  preview.monitor_id === null
    ? policyHrefOf(preview)
    : withQuery(monitorHref(preview.monitor_id), { tab: 'alerts' })

function Refusal({ preview: { refusal, escalation_policy_id } }: { preview: DrillPreview }) {
  const { api } = useSession()
  // A policy has one drill at a time, so only its newest can be running.
  const [newest] = useLoad(() => api.list(apiUrl('/drills', { escalation_policy_id }), 1), refusal)
  const running = newest.state === 'ready' && newest.value.items.find(({ status }) => status === 'running')
  return (
    <p class="notice tone-warn" role="status">
      <StateShape shape="alert" />
      <span>
        {asSentence(refusal ?? '')} {running && <a href={drillHref(running.id)}>Open the running drill</a>}
      </span>
    </p>
  )
}
