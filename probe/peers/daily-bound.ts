/** Limits the peer messages that use an account at a mail provider. The count survives a crash loop. */
import { dayMs } from '../../common/durations.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Store } from '../store.ts'
import type { Need } from './ask-peers.ts'

/** A message may go while the day's count is below this, so most are kept for new failures. */
const countsMax: Record<Need, number> = { precaution: 0, routine: 30, failure: 100 }

/** Returns a function that counts a message, or returns false if it must not be sent. */
export function dailyBound({ database }: Store, runtime: Pick<Runtime, 'wallMs'>): (need: Need) => boolean {
  database.exec(
    'CREATE TABLE IF NOT EXISTS peer_messages (id INTEGER PRIMARY KEY, day INTEGER, sent INTEGER)',
  )
  const select = database.prepare('SELECT sent FROM peer_messages WHERE day = ?')
  const replace = database.prepare('INSERT OR REPLACE INTO peer_messages (id, day, sent) VALUES (1, ?, ?)')
  return (need) => {
    const day = Math.floor(runtime.wallMs() / dayMs)
    try {
      const sent = Number(select.get(day)?.sent ?? 0)
      if (sent >= countsMax[need]) return false
      replace.run(day, sent + 1)
      return true
    } catch {
      // With a full disk, the bound could not be kept.
      return false
    }
  }
}
