/**
 * Reads a mailbox over POP3. A session shows only the messages that existed when it began, so each poll opens
 * a new one. Messages are read with TOP, which unlike RETR does not mark them as read.
 */
import type { Certificate } from '../../../common/dialogue/certificate.ts'
import { DialogueError } from '../../../common/dialogue/failure.ts'
import { hourMs } from '../../../common/durations.ts'
import { type Instant, instantNow, sleep } from '../../../common/runtime.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { atService } from '../check.ts'
import { Pop3Session } from '../pop3/session.ts'
import { arrivedSince, mayBeOurs } from './own-mail.ts'
import type { Reader, ReaderOptions } from './reader.ts'

/** How many messages from before the test have their headers read, to find leftovers of earlier tests. */
const olderMax = 50
/** About as much of a message as a round trip reads (`messageBytesMax`), at 50 characters per line. */
const linesMax = 5000
/** Allows for a server whose clock or time zone is off. */
const recentMs = 2 * hourMs

type Listed = { number: string; id: string }

export class Pop3Reader implements Reader {
  readonly #mailbox: TargetOf<'pop3'>
  readonly #options: ReaderOptions
  /** Keyed by unique id. `headers`: the headers do not look like ours, and the body is still unread. */
  readonly #read = new Map<string, 'headers' | 'all'>()
  #foundAt: Instant | undefined
  #certificate: Certificate | undefined

  constructor(mailbox: TargetOf<'pop3'>, options: ReaderOptions) {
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
          this.#certificate = talk.channel.tls?.certificate
          await talk.during('auth', () => session.logIn(login))
          const at = instantNow(runtime)
          await talk.during('fetch', () => this.#readNew(session, at))
          // Deletions take effect only after a successful QUIT (RFC 1939 §6).
          await talk.during('quit', () => session.ask('QUIT'))
          return talk.report
        })
      })
    } catch (error) {
      // Ignore errors once the message is found. It may be deleted already, so the next poll would miss it.
      if (this.#foundAt === undefined) throw error
    }
    return this.#foundAt
  }

  certificate(): Certificate | undefined {
    return this.#certificate
  }

  async rest(ms: number): Promise<void> {
    await sleep(this.#options.runtime, ms, this.#options.signal).catch(() => {})
  }

  close(): void {
    // Each poll closes its own connection.
  }

  /** Reads likely matches first, so other people's messages are read only while ours is missing. */
  async #readNew(session: Pop3Session, at: Instant): Promise<void> {
    const known = this.#options.before?.ids
    const listed = await session.messageIds()
    const arrived = listed.filter(({ id }) => known?.has(id) === false)
    const older = listed.filter(({ id }) => known?.has(id) !== false).slice(-olderMax)
    let firstError: unknown
    const skip = (error: unknown) => {
      // Another test may have deleted its message since the session began. Ours may still follow.
      if (!(error instanceof DialogueError) || error.reply === undefined) throw error
      firstError ??= error
    }
    for (const mails of [arrived, older]) {
      const isNeeded = () => mails === older || this.#foundAt === undefined
      for (const mail of mails)
        if (!this.#read.has(mail.id) && isNeeded()) await this.#readHeaders(session, mail, at).catch(skip)
      for (const mail of mails)
        if (this.#read.get(mail.id) === 'headers' && this.#foundAt === undefined)
          await this.#readBody(session, mail, at).catch(skip)
    }
    if (firstError !== undefined) throw firstError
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
