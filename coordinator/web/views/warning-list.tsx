import { useState } from 'preact/hooks'
import { kindOf, kindsAbout, subjectTypes } from '../../core/warnings/kinds.ts'
import { CustomerFilter } from '../parts/filters.tsx'
import { Page } from '../parts/page.tsx'
import { Empty, Loaded } from '../parts/panel.tsx'
import { optionsFrom, Select } from '../parts/select.tsx'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { useWarnings } from '../state/warnings.ts'
import { subjectNames } from '../text/warnings.ts'
import { WarningTable } from './warning-row.tsx'

const pageSize = 50
/** Only the operator has probes and an installation. */
function choicesFor(isOperator: boolean, chosen: string | undefined) {
  const subjects = subjectTypes.filter((one) => isOperator || (one !== 'probe' && one !== 'installation'))
  const kinds = kindsAbout(...subjects.filter((one) => chosen === undefined || one === chosen))
  const named = <T extends string>(values: T[], nameOf: (value: T) => string) =>
    optionsFrom(Object.fromEntries(values.map((value) => [value, nameOf(value)])))
  return [
    { name: 'state', label: 'Status', none: 'Open', options: optionsFrom({ closed: 'Closed', any: 'Any' }) },
    {
      name: 'subject',
      label: 'About',
      none: 'Anything',
      options: named(subjects, (one) => subjectNames[one]),
    },
    { name: 'kind', label: 'Type', none: 'Any', options: named(kinds, (kind) => kindOf(kind).title) },
    { name: 'muted', label: 'Muted', none: 'Any', options: optionsFrom({ true: 'Yes', false: 'No' }) },
  ]
}

export function WarningList() {
  const { me, route, setParams } = useSession()
  const { customer, state = 'open', subject, kind, muted } = route.params
  const [count, setCount] = useState(pageSize)
  const filter = { customer_id: customer, state: state === 'any' ? undefined : state, subject, kind, muted }
  return (
    <Page title="Warnings" about="Problems that need attention but are not outages. A muted one is not sent.">
      <div class="filters">
        <CustomerFilter customers={useCustomers()} />
        {choicesFor(me.customer_id === null, subject).map(({ name, ...choice }) => (
          <Select
            key={name}
            {...choice}
            value={route.params[name]}
            onChange={(value) => setParams({ ...(name === 'subject' && { kind: undefined }), [name]: value })}
          />
        ))}
      </div>
      <div class="panel">
        <Loaded of={useWarnings(filter, count)} what="the warnings">
          {({ items, complete }) => (
            <>
              {items.length === 0 && complete && <Empty title="No warnings found." />}
              {items.length > 0 && <WarningTable warnings={items} />}
              {!complete && (
                <button type="button" class="button button-wide" onClick={() => setCount(count + pageSize)}>
                  Show more
                </button>
              )}
            </>
          )}
        </Loaded>
      </div>
    </Page>
  )
}
