import { Type } from 'typebox'
import { readMailbox } from '../../../common/typed.ts'
import { nameSchemas } from '../names.ts'
import { field, oneOf, orNull, Text, Truth } from '../schemas.ts'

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
export const EveryDomain = field(
  Truth,
  "Answer the test address's local part at every domain that the server hosts, now or later. Only for " +
    '`postfix` and `exim`. Default: only the test address',
  false,
)
const texts = (description: string, ...example: string[]) =>
  Type.Array(Text, { description, examples: [example] })

const config = {
  root_keys: texts(
    "The installation's public root key. Messages signed with other keys get no reply",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
  return_domains: texts('The domains that replies may be sent to', 'eu.probe.example', 'us.probe.example'),
  addresses: Type.Optional(
    texts(
      'The test addresses that the responder handles. Absent only with `every_domain`',
      'scout@acme.example',
    ),
  ),
  local_parts: Type.Optional(texts('With `every_domain`: the local part that it handles', 'scout')),
  envelope_from: Type.Optional(
    field(Text, 'The envelope sender of replies, if one was given', 'bounces@acme.example'),
  ),
}
const File = Type.Object({
  path: field(Text, 'The path to install it at', '/home/scout/.forward'),
  mode: field(Text, 'Its permissions, in octal', '0644'),
  content: field(Text, 'Its content', '"|/usr/local/bin/mailscout-responder || exit 75"\n'),
})
const OneLine = Type.Object({
  command: field(
    Text,
    'The command of `install` on one line. It checks the SHA-256 of what it downloads',
    "sh -c '…' install.sh https://mailscout.example --address scout@acme.example …",
  ),
  debian_command: field(
    Text,
    'The same for a server that has the Debian package `mailscout-responder`',
    'mailscout-responder-setup --address scout@acme.example …',
  ),
  cautions: Type.Array(Text, { description: 'What to consider before running either', examples: [[]] }),
})
export const Guide = Type.Object({
  system: System,
  config: Type.Object(config, { description: "The responder's configuration, also included in `files`" }),
  install: field(
    orNull(Text),
    'Shell commands that install it, to run as root on the mail server; null if it can only be installed ' +
      'by following `steps`',
    "sh -c '…' install.sh https://mailscout.example --address scout@acme.example …\n",
  ),
  one_line: Type.Union([OneLine, Type.Null()], {
    description: 'The whole installation as one command; null if it takes further `steps`',
  }),
  files: Type.Array(File, { description: 'The files of the finished installation' }),
  steps: texts(
    'The installation steps, in order. In each step, any lines after the first are commands',
    'Install Node.js 18 or later on the mail server; nothing else is needed.',
    'The next test shows whether it works. A new monitor is "pending" until its first reply.',
  ),
})

nameSchemas({ ResponderGuide: Guide })
