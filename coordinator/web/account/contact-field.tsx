import { useEffect } from 'preact/hooks'
import { teamId } from '../../core/access/team.ts'
import { ownCustomerId } from '../../core/operations/built-in.ts'
import { apiUrl } from '../api/routes.ts'
import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { Loaded } from '../parts/panel.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'

/** The operator's staff choose from the team's contacts and from those for their own mail. */
export function ContactField({ customerId }: { customerId: string | null }) {
  const { api, hasOneCustomer } = useSession()
  const owners = customerId === null ? [teamId, hasOneCustomer ? undefined : ownCustomerId] : [customerId]
  const load = async () => {
    const lists = await Promise.all(
      owners.map((customer_id) => api.list(apiUrl('/contacts', { customer_id }), Number.POSITIVE_INFINITY)),
    )
    return lists.flatMap(({ items }) => items).sort((a, b) => a.name.localeCompare(b.name))
  }
  return (
    <Loaded of={useLoad(load, owners.join())} what="the contacts">
      {(contacts) => (
        <Field
          name="contact_id"
          label="Contact"
          options={contacts}
          none="None"
          hint="How they are alerted. Removing the person also removes this contact"
        />
      )}
    </Loaded>
  )
}

/** For an invitation, in which the choice of role decides whose contacts are offered. */
export function NewContactField() {
  const { values, drop } = useForm()
  const customerId = useSession().me.customer_id ?? (values.customer_id as string | null | undefined)
  useEffect(() => drop('contact_id'), [customerId])
  return customerId === undefined ? null : <ContactField customerId={customerId} />
}
