/** A folder of one of the operator's mailboxes. It is opened read-only, so reading marks no message. */

import type { FetchMessageObject, ImapFlow, MailboxObject } from 'imapflow'
import { filterFolders, type IsTag } from '../../../common/imap/filing.ts'
import { createImapClient, imapMessage, tlsReasonOf, within } from '../../../common/imapflow/client.ts'
import { deleteMessages } from '../../../common/imapflow/delete.ts'
import { listFolders } from '../../../common/imapflow/folders.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { AccountAccess } from '../../channels/email/account.ts'
import { mailboxMessageBytesMax } from '../../core/settings/mailbox.ts'
import type { ImapMailbox } from '../../settings/imap-mailbox.ts'

/** `place` counts from 1. */
export type Listed = { uid: number; place: number; size: number; received_ms: number }

/** What the mail server did wrong, as opposed to the database or a worker. */
export class MailboxError extends Error {
  reasonCode?: ReturnType<typeof tlsReasonOf>
}

const loginMsMax = 45_000
const answerMsMax = 120_000
const uidsAtOnce = 1000

type Access = AccountAccess & { runtime: Runtime; signal: AbortSignal }

export async function withFolder<T>(
  { imap, user, password, ca, folder }: ImapMailbox,
  { tokens, dnsServers, runtime, signal }: Access,
  work: (folder: Folder) => Promise<T>,
): Promise<T> {
  const fail = (error: unknown): never => {
    throw Object.assign(new MailboxError(imapMessage(error)), { reasonCode: tlsReasonOf(error) })
  }
  const client = createImapClient(
    { ...imap, dnsServers, user, ...(password && { password }), ...(ca && { ca }) },
    {
      accessToken: (await tokens?.current().catch(fail))?.text,
      messageBytesMax: mailboxMessageBytesMax,
    },
  )
  // The running command fails with the same error.
  client.on('error', () => {})
  const close = () => client.close()
  signal.throwIfAborted()
  signal.addEventListener('abort', close)
  try {
    await within(runtime, loginMsMax, client, client.connect()).catch((error: unknown) => {
      tokens?.forget()
      fail(error)
    })
    const opening = client.mailboxOpen(folder, { readOnly: true })
    const opened = await within(runtime, loginMsMax, client, opening).catch(fail)
    const ask = <R>(command: Promise<R>) => within(runtime, answerMsMax, client, command).catch(fail)
    const result = await work(new Folder(client, ask, opened))
    await within(runtime, loginMsMax, client, client.logout()).catch(() => {})
    return result
  } finally {
    signal.removeEventListener('abort', close)
    close()
  }
}

type Ask = <R>(command: Promise<R>) => Promise<R>

export class Folder {
  readonly name: string
  readonly uidValidity: number
  /** When it was opened. */
  readonly messages: number
  readonly #client: ImapFlow
  readonly #ask: Ask

  constructor(client: ImapFlow, ask: Ask, { path, uidValidity, exists }: MailboxObject) {
    this.#client = client
    this.#ask = ask
    this.name = path
    this.uidValidity = Number(uidValidity)
    this.messages = exists
  }

  /** Opens this folder afresh, then each that filters use. Only the latest of them can be read. */
  async *withFilterFolders(isTag: IsTag): AsyncIterable<Folder> {
    const filed = filterFolders(await this.#ask(listFolders(this.#client)), isTag)
    for (const name of new Set([this.name, ...filed.map((folder) => folder.name)])) {
      const opened = await this.#ask(this.#client.mailboxOpen(name, { readOnly: true })).catch((error) => {
        // One that we may not open must not hide the others.
        if (!this.#client.usable) throw error
      })
      if (opened) yield new Folder(this.#client, this.#ask, opened)
    }
  }

  /** Does not search, because some providers index new mail only after a while. */
  async newestEnvelopes(count: number): Promise<FetchMessageObject[]> {
    if (this.messages === 0) return []
    const range = `${Math.max(1, this.messages - count + 1)}:*`
    return await this.#ask(this.#client.fetchAll(range, { uid: true, envelope: true }))
  }

  async remove(uid: number): Promise<void> {
    const { uidValidity } = await this.#ask(this.#client.mailboxOpen(this.name))
    if (Number(uidValidity) === this.uidValidity) await this.#ask(deleteMessages(this.#client, [uid]))
  }

  /** In pages, because the list of a million messages would not fit into memory. */
  async *listAfter(lastUid: number): AsyncIterable<Listed[]> {
    const highest = this.messages === 0 ? 0 : ((await this.list('*')).at(-1)?.uid ?? 0)
    for (let first = lastUid + 1, width = uidsAtOnce; first <= highest;) {
      const last = Math.min(highest, first + width - 1)
      const listed = await this.list(`${first}:${last}`)
      if (listed.length > 0) yield listed
      // Deleted messages can leave a gap of millions.
      width = listed.length === 0 ? Math.min(2 * width, 64 * uidsAtOnce) : uidsAtOnce
      first = last + 1
    }
  }

  /** The UIDs of the messages whose From contains `from`. Servers compare `since` by whole days. */
  async search(query: { from: string; since: Date }): Promise<number[]> {
    const found = await this.#ask(this.#client.search(query, { uid: true }))
    if (!Array.isArray(found)) throw new MailboxError('the server refused to search the folder')
    return found
  }

  async list(uids: string): Promise<Listed[]> {
    const found = await this.#ask(
      this.#client.fetchAll(uids, { size: true, internalDate: true }, { uid: true }),
    )
    return found
      .filter(({ size }) => size !== undefined)
      .map(({ uid, seq, size = 0, internalDate }) => ({
        uid,
        place: seq,
        size,
        received_ms: new Date(internalDate ?? 0).getTime() || 0,
      }))
      .sort((a, b) => a.uid - b.uid)
  }

  /** By UID. It lacks those that the server refuses to give. Throws if the connection is lost. */
  async fetch(uids: readonly number[]): Promise<Map<number, Buffer>> {
    if (uids.length === 0) return new Map()
    // Exchange only estimates sizes. One byte too many shows that a message is too large.
    const source = { maxLength: mailboxMessageBytesMax + 1 }
    try {
      const found = await this.#ask(this.#client.fetchAll(uids.join(), { source }, { uid: true }))
      return new Map(found.flatMap(({ uid, source }) => (source === undefined ? [] : [[uid, source]])))
    } catch (error) {
      if (!this.#client.usable) throw error
      const each: [number, Buffer][] = []
      if (uids.length > 1) for (const uid of uids) each.push(...(await this.fetch([uid])))
      return new Map(each)
    }
  }
}
