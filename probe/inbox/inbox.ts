/** Where returned mail arrives: our own SMTP listener (`smtp.ts`) or a mailbox elsewhere (`imap.ts`). */
import type { InboxSource } from '../../common/wire/results.ts'

/** The SMTP session that brought a message to our own listener. */
export type InboundConnection = {
  address: string
  helo: string
  /** The protocol version, such as `TLSv1.3`; null without TLS. */
  tls: string | null
  offeredTls: boolean
}

export type ReturnedMail = {
  /** The message as received, truncated to `rawBytesMax` bytes. */
  raw: Buffer
  /** The end of DATA, or for IMAP the time at which the server announced the message. */
  receivedAtWallMs: number
  receivedAtMonotonicMs: number
  /** When the delivering connection was opened. SMTP listener only. */
  connectedAtMonotonicMs?: number
  envelope?: { from: string; to: string }
  connection?: InboundConnection
  via: 'smtp' | 'imap'
  /** The message arrived in the spam folder. */
  filedAsJunk?: true
  /** The IMAP server's time of receipt, on that server's clock. */
  internalDateMs?: number
}

/**
 * Resolves once the message is durably recorded, or known not to be ours. Only then does the sender get a
 * 250, or is the message purged. A rejection causes a retry: a 451 over SMTP, another fetch over IMAP.
 */
export type OnMail = (mail: ReturnedMail) => Promise<'recorded' | 'not_ours'>

/** In a mailbox that probes share. `later`: it is another probe's, and is passed again in the next sweep. */
export type OnSharedMail = (mail: ReturnedMail) => Promise<Awaited<ReturnType<OnMail>> | 'later'>

export type InboxState = {
  ok: boolean
  /** Null if no mail can arrive. */
  source: InboxSource | null
  /** Human-readable: where the inbox listens, or what is wrong. */
  detail: string
  /** When `ok` last changed. */
  sinceWallMs: number
}

export type Inbox = {
  /** Resolves when mail can arrive. The IMAP inbox resolves at once and connects in the background. */
  start(): Promise<void>
  stop(): Promise<void>
  state(): InboxState
  /** IMAP only. Whether all that had arrived by now, in any folder, has been passed on. Never rejects. */
  search?(): Promise<boolean>
  /** Running totals for metrics, by name. */
  counters(): Readonly<Record<string, number>>
}

/** A reply is about 10 KiB. A bounce may be larger. */
export const rawBytesMax = 256 * 1024

/** `source` is null if the inbox does not work. Keeps `sinceWallMs` while only the detail changes. */
export function inboxStateAfter(
  before: InboxState,
  source: InboxSource | null,
  detail: string,
  wallMs: number,
): InboxState {
  const ok = source !== null
  return { ok, source, detail, sinceWallMs: before.ok === ok ? before.sinceWallMs : wallMs }
}
