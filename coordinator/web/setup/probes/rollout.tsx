/** The monitors that a location has yet to join. Mailscout tries them by itself, so this only explains. */
import { useState } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Rollout } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { monitorHref } from '../../links.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Failure, Panel } from '../../parts/panel.tsx'
import { useLoad, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

type Step = Rollout['data'][number]

/** Trials have no event, so they are polled. */
const pollMs = 10_000

export function RolloutPanel() {
  const { api } = useSession()
  const [cursor, setCursor] = useState<string>()
  const path = apiUrl('/rollout', { cursor })
  const [loading, reload] = useLoad(() => api.get(path), path, useRound(pollMs))
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  if (loading.state !== 'ready' || loading.value.data.length === 0) return null
  const { data, return_domains, next_cursor } = loading.value
  return (
    <Panel title="Locations on trial" class="rollout">
      <div class="stack">
        <p>
          A location joins a monitor by passing it. Until then, its failures alert nobody. Mailscout tries
          again by itself, and <strong>Test now</strong> on a monitor tries at once.
        </p>
        <ul class="rows">
          {data.map(({ id, name, waiting_for }) => (
            <li key={id}>
              <a href={monitorHref(id)}>{name}</a>
              <span class="quiet">{reasonsOf(waiting_for)}</span>
            </li>
          ))}
        </ul>
        <Responders steps={data} domains={return_domains} />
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

const reasonsOf = (locations: Step['waiting_for']): string =>
  [...Map.groupBy(locations, ({ text }) => text)]
    .map(([text, alike]) => `${alike.map(({ probe_name }) => probe_name).join(', ')}: ${text}`)
    .join(' ')

function Responders({ steps, domains }: { steps: Step[]; domains: string[] }) {
  const outdated = steps.filter(({ missing_domains }) => missing_domains.length > 0)
  if (outdated.length === 0) return null
  return (
    <>
      <h3>Responders to update</h3>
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
