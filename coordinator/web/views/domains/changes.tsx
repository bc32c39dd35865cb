/** Changes to a domain's DNS records. */
import { recordTitles } from '../../../../common/deliverability/checks.ts'
import type { DomainChange, DomainDetail } from '../../api/resources.ts'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const changesMax = 20

export function Values({
  change: { name, before, after },
}: {
  change: Pick<DomainChange, 'name' | 'before' | 'after'>
}) {
  return (
    <dl class="change-values">
      {Object.entries({ Name: [name], Before: before, After: after }).map(([label, values]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            {values.length === 0 ? <span class="quiet small">no record</span> : <Lines values={values} />}
          </dd>
        </div>
      ))}
    </dl>
  )
}

export const Lines = ({ values }: { values: readonly string[] }) =>
  values.map((value, index) => (
    <p key={index} class="words record-value">
      {value}
    </p>
  ))

export function ChangesPanel({ domain: { id, checked_at } }: { domain: DomainDetail }) {
  const { api } = useSession()
  const read = () => api.list<DomainChange>(`/domains/${id}/changes`, changesMax)
  return (
    <Panel title="Changes">
      <Loaded of={useLoad(read, `${id} ${checked_at}`)} what="the changes">
        {({ items, complete }) => (
          <>
            {items.length === 0 && <p class="quiet">No record has changed since the first check.</p>}
            <ul class="record-rows">
              {items.map((change) => (
                <li key={change.id}>
                  <h3>
                    {recordTitles[change.kind]}{' '}
                    <span class="quiet small">
                      noticed <Moment time={change.noticed_at} />
                    </span>
                  </h3>
                  <Values change={change} />
                </li>
              ))}
            </ul>
            {!complete && <p class="quiet small">The API lists the older ones.</p>}
          </>
        )}
      </Loaded>
    </Panel>
  )
}
