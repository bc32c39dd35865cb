/** Rolls out a new location: update the responders, test from it, then raise the quorum to two. */
import { useState } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { several } from '../../../core/text/numbers.ts'
import type { Api } from '../../api/client.ts'
import type { Outcome, Rollout } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { ActionError, Failure, Panel } from '../../parts/panel.tsx'
import { useAction, useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { outcomeMark } from '../../text/verdicts.ts'

type Step = Rollout['data'][number]

/** Empty result pages are skipped, up to this limit. The rest remain available through the API. */
const pagesMax = 5
/** Tests from an unassigned probe have no event, so they are polled. */
const pollMs = 3000
const awaitTestsMs = 2 * 60_000

async function firstNonEmptyPage(api: Api, cursor?: string, pages = 1): Promise<Rollout> {
  const page = await api.get(apiUrl('/rollout', { cursor }))
  if (page.data.length > 0 || page.next_cursor === null || pages === pagesMax) return page
  return await firstNonEmptyPage(api, page.next_cursor, pages + 1)
}

/** Each location is tried first. One that then fails does not keep the others from a quorum. */
const isReady = ({ vantages, waiting_for }: Step): boolean =>
  vantages !== null && waiting_for.every(({ last_outcome }) => last_outcome !== null)

const outcomesOf = ({ kind, waiting_for }: Step): string =>
  waiting_for
    .map(({ probe_name, last_outcome: outcome }) =>
      outcome === null
        ? `${probe_name}: no test yet`
        : `${probe_name}: ${outcomeMark(outcome as Outcome, kind).word.toLowerCase()}`,
    )
    .join(', ')

export function RolloutPanel() {
  const { api, state, mayAct, reload: reloadAll } = useSession()
  const now = useNow()
  const [testedMs, setTestedMs] = useState(0)
  const [cursor, setCursor] = useState<string>()
  const [raised, setRaised] = useState(0)
  const connected = [...(state.probes?.values() ?? [])].filter((probe) => probe.state === 'connected')
  const turn = Math.floor(now / (now < testedMs + awaitTestsMs ? pollMs : 10 * pollMs))
  const [loading, reload] = useLoad(
    () => firstNonEmptyPage(api, cursor),
    JSON.stringify([connected.map(({ id, abilities }) => [id, abilities]), cursor]),
    turn,
  )
  const steps = loading.state === 'ready' ? loading.value.data : []
  const waiting = steps.filter(({ waiting_for }) => waiting_for.length > 0)
  const ready = steps.filter(isReady)
  const unready = steps.filter((step) => !isReady(step))
  const send = (path: '/rollout/quorum' | '/rollout/tests', chosen: Step[]) =>
    api.post(path, { monitor_ids: chosen.map(({ id }) => id) })
  const [testing, test] = useAction(async () => {
    await send('/rollout/tests', waiting)
    setTestedMs(now)
  })
  const [raising, raise] = useAction(async () => {
    setRaised((await send('/rollout/quorum', ready)).monitor_ids.length)
    reload()
    reloadAll()
  })
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  if (loading.state !== 'ready' || (steps.length === 0 && raised === 0)) return null
  const { return_domains, next_cursor } = loading.value
  return (
    <Panel title="Use the new locations" class="rollout">
      <div class="stack">
        <Responders steps={steps} domains={return_domains} />
        {waiting.length > 0 && (
          <>
            {unready.length > 0 && <Waiting steps={unready} />}
            {mayAct && (
              <div class="actions">
                <button type="button" class="button button-primary" onClick={test}>
                  Test from the new locations
                </button>
                <p class="small quiet action-note" role="status">
                  {now < testedMs + awaitTestsMs &&
                    'Testing. A monitor leaves this list when its tests pass.'}
                </p>
              </div>
            )}
          </>
        )}
        {ready.length > 0 && <Ready steps={ready} onRaise={mayAct ? raise : undefined} />}
        <ActionError of={[testing, raising]} />
        <p class={raised > 0 ? 'tone-good strong' : 'hidden'} role="status">
          {raised > 0 && `Quorum of two set for ${several(raised, 'monitor')}.`}
        </p>
        {next_cursor !== null && (
          <p>
            <button type="button" class="button" onClick={() => setCursor(next_cursor)}>
              Show older monitors
            </button>
          </p>
        )}
      </div>
    </Panel>
  )
}

function Responders({ steps, domains }: { steps: Step[]; domains: string[] }) {
  const outdated = steps.filter(({ missing_domains }) => missing_domains.length > 0)
  if (outdated.length === 0) return null
  return (
    <>
      <h3>Responders to update</h3>
      <p>
        A responder ignores return domains that it was not given. Until it has answered a new location, a
        message that gets no reply there does not count by itself.
      </p>
      <ul class="rows">
        {outdated.map(({ id, address, missing_domains }) => (
          <li key={id}>
            <a href={monitorHref(id)}>{inUnicode(address ?? '')}</a>
            <span class="quiet">needs {missing_domains.map(inUnicode).join(', ')}</span>
          </li>
        ))}
      </ul>
      <p>
        On each mail server, run the commands under “Installation steps” on the monitor’s page again. Or put
        this into its <code>responder.json</code>, and restart the responder if it runs as a service. The
        responder of a reference server needs it too.
      </p>
      <CopyBlock label="responder setting" text={`"return_domains": ${JSON.stringify(domains)}`} />
    </>
  )
}

function Waiting({ steps }: { steps: Step[] }) {
  return (
    <>
      <h3>Not passed from every location yet</h3>
      <ul class="rows">
        {steps.map((step) => (
          <li key={step.id}>
            <a href={monitorHref(step.id)}>{step.name}</a>
            <span class="quiet">{outcomesOf(step)}</span>
          </li>
        ))}
      </ul>
    </>
  )
}

function Ready({ steps, onRaise }: { steps: Step[]; onRaise: (() => void) | undefined }) {
  return (
    <>
      <h3>Ready for a quorum of two</h3>
      <p>Two locations must then see an outage before anybody is alerted. History is kept.</p>
      <ul class="rows">
        {steps.map((step) => (
          <li key={step.id}>
            <a href={monitorHref(step.id)}>{step.name}</a>
            <span class="quiet">
              {step.vantages} locations{step.waiting_for.length > 0 && ` (${outcomesOf(step)})`}
            </span>
          </li>
        ))}
      </ul>
      {onRaise && (
        <p>
          <button type="button" class="button button-primary" onClick={onRaise}>
            Use a quorum of two
          </button>
        </p>
      )}
    </>
  )
}
