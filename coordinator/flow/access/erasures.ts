/** The database erases in batches. Shared messages are worded here, so their parts are removed here too. */
import { withoutParty } from '../../core/access/mentions.ts'
import { storedTextOf } from '../../core/notifications/stored-text.ts'
import {
  announceErased,
  claimErasures,
  eraseNextBatch,
  erasures,
  lockMessages,
  rewriteMessage,
} from '../../store/access/erasures.ts'
import { forgetFormerDestinations } from '../../store/notifications/former-destinations.ts'
import type { Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'

export const erasureQueue = (): Queue<{ id: string }> => ({
  rows: erasures,
  title: 'Erasure',
  claim: claimErasures,
  keyOf: ({ id }) => id,
  handle: oneByOne(eraseSome),
})

async function eraseSome({ sql }: Transaction, { id }: { id: string }): Promise<void> {
  const { ids, message_ids, is_done } = await eraseNextBatch(sql, id)
  for (const message of await lockMessages(sql, message_ids)) {
    const facts = withoutParty(message.facts, ids ?? [])
    // An SMS shortens names in many ways, so its text cannot be searched for them.
    await rewriteMessage(sql, message.id, facts, storedTextOf(facts, message.channel))
  }
  if (!is_done) return
  // Without its address in the log, an erased destination is owed nothing.
  await forgetFormerDestinations(sql)
  await announceErased(sql, id)
}
