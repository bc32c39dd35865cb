/** Reads the command line of `mailscout send-test`. */
import type { Service } from '../../checks/service.ts'
import { heloOption, mailAddress, milliseconds, readWords, type Thresholds } from '../arguments.ts'
import { withCa } from '../ca-file.ts'
import { parseTarget } from '../target.ts'
import { UsageError } from '../usage.ts'

type Of<Kind> = Extract<Service, { kind: Kind }>

export type SendTestArguments = Thresholds & {
  address: string
  from: string | undefined
  helo: string | undefined
  mailbox: { service: Of<'imap' | 'pop3'>; user: string }
  /** Without it, the message goes to the MX of the address. */
  via: { service: Of<'smtp'>; user: string | undefined } | undefined
}

export const help = `mailscout send-test ADDRESS --mailbox URL [OPTIONS]: sends a message and awaits it

Examples:

  mailscout send-test ann@example.com --mailbox mail.example.com
      incoming mail: to the MX of example.com, and then into Ann's mailbox
  mailscout send-test me@outside.example --mailbox imap.outside.example \\
    --via ann@example.com@mail.example.com
      outgoing mail: through Ann's account to a mailbox elsewhere

Options:

  --mailbox [SCHEME://][USER@]HOST[:PORT]
                                 where the message must arrive: imaps (the default), imap, pop3s or pop3.
                                 USER is ADDRESS unless you name one
  --via [SCHEME://][USER@]HOST[:PORT]
                                 sends through this server instead of the MX: submission (the default), smtps
                                 or smtp. With USER it logs in
  --from ADDRESS                 the sender (default: the USER of --via, or mailscout@ this host)
  --helo NAME                    the name for EHLO (default: this host's full name, or else its address)
  --timeout SECONDS              CRITICAL if the message has not arrived by then (default: 45)
  --slow SECONDS                 WARNING if it takes longer (default: 20)
  --json                         prints the report as JSON

Both URLs take the options of mailscout check: tls, verify_tls, ca, legacy_tls and, for IMAP, folder.

Settings (environment variables):

  MAILSCOUT_CHECK_PASSWORD       the password of the mailbox (default: prompt)
  MAILSCOUT_SEND_PASSWORD        the password for --via (default: the mailbox's for the same USER, or prompt)
  MAILSCOUT_DNS                  IP addresses of name servers (default: the system's)

Exit status: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN or a usage error`

const options = {
  mailbox: { type: 'string' },
  via: { type: 'string' },
  from: { type: 'string' },
  helo: { type: 'string' },
  timeout: { type: 'string' },
  slow: { type: 'string' },
  json: { type: 'boolean' },
} as const

export function parseSendTestArguments(args: readonly string[]): SendTestArguments {
  const { values, positionals } = readWords('send-test', args, options)
  const [typed, ...others] = positionals
  if (typed === undefined || others.length > 0 || typeof values.mailbox !== 'string')
    throw new UsageError(
      'Give one address and its mailbox, as in ann@example.com --mailbox mail.example.com. See --help.',
    )
  const address = mailAddress('The address', typed)
  const mailbox = serviceAt(values.mailbox, 'imaps', address)
  if (mailbox.service.kind === 'smtp') throw new UsageError('--mailbox must be an IMAP or POP3 server.')
  return {
    address,
    from: values.from === undefined ? undefined : mailAddress('--from', String(values.from)),
    helo: heloOption(values.helo),
    mailbox: { service: mailbox.service, user: mailbox.user ?? address },
    via: values.via === undefined ? undefined : smtpServerAt(values.via),
    // Leaves time for the last poll and the checks of the message within a plugin's 60 seconds.
    timeoutMs: milliseconds('timeout', values.timeout ?? '45'),
    slowMs: milliseconds('slow', values.slow ?? '20'),
  }
}

function smtpServerAt(typed: string | boolean): SendTestArguments['via'] {
  const { service, user } = serviceAt(typeof typed === 'string' ? typed : '', 'submission')
  if (service.kind !== 'smtp' || service.target.host === undefined)
    throw new UsageError('--via must be an SMTP server, such as submission://USER@HOST.')
  return { service, user }
}

/** A standard port implies its scheme, as for `mailscout check`. */
function serviceAt(typed: string, scheme: string, defaultUser?: string) {
  const isImplied = /:\/\/|:(25|465|587|110|995|143|993)([/?]|$)/.test(typed)
  const target = parseTarget(isImplied ? typed : `${scheme}://${typed.trim()}`, defaultUser)
  if ('subject' in target) throw new UsageError(`Name the service, as in ${scheme}://HOST.`)
  return { ...target, service: withCa(target.service) }
}
