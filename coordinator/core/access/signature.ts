/**
 * Who did something to a customer's incident or monitor. Anybody may read `by`, so messages and pages that
 * know nothing of this are safe. Only the operator is shown `staff_actor`, in its place.
 */
export type Signature = { by: string; staff_actor?: string }

export const staffLabel = 'operator'

export const staffSignature = (name: string): Signature => ({ by: staffLabel, staff_actor: name })

export const signatureOf = ({
  customer_id,
  name,
}: {
  customer_id: string | null
  name: string
}): Signature => (customer_id === null ? staffSignature(name) : { by: name })
