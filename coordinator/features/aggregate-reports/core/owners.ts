/**
 * Whose a report is. The domain that it names never decides that alone, because any customer can add any
 * domain.
 */

import { teamId } from '../../../core/access/team.ts'
import { withParents } from '../../../core/domains/organization.ts'

/** Reports that are not assigned belong to the operator's team, which no customer can see. */
export const unassigned = teamId

/** Matches the tag of a customer's own address, which the database generates. */
const tagPattern = /\+([0-9a-f]{15})@/gi

export const tagsIn = (text: string): string[] =>
  [...text.matchAll(tagPattern)].map(([, tag = '']) => tag.toLowerCase())

export type Directory = {
  /** Null: that customer has been deleted. */
  byTag: ReadonlyMap<string, string | null>
  /** The customers to whom the operator has assigned these domains. */
  byDomain: ReadonlyMap<string, string>
  /** Set if the installation has never had another customer. */
  only: string | null
  /** The domains for which that customer has a monitor. */
  monitored: ReadonlySet<string>
}

export type Owner = {
  customer_id: string
  /** It also gets this domain's later reports, even when there are more customers. */
  is_assigned: boolean
  /** The report was uploaded for it or sent to its own address, and stays with it whoever gets the domain. */
  is_own: boolean
}

/** Some receivers report under a subdomain's name, although it has only its parent's record. */
export const assignedNameOf = (
  domain: string,
  assigned: { has(name: string): boolean },
): string | undefined => withParents(domain).find((name) => assigned.has(name))

/** Empty if the report was sent only to deleted customers. */
export function ownersOf(domain: string, tags: readonly string[], directory: Directory): Owner[] {
  const addressed = [...new Set(tags)].map((tag) => directory.byTag.get(tag)).filter((id) => id !== undefined)
  if (addressed.length > 0)
    return addressed.flatMap((id) =>
      id === null ? [] : { customer_id: id, is_assigned: false, is_own: true },
    )
  const name = assignedNameOf(domain, directory.byDomain)
  const assigned = directory.byDomain.get(name ?? domain)
  if (assigned !== undefined) return [{ customer_id: assigned, is_assigned: name === domain, is_own: false }]
  // A provider may connect its mailbox before it adds the customers whose domains those are.
  return [
    {
      customer_id: directory.only ?? unassigned,
      is_assigned: directory.monitored.has(domain),
      is_own: false,
    },
  ]
}
