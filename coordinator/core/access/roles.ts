/** The role names that users see for each key scope, with and without a customer. */
export type KeyScope = 'operator' | 'customer' | 'read'

/** `plainName` is for those who monitor only their own mail, and so have no customers. */
export const roles = [
  { name: 'Operator', plainName: 'Administrator', scope: 'operator', hasCustomer: false },
  { name: 'Operator, read-only', plainName: 'Viewer', scope: 'read', hasCustomer: false },
  { name: 'Customer admin', plainName: 'Editor, without settings', scope: 'customer', hasCustomer: true },
  { name: 'Customer viewer', plainName: 'Viewer, without settings', scope: 'read', hasCustomer: true },
] as const

type Holder = { scope: KeyScope; customer_id: string | null }

export const findRole = (key: Holder) =>
  roles.find(({ scope, hasCustomer }) => scope === key.scope && hasCustomer === (key.customer_id !== null))

export const roleOf = (key: Holder, hasOneCustomer = false): string =>
  findRole(key)?.[hasOneCustomer ? 'plainName' : 'name'] ?? key.scope
