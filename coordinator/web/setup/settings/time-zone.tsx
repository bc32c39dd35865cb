/** The time zone belongs to a customer. While there is only one, it appears as a setting. */
import { zoneText } from '../../../core/text/time-zones.ts'
import type { Customer } from '../../api/resources.ts'
import { Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { Page } from '../../parts/page.tsx'
import type { Session } from '../../state/session.tsx'
import { browserZone } from '../../text/time.ts'
import type { Row } from './row.tsx'
import { Cancel } from './section-page.tsx'

export const timeZonePath = 'time-zone'
const title = 'Time zone'

export const loadOnlyCustomer = async ({ api, hasOneCustomer }: Session): Promise<Customer | undefined> =>
  hasOneCustomer ? (await api.list('/customers', 1)).items[0] : undefined

export const timeZoneRow = ({ time_zone }: Customer): Row => ({
  path: timeZonePath,
  title,
  value: zoneText(time_zone),
})

export function TimeZoneField() {
  const chosen = String(useForm().values.time_zone)
  const known = Intl.supportedValuesOf('timeZone').toSorted((a, b) => zoneText(a).localeCompare(zoneText(b)))
  const byName = new Map(['UTC', browserZone(), ...known, chosen].map((id) => [zoneText(id), id]))
  const options = [...byName].map(([name, id]) => ({ id, name }))
  return (
    <Field name="time_zone" label={title} options={options} hint="For alerts, reports and status pages" />
  )
}

export function TimeZonePage({ customer: { id, time_zone, etag } }: { customer: Customer }) {
  return (
    <Page title={title} about="Webhooks and PagerDuty always get times in UTC.">
      <div class="panel">
        <Form
          request="PATCH /customers/:id"
          id={id}
          initial={{ time_zone, etag }}
          submit="Save"
          onDone={() => location.assign(settingsHref())}
          beside={<Cancel />}
        >
          <TimeZoneField />
        </Form>
      </div>
    </Page>
  )
}
