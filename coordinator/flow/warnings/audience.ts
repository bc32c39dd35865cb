/** Who gets a warning. The owner's audience depends on the subject, but the operator's does not. */

import type { Destination } from '../../core/alerting/inputs.ts'
import type { Maintenance } from '../../core/monitors/maintenance.ts'
import { isOnlyWay } from '../../core/notifications/carries.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import { ownKindOf } from '../../core/warnings/kinds.ts'
import { isOpeningDue } from '../../core/warnings/notify.ts'
import { factsOfFault } from '../../core/warnings/shared-faults.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { listFormerlyWarned } from '../../store/notifications/former-destinations.ts'
import { readOperatorOpenings, readWarned } from '../../store/warnings/notifications.ts'
import type { Transaction } from '../context.ts'
import { operatorsOf } from '../notifications/operators.ts'

/** `owner_id`: the customer or the team that the message is filed under. Null for the operator alone. */
export type Recipient = Destination & {
  owner_id: string | null
  /** An SMS that must stay within the owner's daily allowance. */
  needs_allowance?: true
}

export type Audience = {
  /** Who is to get the opening now. */
  toWarn(): Promise<Recipient[]>
  /** How long `toWarn` is asked: once, until it names somebody, or as long as the condition is seen. */
  asked: 'once' | 'until_sent' | 'while_seen'
  maintenance?(): Promise<Maintenance | null>
  /** True while the end must wait. */
  holdsEnd?(): Promise<boolean>
}

/** A warning is worth a call to the operator only as a last resort, by default if there is nothing else. */
export const operatorRecipients = (
  tx: Transaction,
  owner_id: string | null = null,
  is_last_resort = operatorsOf(tx).every(({ channel }) => channel === 'voice'),
): Recipient[] =>
  operatorsOf(tx).flatMap((one) =>
    one.channel !== 'voice' || is_last_resort ? { ...one, owner_id, is_last_resort } : [],
  )

/** People get a shared fault in place of its parts. Programs get the parts, which are released events. */
const isFor = (warning: Warning, { channel }: Destination): boolean =>
  isSystem(channel) ? warning.kind !== 'shared_cause' : factsOfFault(warning).part_of === undefined

/** A destination that is added later gets the open warnings, and so does one whose message has failed. */
export const operatorAudience = (tx: Transaction, warning: Warning, nowMs: number): Audience => ({
  asked: 'while_seen',
  async toWarn() {
    const customerId = ownKindOf(warning.kind)?.concerns?.(warning.facts).customer_id
    const all = operatorsOf(tx)
    if (!all.some((to) => isFor(warning, to))) return []
    const openings = new Map((await readOperatorOpenings(tx.sql, warning)).map((one) => [one.address, one]))
    const isLastResort = isOnlyWay(all, ({ address }) => openings.get(address), nowMs)
    const operators = operatorRecipients(tx, customerId, isLastResort).filter((to) => isFor(warning, to))
    // That a fault has begun to cost a quorum is news to a person.
    const isWorse = ({ address, channel }: Destination) =>
      factsOfFault(warning).monitors !== undefined && !isSystem(channel) && !openings.get(address)?.has_code
    return operators.filter((to) => isOpeningDue(openings.get(to.address), nowMs) || isWorse(to))
  },
})

/** Those who got the opening, if they still exist or are programs. The end goes to them. */
export async function warnedOf(tx: Transaction, warning: Warning): Promise<Recipient[]> {
  const [contacts, openings, former] = await Promise.all([
    readWarned(tx.sql, warning),
    readOperatorOpenings(tx.sql, warning),
    listFormerlyWarned(tx.sql, warning.id),
  ])
  const operators = openings.flatMap(({ address, customer_id }) =>
    operatorsOf(tx).flatMap((one) => (one.address === address ? { ...one, owner_id: customer_id } : [])),
  )
  return [...former, ...contacts, ...operators]
}
