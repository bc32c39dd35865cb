/** The coordinator's settings. They are read once, and all errors are reported together. */

import { resolve } from 'node:path'
import {
  type Environment,
  logLevels,
  parseHost,
  parseHostPort,
  readDnsServers,
  SettingsReader,
} from '../common/config.ts'
import { readProxies } from '../common/http/proxies.ts'
import { referencesMax } from '../common/limits.ts'
import { isMailAddress } from '../common/mail/headers.ts'
import { type UnreadSetting, unreadSettings } from '../common/setting-names.ts'
import { createAddressPolicy, parseAllowedTargets } from '../common/smtp/address-policy.ts'
import { mailboxError, readMailbox } from '../common/typed.ts'
import { brokenLoginError, hasBrokenLogin } from '../common/url-login.ts'
import type { Reference } from '../common/wire/assignment.ts'
import type { SmtpAccount } from './channels/email/account.ts'
import type { Network } from './channels/http/network.ts'
import { defaultGateways, type GatewaySettings, parseGateways } from './channels/sms/gateways/config.ts'
import { lossWaitMsDefault } from './core/loss/messages.ts'
import { readPhone } from './core/notifications/sms/phone-numbers.ts'
import { connectionsMin, type PoolSizes, poolSizesWithin } from './core/operations/connection-budget.ts'
import { parseAllowHttpFrom } from './settings/allow-http.ts'
import { type BackupSettings, readBackupSettings } from './settings/backup.ts'
import { readDeadHostDelayMs } from './settings/dead-host.ts'
import { type HttpsSettings, readHttpsSettings } from './settings/https.ts'
import { parseSecretKeys, type SecretKeySettings } from './settings/keys/secret-keys.ts'
import { parsePublicUrl } from './settings/public-url.ts'
import { parseSwitch, readBootstrapUrl } from './settings/rdap.ts'
import { readReturnDomains } from './settings/return-domains.ts'
import { readSingleSignOn, type SingleSignOn } from './settings/single-sign-on.ts'
import { readSmtpVariables } from './settings/smtp-variables.ts'
import { defaultProxies, parseTrustedProxies, type TrustedProxies } from './settings/trusted-proxies.ts'
import { readDatabaseUrl, withDefaults } from './store/db/connection.ts'

export type CoordinatorConfig = SecretKeySettings & {
  port: number
  host: string
  logLevel: string
  dataDir: string
  /** Null: the embedded PostgreSQL in `dataDir`. */
  databaseUrl: string | null
  /** A standby for charts and reports. */
  databaseReadUrl: string | null
  poolSizes: PoolSizes
  /** The value of PATH, used to find an installed PostgreSQL. */
  programPath: string
  /** Without a trailing slash. */
  publicUrl: string
  /** False: `publicUrl` is the default, and a stored one replaces it. */
  hasPublicUrl: boolean
  /** Null: Mailscout has no name, and speaks only plain HTTP. */
  https: HttpsSettings | null
  trustedProxies: TrustedProxies
  allowHttpFrom: ReturnType<typeof parseAllowHttpFrom>
  operatorKey: string | null
  singleSignOn: SingleSignOn | null
  references: Reference[]
  returnDomains: string[]
  /** For mail accounts and the check of a probe's DNS records; empty means the system's. */
  dnsServers: string[]
  gateways: GatewaySettings[]
  smtp: SmtpAccount | null
  network: Network
  /** The networks of `network.targets`; null: the stored ones apply. */
  allowTargets: string[] | null
  operatorPhone: string | null
  operatorWaitMs: number
  /** How much longer than its time to alert a monitor may fail in silence, before the operator is warned. */
  silenceMarginMs: number
  lossWaitMs: number
  /** Requested every minute while alerts can be sent. A secret, as it lets anyone fake the heartbeat. */
  heartbeatUrl: URL | null
  deadHostDelayMs: number
  /** Null: the stored setting applies. */
  rdap: { isEnabled: boolean | null; bootstrapUrl: string | null }
  /** How long results are kept. Null: the installation's default. */
  retentionDays: number | null
  backups: BackupSettings
  /** The limits of one task in a worker process, and the variables that such a process starts with. */
  workers: { timeoutMs: number; heapMb: number; environment: Environment }
  /** Something restarts this process, so it ends itself if it hangs. */
  exitsOnHang: boolean
  /** A person is watching the terminal, as with `npm start`, so SMS printed there reach someone. */
  isDemo: boolean
  unread: UnreadSetting[]
}

export const operatorKeyLengthMin = 32

export function readCoordinatorConfig(
  environment: Environment,
  settings = new SettingsReader(environment),
): CoordinatorConfig {
  const port = settings.integer('PORT', 8080, { min: 1, max: 65_535 })
  const dataDir = resolve(settings.verbatim('DATA_DIR') ?? './data')
  const allowTargets = settings.parsed<string[] | null>('MAILSCOUT_ALLOW_TARGETS', null, parseAllowedTargets)
  const publicUrl = settings.parsed<string | null>('PUBLIC_URL', null, parsePublicUrl)
  const https = readHttpsSettings(settings, { port, publicUrl })
  const config: CoordinatorConfig = {
    port,
    host: settings.parsed('HOST', '0.0.0.0', parseHost),
    logLevel: settings.oneOf('LOG_LEVEL', logLevels, 'info'),
    dataDir,
    databaseUrl: settings.parsed('DATABASE_URL', null, (url) => parseDatabaseUrl(url, environment)),
    databaseReadUrl: settings.parsed('DATABASE_READ_URL', null, (url) =>
      parseDatabaseUrl(withDefaults(url, { target_session_attrs: 'prefer-standby' }), environment),
    ),
    poolSizes: readPoolSizes(settings),
    programPath: environment.PATH ?? '',
    publicUrl: https?.url ?? publicUrl ?? `http://localhost:${port}`,
    hasPublicUrl: https !== null || publicUrl !== null,
    https,
    trustedProxies: settings.parsed('MAILSCOUT_TRUSTED_PROXIES', defaultProxies, parseTrustedProxies),
    allowHttpFrom: settings.parsed('MAILSCOUT_ALLOW_HTTP_FROM', [], parseAllowHttpFrom),
    operatorKey: settings.parsed(
      'MAILSCOUT_OPERATOR_KEY',
      null,
      parseOperatorKey,
      settings.verbatim('MAILSCOUT_OPERATOR_KEY'),
    ),
    singleSignOn: readSingleSignOn(settings),
    secretKeys: settings.parsed<CoordinatorConfig['secretKeys']>(
      'MAILSCOUT_SECRET_KEY',
      null,
      parseSecretKeys,
    ),
    secretKeyFile: settings.verbatim('MAILSCOUT_SECRET_KEY_FILE') ?? null,
    references: settings.parsed('MAILSCOUT_REFERENCES', [], parseReferences),
    returnDomains: settings.parsed('MAILSCOUT_RETURN_DOMAINS', [], (text) => readReturnDomains(listed(text))),
    dnsServers: readDnsServers(settings),
    gateways: settings.parsed('MAILSCOUT_SMS_GATEWAYS', defaultGateways, parseGateways),
    smtp: readSmtpVariables(settings),
    network: {
      proxies: readProxies(environment),
      targets: createAddressPolicy(allowTargets ?? []),
    },
    allowTargets,
    operatorPhone: settings.parsed('MAILSCOUT_OPERATOR_PHONE', null, parsePhone),
    operatorWaitMs: settings.integer('MAILSCOUT_OPERATOR_WAIT_S', 600, { min: 0, max: 3600 }) * 1000,
    lossWaitMs:
      settings.integer('MAILSCOUT_LOSS_WAIT_S', lossWaitMsDefault / 1000, { min: 10, max: 3600 }) * 1000,
    silenceMarginMs: settings.integer('MAILSCOUT_SILENCE_MARGIN_S', 900, { min: 30, max: 3600 }) * 1000,
    heartbeatUrl: settings.parsed('MAILSCOUT_HEARTBEAT_URL', null, parseHeartbeatUrl),
    deadHostDelayMs: readDeadHostDelayMs(settings),
    rdap: {
      isEnabled: settings.parsed<boolean | null>('MAILSCOUT_RDAP', null, parseSwitch),
      bootstrapUrl: settings.parsed('MAILSCOUT_RDAP_BOOTSTRAP_URL', null, readBootstrapUrl),
    },
    retentionDays: settings.parsed<number | null>('MAILSCOUT_RETENTION_DAYS', null, parseRetention),
    backups: readBackupSettings(settings, dataDir),
    workers: {
      timeoutMs: settings.integer('MAILSCOUT_WORKER_TIMEOUT_S', 120, { min: 1, max: 3600 }) * 1000,
      heapMb: settings.integer('MAILSCOUT_WORKER_HEAP_MB', 512, { min: 64, max: 65_536 }),
      environment,
    },
    exitsOnHang:
      settings.oneOf('MAILSCOUT_EXIT_ON_HANG', ['on', 'off'], isSupervised(environment) ? 'on' : 'off') ===
      'on',
    isDemo: settings.oneOf('MAILSCOUT_TRIAL', ['on', 'off'], 'off') === 'on',
    unread: unreadSettings(environment),
  }
  if (config.secretKeys !== null && config.secretKeyFile !== null)
    settings.addError(
      'MAILSCOUT_SECRET_KEY_FILE',
      'cannot be combined with MAILSCOUT_SECRET_KEY: set only one',
    )
  if (config.databaseReadUrl !== null && settings.text('DATABASE_URL') === undefined)
    settings.addError('DATABASE_READ_URL', 'needs DATABASE_URL: the embedded database has no standby')
  settings.finish()
  return config
}

function readPoolSizes(settings: SettingsReader): PoolSizes {
  const hasReplica = settings.text('DATABASE_READ_URL') !== undefined
  const range = { min: connectionsMin(hasReplica), max: 100_000 }
  return poolSizesWithin(settings.integer('MAILSCOUT_DATABASE_CONNECTIONS', range.max, range), hasReplica)
}

/** libpq's variables fill in what the URL leaves out. */
function parseDatabaseUrl(text: string, environment: Environment): string {
  const url = withDefaults(text, {
    host: environment.PGHOST,
    port: environment.PGPORT,
    user: environment.PGUSERNAME ?? environment.PGUSER,
    password: environment.PGPASSWORD,
    dbname: environment.PGDATABASE,
    sslmode: environment.PGSSLMODE ?? environment.PGSSL,
    sslrootcert: environment.PGSSLROOTCERT,
    sslcert: environment.PGSSLCERT,
    sslkey: environment.PGSSLKEY,
    channel_binding: environment.PGCHANNELBINDING,
    target_session_attrs: environment.PGTARGETSESSIONATTRS,
  })
  readDatabaseUrl(url)
  return url
}

/** Results may arrive a week late, and roll-ups are then rebuilt from stored ones. */
export const retentionDaysMin = 14

function parseRetention(text: string): number {
  if (/^for ?ever$/i.test(text)) return Number.POSITIVE_INFINITY
  const days = Number(/^(\d{1,5}) ?(d|days)?$/i.exec(text)?.[1])
  if (days >= retentionDaysMin) return days
  throw new Error(`must be ${retentionDaysMin} days or more, or forever, not ${JSON.stringify(text)}`)
}

function parseHeartbeatUrl(text: string): URL {
  if (hasBrokenLogin(text, { pathMayHaveAt: true })) throw new Error(brokenLoginError)
  if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)) return new URL(text)
  throw new Error('must be an http:// or https:// address')
}

function parseOperatorKey(text: string): string {
  if (text.length >= operatorKeyLengthMin) return text
  throw new Error(`must have at least ${operatorKeyLengthMin} characters; try openssl rand -base64 32`)
}

/** Accepts any number in E.164 format, so that a nonexistent number does not prevent startup. */
const parsePhone = (text: string): string => (/^\+[1-9]\d{6,14}$/.test(text) ? text : readPhone(text))

const listed = (text: string): string[] => text.split(/[,;]/).filter((item) => item.trim() !== '')

/**
 * `scout@reference.example, other@reference2.example=192.0.2.1:2525`. What follows `=` is the server to
 * connect to instead of the MX.
 */
function parseReferences(text: string): Reference[] {
  const items = listed(text)
  if (items.length > referencesMax)
    throw new Error(`lists ${items.length} reference servers: keep at most ${referencesMax}`)
  return items.map((item) => {
    const [mailbox = '', server] = item.split('=')
    const address = readMailbox(mailbox)
    if (!isMailAddress(address))
      throw new Error(`contains ${JSON.stringify(mailbox)}, which ${mailboxError(address)}`)
    return { address, ...(server === undefined ? {} : parseHostPort(server, 25)) }
  })
}

/** A shell inherits systemd's variables from its terminal, so they must be meant for this very process. */
const isSupervised = ({ SYSTEMD_EXEC_PID, INVOCATION_ID }: Environment): boolean =>
  process.pid === 1 ||
  (SYSTEMD_EXEC_PID === undefined
    ? INVOCATION_ID !== undefined && process.ppid === 1
    : SYSTEMD_EXEC_PID === String(process.pid))
