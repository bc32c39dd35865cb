import { Type } from 'typebox'
import { domainCheckLimits } from '../../../common/deliverability/limits.ts'
import { referencesMax } from '../../../common/limits.ts'
import { countries } from '../../core/notifications/sms/phone-numbers.ts'
import { oauthLogins } from '../monitors/login.ts'
import { nameSchemas } from '../names.ts'
import { NewDestination, ShownDestination } from '../notifications/destinations.ts'
import { Detail, Etag, field, oneOf, orNull, query, Time, Truth } from '../schemas.ts'
import { MailAccount } from './mail-account.ts'
import { host, line, mailbox, port, secret, verifyTls } from './setting-fields.ts'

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
  verify_tls: verifyTls,
  user: Type.Optional(line('The user name, if the server needs a login', 'alerts@example.org')),
  password: Type.Optional(secret('The password')),
  ...oauthLogins,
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

const Blocklist = query({
  zone: Type.With(host('The DNS zone of a list of IP addresses', 'zen.spamhaus.org'), {
    maxLength: 100,
    expects: 'a DNS zone',
  }),
  secret: Type.Optional(secret('The access key, if the list wants one in front of its zone')),
  codes: Type.Optional(
    line(
      "The answers that mean a listing. Default: the list's own if known, else 127.0.0.[2..127]",
      '127.0.0.2, 127.0.0.[4..7]',
    ),
  ),
})

const networks = (description: string) =>
  Type.Array(
    Type.String({
      minLength: 1,
      maxLength: 50,
      expects: 'a network or an IP address',
      examples: ['192.168.1.0/24'],
    }),
    { maxItems: 100, description },
  )

const settings = {
  public_url: Type.Union(
    [
      Type.String({
        minLength: 1,
        maxLength: 300,
        expects: 'a URL',
        examples: ['https://mailscout.example'],
      }),
      Type.Null(),
    ],
    { description: 'The address of this installation, for links in alerts and for probes; null if not set' },
  ),
  heartbeat_url: Type.Union(
    [
      Type.String({
        minLength: 1,
        maxLength: 1000,
        expects: 'a URL',
        examples: ['https://hc.example/ping/0b6c'],
      }),
      Type.Null(),
    ],
    {
      description:
        'Requested every minute while alerts can be sent; null for none. Responses show a mask, and ' +
        'sending the mask back keeps it',
    },
  ),
  dead_host_alert_declined: field(
    Truth,
    'Whether the operator does without the dead-host alert. None is then scheduled at an ntfy server, and ' +
      'readiness does not ask for a heartbeat URL. Default: false',
    false,
  ),
  monitored_networks: networks(
    'The private networks in which the built-in probe may test mail servers. Alerts cannot be sent there',
  ),
  destination_networks: networks(
    "The private networks that the webhooks and ntfy servers of all customers' contacts may be in",
  ),
  return_domains: Type.Array(
    Type.String({ minLength: 1, maxLength: 253, expects: 'a domain', examples: ['probe.example'] }),
    {
      maxItems: 100,
      description:
        'The domains under which probes will receive replies. Responders that are installed afterwards ' +
        'reply to them and their subdomains, besides those of the enrolled probes',
    },
  ),
  sms_gateways: Type.Array(
    Type.With(Detail, { examples: [{ kind: 'kannel', account: 'scout', secret: '********' }] }),
    {
      maxItems: 10,
      description: 'The SMS gateways in failover order, as in `MAILSCOUT_SMS_GATEWAYS`. Secrets are masked',
    },
  ),
  sms_answers: field(
    Truth,
    'Whether a number that was alerted gets a short SMS in answer to its reply. Default: true',
    true,
  ),
  smtp: Type.Union([Smtp, Type.Null()], {
    description: 'The account for alert e-mails; null for none, or with `smtp_uses_mail_account`',
  }),
  smtp_uses_mail_account: field(
    Truth,
    'Whether alert e-mails go through `mail_account`. Switching it on removes `smtp`, and setting `smtp` ' +
      'switches it off',
    false,
  ),
  voice: Type.Union([Voice, Type.Null()], {
    description: 'The Twilio account for phone calls; null for none',
  }),
  references: Type.Array(Reference, {
    maxItems: referencesMax,
    description: 'The reference servers for probe self-checks',
  }),
  blocklists: Type.Array(Blocklist, {
    maxItems: domainCheckLimits.blocklists,
    description:
      "The DNS blocklists that customers' and probes' sending addresses are looked up in. Check " +
      "each list's terms of use first",
  }),
  rdap_enabled: field(
    Truth,
    'Whether registries and registrars are asked about the expiry and holds of domains. Default: false',
    false,
  ),
  rdap_bootstrap_url: Type.String({
    minLength: 1,
    maxLength: 1000,
    expects: 'a URL',
    description: "The list of RDAP servers (RFC 9224). Default: IANA's",
    examples: ['https://data.iana.org/rdap/dns.json'],
  }),
}
const destinations = 'Where the operator is alerted, in addition to `operator_phone`'
const Variable = Type.String({ expects: 'what the response has' })
const lock = (what: string) =>
  Type.Optional(field(orNull(Variable), `The variable that sets ${what}; null if none does`, null))
const readOnly = {
  mail_account: Type.Union([MailAccount, Type.Null()], {
    description: 'The account for test messages; null for none. Read-only: see `/settings/mail-account`',
  }),
  built_in_probe: Type.Union(
    [
      Type.Object({
        id: field(Variable, 'Its id among the probes', '00000000-0000-7000-8000-000000000003'),
        state: field(
          oneOf('starting', 'running', 'failed', 'retired', 'elsewhere'),
          'Its status. `elsewhere`: another coordinator on the same database runs it',
          'running',
        ),
        problem: field(orNull(Variable), 'Why it has failed; null if it has not', null),
      }),
      Type.Null(),
    ],
    { description: 'The probe of `mailscout serve`; null under any other command. Read-only' },
  ),
  operator_phone: field(
    orNull(Variable),
    '`MAILSCOUT_OPERATOR_PHONE`; null if it is not set. Read-only',
    null,
  ),
  operator_phone_answered_at: Type.Optional(
    field(
      Time,
      'When a notification to `operator_phone` was last answered. Read-only',
      '2026-10-05T08:40:41.002Z',
    ),
  ),
  operator_phone_test_received_at: Type.Optional(
    field(
      Time,
      'When the latest test SMS that arrived at `operator_phone` was sent. Read-only',
      '2026-10-05T08:40:12.417Z',
    ),
  ),
  locked: Type.Object(
    {
      sms_gateways: field(orNull(Variable), 'The variable that sets the gateways; null if none does', null),
      references: field(orNull(Variable), 'The variable that sets the references; null if none does', null),
      public_url: lock('the public URL'),
      heartbeat_url: lock('the heartbeat URL'),
      destination_networks: lock('the networks for destinations'),
      return_domains: lock('the return domains'),
      rdap_enabled: lock('whether domain expiry is checked'),
      rdap_bootstrap_url: lock('the list of RDAP servers'),
      smtp: lock('the account for alert e-mails'),
      mail_account: lock("the built-in probe's mail"),
    },
    { description: 'What the environment sets, and can only be changed there. Read-only' },
  ),
}

export const Settings = Type.Object({
  ...settings,
  operator_destinations: Type.Array(ShownDestination, { description: destinations }),
  ...readOnly,
  etag: Etag,
})

export const SettingsChange = Type.With(
  query(
    Type.Partial(
      Type.Object({
        ...settings,
        operator_destinations: Type.Array(NewDestination, { maxItems: 10, description: destinations }),
        ...readOnly,
      }),
    ).properties,
  ),
  {
    examples: [{ operator_destinations: [{ kind: 'ntfy', address: 'https://ntfy.sh/mail-alerts-7f3k9q' }] }],
  },
)

nameSchemas({
  Settings,
  SettingsChange,
  SmtpAccount: Smtp,
  VoiceAccount: Voice,
  ReferenceServer: Reference,
  Blocklist,
})
