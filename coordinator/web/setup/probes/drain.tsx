/** Drains a probe for service: shows what that does to the monitors, starts the drain and ends it. */

import { useState } from 'preact/hooks'
import { amount, several } from '../../../core/text/numbers.ts'
import type { Probe } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { FormDialog } from '../../forms/form-dialog.tsx'
import { monitorHref } from '../../links.ts'
import { ActionError, Loaded, Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useAction, useLoad, useNow, useRound } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { isDrained } from '../../text/probe-health.ts'

const pathOf = ({ id }: Probe) => apiUrl('/probes/:id/drain', { id })
const pageSize = '10'
/** Monitors move in the background, without an event of the probe. */
const reloadMs = 15_000

export function DrainPanel({ probe }: { probe: Probe }) {
  const { api, mayAct } = useSession()
  const now = useNow()
  const drained = isDrained(probe, now)
  const [ending, end] = useAction(() => api.send('DELETE', pathOf(probe)))
  const tools = (
    <div class="actions">
      <FormDialog
        button={drained ? 'Change end' : 'Take out of service'}
        title={`Take ${probe.name} out of service`}
        intro={!drained && <Effect probe={probe} />}
        request="POST /probes/:id/drain"
        id={probe.id}
        initial={{ duration_s: 3600 }}
        submit={drained ? 'Save' : 'Take out now'}
      >
        <Field name="duration_s" hint="From now. After that, an offline probe is reported as usual" />
      </FormDialog>
      {drained && mayAct && (
        <button type="button" class="button" aria-disabled={ending.state === 'busy'} onClick={end}>
          Put back in service
        </button>
      )}
    </div>
  )
  return (
    <Panel title="Planned work" tools={tools}>
      {drained ? (
        <div class="stack">
          <p>
            Out of service until <Moment time={probe.drained_until} />. Its absence is not reported until
            then.
          </p>
          <Effect probe={probe} />
        </div>
      ) : (
        <p class="quiet">
          Take the probe out of service before you restart or upgrade it. Its monitors move to other probes
          where there are any, and you are not alerted while it is offline.
        </p>
      )}
      <ActionError of={[ending]} />
    </Panel>
  )
}

function Effect({ probe }: { probe: Probe }) {
  const { api } = useSession()
  const [cursor, setCursor] = useState('')
  const path = apiUrl('/probes/:id/drain', { id: probe.id, limit: pageSize, cursor })
  return (
    <Loaded of={useLoad(() => api.get(path), path, useRound(reloadMs))} what="the affected monitors">
      {({
        moving,
        untested,
        staying,
        failing_elsewhere,
        lowering_quorum,
        losing_quorum: { count, data, next_cursor },
      }) => (
        <>
          <dl class="probe-facts">
            <Count of="To move" count={moving} />
            <Count of="Nowhere else to go" count={staying} />
            <Count of="Left with too few locations" count={count} />
          </dl>
          {lowering_quorum > 0 && (
            <p class="tone-warn strong">
              The quorum of {several(lowering_quorum, 'monitor')} falls, because too few locations are left.
              With one location, a second failed test confirms an outage, and a blocked route can look like
              one. The quorum rises again once there are enough locations.
            </p>
          )}
          {untested > 0 && (
            <p class="quiet">
              Not yet tested from their next location: {several(untested, 'monitor')}. Each moves once that
              test has passed.
            </p>
          )}
          {failing_elsewhere > 0 && (
            <p class="tone-warn strong">
              Tests from the other probes fail for {several(failing_elsewhere, 'monitor')}. Check that
              firewalls and responders accept those probes.
            </p>
          )}
          {count > 0 && (
            <>
              <p class="tone-warn strong">
                While this probe and any others out of service are offline, {several(count, 'monitor')} cannot
                confirm an outage. It is then reported only as “maybe down”, and with no location left nothing
                is tested.
              </p>
              <ul class="rows">
                {data.map(({ id, name, locations, quorum }) => (
                  <li key={id}>
                    <a href={monitorHref(id)}>{name}</a>
                    <span class="quiet">
                      {several(locations, 'location')} left, needs {quorum}
                    </span>
                  </li>
                ))}
              </ul>
            </>
          )}
          {(next_cursor !== null || cursor !== '') && (
            <button type="button" class="button" onClick={() => setCursor(next_cursor ?? '')}>
              {next_cursor === null ? 'Back to the first' : 'Show the next'} of {amount(count)}
            </button>
          )}
        </>
      )}
    </Loaded>
  )
}

const Count = ({ of, count }: { of: string; count: number }) => (
  <div>
    <dt>{of}</dt>
    <dd class="num">{amount(count)}</dd>
  </div>
)
