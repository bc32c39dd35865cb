/**
 * Google's confirmations in the forward mailbox. They are read only while somebody waits for one, and one
 * reading serves all customers. No message is changed, and no link is followed.
 */
import { createDnsClient } from '../../../../common/dns/client.ts'
import { dayMs, minuteMs, secondMs } from '../../../../common/durations.ts'
import { tagOf } from '../../../../common/mail/plus-address.ts'
import type { Runtime } from '../../../../common/runtime.ts'
import {
  type Confirmation,
  confirmationSender,
  readConfirmation,
} from '../../../core/monitors/forwards/confirmation.ts'
import { forwardAccountOf } from '../../../settings/forward-mailbox.ts'
import { accountOf, type ImapMailbox } from '../../../settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../../settings/installation-settings.ts'
import type { Folder, Listed } from '../../mailboxes/folder.ts'
import type { SetupFacts } from '../installation.ts'

type Context = { runtime: Runtime; settings: InstallationSettings; setup: Pick<SetupFacts, 'dnsServers'> }
export type Received = Confirmation & { received_ms: number }

const keptMs = 7 * dayMs
/** Providers limit how often an account may log in. */
const restMs = 10 * secondMs
const readingMsMax = 20 * secondMs
/** Anybody can send mail with Google's From. The rest is left for the next reading. */
const messagesAtOnce = 100
const messageBytesMax = 100_000
/** There may be a folder for each customer, so one is read only if its customer has asked this recently. */
const askedMs = 10 * minuteMs

/** By UID. Null for a message that is no valid confirmation. */
type Known = Map<number, Received | null>

export class Confirmations {
  readonly #context: Context
  /** By account, folder and UIDVALIDITY. */
  #known = new Map<string, Known>()
  /** When each tag was last asked for. */
  readonly #asked = new Map<string | undefined, number>()
  #reading: { account: string; untilMs: number; done: Promise<void> } | undefined

  constructor(context: Context) {
    this.#context = context
  }

  /** Those for this address, newest first. Rejects if the mailbox cannot be read. */
  async sentTo(address: string): Promise<Received[]> {
    const { runtime, settings } = this.#context
    const mailbox = forwardAccountOf(settings.stored)
    if (mailbox === null) return []
    this.#asked.set(tagOf(address), runtime.monotonicMs())
    const account = JSON.stringify(mailbox)
    if (this.#reading?.account !== account || runtime.monotonicMs() >= this.#reading.untilMs) {
      const done = this.#read(mailbox).finally(() => {
        reading.untilMs = runtime.monotonicMs() + restMs
      })
      const reading = { account, untilMs: Number.POSITIVE_INFINITY, done }
      this.#reading = reading
    }
    await this.#reading.done
    return [...this.#known.values()]
      .flatMap((known) => [...known.values()])
      .flatMap((one) => (one?.to === address.toLowerCase() ? one : []))
      .sort((a, b) => b.received_ms - a.received_ms)
  }

  async #read(mailbox: ImapMailbox): Promise<void> {
    const { runtime, settings } = this.#context
    // Loaded here, because most installations never need the IMAP client.
    const { withFolder } = await import('../../mailboxes/folder.ts')
    const signal = AbortSignal.timeout(readingMsMax)
    for (const [tag, atMs] of this.#asked) if (runtime.monotonicMs() > atMs + askedMs) this.#asked.delete(tag)
    await withFolder(mailbox, { ...settings.accessTo(mailbox), runtime, signal }, async (main) => {
      const since = new Date(runtime.wallMs() - keptMs)
      const read = new Map<string, Known>()
      for await (const folder of main.withFilterFolders((name) => this.#asked.has(name))) {
        const source = `${accountOf(mailbox)} ${folder.name} ${folder.uidValidity}`
        const uids = new Set(await folder.search({ from: confirmationSender, since }))
        const known = new Map([...(this.#known.get(source) ?? [])].filter(([uid]) => uids.has(uid)))
        // A reading that runs out of time keeps its progress.
        this.#known.set(source, known)
        read.set(source, known)
        const fresh = [...uids].filter((uid) => !known.has(uid)).slice(-messagesAtOnce)
        if (fresh.length > 0) await this.#take(folder, await folder.list(fresh.join()), known, signal)
      }
      this.#known = read
    })
  }

  async #take(folder: Folder, listed: readonly Listed[], known: Known, signal: AbortSignal): Promise<void> {
    const { runtime, setup } = this.#context
    const { verifySigner } = await import('../../mailboxes/signer.ts')
    const dns = createDnsClient({
      runtime,
      servers: setup.dnsServers ?? [],
      signal,
      lookupsMax: Number.POSITIVE_INFINITY,
    })
    const sources = await folder.fetch(
      listed.flatMap(({ uid, size }) => (size <= messageBytesMax ? uid : [])),
    )
    const take = async ({ uid, size, received_ms }: Listed): Promise<void> => {
      const raw = sources.get(uid)
      if (raw === undefined && size <= messageBytesMax) return
      const confirmation = raw && readConfirmation(raw)
      const verified = raw && confirmation && (await verifySigner(raw, received_ms, dns))
      if (verified?.is_undecided) return
      const isValid = confirmation !== undefined && verified?.signer === confirmationSender
      known.set(uid, isValid ? { ...confirmation, received_ms } : null)
    }
    await Promise.all(listed.map(take))
  }
}
