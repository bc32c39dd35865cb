/** A maintenance window for a monitor and its neighbours, in the dialog of "Pause". */
import type { ComponentChildren } from 'preact'
import type { Monitor } from '../../api/resources.ts'
import { Choices, Field } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { useNow } from '../../state/hooks.ts'
import { useGroup } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { comingHour, comingNight } from '../../text/maintenance.ts'

type Props = { monitor: Monitor; onDone: () => Promise<void>; beside: ComponentChildren }

export function PauseAlerts({ monitor, onDone, beside }: Props) {
  const { reload } = useSession()
  const { monitors } = useGroup(monitor)
  const { id, customer_id } = monitor
  return (
    <Form
      request="POST /maintenance-windows"
      initial={{ customer_id, name: 'Planned work', ...comingHour(useNow()), monitor_ids: [id] }}
      // Without monitors, the window would cover all of them.
      check={({ monitor_ids }) =>
        monitor_ids ? [] : [{ field: 'monitor_ids', message: 'must not be empty' }]
      }
      submit="Pause alerts"
      onDone={async () => {
        await onDone()
        reload()
        location.assign(withQuery(monitorHref(id), { tab: 'alerts' }))
      }}
      beside={beside}
    >
      <Times />
      {monitors.length > 1 && (
        <Choices name="monitor_ids" label="Monitors that the work affects" options={monitors} />
      )}
    </Form>
  )
}

function Times() {
  const { set } = useForm()
  const now = useNow()
  const offer = (label: string, { starts_at, ends_at }: ReturnType<typeof comingHour>) => (
    <button
      type="button"
      class="button button-small"
      onClick={() => {
        set('starts_at', starts_at)
        set('ends_at', ends_at)
      }}
    >
      {label}
    </button>
  )
  return (
    <>
      <p class="actions field-wide">
        {offer('The next hour', comingHour(now))}
        {offer('Tonight', comingNight(now))}
      </p>
      <Field name="starts_at" />
      <Field name="ends_at" />
    </>
  )
}
