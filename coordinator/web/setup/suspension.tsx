/** Suspends a customer, or lifts its suspension. */
import type { Customer } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { Field } from '../forms/fields.tsx'
import { FormDialog } from '../forms/form-dialog.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { useSession } from '../state/session.tsx'

export function SuspensionButtons({ customer, onChange }: { customer: Customer; onChange: () => void }) {
  const { api } = useSession()
  const { id, name, suspension } = customer
  const lift = () => api.post(apiUrl('/customers/:id/unsuspend', { id })).then(onChange)
  return (
    <>
      {suspension && (
        <Confirm button="Lift suspension" title={`Lift the suspension of ${name}?`} act={lift}>
          <p>Monitors that were running before are tested again, and the customer can make changes.</p>
        </Confirm>
      )}
      <FormDialog
        button={suspension ? 'Edit notice' : 'Suspend'}
        title={`Suspend ${name}?`}
        intro={
          <p>
            Tests and alerts stop, and open incidents are closed. The customer can still read everything, but
            change nothing until you lift the suspension.
          </p>
        }
        request="POST /customers/:id/suspend"
        id={id}
        initial={suspension ?? {}}
        send={({ notice = null }) => api.post(apiUrl('/customers/:id/suspend', { id }), { notice })}
        submit={suspension ? 'Save' : 'Suspend now'}
        onDone={onChange}
      >
        <div class="field-wide">
          <Field name="notice" label="Notice (optional)" hint="The customer sees it on every page" />
        </div>
      </FormDialog>
    </>
  )
}
