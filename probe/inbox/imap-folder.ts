/**
 * One folder of the return mailbox. Passes new messages to `onMail`, and purges ours once they are recorded.
 * Other messages are never changed or marked as seen.
 */
import type { FetchMessageObject, ImapFlow, MailboxObject } from 'imapflow'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { deleteMessages } from '../../common/imapflow/delete.ts'
import type { Logger } from '../../common/log.ts'
import { type Instant, instantNow, type Runtime } from '../../common/runtime.ts'
import { batchMax, ImapCursor } from './imap-cursor.ts'
import { fetchUids, listAfter, listSince, searchBySubject } from './imap-listing.ts'
import { type OnSharedMail, rawBytesMax } from './inbox.ts'

/** Late messages are tracked for a day, and some servers state a wrong time zone. */
const lookBackMs = 48 * 3_600_000
/** Fetching one at a time from a distant server would yield at most five messages a second. */
const mailsAtOnce = 20
/** Further messages are listed once the backlog has shrunk. */
const backlogMax = 100_000
/** The usual timeout of a test. */
const doubtMs = 10 * 60_000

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
  #hasUnlisted = false
  #givenUpMs = Number.NEGATIVE_INFINITY

  constructor(options: ImapFolderOptions) {
    this.name = options.name
    this.#options = options
  }

  /**
   * Runs one round in the open folder: search, fetch, process, purge. `announced` is when the server
   * announced the mail, if it did. `isExact`: do not rely on SEARCH. Returns false if there is more to do.
   */
  async collect(
    client: ImapFlow,
    { announced, isExact }: { announced?: Instant | undefined; isExact: boolean },
  ): Promise<boolean> {
    const { counters, logger } = this.#options
    if (client.mailbox === false) throw new MailscoutError('INTERNAL', 'The mailbox is not open.')
    if (this.#cursor.opened(client.mailbox.uidValidity)) {
      counters.uidvalidity_changes += 1
      logger.warn({ mailbox: this.name }, 'the mailbox was recreated (UIDVALIDITY changed); reading it again')
    }
    await this.#list(client, client.mailbox, announced, isExact)
    if (this.#isSweepDue) await this.#startSweep(client)
    const picked = this.#cursor.pick()
    const retried = picked.filter((uid) => this.#cursor.hasFailed(uid))
    const fresh = picked.filter((uid) => !this.#cursor.hasFailed(uid))
    for (let first = 0; first < fresh.length; first += mailsAtOnce)
      await this.#read(client, fresh.slice(first, first + mailsAtOnce))
    for (const uid of retried) await this.#read(client, [uid])
    const hasLeftFolder = await this.#purge(client)
    return !hasLeftFolder && !this.#cursor.isSweeping && !this.isBehind
  }

  /** Whether the last round has left new messages unread. */
  get isBehind(): boolean {
    return this.#hasUnlisted || this.#cursor.backlog > 0
  }

  /** Whether a message that could not be fetched or recorded is waiting for a retry. */
  get hasFailures(): boolean {
    return this.#cursor.hasFailures
  }

  /** Whether a message that was given up, or is still being tried, may be that of a running test. */
  get mayHideTest(): boolean {
    return this.hasFailures || this.#options.runtime.monotonicMs() < this.#givenUpMs + doubtMs
  }

  get hasOthersTests(): boolean {
    return this.#cursor.left.size > 0
  }

  /** The next rounds also read the test messages that are still there, such as those of retired probes. */
  requestSweep(): void {
    this.#isSweepDue = true
  }

  async #startSweep(client: ImapFlow): Promise<void> {
    this.#isSweepDue = false
    const { left } = this.#cursor
    const found = await searchBySubject(client)
    const lowest = left.values().reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
    // Some servers reject a range whose messages are all gone.
    const present = left.size === 0 ? [] : await fetchUids(client, `${lowest}:*`).catch(() => [])
    this.#cursor.sweep([...found, ...present.filter((uid) => left.has(uid))])
  }

  async #list(
    client: ImapFlow,
    folder: MailboxObject,
    announced: Instant | undefined,
    isExact: boolean,
  ): Promise<void> {
    const { runtime } = this.#options
    const cursor = this.#cursor
    const { lastUid } = cursor
    this.#hasUnlisted = true
    if (cursor.backlog >= backlogMax) return
    const {
      uids,
      through,
      hasMore = false,
    } = await (lastUid === 0
      ? listSince(client, folder, runtime.wallMs() - lookBackMs)
      : listAfter(client, folder, lastUid, isExact))
    cursor.listed(uids, announced ?? instantNow(runtime), through)
    this.#hasUnlisted = hasMore
    if (cursor.backlog > batchMax && cursor.lastUid > lastUid)
      cursor.prefer(await searchBySubject(client, `${lastUid + 1}:${cursor.lastUid}`))
  }

  /** A message that the server refuses to give must not hide the others. */
  async #read(client: ImapFlow, uids: readonly number[]): Promise<void> {
    const query = { uid: true, source: { maxLength: rawBytesMax }, internalDate: true }
    try {
      const mails = await client.fetchAll(uids.join(','), query, { uid: true })
      const byUid = new Map(mails.filter(({ source }) => source).map((mail) => [mail.uid, mail]))
      for (const uid of uids) await this.#take(uid, byUid.get(uid))
    } catch (error) {
      if (!client.usable) {
        // Dovecot ends the session at a message that it cannot read. The next one tries these singly.
        for (const uid of uids) this.#failed(uid, error)
        throw error
      }
      for (const uid of uids) {
        if (uids.length > 1) await this.#read(client, [uid])
        else this.#failed(uid, error)
      }
    }
  }

  /** `mail` is undefined if the message no longer exists. */
  async #take(uid: number, mail: FetchMessageObject | undefined): Promise<void> {
    const { onMail, counters, runtime, isJunk } = this.#options
    const instant = this.#cursor.listedAt(uid) ?? instantNow(runtime)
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
      if (outcome === 'later') return this.#cursor.leave(uid)
      counters[outcome] += 1
      if (outcome === 'recorded') this.#cursor.recorded(uid)
      else this.#cursor.notOurs(uid)
    } catch (error) {
      this.#failed(uid, error)
    }
  }

  #failed(uid: number, error: unknown): void {
    const { counters, logger, runtime } = this.#options
    counters.failed += 1
    const givenUp = this.#cursor.failed(uid)
    if (givenUp) counters.given_up += 1
    if (givenUp) this.#givenUpMs = runtime.monotonicMs()
    logger.error({ uid, given_up: givenUp, error: errorMessage(error) }, 'a reply could not be recorded')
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
