/**
 * Reads replies from a mailbox at a mail provider. IDLE announces new mail, and polling finds what IDLE
 * missed or what a filter has put elsewhere.
 */

import type { ExistsEvent, ImapFlow } from 'imapflow'
import { errorMessage } from '../../common/errors.ts'
import { keepsFolderList } from '../../common/imap/filing.ts'
import { type ImapAccount, imapMessage, supports, within } from '../../common/imapflow/client.ts'
import type { Logger } from '../../common/log.ts'
import type { AccessToken, AccessTokens } from '../../common/oauth.ts'
import { type Instant, instantNow, type Runtime, sleep } from '../../common/runtime.ts'
import type { InboxSource } from '../../common/wire/results.ts'
import { backoffMs, createClient } from './imap-client.ts'
import { FilterFolders, type FilterFoldersOptions } from './imap-filter-folders.ts'
import { folderCounters, ImapFolder } from './imap-folder.ts'
import { ImapSchedule, type Intervals } from './imap-schedule.ts'
import { type Inbox, type InboxState, inboxStateAfter, type OnSharedMail } from './inbox.ts'
import { isRefusal } from './oauth.ts'
import { Searches } from './searches.ts'

export type ImapInboxOptions = ImapAccount &
  Intervals &
  Pick<FilterFoldersOptions, 'mailbox' | 'junk' | 'isTag'> & {
    /** Log in with these instead of the password. */
    accessTokens?: AccessTokens
    /** Completes the account before each connection. */
    prepare?: () => Promise<Pick<ImapAccount, 'address' | 'password'>>
    /** Other probes read it too, so what they have left behind is looked at again now and then. */
    isShared?: boolean
    onMail: OnSharedMail
    runtime: Runtime
    logger: Logger
  }

/** The timeouts for connecting and for each fetch round, after which the connection counts as dead. */
const connectMsMax = 60_000
const roundMsMax = 120_000
const logoutMs = 1000

export function createImapInbox(options: ImapInboxOptions): Inbox {
  return new ImapInbox(options)
}

class ImapInbox implements Inbox {
  readonly #options: ImapInboxOptions
  readonly #folder: ImapFolder
  readonly #filed: FilterFolders
  readonly #searches = new Searches()
  readonly #schedule: ImapSchedule
  readonly #stopping = new AbortController()
  readonly #counters = {
    ...folderCounters,
    connects: 0,
    connects_failed: 0,
    /** Messages announced only during a poll. More than a few mean that IDLE does not work. */
    idle_deaf: 0,
  }
  #state: InboxState
  #client: ImapFlow | undefined
  #announced: Instant | undefined
  /** The current round was started by the poll timer, not by IDLE. */
  #polling = false
  #isOffline = false
  #wake: (() => void) | undefined
  /** Set while waiting. Call when the wait may have to end sooner. */
  #rearm: (() => void) | undefined
  #running: Promise<void> | undefined

  constructor(options: ImapInboxOptions) {
    this.#options = options
    this.#schedule = new ImapSchedule(options, this.#searches, options.runtime.monotonicMs())
    this.#folder = this.#folderAt(options.mailbox, false)
    this.#filed = new FilterFolders({
      ...options,
      folderAt: ({ name, isSpam }) => this.#folderAt(name, isSpam),
    })
    this.#state = { ok: false, source: null, detail: 'not started', sinceWallMs: options.runtime.wallMs() }
  }

  async start(): Promise<void> {
    this.#running ??= this.#run()
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('stopped'))
    this.#wake?.()
    const client = this.#client
    if (client !== undefined) {
      await this.#within(logoutMs, client, client.logout()).catch(() => client.close())
      client.close()
    }
    await this.#running
    this.#searches.abandon()
    this.#setState(null, 'stopped')
  }

  state(): InboxState {
    return this.#state
  }

  search(): Promise<boolean> {
    if (this.#isOffline || this.#stopping.signal.aborted) return Promise.resolve(false)
    this.#schedule.requestNewList()
    const answer = this.#searches.request()
    this.#rearm?.()
    return answer
  }

  counters(): Readonly<Record<string, number>> {
    return this.#counters
  }

  /** Reconnects with back-off until stopped. */
  async #run(): Promise<void> {
    const { runtime, logger, host } = this.#options
    const { signal } = this.#stopping
    for (let failures = 0; !signal.aborted;) {
      const okBefore = this.#counters.connects
      const error = await this.#session().catch((error: unknown) => error)
      if (signal.aborted) return
      if (error === 'renewed') continue
      const detail = imapMessage(error ?? new Error('the server closed the connection'))
      this.#setState(null, detail)
      this.#isOffline = true
      this.#searches.abandon()
      failures = this.#counters.connects > okBefore ? 1 : failures + 1
      if (this.#counters.connects === okBefore) this.#counters.connects_failed += 1
      const pauseMs = backoffMs(failures, error, runtime)
      logger.warn(
        { host, error: detail, pause_ms: Math.round(pauseMs) },
        'return mailbox offline; trying again',
      )
      await sleep(runtime, pauseMs, signal).catch(() => {})
    }
  }

  /** Returns `renewed` if the next session should follow at once, for a new access token or folder list. */
  async #session(): Promise<'renewed' | undefined> {
    const { mailbox, accessTokens } = this.#options
    const token = await accessTokens?.current()
    const prepared = await this.#options.prepare?.()
    if (this.#stopping.signal.aborted) return undefined
    const client = createClient({ ...this.#options, ...prepared }, token?.text)
    this.#client = client
    this.#announced = undefined
    this.#polling = false
    let lost: Error | undefined
    client.on('error', (error: Error) => {
      lost = error
    })
    client.on('close', () => this.#wake?.())
    client.on('exists', (event: ExistsEvent) => {
      const isNew = event.count > event.prevCount && !this.#filed.has(event.path)
      if (isNew) this.#announce(event.count - event.prevCount)
    })
    try {
      await this.#within(
        connectMsMax,
        client,
        client.connect().then(() => client.mailboxOpen(mailbox)),
      ).catch((error: unknown) => {
        if (isRefusal(error)) accessTokens?.forget()
        throw error
      })
      await this.#within(roundMsMax, client, this.#filed.find(client))
      this.#isOffline = false
      if ((await this.#listen(client, token)) === 'renewed') return 'renewed'
    } finally {
      if (client.usable) await this.#within(logoutMs, client, client.logout()).catch(() => {})
      client.close()
    }
    if (lost !== undefined) throw lost
    return undefined
  }

  /** Reads now, and again whenever mail is announced or the poll is due, until the connection ends. */
  async #listen(client: ImapFlow, token: AccessToken | undefined): Promise<'renewed' | undefined> {
    const { mailbox, runtime } = this.#options
    const ask = <T>(work: Promise<T>) => this.#within(roundMsMax, client, work)
    const canIdle = supports(client, 'IDLE')
    let hasWaited = false
    for (let round = 0; client.usable && !this.#stopping.signal.aborted; round += 1) {
      if (token !== undefined && (await this.#hasRenewed(token))) return 'renewed'
      const nowMs = runtime.monotonicMs()
      if (keepsFolderList((name) => client.capabilities.has(name)) && this.#schedule.needsNewList(nowMs)) {
        this.#schedule.noteNewList(nowMs)
        return 'renewed'
      }
      const { beginsSearch, isStale } = this.#schedule.dueAt(nowMs)
      if (beginsSearch) this.#searches.begin(nowMs)
      if (beginsSearch || isStale) {
        await ask(client.mailboxOpen(mailbox))
        await ask(this.#filed.find(client))
      }
      if (isStale) {
        this.#schedule.noteSweep(nowMs)
        this.#requestSweep()
      }
      const announced = this.#announced
      this.#announced = undefined
      this.#polling = hasWaited && canIdle && !beginsSearch && announced === undefined
      const complete = await ask(
        this.#folder.collect(client, { announced, isExact: this.#searches.isRunning }),
      )
      this.#polling = false
      if (round === 0) this.#counters.connects += 1
      if (beginsSearch || this.#schedule.isFiledDue(nowMs)) await ask(this.#pollFiled(client))
      else if (hasWaited) this.#filed.queueFirst()
      const hasLeft = await ask(this.#filed.visit(client))
      this.#reviewSearch()
      this.#noteReading(canIdle)
      hasWaited = complete && !hasLeft && !this.#filed.isDue
      if (!hasWaited) continue
      // The next command ends IDLE automatically. If IDLE fails, the connection closes or polling takes over.
      if (canIdle && this.#announced === undefined) void client.idle().catch(() => {})
      await this.#untilWoken(client, this.#pollMs(canIdle))
    }
    return undefined
  }

  #pollMs(canIdle: boolean): number {
    return this.#schedule.pollMs({ isAllAnnounced: canIdle && !this.#filed.hasTags })
  }

  async #pollFiled(client: ImapFlow): Promise<void> {
    await this.#filed.queueAll(client)
    this.#schedule.pollFiledAt(this.#options.runtime.monotonicMs() + this.#pollMs(supports(client, 'IDLE')))
  }

  #reviewSearch(): void {
    if (!this.#searches.isRunning) return
    const { runtime, mailbox } = this.#options
    const nowMs = runtime.monotonicMs()
    const [first, ...others] = [...(this.#folder.isBehind ? [mailbox] : []), ...this.#filed.unread]
    if (first === undefined) {
      const ofMain = this.#folder.mayHideTest ? `a message in ${mailbox} cannot be read` : undefined
      this.#searches.end(nowMs, ofMain ?? this.#filed.problem())
    } else if (this.#searches.isOverdue(nowMs)) {
      const more = others.length > 0 ? ` and ${others.length} more folders` : ''
      this.#searches.end(nowMs, `there is too much to read in ${first}${more}`)
    }
  }

  #noteReading(canIdle: boolean): void {
    const { host, mailbox } = this.#options
    const problem = this.#searches.lastingProblem
    const detail = `reading ${mailbox} at ${host}${canIdle ? '' : ' (polling: no IDLE)'}`
    if (problem === undefined) this.#setState({ kind: 'mailbox', host }, detail)
    else this.#setState(null, `searches stay unfinished, because ${problem}`)
  }

  /** Servers end a session when its token expires, so a new one is fetched while the old one still works. */
  async #hasRenewed(token: AccessToken): Promise<boolean> {
    const { accessTokens, runtime, logger } = this.#options
    if (accessTokens === undefined || runtime.monotonicMs() < token.renewAtMs) return false
    try {
      await accessTokens.current()
      return true
    } catch (error) {
      logger.warn(
        { error: errorMessage(error) },
        'the access token of the return mailbox cannot be renewed yet',
      )
      return false
    }
  }

  #requestSweep(): void {
    if (!this.#options.isShared) return
    this.#folder.requestSweep()
    this.#filed.requestSweep()
  }

  #folderAt(name: string, isJunk: boolean): ImapFolder {
    const { onMail, runtime, logger, isShared } = this.#options
    const folder = new ImapFolder({ name, isJunk, onMail, runtime, logger, counters: this.#counters })
    if (isShared) folder.requestSweep()
    return folder
  }

  #announce(count: number): void {
    if (this.#polling) this.#counters.idle_deaf += count
    this.#announced ??= instantNow(this.#options.runtime)
    this.#wake?.()
  }

  /** Resolves when mail is announced, the session ends, a search is due or `ms` are over. */
  #untilWoken(client: ImapFlow, ms: number): Promise<void> {
    if (this.#announced !== undefined || !client.usable || this.#stopping.signal.aborted)
      return Promise.resolve()
    const { runtime } = this.#options
    const endMs = runtime.monotonicMs() + ms
    return new Promise((resolve) => {
      let cancel = (): void => {}
      this.#rearm = () => {
        cancel()
        const leftMs = Math.min(endMs, this.#searches.dueMs) - runtime.monotonicMs()
        cancel = runtime.setTimer(Math.max(0, leftMs), () => this.#wake?.())
      }
      this.#rearm()
      this.#wake = () => {
        this.#wake = undefined
        this.#rearm = undefined
        cancel()
        resolve()
      }
    })
  }

  #within<T>(ms: number, client: ImapFlow, work: Promise<T>): Promise<T> {
    return within(this.#options.runtime, ms, client, work)
  }

  #setState(source: InboxSource | null, detail: string): void {
    this.#state = inboxStateAfter(this.#state, source, detail, this.#options.runtime.wallMs())
  }
}
