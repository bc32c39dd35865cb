import { type Static, Type } from 'typebox'
import { forwardingSystems } from '../../core/monitors/forwards/guide.ts'
import { nameSchemas } from '../names.ts'
import { at, field, oneOf, orNull, Text, Time } from '../schemas.ts'

const example = 'forwards+4f1c9a07be3d852@example.net'

export const ForwardAddress = field(
  orNull(Text),
  'For a forward: where the test address must be forwarded to. It is the same for all monitors of a ' +
    'customer. Null for other types, and while there is no forward mailbox',
  null,
)

const ForwardSteps = Type.Object({
  system: field(oneOf(...forwardingSystems), 'The kind of mail system', 'sieve'),
  title: field(Text, 'Its name', 'Sieve (Dovecot, Cyrus)'),
  steps: Type.Array(Text, {
    description: 'What to do. The lines after the first of a step are to be copied',
    examples: [['Create the mailbox scout@acme.example.']],
  }),
})

export const ForwardGuide = Type.Object({
  forward_address: field(Text, 'Where the test address must be forwarded to', example),
  systems: Type.Array(ForwardSteps, { description: 'The steps for each kind of mail system' }),
})
export type ForwardGuide = Static<typeof ForwardGuide>

const ForwardConfirmation = Type.Object({
  received_at: field(Time, 'When it arrived', at('09:12:40.000')),
  requested_by: field(orNull(Text), 'The Google account that wants to forward', 'scout@acme.example'),
  link: field(
    Text,
    'Open it to allow the forward',
    'https://mail-settings.google.com/mail/vf-%5BANGjdJ8%5D-Qm4',
  ),
  code: field(orNull(Text), 'Can be entered in Gmail instead; null if the message has none', null),
})

export const ForwardConfirmations = Type.Object({
  confirmations: Type.Array(ForwardConfirmation, { description: 'Those of the last week, newest first' }),
})
export type ForwardConfirmations = Static<typeof ForwardConfirmations>

nameSchemas({ ForwardSteps, ForwardGuide, ForwardConfirmation, ForwardConfirmations })
