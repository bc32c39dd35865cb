/** What every kind of gateway offers, and how its failures are told apart. */
import type { Receipt } from '../../../core/alerts/receipts.ts'
import type { Callback, CallbackAnswer } from '../../http/callback.ts'
import type { Acceptance } from '../../http/verdict.ts'

export type Sms = {
  /** E.164, `+61…`. */
  to: string
  text: string
  /** Our id of the message, the same for every attempt: some providers recognise repeats by it. */
  reference: string
  /** Where the provider shall report the delivery. */
  receiptUrl?: string | undefined
}

/** An SMS from a phone. `id`: the provider's. `from`: E.164. */
export type Reply = { id: string; from: string; text: string }

/** How a provider reports back. */
export type Callbacks = {
  /** Whether to ask for receipts at this PUBLIC_URL. */
  givesReceipts(publicUrl: string): boolean
  /** Checks the provider's signature, if it has one. The token in the URL has been checked before. */
  isAuthentic(callback: Callback): boolean
  /** Null: the status is not final. */
  readReceipt(callback: Callback): Receipt | null
  readReply(callback: Callback): Reply | null
  /** To append to the URL for replies, if the provider has no fields of its own. */
  replyQuery?: string
  /** Satisfies the provider, and makes it send no SMS. */
  answer: CallbackAnswer
}

/**
 * `send` resolves when the gateway has accepted the message, which does not mean that it was delivered.
 * Otherwise it throws a MailscoutError:
 *
 * - GATEWAY_REFUSED: it refused, and would refuse again (bad number, wrong password).
 * - GATEWAY_UNAVAILABLE: it has not taken the message, but may take it later (not reached, busy).
 * - GATEWAY_QUEUED: it has the message but cannot send it. It may go out at any time, or never.
 * - GATEWAY_OUTCOME_UNKNOWN: the request went out, but no answer says what became of the message.
 */
export type Gateway = {
  readonly name: string
  readonly kind: string
  /** False: the texts for this gateway have no link. */
  readonly links?: boolean
  readonly callbacks?: Callbacks
  send(sms: Sms & { signal?: AbortSignal }): Promise<Acceptance>
}
