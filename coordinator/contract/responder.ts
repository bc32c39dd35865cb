/** How to install the responder for a monitor. */
import { Type } from 'typebox'
import { field, oneOf, orNull, Text } from './schemas.ts'

export const responderSystems = [
  ...['postfix', 'exim', 'sendmail', 'opensmtpd', 'sieve', 'procmail', 'maildrop'],
  ...['exchange', 'microsoft365', 'google', 'mailbox', 'imail', 'exchange-event-sink', 'sink'],
] as const
export type ResponderSystem = (typeof responderSystems)[number]

export const System = field(
  oneOf(...responderSystems),
  'The mail system. `exchange`: 2007 and later, on premises. `mailbox`: any other one with IMAP. ' +
    '`sink`: any other one that can deliver to a port by SMTP or LMTP',
  'postfix',
)
const texts = (description: string, ...example: string[]) =>
  Type.Array(Text, { description, examples: [example] })

const config = {
  root_keys: texts(
    "The installation's public root key: mail signed by others gets no answer",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
  return_domains: texts('Where answers may go', 'eu.probe.example', 'us.probe.example'),
  addresses: texts('The test addresses that are answered', 'scout@acme.example'),
}
const File = Type.Object({
  path: field(Text, 'Where it belongs', '/home/scout/.forward'),
  mode: field(Text, 'Its permissions, in octal', '0644'),
  content: field(Text, 'What is in it', '"|/usr/local/bin/mailscout-responder || exit 75"\n'),
})
export const Guide = Type.Object({
  system: System,
  config: Type.Object(config, { description: 'What the responder must know. It is also one of `files`' }),
  install: field(
    orNull(Text),
    'Shell commands that install it, for root on the mail server; null where only `steps` lead there',
    'curl -fsSLO https://mailscout.example/responder/install.sh\n' +
      'sh install.sh --from https://mailscout.example/responder --address scout@acme.example …\n',
  ),
  files: Type.Array(File, { description: 'The files that are there in the end' }),
  steps: texts(
    'What to do, in order. Further lines of a step are commands',
    'Install Node.js 18 or later on the mail server; nothing else is needed.',
    'Press "Test now": the first returned mail ends the state "pending".',
  ),
})
