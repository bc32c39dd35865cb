/** Asks which customer new monitors belong to, unless there is exactly one. */

import type { ComponentChildren } from 'preact'
import { BeforeSecondCustomer } from '../account/operator-access.tsx'
import type { Customer } from '../api/resources.ts'
import { Form } from '../forms/form.tsx'
import { Loaded } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { blankCustomer, CustomerFields } from './customers.tsx'

type Props = {
  /** Called for a customer that was added here. */
  onAdded?: (customerId: string) => void
  children: (customerId: string) => ComponentChildren
}

export function ChooseCustomer({ onAdded, children }: Props) {
  const { route, setParams, reload: reloadAll } = useSession()
  const [loading, reload] = useAll('/customers')
  const added = ({ id }: Customer) => {
    setParams({ customer: id })
    reloadAll()
    if (onAdded) onAdded(id)
    else reload()
  }
  return (
    <Loaded of={[loading, reload]} what="the choices">
      {(customers) => {
        const chosen =
          route.params.customer ?? (customers.length > 1 ? undefined : (customers[0]?.id ?? 'new'))
        return (
          <>
            {customers.length > 1 && (
              <div class="fields">
                <Select
                  label="Customer"
                  none={chosen ? undefined : 'Choose…'}
                  options={[{ id: 'new', name: 'New customer' }, ...customers]}
                  value={chosen}
                  onChange={(customer) => setParams({ customer })}
                />
              </div>
            )}
            {chosen === 'new' ? (
              <Form request="POST /customers" initial={blankCustomer} submit="Next" onDone={added}>
                <CustomerFields />
                <BeforeSecondCustomer />
              </Form>
            ) : (
              chosen && children(chosen)
            )}
          </>
        )
      }}
    </Loaded>
  )
}
