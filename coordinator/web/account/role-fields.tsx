/** The role of a new key or person, as the form's `scope` and `customer_id`. */
import { useLayoutEffect } from 'preact/hooks'
import { roleOf, roles } from '../../core/access/roles.ts'
import type { ApiKey, Customer } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { Loaded } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'

export function Role() {
  const { values, set } = useForm()
  const { hasOneCustomer } = useSession()
  // With no customer to choose, the default is the operator's read-only role.
  useLayoutEffect(() => {
    if (hasOneCustomer && values.customer_id === undefined) set('customer_id', null)
  }, [hasOneCustomer])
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
  const only = hasOneCustomer ? customers[0]?.id : undefined
  const choose = (chosen: string) => {
    const role = roles.find(({ name }) => name === chosen)
    set('scope', role?.scope)
    set('customer_id', role?.hasCustomer ? (values.customer_id ?? only) : null)
  }
  const offered = roles.filter(({ hasCustomer }) => isOperator || hasCustomer)
  return (
    <>
      <Select
        label="Role"
        options={offered.map(({ name, plainName }) => ({
          id: name,
          name: hasOneCustomer ? plainName : name,
        }))}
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
