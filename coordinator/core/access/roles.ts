/** The role names that users see for each key scope, with and without a customer. */
export type KeyScope = 'operator' | 'customer' | 'read'

export const roles = [
  { name: 'Operator', scope: 'operator', hasCustomer: false },
  { name: 'Operator, read-only', scope: 'read', hasCustomer: false },
  { name: 'Customer admin', scope: 'customer', hasCustomer: true },
  { name: 'Customer viewer', scope: 'read', hasCustomer: true },
] as const

export const roleOf = (key: { scope: KeyScope; customer_id: string | null }): string =>
  roles.find(({ scope, hasCustomer }) => scope === key.scope && hasCustomer === (key.customer_id !== null))
    ?.name ?? key.scope
