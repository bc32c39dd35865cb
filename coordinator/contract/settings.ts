import { Type } from 'typebox'
import { isMailAddress } from '../../common/mail/headers.ts'
import { mailboxFault, readMailbox } from '../../common/typed.ts'
import { HostName } from '../../common/wire/schema.ts'
import { countries } from '../core/sms/phone-numbers.ts'
import { NewDestination, ShownDestination } from './destinations.ts'
import { readPastedHost } from './pasted-host.ts'
import { Detail, field, oneOf, orNull, query } from './schemas.ts'

const secret = (description: string) =>
  Type.String({
    minLength: 1,
    maxLength: 1000,
    verbatim: true,
    expects: 'text of 1 to 1,000 characters',
    description: `${description}. Responses show a mask, and sending the mask back keeps it`,
    examples: ['********'],
  })
const line = (description: string, example: string) =>
  Type.String({ minLength: 1, maxLength: 320, expects: 'one line of text', description, examples: [example] })
const host = (description: string, example: string) =>
  Type.String({
    ...HostName,
    expects: 'a host name or IP address',
    read: (text: string) => readPastedHost(text).host,
    description,
    examples: [example],
  })
const mailbox = (description: string, example: string) =>
  Type.Refine(
    Type.String({
      maxLength: 320,
      expects: 'a mail address',
      read: readMailbox,
      fault: mailboxFault,
      description,
      examples: [example],
    }),
    isMailAddress,
  )
const port = (description: string, example: number) =>
  Type.Integer({ minimum: 1, maximum: 65_535, description, examples: [example] })

export const Smtp = query({
  host: host('The SMTP server', 'smtp.example.org'),
  port: Type.Optional(port('Its port. Default: 587, or 465 with `implicit` and 25 with `none`', 587)),
  tls: Type.Optional(
    field(
      oneOf('starttls', 'implicit', 'none'),
      'How the connection is encrypted. Default: `implicit` on port 465, otherwise `starttls`',
      'starttls',
    ),
  ),
  user: Type.Optional(line('The user name, if the server needs a login', 'alerts@example.org')),
  password: Type.Optional(secret('The password')),
  from: mailbox('The sender of notifications', 'alerts@example.org'),
})

export const Voice = query({
  account: line('The Twilio account SID', 'AC0123456789abcdef0123456789abcdef'),
  secret: secret('The auth token'),
  signature_secret: Type.Optional(secret('The shared key, if a webhook rule of the account signs with one')),
  sender: line('The Twilio number to call from', '+61290000000'),
  countries: Type.Array(Type.With(oneOf(...countries), { expects: 'a country code', examples: ['AU'] }), {
    minItems: 1,
    maxItems: 250,
    uniqueItems: true,
    description: 'The countries that may be called, as ISO codes',
  }),
  url: Type.Optional(line("Another API server than Twilio's", 'https://api.twilio.com')),
})

const Reference = query({
  address: mailbox('The test address on the reference server', 'scout@reference.example'),
  host: Type.Optional(host('The server to connect to instead of the MX', 'mx.reference.example')),
  port: Type.Optional(port('Its port', 25)),
})

const settings = {
  sms_gateways: Type.Array(
    Type.With(Detail, { examples: [{ kind: 'kannel', account: 'scout', secret: '********' }] }),
    {
      maxItems: 10,
      description: 'The SMS gateways in failover order, as in `MAILSCOUT_SMS_GATEWAYS`. Secrets are masked',
    },
  ),
  smtp: Type.Union([Smtp, Type.Null()], {
    description: 'The account for e-mail notifications; null for none',
  }),
  voice: Type.Union([Voice, Type.Null()], {
    description: 'The Twilio account for phone calls; null for none',
  }),
  references: Type.Array(Reference, {
    maxItems: 20,
    description: 'The reference servers for probe self-checks',
  }),
}
const destinations = 'Where the operator is alerted, in addition to `operator_phone`'
const Variable = Type.String({ expects: 'what the response has' })
const fromEnvironment = {
  operator_phone: field(
    orNull(Variable),
    '`MAILSCOUT_OPERATOR_PHONE`; null if it is not set. Read-only',
    null,
  ),
  locked: Type.Object(
    {
      sms_gateways: field(orNull(Variable), 'The variable that sets the gateways; null if none does', null),
      references: field(orNull(Variable), 'The variable that sets the references; null if none does', null),
    },
    { description: 'What the environment sets, and can only be changed there. Read-only' },
  ),
}

export const Settings = Type.Object({
  ...settings,
  operator_destinations: Type.Array(ShownDestination, { description: destinations }),
  ...fromEnvironment,
})

export const SettingsChange = Type.With(
  query(
    Type.Partial(
      Type.Object({
        ...settings,
        operator_destinations: Type.Array(NewDestination, { maxItems: 10, description: destinations }),
        ...fromEnvironment,
      }),
    ).properties,
  ),
  {
    examples: [{ operator_destinations: [{ kind: 'ntfy', address: 'https://ntfy.sh/mail-alerts-7f3k9q' }] }],
  },
)
