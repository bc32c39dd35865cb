/** Reads the probe's settings from the environment, and reports all errors at once. */

import { isIP } from 'node:net'
import {
  type Environment,
  logLevels,
  parseHost,
  parseHostPort,
  readDnsServers,
  SettingsReader,
} from '../common/config.ts'
import { errorMessage } from '../common/errors.ts'
import { type Proxies, proxyVariablesOf, readProxies } from '../common/http/proxies.ts'
import { isMailAddress } from '../common/mail/headers.ts'
import { parseAllowedTargets } from '../common/smtp/address-policy.ts'
import { parseSmtpUrl } from '../common/smtp-url.ts'
import { mailboxError, readMailbox } from '../common/typed.ts'
import { readEnrolmentToken } from '../common/wire/enrolment-token.ts'
import type { MailSetting } from '../common/wire/probe-mail.ts'
import { relayPerHourDefault } from '../common/wire/relay-cap.ts'
import { type InboxConfig, parseInbox } from './inbox/setting.ts'
import type { RelayConfig } from './relay/setting.ts'

export type ProbeConfig = {
  /** Coordinator URLs, in order of preference. */
  coordinators: readonly string[]
  /** Needed at the first start only. */
  enrolmentToken: string | undefined
  /** `host`: the environment sets the next three, and central settings are ignored. */
  mailSource: 'host' | 'central'
  /** Also the envelope sender of every test message. Without it and an inbox, only service checks run. */
  returnAddress: string | undefined
  inbox: InboxConfig | undefined
  /** Undefined: test messages go straight to the mail servers. */
  relay: RelayConfig | undefined
  /** Set if the host fixes the relay's cap, also for a central account. */
  relayPerHour: number | undefined
  /** `ADDRESS` or `ADDRESS:PORT` as node:dns takes them; empty means the system's. */
  dnsServers: readonly string[]
  /** Empty disables the clock check. Undefined uses this machine's time servers. */
  ntpServers: readonly { host: string; port: number }[] | undefined
  /** Private networks that are allowed as targets, on any port. */
  allowTargets: readonly string[]
  /** For the link and for OAuth. Mail never goes through a proxy. */
  proxies: Proxies
  proxyVariables: Environment
  dataDir: string
  logLevel: (typeof logLevels)[number]
  /** Where /healthz and /metrics are served. Undefined disables them. */
  status: { host: string; port: number } | undefined
  /**
   * Only under `mailscout serve`, whose operator also runs this host. `firstMail` is the central setting that
   * applies if none is stored, so that an upgrade or a lost folder does not change the return address.
   */
  builtIn?: { firstMail: MailSetting }
}

/** Throws CONFIG_INVALID listing every error. */
export function readProbeConfig(
  environment: Environment,
  settings = new SettingsReader(environment),
): ProbeConfig {
  settings.required(
    'MAILSCOUT_COORDINATORS',
    'the address of the coordinator, such as wss://mailscout.example/probe',
  )
  const dnsServers = readDnsServers(settings)
  const config: ProbeConfig = {
    coordinators: settings.parsed('MAILSCOUT_COORDINATORS', [], (text) => list(text).map(parseCoordinator)),
    enrolmentToken: settings.parsed<string | undefined>('MAILSCOUT_ENROLMENT_TOKEN', undefined, parseToken),
    ...readMailSettings(settings, dnsServers),
    dnsServers,
    ntpServers: settings.parsed<ProbeConfig['ntpServers']>('MAILSCOUT_NTP', undefined, parseNtp),
    allowTargets: settings.parsed('MAILSCOUT_ALLOW_TARGETS', [], parseAllowedTargets),
    proxies: readProxies(environment),
    proxyVariables: proxyVariablesOf(environment),
    dataDir: settings.verbatim('DATA_DIR') ?? './data',
    logLevel: settings.oneOf('LOG_LEVEL', logLevels, 'info'),
    status:
      settings.text('PORT') === undefined
        ? undefined
        : {
            host: settings.parsed('HOST', '0.0.0.0', parseHost),
            port: settings.integer('PORT', 8080, { min: 1, max: 65_535 }),
          },
  }
  settings.finish()
  return config
}

export type MailConfig = Pick<ProbeConfig, 'mailSource' | 'returnAddress' | 'inbox' | 'relay'>

/** All three are optional, but setting any of them requires both a return address and an inbox. */
function readMailSettings(
  settings: SettingsReader,
  dnsServers: readonly string[],
): MailConfig & Pick<ProbeConfig, 'relayPerHour'> {
  const inbox = settings.parsed('MAILSCOUT_INBOX', undefined, parseInbox)
  const login = inbox?.kind === 'imap' && isMailAddress(inbox.user) ? inbox.user : undefined
  const returnAddress = settings.parsed('MAILSCOUT_RETURN_ADDRESS', login, parseReturnAddress)
  const account = settings.parsed('MAILSCOUT_RELAY', undefined, parseSmtpUrl)
  const perHour = settings.integer('MAILSCOUT_RELAY_PER_HOUR', relayPerHourDefault, {
    min: 3,
    max: 1_000_000,
  })
  const names = ['MAILSCOUT_RETURN_ADDRESS', 'MAILSCOUT_INBOX', 'MAILSCOUT_RELAY']
  const mailSource = names.some((name) => settings.text(name) !== undefined) ? 'host' : 'central'
  if (mailSource === 'host') {
    if (login === undefined)
      settings.required(
        'MAILSCOUT_RETURN_ADDRESS',
        'the address that replies are sent to, such as rt@eu.probe.example',
      )
    settings.required(
      'MAILSCOUT_INBOX',
      'smtp://0.0.0.0:25 for the built-in SMTP listener, or imaps://user:password@host/INBOX',
    )
  }
  const relayPerHour = settings.text('MAILSCOUT_RELAY_PER_HOUR') === undefined ? undefined : perHour
  return {
    mailSource,
    returnAddress,
    inbox,
    relay: account && { ...account, dnsServers, perHour },
    relayPerHour,
  }
}

export type CheckConfig = Pick<ProbeConfig, 'dnsServers' | 'proxies'> &
  Record<'password' | 'sendPassword', string | undefined>

/** The settings of `mailscout check` and `send-test`, none of which is required. Throws CONFIG_INVALID. */
export function readCheckConfig(environment: Environment): CheckConfig {
  const settings = new SettingsReader(environment)
  const dnsServers = readDnsServers(settings)
  settings.finish()
  // Not trimmed, because blanks may be part of a password.
  const password = environment.MAILSCOUT_CHECK_PASSWORD || undefined
  const sendPassword = environment.MAILSCOUT_SEND_PASSWORD || undefined
  return { dnsServers, proxies: readProxies(environment), password, sendPassword }
}

const list = (text: string): string[] => text.split(/[\s,]+/).filter((part) => part !== '')

function parseCoordinator(text: string): string {
  const url = parseUrl(text, 'must be one or more ws:// or wss:// addresses separated by commas')
  if (url.protocol !== 'ws:' && url.protocol !== 'wss:')
    throw new Error(`must be ws:// or wss:// addresses, not ${url.protocol}`)
  if (url.username !== '' || url.password !== '')
    throw new Error('must not contain a user or password: the probe authenticates with its key')
  url.hostname = url.hostname.replace(/\.$/, '')
  // The link is at /probe, so that a bare host is enough.
  if (url.pathname === '/' || url.pathname === '') url.pathname = '/probe'
  return url.href
}

function parseToken(text: string): string {
  try {
    readEnrolmentToken(text)
  } catch (error) {
    // The token is a secret: the message must not repeat it.
    throw new Error(`is not an enrollment token: ${errorMessage(error)}`)
  }
  return text
}

/** A valid address is kept verbatim, because the probe enrolled with it. */
function parseReturnAddress(text: string): string {
  const address = isMailAddress(text) ? text : readMailbox(text)
  if (isMailAddress(address)) return address
  throw new Error(`is ${JSON.stringify(text)}, which ${mailboxError(address)}`)
}

function parseUrl(text: string, error: string): URL {
  if (!URL.canParse(text)) throw new Error(error)
  return new URL(text)
}

function parseNtp(text: string): { host: string; port: number }[] {
  if (text.toLowerCase() === 'off') return []
  return list(text).map((server) =>
    isIP(server) === 6 ? { host: server, port: 123 } : parseHostPort(server, 123),
  )
}
