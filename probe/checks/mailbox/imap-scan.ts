/** One test's progress through one folder. It outlasts polls and sessions, because a flood takes several. */
import { responseIn } from '../../../common/dialogue/failure.ts'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { OpenFolder } from '../../../common/imap/open-folder.ts'
import { removeMessages } from '../../../common/imap/remove.ts'
import { type ImapData, internalDateMs } from '../../../common/imap/reply.ts'
import { searchDate, uidsIn } from '../../../common/imap/search.ts'
import { type ImapSession, isRefused } from '../../../common/imap/session.ts'
import { messageBytesMax, tokenHeaderName } from '../../../common/mail/message.ts'
import type { Instant } from '../../../common/runtime.ts'
import { mayBeOurs } from './own-mail.ts'
import type { ReaderOptions } from './reader.ts'

/** Late messages are tracked for a day, and SINCE compares only whole days in the server's time zone. */
const lookBackMs = 2 * dayMs
/** The maximum number of messages from before the test that are read. */
const olderMax = 20
const headersAtOnce = 100
const listedAtOnce = 2000
/** Only dates tell what is new in a folder that was not opened before the test, and clocks differ. */
const clockSlackMs = { headers: 2 * hourMs, bodies: 5 * minuteMs }

/** `isNew`: it may have arrived during the test, so it is read even if its headers do not look like ours. */
type Listed = { uid: number; isNew: boolean }
/** `isSuspect`: fetching its headers, together with those of others, has failed. */
type Unread = Listed & { at: Instant; isSuspect?: true }

/** `endMs` is monotonic. */
type Poll = { session: ImapSession; folder: OpenFolder; at: Instant; endMs: number }

export class FolderScan {
  /** When the wanted message was first listed. */
  foundAt: Instant | undefined
  readonly #options: Pick<ReaderOptions, 'runtime' | 'claim'>
  readonly #startedWallMs: number
  #validity: string | undefined
  /** Messages below this UID have been listed, or are older than the test. */
  #nextUid: number | undefined
  #isListingMany = false
  /** Their headers have not been read yet. Oldest first. */
  #unsorted: Unread[] = []
  readonly #unread = new Set<Unread>()
  #hasTidied = false

  constructor(
    options: Pick<ReaderOptions, 'runtime' | 'claim'>,
    startedWallMs: number,
    before?: Pick<OpenFolder, 'validity' | 'uidNext'>,
  ) {
    this.#options = options
    this.#startedWallMs = startedWallMs
    this.#validity = before?.validity
    this.#nextUid = before?.uidNext
  }

  get isBehind(): boolean {
    return this.#isListingMany || this.#unsorted.length > 0 || this.#unread.size > 0
  }

  /** Reading this much may be why a server throttles us. */
  get isFlooded(): boolean {
    return this.#unsorted.length + this.#unread.size > headersAtOnce
  }

  /** Reads the open folder. Returns true if it has deleted something, after which another may be open. */
  async read(poll: Poll): Promise<boolean> {
    const { session, at, endMs } = poll
    await this.#list(poll)
    const tried = new Set<number>()
    const ours: number[] = []
    let refusal: unknown
    const mayGoOn = () => !this.foundAt && this.#options.runtime.monotonicMs() < endMs
    const read = async (messages: Iterable<Unread>) => {
      for (const message of messages) {
        if (this.foundAt || (tried.size > 0 && !mayGoOn())) return
        if (tried.has(message.uid)) continue
        tried.add(message.uid)
        try {
          if (await this.#isOurs(session, message.uid, message.at)) ours.push(message.uid)
          this.#unread.delete(message)
        } catch (error) {
          // It must not block the search, but it may be ours.
          refusal = ifRefused(error)
        }
      }
    }
    // This order reads the bodies of other people's messages only while ours is missing.
    do await read(await this.#sortNewest(session))
    while (this.#unsorted.length > 0 && mayGoOn())
    await read(this.#unread)
    for (const uid of await this.#leftOver(poll))
      if (!tried.has(uid) && (await this.#isOurs(session, uid, at).catch(ifRefused)) === true) ours.push(uid)
    // A mailbox that lets us read but not delete still shows that mail arrives.
    await removeMessages(session, ours).catch(ifRefused)
    if (refusal !== undefined) throw refusal
    return ours.length > 0
  }

  /** Uses FETCH, because SEARCH lags far behind on some servers. */
  async #list({ session, folder, at }: Poll): Promise<void> {
    const { validity, messages, uidNext } = folder
    if (validity !== this.#validity) {
      this.#validity = validity
      this.#nextUid = undefined
      this.#unsorted = []
      this.#unread.clear()
    }
    const from = this.#nextUid
    const isFew =
      from !== undefined && Math.min(messages, (uidNext ?? Number.POSITIVE_INFINITY) - from) <= listedAtOnce
    this.#isListingMany = !isFew && messages > 0
    const listed = await (isFew ? listFrom(session, folder, from) : this.#listBackwards(session, messages))
    this.#isListingMany = false
    for (const message of listed.sort((a, b) => a.uid - b.uid)) {
      // `n:*` includes the last message even if its UID is below n (RFC 9051 §9, seq-range).
      if (message.uid < (this.#nextUid ?? 0)) continue
      this.#unsorted.push({ ...message, at })
      this.#nextUid = message.uid + 1
    }
    this.#nextUid ??= 1
  }

  /** In pages, because one response for a whole flood would be too long. */
  async #listBackwards(session: ImapSession, messages: number): Promise<Listed[]> {
    const from = this.#nextUid
    const isAfter = (line: ImapData, slackMs: number): boolean =>
      from === undefined ? !(internalDateMs([line]) < this.#startedWallMs - slackMs) : uidOf(line) >= from
    const listed: Listed[] = []
    for (let last = messages; last > 0;) {
      const isNewest = last === messages
      const first = Math.max(1, last - (isNewest ? olderMax : listedAtOnce) + 1)
      const page = (
        await session.command(`FETCH ${first}:${isNewest ? '*' : last} (UID INTERNALDATE)`)
      ).filter(hasUid)
      const recent = page.filter((line) => isAfter(line, clockSlackMs.headers))
      for (const line of isNewest ? page : recent)
        listed.push({ uid: uidOf(line), isNew: isAfter(line, clockSlackMs.bodies) })
      last = recent.length === 0 ? 0 : first - 1
    }
    return listed
  }

  /** Reads the headers of the newest messages, and returns those that look like ours. */
  async #sortNewest(session: ImapSession): Promise<Unread[]> {
    const newest = this.#unsorted.slice(this.#unsorted.at(-1)?.isSuspect ? -1 : -headersAtOnce)
    const uids = newest.map(({ uid }) => uid).join(',')
    const needsHeaders = newest.length > 1 || newest.some(({ isNew }) => !isNew)
    const data = needsHeaders
      ? await session
          .optional(`UID FETCH ${uids} (BODY.PEEK[HEADER.FIELDS (SUBJECT FROM)])`)
          .catch((error) => {
            this.#narrowDown(newest)
            throw error
          })
      : []
    const likely = new Set(
      data.filter(({ text, literals }) => mayBeOurs(`${text}${literals.join('')}`)).map(uidOf),
    )
    this.#unsorted.length -= newest.length
    for (const message of newest) if (message.isNew || likely.has(message.uid)) this.#unread.add(message)
    return newest.filter(({ uid }) => likely.has(uid))
  }

  /** Dovecot ends the session at a message that it cannot read. An old one must not block every search. */
  #narrowDown(failed: readonly Unread[]): void {
    if (failed.length === 1 && failed[0]?.isSuspect) this.#unsorted.pop()
    else for (const message of failed) message.isSuspect = true
  }

  /** Once per test, finds messages that arrived too late for earlier tests. */
  async #leftOver({ session, folder }: Poll): Promise<number[]> {
    if (this.#hasTidied) return []
    this.#hasTidied = true
    if (folder.messages === 0) return []
    const since = searchDate(this.#options.runtime.wallMs() - lookBackMs)
    const signs = `OR SUBJECT "Mailscout" HEADER ${tokenHeaderName} ""`
    // One unreadable message makes Dovecot fail the search with a temporary error.
    const found = await session.command(`UID SEARCH UNDELETED SINCE ${since} ${signs}`).catch((error) => {
      if (!/^(NO|BAD)\b/i.test(responseIn(error))) throw error
      return []
    })
    return uidsIn(found).slice(0, olderMax)
  }

  async #isOurs(session: ImapSession, uid: number, at: Instant): Promise<boolean> {
    const data = await session.command(`UID FETCH ${uid} (BODY.PEEK[]<0.${messageBytesMax}>)`)
    const [raw] = data.flatMap(({ literals }) => literals)
    const claim = raw === undefined ? 'not_ours' : this.#options.claim(raw)
    if (claim === 'wanted') this.foundAt ??= at
    return claim !== 'not_ours'
  }
}

async function listFrom(
  session: ImapSession,
  { messages, uidNext = 0 }: OpenFolder,
  from: number,
): Promise<Listed[]> {
  if (messages === 0) return []
  const command = `UID FETCH ${Math.max(1, from)}:* (UID)`
  // Some servers reject an empty range.
  const data = await (from < uidNext ? session.command(command) : session.optional(command))
  return data.filter(hasUid).map((line) => ({ uid: uidOf(line), isNew: true }))
}

/** Returns the error if it is a NO or BAD response, so that the session can continue. Rethrows any other. */
function ifRefused(error: unknown): unknown {
  if (isRefused(error)) return error
  throw error
}

const uidOf = ({ text }: ImapData): number => Number(/^\* \d+ FETCH .*?\bUID (\d+)/i.exec(text)?.[1])
const hasUid = (line: ImapData): boolean => !Number.isNaN(uidOf(line))
