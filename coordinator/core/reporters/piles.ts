/** Tells mail that piles up from the undeliverable messages that every queue has. */
import type { Deferral } from '../../../common/wire/server-report.ts'

/** Deferred mail that has one cause. `domains` has the largest first, and `response` is that one's. */
export type Pile = Pick<Deferral, 'messages' | 'recipients' | 'oldest_s' | 'response'> & { domains: string[] }

const messagesMin = 20
/** Fewer are a few dead mailboxes, or one script that writes to a wrong address. */
const recipientsMin = 5
/** Greylisting has ended by then. */
const ageSMin = 30 * 60
/** Mistyped domains and bounces to forged senders add up over the days that a queue keeps them. */
const tricklePerHour = 2
/** Old leftovers for unrelated domains share responses such as "Connection timed out". */
const sharedAgeSMax = 6 * 3600

/** RFC 3463: no such mailbox, mailbox disabled, mailbox full. An IP address may contain the same digits. */
const isAboutMailbox = ({ response }: Deferral): boolean =>
  /(?<![\d.])4\.(1\.1|2\.[12])(?!\.?\d)|mailbox (is )?full|over ?quota/i.test(response)

/** Postfix adds this once it has stopped trying a dead destination for each message. */
export const causeOf = ({ response }: Pick<Deferral, 'response'>): string =>
  response.replace(/^delivery temporarily suspended: /, '')

function pileOf(deferrals: readonly Deferral[]): Pile {
  const sorted = deferrals.toSorted((a, b) => b.messages - a.messages)
  return {
    domains: [...new Set(sorted.map(({ domain }) => domain))],
    messages: sorted.reduce((sum, { messages }) => sum + messages, 0),
    recipients: sorted.reduce((sum, { recipients }) => sum + recipients, 0),
    oldest_s: Math.max(0, ...sorted.map(({ oldest_s }) => oldest_s)),
    response: sorted[0]?.response ?? '',
  }
}

const isPiling = ({ messages, recipients, oldest_s }: Pile): boolean =>
  recipients >= recipientsMin &&
  oldest_s >= ageSMin &&
  messages >= messagesMin + tricklePerHour * Math.floor(oldest_s / 3600)

/**
 * All mail that piles up, or null if none does. Domains with the same response also count together, as
 * behind a dead smarthost.
 */
export function findPile(deferrals: readonly Deferral[]): Pile | null {
  const suspects = deferrals.filter((one) => !isAboutMailbox(one))
  const recent = suspects.filter(({ oldest_s, response }) => oldest_s <= sharedAgeSMax && response !== '')
  const groups = [...suspects.map((one) => [one]), ...Map.groupBy(recent, causeOf).values()]
  const piling = new Set(groups.filter((group) => isPiling(pileOf(group))).flat())
  return piling.size === 0 ? null : pileOf([...piling])
}

/** What is still deferred for the domains of an earlier pile. */
export const restOf = ({ domains }: Pile, deferrals: readonly Deferral[]): Pile =>
  pileOf(deferrals.filter((one) => domains.includes(one.domain) && !isAboutMailbox(one)))

/** A pile has gone when less than this is left. It is lower than what makes one, so nothing flaps. */
export const restMax = (peak: number): number => Math.max(messagesMin / 2, peak / 10)
