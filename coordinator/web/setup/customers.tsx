import { useMemo } from 'preact/hooks'
import { withoutNull } from '../../contract/expectation.ts'
import type { Customer, ServiceLevel } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { nodeAt } from '../forms/values.ts'
import { withQuery } from '../links.ts'
import { Loaded, Panel } from '../parts/panel.tsx'
import { useAll } from '../state/lists.ts'
import { several } from '../words/numbers.ts'
import type { Collection } from './collection.tsx'
import { PauseButtons } from './pause.tsx'
import { levelWords } from './service-levels.tsx'

export const blankCustomer = { service_level: 'standard' }

export const customers: Collection<Customer> = {
  path: 'customers',
  title: 'Customers',
  one: 'customer',
  about: 'Whose mail is watched. Each has its own monitors, contacts and keys, and sees no other.',
  owned: 'never',
  searchable: true,
  blank: () => blankCustomer,
  Fields: CustomerFields,
  Summary: ({ item }) => `${item.service_level}, ${monitorWords(item)}`,
  Extra: ({ item, reload }) => (
    <Panel title="Monitors">
      <div class="actions">
        <a class="button" href={withQuery('#/', { customer: item.id })}>
          Show monitors
        </a>
        {item.monitors > 0 && (
          <PauseButtons
            of="customers"
            id={item.id}
            name={`all monitors of ${item.name}`}
            pause={item.monitors_paused > 0 ? {} : null}
            onChange={reload}
          />
        )}
      </div>
    </Panel>
  ),
  Loss: ({ item }) => (
    <>
      <p>This goes with it, and cannot be brought back:</p>
      <ul class="bullets">
        <li>{several(item.monitors, 'monitor')}; open incidents are closed</li>
        <Named path="/contacts" what="contacts" of={item} />
        <Named path="/escalation-policies" what="policies" of={item} />
        <li>its mail systems, maintenance windows and keys</li>
      </ul>
      <p>Its incidents and the log stay.</p>
    </>
  ),
}

const monitorWords = ({ monitors, monitors_paused }: Customer): string =>
  `${several(monitors, 'monitor')}${monitors_paused > 0 ? `, ${monitors_paused} paused` : ''}`

function Named({ path, what, of }: { path: string; what: string; of: Customer }) {
  return (
    <li>
      <Loaded of={useAll(path, of.id)} what={what}>
        {(items) => `its ${what}: ${items.map(({ name }) => name).join(', ') || 'none'}`}
      </Loaded>
    </li>
  )
}

export function CustomerFields() {
  const { schema } = useForm()
  const countries = useMemo(() => {
    const names = new Intl.DisplayNames('en', { type: 'region' })
    return (withoutNull(nodeAt(schema, 'country')).enum as string[])
      .map((id) => ({ id, name: names.of(id) ?? id }))
      .sort((a, b) => a.name.localeCompare(b.name))
  }, [schema])
  return (
    <>
      <Field name="name" label="Customer’s name" hint="Your own, if you watch your own mail" />
      <Field name="country" options={countries} none="None" />
      <Loaded of={useAll<ServiceLevel>('/service-levels')} what="the service levels">
        {(levels) => (
          <Field
            name="service_level"
            hint="What the contract grants"
            options={levels.map((level) => ({ id: level.name, name: `${level.name}: ${levelWords(level)}` }))}
          />
        )}
      </Loaded>
    </>
  )
}
