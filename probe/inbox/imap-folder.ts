/**
 * One folder of the return mailbox. Passes new messages to `onMail`, and purges ours once they are recorded.
 * Other messages are never changed or marked as seen.
 */
import type { FetchMessageObject, ImapFlow } from 'imapflow'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { type Instant, instantNow, type Runtime } from '../../common/runtime.ts'
import { ImapCursor } from './imap-cursor.ts'
import { deleteMessages } from '../../common/imapflow/delete.ts'
import { type OnSharedMail, rawBytesMax } from './inbox.ts'

/** Late messages are tracked for a day, and SINCE compares only whole days in the server's time zone. */
const lookBackMs = 48 * 3_600_000
/** Fetching one at a time from a distant server would yield at most five messages a second. */
const mailsAtOnce = 20

export const folderCounters = {
  received: 0,
  recorded: 0,
  not_ours: 0,
  failed: 0,
  given_up: 0,
  purged: 0,
  uidvalidity_changes: 0,
}

export type ImapFolderOptions = {
  name: string
  /** Replies found here did arrive, but were filed as spam. */
  isJunk: boolean
  onMail: OnSharedMail
  runtime: Runtime
  logger: Logger
  counters: typeof folderCounters
}

export class ImapFolder {
  readonly name: string
  readonly #options: ImapFolderOptions
  readonly #cursor = new ImapCursor()
  #isSweepDue = false

  constructor(options: ImapFolderOptions) {
    this.name = options.name
    this.#options = options
  }

  /**
   * Runs one round in the open folder: search, fetch, process, purge. `announced` is when the server
   * announced the mail, if it did. Returns false if there is more to do.
   */
  async collect(client: ImapFlow, announced?: Instant): Promise<boolean> {
    const { counters, logger, runtime } = this.#options
    if (client.mailbox === false) throw new MailscoutError('INTERNAL', 'The mailbox is not open.')
    if (this.#cursor.opened(client.mailbox.uidValidity)) {
      counters.uidvalidity_changes += 1
      logger.warn({ mailbox: this.name }, 'the mailbox was recreated (UIDVALIDITY changed); reading it again')
    }
    const found = await this.#search(client)
    const instant = announced ?? instantNow(runtime)
    if (this.#isSweepDue) await this.#startSweep(client)
    const picked = this.#cursor.pick(found)
    for (let first = 0; first < picked.length; first += mailsAtOnce) {
      const uids = picked.slice(first, first + mailsAtOnce)
      const mails = await this.#fetch(client, uids)
      // Process in UID order, so that after an interruption everything up to the cursor has been read.
      for (const uid of uids) await this.#take(uid, mails.get(uid), instant)
    }
    const hasLeftFolder = await this.#purge(client)
    return !hasLeftFolder && !this.#cursor.isSweeping && found.every((uid) => uid <= this.#cursor.lastUid)
  }

  /** The next rounds also read the test messages that are still there, such as those of retired probes. */
  requestSweep(): void {
    this.#isSweepDue = true
  }

  async #startSweep(client: ImapFlow): Promise<void> {
    this.#isSweepDue = false
    const found = await client.search({ subject: 'Mailscout', deleted: false }, { uid: true })
    if (Array.isArray(found)) this.#cursor.sweep(found)
  }

  /** Whether a message that could not be recorded is waiting for a retry. */
  hasFailures(): boolean {
    return this.#cursor.pick([]).length > 0
  }

  async #search(client: ImapFlow): Promise<number[]> {
    const { lastUid } = this.#cursor
    const since = new Date(this.#options.runtime.wallMs() - lookBackMs)
    const query = lastUid === 0 ? { since } : { uid: `${lastUid + 1}:*` }
    const found = await client.search(query, { uid: true })
    if (!Array.isArray(found)) throw new Error('the server refused to search the mailbox')
    return found
  }

  async #fetch(client: ImapFlow, uids: number[]): Promise<ReadonlyMap<number, FetchMessageObject>> {
    const query = { uid: true, source: { maxLength: rawBytesMax }, internalDate: true }
    const mails = await client.fetchAll(uids.join(','), query, { uid: true })
    return new Map(mails.map((mail) => [mail.uid, mail]))
  }

  /** `mail` is undefined if the message no longer exists. */
  async #take(uid: number, mail: FetchMessageObject | undefined, instant: Instant): Promise<void> {
    const { onMail, counters, logger, isJunk } = this.#options
    // If another client has just deleted it, Dovecot gives NIL.
    if (!mail?.source) return this.#cursor.passed(uid)
    counters.received += 1
    const internalDateMs = new Date(mail.internalDate ?? Number.NaN).getTime()
    try {
      const outcome = await onMail({
        raw: mail.source,
        receivedAtWallMs: instant.wallMs,
        receivedAtMonotonicMs: instant.monotonicMs,
        via: 'imap',
        ...(isJunk ? { filedAsJunk: true } : {}),
        ...(Number.isFinite(internalDateMs) ? { internalDateMs } : {}),
      })
      if (outcome === 'later') return this.#cursor.passed(uid)
      counters[outcome] += 1
      if (outcome === 'recorded') this.#cursor.recorded(uid)
      else this.#cursor.notOurs(uid)
    } catch (error) {
      counters.failed += 1
      const givenUp = this.#cursor.failed(uid)
      if (givenUp) counters.given_up += 1
      logger.error({ uid, given_up: givenUp, error: errorMessage(error) }, 'a reply could not be recorded')
    }
  }

  /** Deletes our recorded messages. True if it had to leave the folder, and so may have missed new mail. */
  async #purge(client: ImapFlow): Promise<boolean> {
    const uids = this.#cursor.purgeable()
    if (uids.length === 0) return false
    const how = await deleteMessages(client, uids)
    if (how === 'refused') {
      this.#options.logger.warn({ count: uids.length }, 'the server refused to delete our messages')
      return false
    }
    this.#cursor.purged(uids)
    this.#options.counters.purged += uids.length
    return how === 'through_trash'
  }
}
