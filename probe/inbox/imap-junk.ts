/** The return mailbox's spam folder, where replies may have been filed. */
import type { ImapFlow } from 'imapflow'
import { imapMessage } from '../../common/imapflow/client.ts'
import type { Logger } from '../../common/log.ts'
import type { ImapFolder } from './imap-folder.ts'

export type JunkFolderOptions = {
  /** The main folder. */
  mailbox: string
  /** The spam folder's name. Default: the one that the server marks as such. False disables reading it. */
  junk?: string | false
  folderAt: (name: string) => ImapFolder
  logger: Logger
}

export class JunkFolder {
  readonly #options: JunkFolderOptions
  #folder: ImapFolder | undefined
  /** The folder's name, UIDVALIDITY and UIDNEXT when it was last read completely. */
  #read: string | undefined

  constructor(options: JunkFolderOptions) {
    this.#options = options
  }

  /** Undefined if there is no spam folder to read. */
  get name(): string | undefined {
    return this.#folder?.name
  }

  /** Call periodically, because some servers create the folder only for its first message. */
  async find(client: ImapFlow): Promise<void> {
    const { junk, mailbox, folderAt } = this.#options
    if (junk === false) return
    const name = junk ?? (await client.list()).find(({ specialUse }) => specialUse === '\\Junk')?.path
    if (name === undefined || name === mailbox) this.#folder = undefined
    else if (name !== this.#folder?.name) this.#folder = folderAt(name)
  }

  requestSweep(): void {
    this.#folder?.requestSweep()
    this.#read = undefined
  }

  /**
   * Reads the spam folder if it has new mail. Returns true if it left the main folder, which must then be
   * read again because its new mail was not announced in the meantime.
   */
  async visit(client: ImapFlow): Promise<boolean> {
    const folder = this.#folder
    if (folder === undefined) return false
    try {
      const status = await client.status(folder.name, { uidNext: true, uidValidity: true })
      // If the server rejects STATUS, opening the folder reveals why.
      const content = status ? `${folder.name} ${status.uidValidity} ${status.uidNext}` : undefined
      if (content !== undefined && content === this.#read) return false
      await client.mailboxOpen(folder.name)
      const complete = await folder.collect(client)
      if (complete && !folder.hasFailures()) this.#read = content
    } catch (error) {
      if (!client.usable) throw error
      this.#options.logger.warn(
        { mailbox: folder.name, error: imapMessage(error) },
        'the spam folder cannot be read: replies that land there will count as lost',
      )
      this.#folder = undefined
    }
    await client.mailboxOpen(this.#options.mailbox)
    return true
  }
}
