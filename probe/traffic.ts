/** When mail last really moved. For the coordinator, that outweighs any hint at a broken inbox or port. */
import { minuteMs } from '../common/durations.ts'
import type { Runtime } from '../common/runtime.ts'
import type { Health } from '../common/wire/results.ts'
import type { OnMail } from './inbox/inbox.ts'
import type { Store } from './store.ts'

export class Traffic {
  readonly #database: Store['database']
  readonly #runtime: Pick<Runtime, 'wallMs'>
  #mailMs: number
  #savedMs = 0

  constructor({ database }: Store, runtime: Pick<Runtime, 'wallMs'>) {
    database.exec('CREATE TABLE IF NOT EXISTS last_mail (one INTEGER PRIMARY KEY, at_ms INTEGER NOT NULL)')
    // After an upgrade, the journal's last pass stands in until the next message.
    database.exec(`
      INSERT INTO last_mail SELECT 1, (SELECT coalesce(max(ended_at), 0) FROM tests WHERE returned = 1)
      WHERE NOT EXISTS (SELECT 1 FROM last_mail)`)
    this.#database = database
    this.#runtime = runtime
    this.#mailMs = Number(database.prepare('SELECT at_ms FROM last_mail').get()?.at_ms ?? 0)
  }

  /** Only our own messages count, because spam finds a listener without DNS. */
  watching(onMail: OnMail): OnMail {
    return async (mail) => {
      const outcome = await onMail(mail)
      if (outcome === 'recorded') this.#noteMail()
      return outcome
    }
  }

  report(port25AnsweredMs: number): NonNullable<Health['traffic']> {
    const agoS = (atMs: number) =>
      atMs === 0 ? null : Math.max(0, Math.floor((this.#runtime.wallMs() - atMs) / 1000))
    return { mail_ago_s: agoS(this.#mailMs), port_25_ago_s: agoS(port25AnsweredMs) }
  }

  lastMailAgoMs(): number {
    return this.#runtime.wallMs() - this.#mailMs
  }

  #noteMail(): void {
    this.#mailMs = this.#runtime.wallMs()
    if (Math.abs(this.#mailMs - this.#savedMs) < minuteMs) return
    this.#savedMs = this.#mailMs
    try {
      this.#database.prepare('INSERT OR REPLACE INTO last_mail VALUES (1, ?)').run(this.#mailMs)
    } catch {
      // The message is recorded, so a full disk must not make its sender try again.
    }
  }
}
