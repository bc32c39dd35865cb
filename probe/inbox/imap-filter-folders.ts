/**
 * The folders into which filters put replies. IDLE watches only the main folder, so these are polled. There
 * may be one for each customer, so they are read in short visits, with the main folder in between.
 */
import type { ImapFlow, StatusObject } from 'imapflow'
import { type FilterFolder, filterFolders, type IsTag, saysNoSuchFolder } from '../../common/imap/filing.ts'
import { findFolder } from '../../common/imap/folders.ts'
import { imapMessage } from '../../common/imapflow/client.ts'
import { listFolders } from '../../common/imapflow/folders.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { ImapFolder } from './imap-folder.ts'

export type FilterFoldersOptions = {
  /** The main folder. */
  mailbox: string
  /** A spam folder that has neither the mark nor a usual name. False: read no spam folder. */
  junk?: string | false
  isTag?: IsTag
  folderAt: (folder: FilterFolder) => ImapFolder
  runtime: Pick<Runtime, 'monotonicMs'>
  logger: Logger
}

type Watched = FilterFolder & {
  folder: ImapFolder
  /** False for a `junk` that the server does not list. It may be hidden, or not exist yet. */
  isListed: boolean
  /** Its UIDVALIDITY and UIDNEXT when it was last read completely. */
  read?: string | undefined
  error?: string | undefined
  /** The server has said so when it was last opened. */
  isGone?: boolean
}

const visitMs = 1000
/** Beyond this, one LIST with the status of every folder (RFC 5819) costs less than asking for each. */
const askedSinglyMax = 10
const statusQuery = { messages: true, uidNext: true, uidValidity: true }

/** Undefined if the server does not say, as NetEase's does not. */
const contentOf = (status: Partial<StatusObject>): string | undefined =>
  status.uidNext ? `${status.uidValidity} ${status.uidNext}` : undefined

const hasNews = ({ read, folder }: Watched, status: Partial<StatusObject>): boolean =>
  folder.hasFailures ||
  folder.isBehind ||
  (status.messages !== 0 && (read === undefined || read !== contentOf(status)))

export class FilterFolders {
  readonly #options: FilterFoldersOptions
  #watched = new Map<string, Watched>()
  /** By name, in the order of their turns. */
  readonly #due = new Set<string>()
  /** Those that have not been read to their end since `queueAll`. */
  readonly #unread = new Set<string>()

  constructor(options: FilterFoldersOptions) {
    this.#options = options
  }

  has(name: string): boolean {
    return this.#watched.has(name)
  }

  get hasTags(): boolean {
    return this.#watched.values().some(({ isSpam }) => !isSpam)
  }

  get isDue(): boolean {
    return this.#due.size > 0
  }

  get unread(): ReadonlySet<string> {
    return this.#unread
  }

  /** Why a message in one of them may have been missed. */
  problem(): string | undefined {
    for (const { name, error, isListed, isGone, folder } of this.#watched.values()) {
      if (isGone) continue
      if (error !== undefined && isListed) return `the folder ${name} cannot be opened: ${error}`
      if (folder.mayHideTest) return `a message in ${name} cannot be read`
    }
    return undefined
  }

  /** Call periodically with the main folder open, because filters create a folder for its first message. */
  async find(client: ImapFlow): Promise<void> {
    const { junk, mailbox, folderAt, isTag = () => false } = this.#options
    const listed = await listFolders(client)
    const names = new Set(listed.map(({ name }) => name))
    const named = junk ? [{ name: findFolder(junk, listed, '') ?? junk, isSpam: true }] : []
    const main = client.mailbox === false ? mailbox : client.mailbox.path
    const before = this.#watched
    this.#watched = new Map()
    for (const one of [...named, ...filterFolders(listed, isTag)]) {
      if (one.name === main || (one.isSpam && junk === false)) continue
      const known = before.get(one.name) ?? { ...one, folder: folderAt(one) }
      this.#watched.set(one.name, { ...known, isListed: names.has(one.name) })
    }
    for (const name of before.keys()) if (!this.#watched.has(name)) this.#done(name)
  }

  requestSweep(): void {
    for (const watched of this.#watched.values()) {
      if (!watched.folder.hasOthersTests) continue
      watched.folder.requestSweep()
      watched.read = undefined
    }
  }

  /** The likeliest folder is cheap to check whenever mail arrives. */
  queueFirst(): void {
    const [first] = this.#watched.values()
    if (first?.isSpam && first.error === undefined) this.#due.add(first.name)
  }

  async queueAll(client: ImapFlow): Promise<void> {
    for (const name of this.#watched.keys()) {
      this.#due.add(name)
      this.#unread.add(name)
    }
    if (this.#watched.size <= askedSinglyMax || !client.capabilities.has('LIST-STATUS')) return
    // If one folder makes the server refuse this, each is asked singly.
    for (const { path, status } of await client.list({ statusQuery }).catch(() => [])) {
      const watched = this.#watched.get(path)
      if (watched && watched.error === undefined && !hasNews(watched, status || {})) this.#done(path)
    }
  }

  /**
   * Reads queued folders for a moment. Returns true if it left the main folder, which must then be read
   * again because its new mail was not announced in the meantime.
   */
  async visit(client: ImapFlow): Promise<boolean> {
    const { runtime, mailbox } = this.#options
    const main = client.mailbox
    const endMs = runtime.monotonicMs() + visitMs
    // A folder that is queued again comes up again in this loop.
    for (const name of this.#due) {
      const watched = this.#watched.get(name)
      if (watched) await this.#read(client, watched).catch((error) => this.#failed(client, watched, error))
      if (runtime.monotonicMs() >= endMs) break
    }
    if (client.mailbox === main) return false
    await client.mailboxOpen(mailbox)
    return true
  }

  async #read(client: ImapFlow, watched: Watched): Promise<void> {
    const { name, folder } = watched
    watched.isGone = false
    const noteGone = (error: unknown): never => {
      watched.isGone = saysNoSuchFolder(imapMessage(error))
      throw error
    }
    // If the server rejects STATUS, opening the folder reveals why.
    const status = (!folder.isBehind && (await client.status(name, statusQuery).catch(noteGone))) || {}
    let isComplete = true
    if (hasNews(watched, status)) {
      watched.read = undefined
      const isOpen = client.mailbox !== false && client.mailbox.path === name
      if (!(isOpen && folder.isBehind)) await client.mailboxOpen(name).catch(noteGone)
      isComplete = await folder.collect(client, { isExact: true })
      if (isComplete && !folder.hasFailures) watched.read = contentOf(status)
    }
    watched.error = undefined
    this.#due.delete(name)
    if (!isComplete) this.#due.add(name)
    if (!folder.isBehind) this.#unread.delete(name)
  }

  #failed(client: ImapFlow, watched: Watched, error: unknown): void {
    if (!client.usable) throw error
    const { name, isSpam } = watched
    const about = { mailbox: name, error: imapMessage(error) }
    if (watched.error === undefined)
      this.#options.logger.warn(about, `the ${isSpam ? 'spam folder' : 'folder'} cannot be read`)
    watched.error = about.error
    this.#done(name)
  }

  #done(name: string): void {
    this.#due.delete(name)
    this.#unread.delete(name)
  }
}
