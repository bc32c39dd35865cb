/** The agent's protocol-independent interface to a mailbox. */
import { dayMs, secondMs } from '../../common/durations.ts'
import type { Submit } from '../submit.ts'

export type Place = 'inbox' | 'junk' | 'sent'

export type ListedMail = {
  /** Stable across listings. */
  id: string
  place: Place
  /** Changes no flags. `receivedAtMs` is by the server's clock. Undefined if the message is gone. */
  read(): Promise<{ raw: Uint8Array; receivedAtMs: number } | undefined>
  remove(): Promise<void>
}

export type Mailbox = {
  /** Recent messages whose subject looks like ours, newest first within each folder. */
  list(): Promise<ListedMail[]>
  /** Undefined: replies are sent as configured in responder.json. */
  submit: Submit | undefined
  close(): void
}

/** Test messages and their replies have this in the subject. No other message is ever read. */
export const subjectMark = 'Mailscout test'
export const lookBackMs = 7 * dayMs
export const requestMsMax = 60 * secondMs

/** The agent must stop using the server for a while, as the server asked for it or would lock the account. */
export class BackoffError extends Error {
  readonly restMs: number

  constructor(message: string, restMs: number) {
    super(message)
    this.restMs = restMs
  }
}
