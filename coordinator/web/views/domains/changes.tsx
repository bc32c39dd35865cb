/** Changes to a domain's DNS records. */
import { recordTitles } from '../../../../common/deliverability/checks.ts'
import { several } from '../../../core/text/numbers.ts'
import type { DomainChange, DomainDetail } from '../../api/resources.ts'
import { Failure } from '../../parts/panel.tsx'
import { Moment } from '../../parts/time.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { Fold } from './fold.tsx'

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

export function Changes({ domain: { id, checked_at } }: { domain: DomainDetail }) {
  const { api } = useSession()
  const read = () => api.list<DomainChange>(`/domains/${id}/changes`, changesMax)
  const [loading, reload] = useLoad(read, `${id} ${checked_at}`)
  if (loading.state === 'failed') return <Failure sentence={loading.sentence} onRetry={reload} />
  if (loading.state !== 'ready' || loading.value.items.length === 0) return null
  const { items, complete } = loading.value
  return (
    <Fold title={`${several(items.length, 'change')} of records`}>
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
    </Fold>
  )
}
