/** Assigns roles to people who sign in through the identity provider. */
import type { KeyScope } from './roles.ts'

/** `customer`: a name or an id; null for the operator's roles. */
export type Role = { scope: KeyScope; customer: string | null }
export type RoleRule = Role & { by: 'group' | 'address' | 'domain'; value: string }

export type Membership = {
  /** Null unless the provider has verified it. */
  address: string | null
  /**
   * Only at Google: the Workspace that owns the account. Null for a private account, which keeps its verified
   * company address after its owner has left the company.
   */
  hostedDomain?: string | null
  groups: readonly string[]
}

const scopes: Record<string, KeyScope> = {
  operator: 'operator',
  'operator-read-only': 'read',
  'customer-admin': 'customer',
  'customer-viewer': 'read',
}

// A group may be an LDAP name that contains = and commas, so the pattern looks for the role's keyword.
const rulePattern = /^(.+?)=\s*(?:(operator|operator-read-only)|(customer-admin|customer-viewer)\s*:(.+))$/i

/** Rules are separated by semicolons or line ends. The error completes the sentence "NAME …". */
export function parseRoleRules(text: string): RoleRule[] {
  const rules = text.split(/[;\r\n]/).filter((rule) => rule.trim() !== '')
  if (rules.length === 0) throw new Error('has no rule')
  return rules.map((rule) => parseRule(rule.trim()))
}

function parseRule(rule: string): RoleRule {
  const [, named = '', ofOperator, ofCustomer, customer] = rulePattern.exec(rule) ?? []
  const scope = scopes[(ofOperator ?? ofCustomer ?? '').toLowerCase()]
  const refuse = (expected: string) => new Error(`contains ${JSON.stringify(rule)}: expected ${expected}`)
  if (scope === undefined)
    throw refuse('WHO=operator, =operator-read-only, =customer-admin:CUSTOMER or =customer-viewer:CUSTOMER')
  if (/=\s*(operator|customer-)[\w:-]*\s*,/i.test(rule)) throw refuse('semicolons between rules')
  const role = { scope, customer: customer?.trim() ?? null }
  const who = named.trim()
  const group = /^group\s*:\s*(.+)$/i.exec(who)?.[1]
  if (group !== undefined) return { ...role, by: 'group', value: group }
  if (/^\*?@[^\s@]+$/.test(who)) return { ...role, by: 'domain', value: fold(who.replace('*', '')) }
  if (/^[^\s@]+@[^\s@]+$/.test(who)) return { ...role, by: 'address', value: fold(who) }
  throw refuse('group:NAME, an e-mail address or @DOMAIN before the role')
}

/** Lowercases ASCII only: the Kelvin sign must not turn into the k of somebody else's address. */
const fold = (text: string): string => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase())

/** Returns the first matching rule. Group names are case-sensitive, as they may be at the provider. */
export function roleFor(
  rules: readonly RoleRule[],
  { address, hostedDomain, groups }: Membership,
): Role | undefined {
  return rules.find(({ by, value }) => {
    if (by === 'group') return groups.includes(value)
    if (address === null) return false
    if (by === 'address') return fold(address) === value
    const isOwned = hostedDomain === undefined || fold(`@${hostedDomain ?? ''}`) === value
    return isOwned && fold(address).endsWith(value)
  })
}
