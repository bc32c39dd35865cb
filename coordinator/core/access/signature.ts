/**
 * Who did something to a customer's incident or monitor. Anybody may read `by`, so messages and pages that
 * know nothing of this are safe. Only the operator is shown `staff_actor`, in its place.
 */
export type Signature = {
  by: string
  staff_actor?: string
  /** The contacts or keys that these two names are of, by which an erasure finds them. */
  by_id?: string | undefined
  staff_id?: string | undefined
}

/** A contact or a key. Whoever has the operator's phone has no ID. */
export type Person = { name: string; id: string | null }

export const staffLabel = 'operator'
export const anyOperator: Person = { name: staffLabel, id: null }

type Actor = { customer_id: string | null; key_id: string; name: string }

/** Mailscout itself has no key. */
export const personOf = ({ name, key_id }: Actor): Person => ({ name, id: key_id || null })

export const staffSignature = ({ name, id }: Person): Signature => ({
  by: staffLabel,
  staff_actor: name,
  ...(id && { staff_id: id }),
})

export const ownSignature = ({ name, id }: Person): Signature => ({ by: name, ...(id && { by_id: id }) })

export const signatureOf = (actor: Actor): Signature =>
  (actor.customer_id === null ? staffSignature : ownSignature)(personOf(actor))
