import type { Acceptance } from '../../http/verdict.ts'
/** What every kind of gateway offers, and how its failures are told apart. */

export type Sms = {
  /** E.164, `+61…`. */
  to: string
  text: string
  /** Our id of the message, the same for every attempt: some providers recognise repeats by it. */
  reference: string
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
  send(sms: Sms & { signal?: AbortSignal }): Promise<Acceptance>
}
