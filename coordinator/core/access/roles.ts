/** The role names that users see for each key scope, with and without a customer. */
export type KeyScope = 'operator' | 'customer' | 'read'

/**
 * `plainName` is for those who monitor only their own mail, and so have no customers. They may get some
 * later, so the harmless names belong to the roles that stay with the first.
 */
export const roles = [
  { name: 'Operator', plainName: 'Administrator', scope: 'operator', hasCustomer: false },
  { name: 'Operator, read-only', plainName: 'Auditor', scope: 'read', hasCustomer: false },
  { name: 'Customer admin', plainName: 'Editor', scope: 'customer', hasCustomer: true },
  { name: 'Customer viewer', plainName: 'Viewer', scope: 'read', hasCustomer: true },
] as const

type Holder = { scope: KeyScope; customer_id: string | null }

export const findRole = (key: Holder) =>
  roles.find(({ scope, hasCustomer }) => scope === key.scope && hasCustomer === (key.customer_id !== null))

export const roleOf = (key: Holder, hasOneCustomer = false): string =>
  findRole(key)?.[hasOneCustomer ? 'plainName' : 'name'] ?? key.scope

/** How a form offers the role. */
export const offeredName = (role: (typeof roles)[number], hasOneCustomer: boolean): string =>
  `${hasOneCustomer ? role.plainName : role.name}${role.hasCustomer ? '' : ' (all customers)'}`
