/** The users and keys that belong to no customer, and so see every customer that is added. */
import { listed } from '../operations/readiness/item.ts'

export const holderKinds = {
  user: 'user',
  invitation: 'invitation',
  single_sign_on: 'single sign-on',
  api_key: 'API key',
} as const

type Holder = { id: string; name: string | null; kind: keyof typeof holderKinds }

export function secondCustomerNotes(holders: readonly Holder[], firstCustomer: string): string[] {
  if (holders.length === 0) return []
  const names = holders.map(({ id, name, kind }) => `${name ?? id} (${holderKinds[kind]})`)
  return [
    `Every new customer is also visible to ${listed(names)}. To limit them to ${firstCustomer}, open ` +
      'Settings → Users, or see GET /v1/operator-access.',
  ]
}
