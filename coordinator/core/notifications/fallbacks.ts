/** Chooses the contact methods through which to report that another method does not work. */
import { type Cause, whoseFailure } from './blame.ts'
import { accountChannels } from './capacity.ts'
import { type ChannelKind, isPaid, isSystem } from './channels.ts'

type Method = { channel: ChannelKind; contact_name: string; is_same_contact: boolean }

/** Lower is better: free channels that a person reads come first, and calls last. */
const rankOf = ({ channel }: Method): number =>
  channel === 'voice' ? 3 : isSystem(channel) ? 2 : isPaid(channel) ? 1 : 0

/** The best other method of each affected contact or, if there is none, the best method of any contact. */
export function chooseFallbacks<M extends Method>(methods: readonly M[]): M[] {
  const ranked = methods.toSorted((a, b) => rankOf(a) - rankOf(b))
  const own = Map.groupBy(
    ranked.filter(({ is_same_contact }) => is_same_contact),
    ({ contact_name }) => contact_name,
  )
  return own.size === 0 ? ranked.slice(0, 1) : [...own.values()].flatMap((theirs) => theirs.slice(0, 1))
}

/** A failure without a known cause may be the account's, which only the operator can fix. */
export const mayBeAccountProblem = (channel: ChannelKind, cause: Cause | null): boolean =>
  accountChannels.includes(channel) && whoseFailure(cause) === 'unclear'
