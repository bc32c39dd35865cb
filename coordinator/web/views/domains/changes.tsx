/** Changes to a domain's DNS records. */
import { recordTitles } from '../../../../common/deliverability/checks.ts'
import type { DomainChange, DomainDetail } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { PagedList } from '../../parts/page.tsx'
import { Moment } from '../../parts/time.tsx'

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

export const Changes = ({ domain: { id, checked_at } }: { domain: DomainDetail }) => (
  <PagedList
    title="Changes of records"
    path={apiUrl('/domains/:id/changes', { id })}
    pageSize={20}
    version={checked_at ?? ''}
    empty="No record has changed."
  >
    {(changes) => (
      <ul class="record-rows">
        {changes.map((change) => (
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
    )}
  </PagedList>
)
