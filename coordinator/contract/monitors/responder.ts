import { Type } from 'typebox'
import { readMailbox } from '../../../common/typed.ts'
import { field, oneOf, orNull, Text } from '../schemas.ts'

export const responderSystems = [
  ...['postfix', 'exim', 'sendmail', 'opensmtpd', 'sieve', 'procmail', 'maildrop'],
  ...['exchange', 'microsoft365', 'google', 'mailbox', 'imail', 'exchange-event-sink', 'sink'],
  ...['mailcow', 'mailu', 'docker-mailserver'],
] as const
export type ResponderSystem = (typeof responderSystems)[number]

export const System = field(
  oneOf(...responderSystems),
  'The mail server software or service. `exchange`: 2007 and later, on premises. `mailbox`: any other ' +
    'server with IMAP. `sink`: any other server that can deliver to a port by SMTP or LMTP',
  'postfix',
)
export const Platform = field(
  oneOf('linux', 'windows'),
  'Where the mailbox agent runs, for the systems that use it. Default: `linux`',
  'linux',
)
/** Limited to what install.sh accepts, none of which is special to a shell. */
export const EnvelopeFrom = Type.String({
  maxLength: 254,
  pattern: '^[a-z0-9_][a-z0-9._+-]*@[a-z0-9-]+(\\.[a-z0-9-]+)+$',
  expects: 'a plain mail address',
  read: (text: string) => readMailbox(text).toLowerCase(),
  description:
    'An existing mailbox in the domain, which becomes the envelope sender of replies and gets their ' +
    'bounces. Default: the null sender, with which SPF and DKIM often cannot be checked',
  examples: ['bounces@acme.example'],
})
const texts = (description: string, ...example: string[]) =>
  Type.Array(Text, { description, examples: [example] })

const config = {
  root_keys: texts(
    "The installation's public root key. Messages signed with other keys get no reply",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
  return_domains: texts('The domains that replies may be sent to', 'eu.probe.example', 'us.probe.example'),
  addresses: texts('The test addresses that the responder handles', 'scout@acme.example'),
  envelope_from: Type.Optional(
    field(Text, 'The envelope sender of replies, if one was given', 'bounces@acme.example'),
  ),
}
const File = Type.Object({
  path: field(Text, 'The path to install it at', '/home/scout/.forward'),
  mode: field(Text, 'Its permissions, in octal', '0644'),
  content: field(Text, 'Its content', '"|/usr/local/bin/mailscout-responder || exit 75"\n'),
})
export const Guide = Type.Object({
  system: System,
  config: Type.Object(config, { description: "The responder's configuration, also included in `files`" }),
  install: field(
    orNull(Text),
    'Shell commands that install it, to run as root on the mail server; null if it can only be installed ' +
      'by following `steps`',
    'curl -fsSLO https://mailscout.example/responder/install.sh\n' +
      'sh install.sh --from https://mailscout.example/responder --address scout@acme.example …\n',
  ),
  files: Type.Array(File, { description: 'The files of the finished installation' }),
  steps: texts(
    'The installation steps, in order. In each step, any lines after the first are commands',
    'Install Node.js 18 or later on the mail server; nothing else is needed.',
    'Press "Test now": the first returned mail ends the state "pending".',
  ),
})
