/** What every check of a service takes and gives. A kind of check is a file behind this signature. */
import type { Credentials } from '../../common/dialogue/credentials.ts'
import type { TalkReport } from '../../common/dialogue/talk.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { TargetVerdict } from '../../common/smtp/address-policy.ts'
import { type MailResolver, resolveHost } from '../../common/smtp/mx.ts'
import { atHosts } from '../../common/smtp/submit.ts'
import type { NotePort25, Tried, Turn } from '../../common/smtp/try-hosts.ts'
import type { ServiceKind, TargetOf } from '../../common/wire/assignment.ts'
import type { Measures } from './findings.ts'

export type CheckOptions = {
  runtime: Runtime
  resolver: MailResolver
  /** Asked about each address right before it is used. */
  admit: (address: string, port: number) => TargetVerdict
  /** Who we are: the address that test mails come from. */
  sender: string
  deadlineMs: number
  signal: AbortSignal
  /** Undefined: the check goes as far as it can without logging in. */
  login: Credentials | undefined
  /** If given, a POP3 server is asked for its LOGIN-DELAY. Called with 0 if it has none. */
  onLoginDelay?: (seconds: number) => void
  notePort25?: NotePort25 | undefined
}

export type Checked = Tried<
  TalkReport & {
    /** What the server said of itself, or last. */
    words: string
    measures?: Measures
  }
>

/** @throws DialogueFailure where the service is not well, MailscoutError where nobody could be asked. */
export type Check<K extends ServiceKind> = (target: TargetOf<K>, options: CheckOptions) => Promise<Checked>

/** Tries the addresses of the host that keeps mailboxes. */
export const atService = <T>(
  { host, port, tls }: TargetOf<'imap' | 'pop3'>,
  options: CheckOptions,
  attempt: (turn: Turn) => Promise<T>,
): Promise<Tried<T>> =>
  atHosts(
    { ...options, port, tls: tls === 'none' ? 'never' : 'required' },
    async () => [await resolveHost(host, options.resolver)],
    attempt,
  )
