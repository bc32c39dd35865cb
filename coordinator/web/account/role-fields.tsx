/** The role of a new key or person, as the form's `scope` and `customer_id`. */
import { useLayoutEffect } from 'preact/hooks'
import { offeredName, roleOf, roles } from '../../core/access/roles.ts'
import type { ApiKey, Customer } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { Loaded } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'

export const coversAll = 'Covers all customers, also those that you add later'

export function Role() {
  return (
    <Loaded of={useAll('/customers')} what="the roles">
      {(customers) => <RoleFields customers={customers} />}
    </Loaded>
  )
}

function RoleFields({ customers }: { customers: readonly Customer[] }) {
  const { values, set } = useForm()
  const { me, hasOneCustomer } = useSession()
  const isOperator = me.customer_id === null
  const only = hasOneCustomer ? customers[0] : undefined
  // With no customer to choose, the default role is limited to the one that there is.
  useLayoutEffect(() => {
    if (only && values.customer_id === undefined) set('customer_id', only.id)
  }, [only?.id])
  const hint =
    values.customer_id === null
      ? coversAll
      : only && `Only for ${only.name}, without the installation’s settings`
  const choose = (chosen: string) => {
    const role = roles.find(({ name }) => name === chosen)
    set('scope', role?.scope)
    set('customer_id', role?.hasCustomer ? (values.customer_id ?? only?.id) : null)
  }
  const offered = roles.filter(({ hasCustomer }) => isOperator || hasCustomer)
  return (
    <>
      <Select
        label="Role"
        options={offered.map((role) => ({ id: role.name, name: offeredName(role, hasOneCustomer) }))}
        {...(hint && { hint })}
        value={roleOf(values as ApiKey)}
        onChange={choose}
      />
      {isOperator && !hasOneCustomer && values.customer_id !== null && (
        <Field
          name="customer_id"
          label="Customer"
          options={customers}
          hint="Access is limited to this customer"
        />
      )}
    </>
  )
}
