/** How a probe sends test messages and gets the replies. */
import { type Static, Type } from 'typebox'
import { mailStepNames } from '../../../common/wire/probe-mail.ts'
import { relayPerHourDefault } from '../../../common/wire/relay-cap.ts'
import { nameSchemas } from '../names.ts'
import { CustomerId, field, Int, listOf, MonitorId, oneOf, orNull, query, Text, Truth } from '../schemas.ts'
import { AccountTest, MailAccount } from '../settings/mail-account.ts'
import { mailbox } from '../settings/setting-fields.ts'

const Method = field(
  oneOf('inbox', 'account', 'none'),
  '`inbox`: the probe listens on port 25. `account`: it reads a mailbox, which needs `imap` and a login. ' +
    'With either, it sends through `smtp` if that is given, and otherwise directly. `none`: it runs ' +
    'service checks only',
  'account',
)

export const ProbeMailSetting = Type.With(
  query({
    method: Method,
    ...MailAccount.properties,
    address: Type.Optional(mailbox('The return address. Required, except with `none`', 'scout@example.net')),
    smtp: Type.Optional(MailAccount.properties.smtp),
    imap: Type.Optional(MailAccount.properties.imap),
    per_hour: Type.Optional(
      Type.Integer({
        minimum: 3,
        maximum: 1_000_000,
        description: `The hourly cap on one customer's relayed messages. Default: ${relayPerHourDefault}`,
        examples: [120],
      }),
    ),
  }),
  { examples: [{ method: 'inbox', address: 'rt@eu.probe.example' }] },
)
export type ProbeMailSetting = Static<typeof ProbeMailSetting>

export const ProbeMail = Type.Object({
  source: field(
    oneOf('central', 'built_in', 'host', 'unknown'),
    '`central`: it is set here. `built_in`: likewise, but an account needs both servers. ' +
      "`host`: it is fixed by the probe's environment. " +
      '`unknown`: the probe has not connected yet, or is retired',
    'central',
  ),
  setting: field(ProbeMailSetting, 'What is saved here. With the source `host`, it is not used'),
  in_effect: Type.Object(
    {
      method: Method,
      address: field(orNull(Text), 'Its return address; null for none', 'scout@example.net'),
      relay: field(orNull(Text), 'The server that it sends through; null for none', 'smtp.example.net'),
    },
    { description: 'What the probe last reported that it uses' },
  ),
  is_pending: field(Truth, 'Whether the probe has yet to switch to its newest settings', false),
  problem: field(
    orNull(Text),
    'Why its newest settings do not work; null if nothing is known',
    'Port 25 is already in use.',
  ),
  address_to_accept: field(
    orNull(Text),
    'A new return address that its host sets, and that an operator has yet to accept; null for none',
    'rt@eu.probe.example',
  ),
  host_per_hour: field(orNull(Int), 'The cap that the host sets instead of `per_hour`; null for none', 120),
})
export type ProbeMail = Static<typeof ProbeMail>

export const AcceptedAddress = query({
  address: Type.String({
    maxLength: 254,
    expects: 'a mail address',
    description: 'The `address_to_accept`',
    examples: ['rt@eu.probe.example'],
  }),
})

export const ProbeMailTest = Type.Object({
  ...AccountTest.properties,
  steps: Type.Array(
    Type.Object({
      ...AccountTest.properties.steps.items.properties,
      name: field(
        oneOf(...mailStepNames),
        '`mailbox`: logging in by IMAP. `listener`: opening port 25. `mx`: looking up the return domain. ' +
          '`port_25`: reaching another mail server. `relay`: logging in by SMTP. `delivery`: a message ' +
          'to the return address arrives',
        'mailbox',
      ),
      ok: field(
        Truth,
        'False if it failed. It has passed if this is true and there is no `reason_code`',
        true,
      ),
      reason_code: Type.Optional(
        field(
          Text,
          'Why it failed, if known. With `unknown_authority`, `ca` may help. With `ok`, `not_tested`: it ' +
            'was skipped',
          'unknown_authority',
        ),
      ),
    }),
    { description: 'The steps that were tried, in order' },
  ),
})
export type ProbeMailTest = Static<typeof ProbeMailTest>

const AffectedMonitor = Type.Object({
  id: MonitorId,
  customer_id: CustomerId,
  name: field(Text, 'The name of the monitor', 'Acme mail'),
  loses_quorum: field(Truth, 'Whether it would have fewer independent locations than its quorum', false),
  needs_update: field(Truth, 'Whether its responder or forward is not known to serve the new address', true),
})

export const ProbeMailPreview = Type.Object({
  same_location_as: field(
    Type.Array(Text),
    'The probes that would newly count as one location with this one',
    ['us-1'],
  ),
  losing_quorum: field(Int, 'How many monitors on all pages have `loses_quorum`', 0),
  needing_update: field(Int, 'How many monitors on all pages have `needs_update`', 1),
  references: field(Type.Array(Text), 'The reference servers whose responders need the new domain', [
    'echo@ref.example',
  ]),
  ...listOf(AffectedMonitor).properties,
})
export type ProbeMailPreview = Static<typeof ProbeMailPreview>

nameSchemas({
  AcceptedAddress,
  ProbeMail,
  ProbeMailSetting,
  ProbeMailTest,
  ProbeMailPreview,
  AffectedMonitor,
})
