import type { Credentials } from '../../common/dialogue/credentials.ts'
import type { TalkOptions, TalkResult } from '../../common/dialogue/talk.ts'
import type { KeyType } from '../../common/dialogue/tls-options.ts'
import type { OpenFolder } from '../../common/imap/open-folder.ts'
import type { ServiceKind } from '../../common/monitor-types/kinds.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { TargetVerdict } from '../../common/smtp/address-policy.ts'
import { type MailResolver, resolveHost } from '../../common/smtp/mx.ts'
import { atHosts } from '../../common/smtp/submit.ts'
import type { LacksRoute, NotePort25, Tried } from '../../common/smtp/try-hosts.ts'
import type { TargetOf } from '../../common/wire/assignment.ts'
import type { Measures } from './limits.ts'

/** The contents of an IMAP or POP3 mailbox at login. Any message not included arrived later. */
export type Contents = { folder?: OpenFolder; ids?: ReadonlySet<string> }

export type CheckOptions = {
  runtime: Runtime
  resolver: MailResolver
  /** Called for each address just before connecting to it. */
  admit: (address: string, port: number) => TargetVerdict
  lacksRoute?: LacksRoute
  /** The probe's own address, from which test messages are sent. */
  sender: string
  /** For EHLO. Undefined: the connection's own address. */
  heloName?: string | undefined
  deadlineMs: number
  signal: AbortSignal
  /** Undefined: the check goes as far as it can without logging in. */
  login: Credentials | undefined
  /** If given, a POP3 server is asked for its LOGIN-DELAY. Called with 0 if it has none. */
  onLoginDelay?: (seconds: number) => void
  onContents?: ((contents: Contents) => void) | undefined
  keyType?: KeyType | undefined
  notePort25?: NotePort25 | undefined
}

export type Checked = Tried<
  TalkResult & {
    /** The server's greeting or last response. */
    response: string
    measures?: Measures
  }
>

/** @throws DialogueFailure if the service fails, MailscoutError if there was no server to contact. */
export type Check<K extends ServiceKind> = (target: TargetOf<K>, options: CheckOptions) => Promise<Checked>

/** Tries each address of an IMAP or POP3 host. */
export const atService = <T>(
  { host, port, tls, ca, legacy_tls }: TargetOf<'imap' | 'pop3'>,
  options: CheckOptions,
  attempt: (talk: TalkOptions) => Promise<T>,
): Promise<Tried<T>> =>
  atHosts(
    { ...options, port, tls: tls === 'none' ? 'never' : 'required' },
    async () => [await resolveHost(host, options.resolver)],
    (turn) =>
      attempt({
        ...turn,
        port,
        ca,
        legacy_tls,
        keyType: options.keyType,
        runtime: options.runtime,
        signal: options.signal,
      }),
  )
