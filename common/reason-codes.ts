/** What arrived with the token of a test that then timed out. */
export type Uncounted = 'only_auto_reply' | 'only_report' | 'only_quote'

/**
 * Why a test did not pass, where its outcome and stage do not say enough. Decisions read this code, never the
 * sentence in `reason`. A code may be added at any time, because a reader ignores those it does not know.
 */
export type ReasonCode =
  | Uncounted
  /** The message was not found, but not every folder of the mailbox could be read to its end in time. */
  | 'search_unfinished'
  /** DNS has answered that the name has no server. */
  | 'no_such_server'
  /** The probe's own return domain was missing from DNS when the test ended. */
  | 'own_domain_missing'
  /** The server rejects by policy, but names nothing of the probe's. */
  | 'names_no_sender'
  | 'connection_refused'
  | 'connection_reset'
  | 'no_route'
  /** The probe's own host has no route to any of the server's addresses. */
  | 'no_own_route'
  /** The probe may not contact the server's address. */
  | 'target_not_allowed'
  | 'timed_out'
  /** The time ran out after the server had begun its greeting. */
  | 'greeting_unfinished'
  /** The session broke off in a way that has no code of its own. */
  | 'session_failed'
  | 'tls_not_offered'
  /** The server responded to the handshake in plain text. */
  | 'not_tls'
  /** The certificate is self-signed, or its issuer is not trusted. */
  | 'unknown_authority'
  /** The customer has used up its relayed messages. `relay_per_hour` has the cap. */
  | 'relay_cap'
  /** The customer's own server, provider or smart host did not send the forward. */
  | 'forward_not_sent'
  | ForwardRefusal

/**
 * A refused forward that does not count: the mailbox had a reason of its own, or objects to the address or
 * reputation of the customer's server, or the bounce does not show whose fault it is.
 */
export const forwardRefusals = ['mailbox_refused', 'sender_refused', 'refusal_unclear'] as const
export type ForwardRefusal = (typeof forwardRefusals)[number]

export const isForwardRefusal = (code: string | undefined): code is ForwardRefusal =>
  forwardRefusals.some((one) => one === code)
