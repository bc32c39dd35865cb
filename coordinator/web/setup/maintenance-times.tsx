import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { useNow } from '../state/hooks.ts'
import { comingHour, comingNight } from '../text/maintenance.ts'

/** The start and end of a maintenance window, with buttons for the usual ones. */
export function MaintenanceTimes() {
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
