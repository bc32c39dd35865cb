/** A maintenance window for a monitor and its neighbours, in the dialog of "Pause". */
import type { ComponentChildren } from 'preact'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Monitor } from '../../api/resources.ts'
import { Choices } from '../../forms/fields.tsx'
import { Form, useForm } from '../../forms/form.tsx'
import { monitorHref, withQuery } from '../../links.ts'
import { useNow } from '../../state/hooks.ts'
import { useGroup } from '../../state/monitors.ts'
import { useSession } from '../../state/session.tsx'
import { comingHour } from '../../text/maintenance.ts'
import { MaintenanceTimes } from '../maintenance-times.tsx'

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
      submit="Schedule maintenance"
      onDone={async () => {
        await onDone()
        reload()
        location.assign(withQuery(monitorHref(id), { tab: 'alerts' }))
      }}
      beside={beside}
    >
      <MaintenanceTimes />
      {monitors.length > 1 && <Neighbours monitors={monitors} group={monitor.group} />}
    </Form>
  )
}

function Neighbours({ monitors, group }: { monitors: readonly Monitor[]; group: string }) {
  const { set } = useForm()
  return (
    <Choices name="monitor_ids" label="Monitors that the work affects" options={monitors}>
      <button
        type="button"
        class="button button-small"
        onClick={() =>
          set(
            'monitor_ids',
            monitors.map(({ id }) => id),
          )
        }
      >
        All of {inUnicode(group)}
      </button>
    </Choices>
  )
}
