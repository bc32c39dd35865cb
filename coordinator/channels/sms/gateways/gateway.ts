/** The interface of an SMS gateway, and the kinds of failure that it reports. */
import type { Receipt } from '../../../core/notifications/receipts.ts'
import type { Callback, CallbackAnswer } from '../../http/callback.ts'
import type { Acceptance } from '../../http/verdict.ts'

export type Sms = {
  /** E.164, `+61…`. */
  to: string
  text: string
  /** Our id of the message, the same for every attempt: some providers recognise repeats by it. */
  reference: string
  receiptUrl?: string | undefined
}

/** An incoming SMS. `id` is the provider's, and `from` is in E.164 format. */
export type Reply = { id: string; from: string; text: string }

/** How a provider reports back. */
export type Callbacks = {
  givesReceipts(publicUrl: string): boolean
  /** Checks the provider's signature, if it sends one. The token in the URL has already been checked. */
  isAuthentic(callback: Callback): boolean
  /** Null: the status is not final. */
  readReceipt(callback: Callback): Receipt | null
  readReply(callback: Callback): Reply | null
  /** Nobody can reply to its messages. */
  senderIsName: boolean
  /** Appended to the reply URL: fields that the provider does not define itself, or options. */
  replyQuery?: string
  /** An HTTP response that the provider accepts and does not send on as an SMS. */
  answer: CallbackAnswer
}

/**
 * `send` resolves when the gateway has accepted the message, which does not mean that it was delivered.
 * Otherwise it throws a MailscoutError:
 *
 * - GATEWAY_REFUSED: rejected, and a retry would be too (bad number, wrong password). It is a `Rejection`
 *   if the cause is known.
 * - GATEWAY_UNAVAILABLE: not accepted, but a retry may succeed (unreachable, busy).
 * - GATEWAY_QUEUED: the gateway has the message but cannot send it. It may go out at any time, or never.
 * - GATEWAY_OUTCOME_UNKNOWN: the request was sent, but no response says what became of the message.
 */
export type Gateway = {
  readonly name: string
  readonly kind: string
  /** False: the texts for this gateway have no link, and nothing that looks like one. */
  readonly links?: boolean
  readonly callbacks?: Callbacks
  /** Differs for any other settings, and reveals none of them. */
  readonly fingerprint?: () => string | undefined
  send(sms: Sms & { signal?: AbortSignal }): Promise<Acceptance>
}
