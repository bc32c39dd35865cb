/**
 * Reads a mailbox over IMAP. One connection stays open, on which the server announces new mail if it can.
 * Other people's messages are not moved and keep their flags.
 */

import { DialogueFailure } from '../../../common/dialogue/failure.ts'
import { dayMs } from '../../../common/durations.ts'
import { listedFolders, spamFolderIn } from '../../../common/imap/folders.ts'
import { type OpenFolder, openFolder, openNamed } from '../../../common/imap/open-folder.ts'
import { removeMessages } from '../../../common/imap/remove.ts'
import type { ImapData } from '../../../common/imap/reply.ts'
import { searchDate, uidsIn } from '../../../common/imap/search.ts'
import { ImapSession, isRefused } from '../../../common/imap/session.ts'
import { messageBytesMax, tokenHeaderName } from '../../../common/mail/message.ts'
import { type Instant, instantNow, sleep } from '../../../common/runtime.ts'
import type { Tried } from '../../../common/smtp/try-hosts.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { atService } from '../check.ts'
import { mayBeOurs } from './own-mail.ts'
import type { Reader, ReaderOptions } from './reader.ts'

/** Late messages are tracked for a day, and SINCE compares only whole days in the server's time zone. */
const lookBackMs = 2 * dayMs
/** The maximum number of messages from before the test that are read. */
const olderMax = 20
const headersAtOnce = 100
/** How long to wait for the server's response after ending IDLE. */
const doneMsMax = 5000

export class ImapReader implements Reader {
  readonly #mailbox: TargetOf<'imap'>
  readonly #options: ReaderOptions
  #open: Tried<{ session: ImapSession }> | undefined
  /** The folder as last opened in this session. */
  #folder: OpenFolder | undefined
  #validity: string | undefined
  /** Messages below this UID have been read, or are older than the test. */
  #nextUid: number | undefined
  /** Messages that the server refused to return. They must not block the search, and one may be ours. */
  readonly #refused = new Set<number>()
  #hasTidied = false
  #messages = 0
  #newMail = new AbortController()
  #announced: Instant | undefined
  #foundAt: Instant | undefined

  constructor(mailbox: TargetOf<'imap'>, options: ReaderOptions) {
    this.#mailbox = mailbox
    this.#options = options
    this.#validity = options.before?.folder?.validity
    this.#nextUid = options.before?.folder?.uidNext
  }

  async look(deadlineMs: number): Promise<Instant | undefined> {
    const { runtime } = this.#options
    const endMs = runtime.monotonicMs() + deadlineMs
    const kept = this.#open?.session.talk.channel.isOpen ? this.#open : undefined
    this.#open = kept ?? (await this.#connect(deadlineMs))
    const { session, attempts } = this.#open
    try {
      await session.talk.step(endMs - runtime.monotonicMs(), () => this.#collect(session))
    } catch (error) {
      // The message arrived, even if deleting it failed.
      if (this.#foundAt !== undefined) return this.#foundAt
      if (!(error instanceof DialogueFailure)) throw error
      // A server may close a session at any time, or when its token expires.
      if (kept !== undefined && error.category !== 'deadline')
        return await this.look(endMs - runtime.monotonicMs())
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

  /** Needs an earlier `look`. Undefined if the server has none, or does not say. */
  async findSpamFolder(deadlineMs: number): Promise<string | undefined> {
    const session = this.#open?.session
    const listed = await session?.talk.step(deadlineMs, () => session.optional('LIST "" "*"'))
    return spamFolderIn(listedFolders(listed ?? []))
  }

  close(): void {
    this.#open?.session.talk.channel.quit()
    this.#open = undefined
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

  async #collect(session: ImapSession): Promise<void> {
    const announced = this.#announced
    const folder = await session.talk.during('select', () => this.#select(session))
    const at = announced ?? instantNow(this.#options.runtime)
    await session.talk.during('fetch', async () => {
      const arrived = [...this.#refused, ...(await this.#arrived(session, folder))]
      const ours: number[] = []
      let refusal: unknown
      const read = async (uid: number) => {
        if (await this.#isOurs(session, uid, at)) ours.push(uid)
        this.#refused.delete(uid)
      }
      for (let first = 0; first < arrived.length && !this.#foundAt; first += headersAtOnce) {
        const uids = arrived.slice(first, first + headersAtOnce)
        // This order reads the bodies of other people's messages only while ours is missing.
        for (const uid of await likelyFirst(session, uids)) {
          if (this.#foundAt) break
          await read(uid).catch((error: unknown) => {
            refusal = ifRefused(error)
            this.#refused.add(uid)
          })
        }
        this.#nextUid = Math.max(this.#nextUid ?? 0, Math.max(...uids) + 1)
      }
      for (const uid of await this.#leftOver(session, folder))
        if (!arrived.includes(uid)) await read(uid).catch(ifRefused)
      if (ours.length > 0) {
        // A mailbox that lets us read but not delete still shows that mail arrives.
        await removeMessages(session, ours).catch(ifRefused)
        // The trash folder may be selected at this point, where no new mail is announced, so poll again at
        // once.
        this.#newMail.abort()
      }
      if (refusal !== undefined) throw refusal
    })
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
    if (this.#folder.validity !== this.#validity) {
      this.#validity = this.#folder.validity
      this.#nextUid = undefined
      this.#refused.clear()
    }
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

  /** The UIDs to read, in order. Uses FETCH, because SEARCH lags far behind on some servers. */
  async #arrived(session: ImapSession, { messages, uidNext }: OpenFolder): Promise<number[]> {
    const from = this.#nextUid
    if (messages === 0) return []
    const command =
      from === undefined
        ? `FETCH ${Math.max(1, messages - olderMax + 1)}:* (UID)`
        : `UID FETCH ${Math.max(1, from)}:* (UID)`
    // Some servers reject an empty range.
    const mustHaveSome = from === undefined || from < (uidNext ?? 0)
    const data = await (mustHaveSome ? session.command(command) : session.optional(command))
    // `n:*` includes the last message even if its UID is below n (RFC 9051 §9, seq-range).
    const uids = data.map(uidOf).filter((uid) => uid >= (from ?? 0))
    return [...new Set(uids)].sort((a, b) => a - b)
  }

  /** Once per test, finds messages that arrived too late for earlier tests. */
  async #leftOver(session: ImapSession, { messages }: OpenFolder): Promise<number[]> {
    if (this.#hasTidied) return []
    this.#hasTidied = true
    if (messages === 0) return []
    const since = searchDate(this.#options.runtime.wallMs() - lookBackMs)
    const signs = `OR SUBJECT "Mailscout" HEADER ${tokenHeaderName} ""`
    return uidsIn(await session.optional(`UID SEARCH UNDELETED SINCE ${since} ${signs}`)).slice(0, olderMax)
  }

  async #isOurs(session: ImapSession, uid: number, at: Instant): Promise<boolean> {
    const data = await session.command(`UID FETCH ${uid} (BODY.PEEK[]<0.${messageBytesMax}>)`)
    const [raw] = data.flatMap(({ literals }) => literals)
    const claim = raw === undefined ? 'not_ours' : this.#options.claim(raw)
    if (claim === 'wanted') this.#foundAt = at
    return claim !== 'not_ours'
  }
}

/** Returns the error if it is a NO or BAD response, so that the session can continue. Rethrows any other. */
function ifRefused(error: unknown): unknown {
  if (isRefused(error)) return error
  throw error
}

/** NaN if the line has no UID. */
const uidOf = ({ text }: ImapData): number => Number(/^\* \d+ FETCH .*?\bUID (\d+)/i.exec(text)?.[1])

async function likelyFirst(session: ImapSession, uids: readonly number[]): Promise<readonly number[]> {
  if (uids.length === 1) return uids
  const data = await session.optional(`UID FETCH ${uids.join(',')} (BODY.PEEK[HEADER.FIELDS (SUBJECT FROM)])`)
  const likely = data.filter(({ text, literals }) => mayBeOurs(`${text}${literals.join('')}`)).map(uidOf)
  return [...new Set([...likely.filter((uid) => uids.includes(uid)), ...uids])]
}
