/** The variables that only the coordinator reads. */
import {
  operatorKeyLengthMin,
  readCoordinatorConfig,
  retentionDaysMin,
} from '../../../../coordinator/config.ts'
import {
  connectionsMin,
  connectionsOf,
  defaultPoolSizes,
} from '../../../../coordinator/core/operations/connection-budget.ts'
import { ianaBootstrapUrl } from '../../../../coordinator/core/settings/rdap-url.ts'
import { passphraseLengthMin } from '../../../../coordinator/settings/backup.ts'
import { secretKeyLengthMin } from '../../../../coordinator/settings/keys/secret-keys.ts'
import { code } from '../../markdown.ts'
import { record } from './recording.ts'
import type { Described } from './table.ts'

export const coordinator = record(readCoordinatorConfig, {
  DATABASE_URL: 'postgres://mailscout@db.example/mailscout',
  MAILSCOUT_SMTP: 'smtps://alerts%40example.org:secret@smtp.example.org',
  MAILSCOUT_OIDC_ISSUER: 'https://login.example',
  MAILSCOUT_OIDC_CLIENT_ID: 'mailscout',
  MAILSCOUT_OIDC_ROLES: 'group:admins=operator',
})
const { port, publicUrl, dataDir, backups, singleSignOn } = coordinator.config

const access: Described = {
  PORT: 'the port of the dashboard, the API and the probe link',
  HOST: 'the address to listen on',
  MAILSCOUT_HOST_NAME:
    'the DNS name for which Mailscout [gets its own certificate](../operation/network.md#add-https)',
  MAILSCOUT_ACME_URL: {
    default: "Let's Encrypt",
    meaning: 'the ACME directory of the certificate authority',
  },
  MAILSCOUT_HTTPS_PORTS: {
    default: code('80,443'),
    meaning: 'the local ports to which ports 80 and 443 of that name are forwarded',
  },
  PUBLIC_URL: {
    default: code(publicUrl.replace(`${port}`, 'PORT')),
    meaning: 'where browsers, phones and probes reach the coordinator',
  },
  MAILSCOUT_TRUSTED_PROXIES: {
    default: 'one proxy on a loopback or private address',
    meaning: 'the networks of your [reverse proxies](../operation/network.md#the-clients-address), or `none`',
  },
  MAILSCOUT_ALLOW_HTTP_FROM:
    'public networks that may sign in over [plain HTTP](../operation/network.md#plain-http), or `anywhere`',
  MAILSCOUT_OPERATOR_KEY: {
    default: 'generated and printed once',
    meaning: `the operator's API key, of at least ${operatorKeyLengthMin} characters`,
  },
  MAILSCOUT_OIDC_ISSUER:
    'the URL of your provider for [single sign-on](../operation/accounts.md#single-sign-on)',
  MAILSCOUT_OIDC_CLIENT_ID: "Mailscout's client ID at that provider",
  MAILSCOUT_OIDC_CLIENT_SECRET: 'the client secret, unless the client is public',
  MAILSCOUT_OIDC_ROLES: 'who gets which role, such as `group:mail-admins=operator`',
  MAILSCOUT_OIDC_GROUPS_CLAIM: {
    default: code(`${singleSignOn?.groupsClaim}`),
    meaning: "the claim with a person's groups",
  },
  MAILSCOUT_OIDC_SCOPES: {
    default: 'chosen from what the provider offers',
    meaning: 'the scopes to ask for',
  },
}

const alerts: Described = {
  MAILSCOUT_SMS_GATEWAYS: {
    default: 'SMS are only printed',
    meaning: 'a JSON array of [SMS gateways](../alerts/sms.md)',
  },
  MAILSCOUT_SMTP:
    'the account for alert e-mails, as `smtps://USER:PASSWORD@HOST`, or `smtp://…` for STARTTLS, with ' +
    '[options](#account-options)',
  MAILSCOUT_SMTP_FROM: { default: "that account's user", meaning: 'the sender of alert e-mails' },
  MAILSCOUT_OPERATOR_PHONE: 'the number for alerts about Mailscout itself',
  MAILSCOUT_HEARTBEAT_URL: 'the URL of the [heartbeat](../operation/monitoring.md#set-up-a-heartbeat)',
  MAILSCOUT_DEAD_HOST_S:
    'seconds until the [dead-host alert](../operation/monitoring.md#the-dead-host-alert) is due. Lower it ' +
    'only for a test, because it then uses more messages',
  MAILSCOUT_OPERATOR_WAIT_S:
    'seconds that the operator has for an [unconfirmed outage](../alerts/timing.md#unconfirmed-outages) ' +
    'before the customer is alerted',
  MAILSCOUT_SILENCE_MARGIN_S:
    'seconds by which an alert may be overdue before the operator hears of an ' +
    '[unreported outage](../operation/monitoring.md#outages-that-nobody-was-told-of)',
  MAILSCOUT_LOSS_WAIT_S:
    'seconds until a missing test message is [lost mail](../alerts/warnings.md#lost-mail), or the ' +
    "monitor's timeout if that is longer. Raise it if your servers retry later than Postfix does",
  MAILSCOUT_TRIAL: 'whether an SMS that is only printed is treated as delivered, as in the demo',
}

const tests: Described = {
  MAILSCOUT_REFERENCES:
    'the test addresses of [reference servers](../operation/probes.md#reference-servers). ' +
    "`ADDRESS=HOST:PORT` replaces the domain's MX",
  MAILSCOUT_RETURN_DOMAINS: {
    default: "the enrolled probes' domains",
    meaning: 'the domains that responders may reply to, with their subdomains. Set it to cover future probes',
  },
  MAILSCOUT_RDAP: {
    default: 'as in the dashboard',
    meaning:
      '`on` or `off`: whether registries are asked about ' +
      '[domain expiry](../testing/deliverability.md#domain-expiry)',
  },
  MAILSCOUT_RDAP_BOOTSTRAP_URL: {
    default: code(ianaBootstrapUrl),
    meaning: "the list of the registries' servers",
  },
}

const connections = (count: (hasReplica: boolean) => number): string =>
  `${count(false)}, or ${count(true)} with a replica`

const data: Described = {
  DATABASE_URL: { default: 'the embedded database', meaning: 'your own [PostgreSQL server](#database)' },
  DATABASE_READ_URL: 'a [read replica](#read-replica)',
  MAILSCOUT_DATABASE_CONNECTIONS: {
    default: connections((hasReplica) => connectionsOf(defaultPoolSizes, hasReplica)),
    meaning: 'how many [connections](../operation/sizing.md#limit-the-connections) one coordinator may open',
    values: `at least ${connections(connectionsMin)}`,
  },
  MAILSCOUT_RETENTION_DAYS: {
    // A migration stores it, so no reader knows it.
    default: '`90`',
    meaning: '[how long results are kept](../operation/sizing.md)',
    values: `at least ${retentionDaysMin}, or \`forever\``,
  },
  MAILSCOUT_BACKUP_DIR: {
    default: code(backups.folder.replace(dataDir, 'DATA_DIR')),
    meaning: 'the folder for the automatic backups. With Compose, it is the volume `/backups`',
  },
  MAILSCOUT_BACKUP_KEEP: 'how many daily backups are kept. With 0, none is made',
  MAILSCOUT_BACKUP_PASSPHRASE:
    `a passphrase of at least ${passphraseLengthMin} characters that ` +
    '[encrypts backups](../operation/backups.md#encrypt-backups)',
  MAILSCOUT_BACKUP_PASSPHRASE_FILE: 'a file that holds the passphrase instead',
  MAILSCOUT_SECRET_KEY:
    `keys of at least ${secretKeyLengthMin} characters for stored passwords. ` +
    'The first key encrypts, and all keys decrypt',
  MAILSCOUT_SECRET_KEY_FILE: {
    default: '`DATA_DIR/keys/secrets.key`, created at the first start',
    meaning: 'a file that holds the keys instead, one on each line',
  },
}

const processes: Described = {
  MAILSCOUT_EXIT_ON_HANG: {
    default: '`on` under systemd and as PID 1, otherwise `off`',
    meaning: 'whether a coordinator that [hangs](../operation/monitoring.md#hangs) ends its process',
  },
  MAILSCOUT_WORKER_TIMEOUT_S: 'seconds for one [large request](limits.md#worker-processes), such as a report',
  MAILSCOUT_WORKER_HEAP_MB: 'megabytes of memory for one large request',
}

export const ofCoordinator = {
  'Address and sign-in': access,
  Alerts: alerts,
  Tests: tests,
  'Data and backups': data,
  Processes: processes,
}
