import { useLayoutEffect } from 'preact/hooks'
import { roleOf, roles } from '../../core/access/roles.ts'
import type { ApiKey, Customer } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { CopyBlock } from '../parts/copy.tsx'
import { Loaded, Panel } from '../parts/panel.tsx'
import { Select } from '../parts/select.tsx'
import { Age, Moment } from '../parts/time.tsx'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import type { Collection } from './collection.tsx'

export const apiKeys: Collection<ApiKey> = {
  path: 'api-keys',
  title: 'API keys',
  one: 'API key',
  about: 'Keys give access to the dashboard and the API. Create one per person or program.',
  owned: 'maybe',
  blank: ({ customer }) => ({ scope: 'read', customer_id: customer }),
  Fields: ({ isNew }) => (
    <>
      <Field name="name" />
      {isNew && <Role />}
    </>
  ),
  Summary: ({ item }) => (
    <>
      {useSession().me.key_id === item.id && 'Your key · '}
      {item.single_sign_on && 'Single sign-on · '}
      {roleOf(item)} · last used <Age time={item.last_used_at} />
      {item.revoked_at && (
        <>
          {' '}
          · revoked <Moment time={item.revoked_at} />
        </>
      )}
    </>
  ),
  Created: ({ item }) => (
    <Panel
      title={
        item.key
          ? 'Copy the key now: it is shown only once'
          : 'The key was created, but the response was lost'
      }
    >
      {item.key ? <CopyBlock label="key" text={item.key} /> : <p>Revoke it and add another.</p>}
    </Panel>
  ),
  deletion: { verb: 'Revoke', isDone: ({ revoked_at }) => revoked_at !== null },
  DeleteWarning: ({ item }) => (
    <>
      <p>
        Within 5 seconds, API requests with this key are rejected and its sessions are signed out. Its audit
        log entries are kept.
      </p>
      {useSession().me.key_id === item.id && (
        <p class="tone-bad strong">You are signed in with this key. Make sure you have another one.</p>
      )}
    </>
  ),
}

function Role() {
  const { values, set } = useForm()
  const { hasOneCustomer } = useSession()
  // With no customer to choose, a new key defaults to the operator's read-only role.
  useLayoutEffect(() => {
    if (hasOneCustomer && values.customer_id === undefined) set('customer_id', null)
  }, [hasOneCustomer])
  return (
    <Loaded of={useAll<Customer>('/customers')} what="the roles">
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
        options={offered.map(({ name }) => ({ id: name, name }))}
        value={roleOf(values as ApiKey)}
        onChange={choose}
      />
      {isOperator && !hasOneCustomer && values.customer_id !== null && (
        <Field
          name="customer_id"
          label="Customer"
          options={customers}
          hint="The key can only access this customer"
        />
      )}
    </>
  )
}
