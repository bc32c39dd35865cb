/**
 * Reads a mailbox over IMAP. One connection stays open, on which the server announces new mail if it can.
 * Other people's messages are not moved and keep their flags.
 */

import type { Certificate } from '../../../common/dialogue/certificate.ts'
import { DialogueFailure, responseIn } from '../../../common/dialogue/failure.ts'
import {
  type FilterFolder,
  filterFolders,
  isTagOf,
  keepsFolderList,
  relistMs,
  saysNoSuchFolder,
} from '../../../common/imap/filing.ts'
import { decodeFolder, listedFolders } from '../../../common/imap/folders.ts'
import { type OpenFolder, openFolder, openNamed } from '../../../common/imap/open-folder.ts'
import type { ImapData } from '../../../common/imap/reply.ts'
import { ImapSession } from '../../../common/imap/session.ts'
import { type Instant, instantNow, sleep } from '../../../common/runtime.ts'
import type { Tried } from '../../../common/smtp/try-hosts.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { atService } from '../check.ts'
import { FolderScan } from './imap-scan.ts'
import type { Reader, ReaderOptions } from './reader.ts'

/** A poll stops reading after this part of its time, so that a flood does not look like a hanging server. */
const readingShare = 0.7
/** With more, the search counts as unfinished. */
const foldersMax = 20
/** How long to wait for the server's response after ending IDLE. */
const doneMsMax = 5000

export class ImapReader implements Reader {
  readonly #mailbox: TargetOf<'imap'>
  readonly #options: ReaderOptions
  #open: Tried<{ session: ImapSession }> | undefined
  /** The folder as last opened in this session. */
  #folder: OpenFolder | undefined
  readonly #startedWallMs: number
  readonly #main: FolderScan
  #filed: (FilterFolder & { scan: FolderScan })[] = []
  #hasOpenedAll = false
  /** The server has failed in the main folder at the last poll. That is its outage, and no doubt of ours. */
  #isBroken = false
  #relistedMs = Number.NEGATIVE_INFINITY
  #messages = 0
  #newMail = new AbortController()
  #announced: Instant | undefined

  constructor(mailbox: TargetOf<'imap'>, options: ReaderOptions) {
    this.#mailbox = mailbox
    this.#options = options
    this.#startedWallMs = options.runtime.wallMs()
    this.#main = new FolderScan(options, this.#startedWallMs, options.before?.folder)
  }

  async look(deadlineMs: number, { everywhere = false, isLast = false } = {}): Promise<Instant | undefined> {
    const { runtime } = this.#options
    const endMs = runtime.monotonicMs() + deadlineMs
    if (everywhere) this.#closeForNewList(isLast)
    const kept = this.#open?.session.talk.channel.isOpen ? this.#open : undefined
    this.#open = kept ?? (await this.#connect(deadlineMs))
    const { session, attempts } = this.#open
    try {
      await session.talk.step(endMs - runtime.monotonicMs(), async () => {
        const readUntilMs = endMs - deadlineMs * (1 - readingShare)
        await this.#collect(session, readUntilMs)
        this.#isBroken = false
        if (!everywhere || this.#foundAt) return
        await this.#collectFiled(session, readUntilMs)
      })
    } catch (error) {
      // The message arrived, even if deleting it failed.
      if (this.#foundAt !== undefined) return this.#foundAt
      if (!(error instanceof DialogueFailure)) throw error
      // A server may close a session at any time, or when its token expires.
      if (kept !== undefined && error.category !== 'deadline')
        return await this.look(endMs - runtime.monotonicMs(), { everywhere })
      if (error.category !== 'deadline') this.#isBroken = !this.#main.isFlooded
      throw error.withAttempts(attempts, error.reached)
    }
    return this.#foundAt
  }

  async rest(ms: number): Promise<void> {
    const { runtime, signal } = this.#options
    const pause = sleep(runtime, ms, AbortSignal.any([signal, this.#newMail.signal])).catch(() => {})
    const session = this.#open?.session
    if (session?.supports('IDLE') && !this.#newMail.signal.aborted) {
      // If IDLE fails, the next poll still finds the message.
      const idling = session.idle(pause).catch(() => {})
      await pause
      await session.talk.within(doneMsMax, () => idling)
    }
    await pause
  }

  hasSearched(): boolean {
    if (this.#isBroken) return true
    return this.#hasOpenedAll && !this.#main.isBehind && !this.#filed.some(({ scan }) => scan.isBehind)
  }

  spamFolder(): string | undefined {
    const found = this.#filed.find(({ scan, isSpam }) => isSpam && scan.foundAt)
    return found && decodeFolder(found.name)
  }

  certificate(): Certificate | undefined {
    return this.#open?.session.talk.channel.tls?.certificate
  }

  get #foundAt(): Instant | undefined {
    return this.#main.foundAt ?? this.#filed.find(({ scan }) => scan.foundAt)?.scan.foundAt
  }

  close(): void {
    this.#open?.session.talk.channel.quit()
    this.#open = undefined
  }

  #closeForNewList(isLast: boolean): void {
    const session = this.#open?.session
    const nowMs = this.#options.runtime.monotonicMs()
    const isDue = isLast || nowMs >= this.#relistedMs + relistMs
    if (!session || !isDue || !keepsFolderList((name) => session.offers(name))) return
    this.#relistedMs = nowMs
    this.close()
  }

  #connect(deadlineMs: number): Promise<Tried<{ session: ImapSession }>> {
    const { login } = this.#options
    const { tls, verify_tls = true } = this.#mailbox
    this.#folder = undefined
    this.#newMail = new AbortController()
    return atService(this.#mailbox, { ...this.#options, deadlineMs }, async (talkOptions) => {
      const session = new ImapSession(talkOptions, login)
      const { talk } = session
      await talk.step(talkOptions.deadlineMs, async () => {
        await talk.opening(() => session.open(tls, verify_tls))
        await talk.during('auth', () => session.logIn(login))
        await talk.during('capability', () => session.learnCapabilities())
      })
      return { session }
    })
  }

  async #collect(session: ImapSession, endMs: number): Promise<void> {
    const announced = this.#announced
    const folder = await session.talk.during('select', () => this.#select(session))
    const at = announced ?? instantNow(this.#options.runtime)
    const hasDeleted = await session.talk.during('fetch', () =>
      this.#main.read({ session, folder, at, endMs }),
    )
    // The trash folder may be selected after a deletion, where no new mail is announced.
    if (hasDeleted || this.#main.isBehind) this.#newMail.abort()
  }

  /** Never rejects: trouble with these folders leaves the search unfinished, and is no outage. */
  async #collectFiled(session: ImapSession, endMs: number): Promise<void> {
    const { runtime } = this.#options
    try {
      let hasOpenedAll = await this.#findFiled(session)
      for (const { name, scan } of this.#filed) {
        session.onData = undefined
        try {
          const folder = await openNamed(session, 'SELECT', name).catch((error) => {
            if (!saysNoSuchFolder(responseIn(error))) throw error
          })
          if (folder) await scan.read({ session, folder, at: instantNow(runtime), endMs })
        } catch (error) {
          if (!session.talk.channel.isOpen) throw error
          hasOpenedAll = false
        }
        if (scan.foundAt) return
      }
      this.#hasOpenedAll = hasOpenedAll
      // New mail is announced only for the open folder.
      if (this.#filed.length > 0) await this.#collect(session, endMs)
    } catch {
      // If our own deadline cut this search short, the one before it stands.
      if (runtime.monotonicMs() < endMs) this.#hasOpenedAll = false
      this.close()
    }
  }

  /** Filters create a folder for its first message. Returns false if there are too many. */
  async #findFiled(session: ImapSession): Promise<boolean> {
    const listed = listedFolders(await session.command('LIST "" "*"'))
    const folders = filterFolders(listed, isTagOf(this.#options.recipient)).filter(
      ({ name }) => name !== this.#folder?.name,
    )
    const known = new Map(this.#filed.map(({ name, scan }) => [name, scan]))
    this.#filed = folders.slice(0, foldersMax).map((folder) => ({
      ...folder,
      scan: known.get(folder.name) ?? new FolderScan(this.#options, this.#startedWallMs),
    }))
    return folders.length <= foldersMax
  }

  /** Reselects the folder for every poll, because some servers show new messages only then. */
  async #select(session: ImapSession): Promise<OpenFolder> {
    session.onData = undefined
    this.#newMail = new AbortController()
    this.#announced = undefined
    this.#folder = await (this.#folder === undefined
      ? openFolder(session, 'SELECT', this.#mailbox.folder ?? 'INBOX')
      : openNamed(session, 'SELECT', this.#folder.name))
    this.#messages = this.#folder.messages
    session.onData = (line) => this.#note(line)
    return this.#folder
  }

  #note({ text }: ImapData): void {
    const [, number, what] = /^\* (\d+) (EXISTS|EXPUNGE)/i.exec(text) ?? []
    if (what === undefined) return
    const count = what.toUpperCase() === 'EXISTS' ? Number(number) : this.#messages - 1
    if (count > this.#messages) {
      this.#announced ??= instantNow(this.#options.runtime)
      this.#newMail.abort()
    }
    this.#messages = count
  }
}
