/** Through which of a customer's methods to say that one of them was disabled. */
import { type ChannelKind, isPaid, isSystem } from './channels.ts'

type Method = { channel: ChannelKind; contact_name: string; is_same_contact: boolean }

/** A message that a person reads and that costs nothing is best. A call is the last resort. */
const rankOf = ({ channel }: Method): number =>
  channel === 'voice' ? 3 : isSystem(channel) ? 2 : isPaid(channel) ? 1 : 0

/** The best other method of each contact that had the destination, or else the best one of anybody. */
export function chooseFallbacks<M extends Method>(methods: readonly M[]): M[] {
  const ranked = methods.toSorted((a, b) => rankOf(a) - rankOf(b))
  const own = Map.groupBy(
    ranked.filter(({ is_same_contact }) => is_same_contact),
    ({ contact_name }) => contact_name,
  )
  return own.size === 0 ? ranked.slice(0, 1) : [...own.values()].flatMap((theirs) => theirs.slice(0, 1))
}
