/**
 * The arguments that IMail passes to an alias program: `[mail_server] [from_address] file`. A message may
 * influence them, so they never determine whether a reply is sent, or to whom.
 */
import { parseHostPort } from '../../common/config.ts'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { envelopeSenderError } from '../../common/mail/envelope-sender.ts'
import { isMailAddress } from '../../common/mail/headers.ts'
import { readMailbox, unquoted } from '../../common/typed.ts'
import { overSmtp, type ResponderConfig, type Submission } from '../config.ts'

export type ImailArguments = { file: string; server: string | undefined; from: string | undefined }

/** `C:\…`, `\\server\share\…` or `/…`, at the beginning of a word. */
const absolutePath = /(?<!\S)["']?(?:[a-z]:[\\/]|\\\\|\/)/i

/** Throws CONFIG_INVALID if the file is missing from the arguments, or too many precede it. */
export function readImailArguments(args: readonly string[]): ImailArguments {
  // An unquoted path with spaces arrives as several arguments.
  const line = args.join(' ')
  const fileAt = line.search(absolutePath)
  const file = fileAt < 0 ? args[args.length - 1] : line.slice(fileAt)
  const before = fileAt < 0 ? args.slice(0, -1) : line.slice(0, fileAt).split(/\s+/)
  const [server, from, ...rest] = before.map(unquoted).filter((word) => word !== '')
  if (file === undefined || unquoted(file) === '' || rest.length > 0)
    throw new MailscoutError('CONFIG_INVALID', 'Usage in the alias: imail [MAIL_SERVER] [FROM_ADDRESS]')
  return { file: unquoted(file), server, from }
}

/** Takes the mail server and envelope sender from IMail. `remark` says why a sender was ignored. */
export function configFor(
  { server, from }: ImailArguments,
  config: ResponderConfig,
): { config: ResponderConfig; remark?: string } {
  const submission = server === undefined ? overSmtp(config.submission) : serverNamed(server)
  if (from === undefined) return { config: { ...config, submission } }
  const address = readMailbox(from)
  const error = isMailAddress(address) ? envelopeSenderError(address, config) : 'must be a mail address'
  return error === undefined
    ? { config: { ...config, submission, envelopeFrom: address } }
    : { config: { ...config, submission }, remark: `${from} is not used as the envelope sender: it ${error}` }
}

function serverNamed(server: string): Submission {
  try {
    return { kind: 'host', tls: 'opportunistic', ...parseHostPort(server, 25) }
  } catch (error) {
    throw new MailscoutError('CONFIG_INVALID', `The mail server of the alias ${errorMessage(error)}`)
  }
}
