/** Lists, adds and removes a schedule's overrides. */
import { dayMs, isoTime, minuteMs } from '../../../../common/durations.ts'
import type { Contact, Schedule } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { Confirm, Dialog } from '../../parts/dialog.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useNow } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { timeIn } from '../../text/time.ts'

export function Overrides({ schedule, onChange }: { schedule: Schedule; onChange: () => void }) {
  const { api } = useSession()
  const { id, customer_id, time_zone, overrides, etag } = schedule
  const now = useNow()
  const startMs = now - (now % minuteMs)
  const coming = overrides.filter(({ ends_at }) => Date.parse(ends_at) > now)
  const remove = async (override: (typeof overrides)[number]) => {
    await api.patch(
      apiUrl('/schedules/:id', { id }),
      { overrides: overrides.filter((one) => one !== override) },
      etag,
    )
    onChange()
  }
  const add = (contacts: readonly Contact[]) => (
    <Dialog button="Add override" title="Who is on call instead?">
      {(close) => (
        <Form
          request="POST /schedules/:id/overrides"
          id={id}
          initial={{ starts_at: isoTime(startMs), ends_at: isoTime(startMs + dayMs) }}
          submit="Save override"
          onDone={() => {
            onChange()
            close()
          }}
          beside={
            <button type="button" class="button" onClick={close}>
              Cancel
            </button>
          }
        >
          <Field name="contact_id" label="Contact" options={contacts} />
          <Field name="starts_at" zone={time_zone} />
          <Field name="ends_at" zone={time_zone} />
        </Form>
      )}
    </Dialog>
  )
  return (
    <Loaded of={useAll('/contacts', customer_id)} what="the contacts">
      {(contacts) => (
        <Panel title="Overrides" note={time_zone} tools={add(contacts)}>
          <ul class="rows">
            {coming.length === 0 && <li class="quiet">None planned.</li>}
            {coming.map((override, index) => (
              <li key={index}>
                <p>
                  {contacts.find((contact) => contact.id === override.contact_id)?.name}, from{' '}
                  {timeIn(time_zone, override.starts_at)} to {timeIn(time_zone, override.ends_at)}
                </p>
                <Confirm button="Remove" title="Remove this override?" act={() => remove(override)}>
                  <p>The rotation applies again.</p>
                </Confirm>
              </li>
            ))}
          </ul>
        </Panel>
      )}
    </Loaded>
  )
}
