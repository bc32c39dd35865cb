import { useMemo } from 'preact/hooks'
import { withoutNull } from '../../contract/expectation.ts'
import { several } from '../../core/text/numbers.ts'
import { BeforeSecondCustomer } from '../account/operator-access.tsx'
import type { Customer, ServiceLevel } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { Leftovers } from '../customers/leftovers.tsx'
import { countryOptions } from '../forms/countries.ts'
import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { IdentifierFields } from '../forms/identifier-fields.tsx'
import { Ask } from '../forms/layout.tsx'
import { ListField } from '../forms/list-field.tsx'
import { nodeAt } from '../forms/values.ts'
import { LabelLinks } from '../parts/labels.tsx'
import { Loaded } from '../parts/panel.tsx'
import { useDebounced, useLoad } from '../state/hooks.ts'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { modeNames } from '../text/kinds.ts'
import type { Collection } from './collection.tsx'
import { levelText, teamCosts } from './service-levels.tsx'

export const blankCustomer = {
  service_level: 'standard',
  time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
}

export const customers: Collection<Customer> = {
  path: 'customers',
  title: 'Customers',
  one: 'customer',
  about: 'Each customer has their own monitors, contacts and API keys, and cannot see other customers.',
  owned: 'never',
  hasHome: true,
  blank: () => blankCustomer,
  Fields: ({ isNew }) => (
    <>
      <Ask title="Who is it?">
        <CustomerFields />
        <IdentifierFields />
      </Ask>
      <Ask title="Who gets the monthly report?" about="It is e-mailed on the first day of each month.">
        <ListField
          name="report_recipients"
          label="E-mail the monthly report to"
          hint="Separate several addresses by commas"
        />
        <Field name="time_zone" hint="For reports, alerts and status pages" />
      </Ask>
      {isNew && <BeforeSecondCustomer />}
    </>
  ),
  async costs(before, after, { api }) {
    if (after.service_level === before.service_level) return []
    const { items } = await api.list('/service-levels', Number.POSITIVE_INFINITY)
    const [was, will] = [before, after].map((one) => items.find(({ name }) => name === one.service_level))
    if (was === undefined || will === undefined || before.monitors === 0) return []
    const isLower =
      will.period_min_s > was.period_min_s || will.vantages < was.vantages || modeRank(will) < modeRank(was)
    const limits = (level: ServiceLevel) => `${levelText(level)}, ${modeNames[level.mode]}`
    return [
      ...(isLower
        ? [
            {
              what: 'Its monitors may alert later, because they are limited to',
              before: limits(was),
              after: limits(will),
            },
          ]
        : []),
      ...teamCosts(was, will),
    ]
  },
  Summary: ({ item }) => (
    <>
      {item.suspension && <strong class="tone-warn">Suspended. </strong>}
      Service level “{item.service_level}”, {monitorText(item)}
      {item.external_id !== null && `, ID ${item.external_id}`} <LabelLinks labels={item.labels} />
    </>
  ),
  DeleteWarning: ({ item }) => (
    <>
      <p>This cannot be undone.</p>
      <Leftovers customerId={item.id} />
      <p>
        Incidents, sent alerts and the audit log are kept, with their names and phone numbers. You can erase
        those afterwards under <strong>Settings → Deleted</strong>, which also keeps these instructions.
      </p>
    </>
  ),
}

/** From the slowest mode to the fastest. */
const modeRank = ({ mode }: ServiceLevel): number => Object.keys(modeNames).indexOf(mode)

const monitorText = ({ monitors, monitors_paused }: Customer): string =>
  `${several(monitors, 'monitor')}${monitors_paused > 0 ? `, ${monitors_paused} paused` : ''}`

export function CustomerFields() {
  const { schema } = useForm()
  const countries = useMemo(() => countryOptions(withoutNull(nodeAt(schema, 'country')).enum), [schema])
  return (
    <>
      <Field name="name" label="Customer name" hint="Use your own name if you monitor your own mail" />
      <DuplicateNameWarning />
      <Field
        name="country"
        options={countries}
        none="None"
        hint="Lets you enter phone numbers without the country code"
      />
      <Loaded of={useAll('/service-levels')} what="the service levels">
        {(levels) => (
          <Field
            name="service_level"
            hint="Sets the limits for this customer’s monitors"
            options={levels.map((level) => ({ id: level.name, name: `${level.name}: ${levelText(level)}` }))}
          />
        )}
      </Loaded>
    </>
  )
}

/** Two customers may have the same name, but it is usually a mistake. */
function DuplicateNameWarning() {
  const { api, route } = useSession()
  const name = useDebounced(
    String(useForm().values.name ?? '')
      .trim()
      .replace(/\s+/g, ' '),
    300,
  )
  const [loading] = useLoad(() => api.list(apiUrl('/customers', { search: name }), 100), name || null)
  const duplicate =
    loading.state === 'ready' &&
    loading.value.items.find((one) => one.id !== route.id && one.name.toLowerCase() === name.toLowerCase())
  if (!duplicate) return null
  return (
    <p class="field-wide tone-warn strong" role="status">
      There is already a customer named <a href={`#/customers/${duplicate.id}`}>{duplicate.name}</a>.
    </p>
  )
}
