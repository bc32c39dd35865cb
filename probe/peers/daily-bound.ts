/** Limits the peer messages that use an account at a mail provider. The count survives a crash loop. */
import { dayMs } from '../../common/durations.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Store } from '../store.ts'
import type { Need } from './ask-peers.ts'

/** A message may go while the day's count is below this, so most are kept for new failures. */
const countsMax: Record<Need, number> = { precaution: 0, routine: 30, failure: 100 }

export type DailyBound = {
  /** Counts a message, or returns false if it must not be sent. */
  take(need: Need): boolean
  isUsedUp(): boolean
}

export function dailyBound({ database }: Store, runtime: Pick<Runtime, 'wallMs'>): DailyBound {
  database.exec(
    'CREATE TABLE IF NOT EXISTS peer_messages (id INTEGER PRIMARY KEY, day INTEGER, sent INTEGER)',
  )
  const replace = database.prepare('INSERT OR REPLACE INTO peer_messages (id, day, sent) VALUES (1, ?, ?)')
  const row = database.prepare('SELECT day, sent FROM peer_messages').get()
  let count = { day: Number(row?.day), sent: Number(row?.sent) }
  const today = () => Math.floor(runtime.wallMs() / dayMs)
  const sentToday = () => (count.day === today() ? count.sent : 0)
  return {
    take(need) {
      if (sentToday() >= countsMax[need]) return false
      count = { day: today(), sent: sentToday() + 1 }
      try {
        replace.run(count.day, count.sent)
      } catch {
        // A probe with a full disk can still answer its peers, and counts in memory meanwhile.
      }
      return true
    },
    isUsedUp: () => sentToday() >= countsMax.failure,
  }
}
