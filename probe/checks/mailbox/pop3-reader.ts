/**
 * Reads a mailbox by POP3. A session shows the mails that were there when it began, so each look is a new
 * one. Messages are read by TOP: unlike RETR it marks nothing as read.
 */
import { DialogueError } from '../../../common/dialogue/failure.ts'
import { hourMs } from '../../../common/durations.ts'
import { type Instant, instantNow, sleep } from '../../../common/runtime.ts'
import type { Mailbox } from '../../../common/wire/assignment.ts'
import { atService } from '../check.ts'
import { Pop3Session } from '../pop3/session.ts'
import { arrivedSince, mayBeOurs } from './own-mail.ts'
import type { Reader, ReaderOptions } from './reader.ts'

/** Of the messages from before the test, the headers of so many are read, to find what a test has left. */
const olderMax = 50
/** The start of a message that the round trip reads too (`messageBytesMax`), in lines of 50 characters. */
const linesMax = 5000
/** Allows for a server whose clock or time zone is off. */
const recentMs = 2 * hourMs

type Listed = { number: string; id: string }

export class Pop3Reader implements Reader {
  readonly #mailbox: Mailbox
  readonly #options: ReaderOptions
  /** By their unique ids. `headers`: they show nothing of ours, but the body is still to be read. */
  readonly #read = new Map<string, 'headers' | 'all'>()
  #foundAt: Instant | undefined

  constructor(mailbox: Mailbox, options: ReaderOptions) {
    this.#mailbox = mailbox
    this.#options = options
  }

  async look(deadlineMs: number): Promise<Instant | undefined> {
    const { runtime, login } = this.#options
    try {
      await atService(this.#mailbox, { ...this.#options, deadlineMs }, async (talkOptions) => {
        const session = new Pop3Session(talkOptions, login)
        const { talk } = session
        return await talk.run(async () => {
          await talk.opening(() => session.open(this.#mailbox))
          await talk.during('auth', () => session.logIn(login))
          const at = instantNow(runtime)
          await talk.during('fetch', () => this.#readNew(session, at))
          // Deletions count only once the server has taken leave (RFC 1939 §6).
          await talk.during('quit', () => session.ask('QUIT'))
          return talk.report
        })
      })
    } catch (error) {
      // The mail was there, whatever came after. It may be deleted, and the next look would not find it.
      if (this.#foundAt === undefined) throw error
    }
    return this.#foundAt
  }

  async rest(ms: number): Promise<void> {
    await sleep(this.#options.runtime, ms, this.#options.signal).catch(() => {})
  }

  close(): void {
    // Each look has closed its own connection.
  }

  /**
   * The likely ones first, so that the bodies of other people's messages are read only while ours is missing.
   */
  async #readNew(session: Pop3Session, at: Instant): Promise<void> {
    const known = this.#options.before?.ids
    const listed = await session.messageIds()
    const arrived = listed.filter(({ id }) => known?.has(id) === false)
    const older = listed.filter(({ id }) => known?.has(id) !== false).slice(-olderMax)
    let fault: unknown
    const skip = (error: unknown) => {
      // Another test has deleted its own mail since the session began. Ours may be the next.
      if (!(error instanceof DialogueError) || error.reply === undefined) throw error
      fault ??= error
    }
    for (const mails of [arrived, older]) {
      const isNeeded = () => mails === older || this.#foundAt === undefined
      for (const mail of mails)
        if (!this.#read.has(mail.id) && isNeeded()) await this.#readHeaders(session, mail, at).catch(skip)
      for (const mail of mails)
        if (this.#read.get(mail.id) === 'headers' && this.#foundAt === undefined)
          await this.#readBody(session, mail, at).catch(skip)
    }
    if (fault !== undefined) throw fault
  }

  async #readHeaders(session: Pop3Session, mail: Listed, at: Instant): Promise<void> {
    const headers = (await session.list(`TOP ${mail.number} 0`)).join('\n')
    if (mayBeOurs(headers)) return await this.#readBody(session, mail, at)
    const known = this.#options.before?.ids
    // Under a LOGIN-DELAY there may have been no login before the message was sent.
    const isNew = known ? !known.has(mail.id) : arrivedSince(headers, at.wallMs - recentMs)
    this.#read.set(mail.id, isNew ? 'headers' : 'all')
  }

  async #readBody(session: Pop3Session, { number, id }: Listed, at: Instant): Promise<void> {
    const claim = this.#options.claim((await session.list(`TOP ${number} ${linesMax}`)).join('\r\n'))
    if (claim === 'wanted') this.#foundAt = at
    if (claim !== 'not_ours') await session.ask(`DELE ${number}`)
    this.#read.set(id, 'all')
  }
}
