/** The folder for junk of the return mailbox, where a mail that came back may have been filed. */
import type { ImapFlow } from 'imapflow'
import type { Logger } from '../../common/log.ts'
import { imapMessage } from './imap-client.ts'
import type { ImapFolder } from './imap-folder.ts'

export type JunkFolderOptions = {
  /** The folder that is read otherwise. */
  mailbox: string
  /** Its name; by default the folder that the server marks as such. False leaves junk alone. */
  junk?: string | false
  folderAt: (name: string) => ImapFolder
  logger: Logger
}

export class JunkFolder {
  readonly #options: JunkFolderOptions
  #folder: ImapFolder | undefined
  /** Its name, UIDVALIDITY and UIDNEXT, as they were when all its mail had been read. */
  #read: string | undefined

  constructor(options: JunkFolderOptions) {
    this.#options = options
  }

  /** Undefined where there is none to read. */
  get name(): string | undefined {
    return this.#folder?.name
  }

  /** Some servers make the folder only with its first mail, so call it from time to time. */
  async find(client: ImapFlow): Promise<void> {
    const { junk, mailbox, folderAt } = this.#options
    if (junk === false) return
    const name = junk ?? (await client.list()).find(({ specialUse }) => specialUse === '\\Junk')?.path
    if (name === undefined || name === mailbox) this.#folder = undefined
    else if (name !== this.#folder?.name) this.#folder = folderAt(name)
  }

  /**
   * Reads the folder if something new is in it. Then the other folder must be read again, because it
   * announced nothing meanwhile: true.
   */
  async visit(client: ImapFlow): Promise<boolean> {
    const folder = this.#folder
    if (folder === undefined) return false
    try {
      const status = await client.status(folder.name, { uidNext: true, uidValidity: true })
      // Where the server refuses to say, opening the folder shows why.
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
