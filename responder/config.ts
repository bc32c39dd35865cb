/**
 * responder.json, as the onboarding page writes it: which keys to trust, where replies may go, and how they
 * are sent. It contains no secret.
 */

import { isIP } from 'node:net'
import { win32 } from 'node:path'
import { type Environment, parseHostPort } from '../common/config.ts'
import { errorMessage, MailscoutError } from '../common/errors.ts'
import { coerceString } from '../common/json.ts'
import { envelopeSenderError } from '../common/mail/envelope-sender.ts'
import { isDomain, isMailAddress, isPinnableDomain, isRecipient } from '../common/mail/headers.ts'
import { isPublicKeyX } from '../common/mail/jws.ts'
import { unreadSettings, unreadText } from '../common/setting-names.ts'
import type { TlsMode } from '../common/smtp/dialogue.ts'
import { readMailbox, readServer, unquoted } from '../common/typed.ts'
import { isObject, readObject, readSettingsText, refuseErrors } from './settings-file.ts'
import { type ListRule, readList } from './settings-list.ts'
import { addressesMax, type TestAddresses } from './test-addresses.ts'

export type HostPort = { host: string; port: number }

export type Submission =
  | { kind: 'sendmail'; paths: readonly string[] }
  | ({ kind: 'host'; tls: TlsMode } & HostPort)
  | { kind: 'mx' }
  /** A fixed host for each return domain and its subdomains. */
  | { kind: 'routes'; routes: ReadonlyMap<string, HostPort> }

export type ResponderConfig = TestAddresses & {
  /** Public root keys, base64url. */
  rootKeysX: readonly string[]
  /** Replies go only to addresses in these domains and their subdomains. */
  returnDomains: readonly string[]
  /** Total replies to one probe. */
  repliesPerHour: number
  /** The From address of replies. Defaults to the test address. */
  from: string | undefined
  /** The envelope sender of replies. Defaults to the null sender. */
  envelopeFrom: string | undefined
  submission: Submission
  stateDir: string | undefined
  /** DNS servers for `submit`; empty: the system's. */
  dns: readonly string[]
}

/**
 * If a probe is stolen and a domain accepts mail for any address, this limits how much mail can be sent to
 * the probe's own return address. It is enough for 2,500 addresses that are tested every 5 min.
 */
export const repliesPerHourDefault = 30_000
const repliesPerHourMax = 10_000_000
export const configPathDefault = '/etc/mailscout/responder.json'
const entriesMax = 100
/** The usual form of an address. The length limits keep it within RFC 5321 and within a DNS name. */
const plainAddress =
  /^[a-z\d_]{1,15}(?:[.+-][a-z\d_]{1,15}){0,3}@(?:[a-z\d](?:[a-z\d-]{0,35}[a-z\d])?\.){1,4}[a-z]{2,24}$/
const sendmailPaths = ['/usr/sbin/sendmail', '/usr/lib/sendmail']
const tlsModes: readonly TlsMode[] = ['opportunistic', 'required', 'implicit', 'never']
const settingNames = new Set([
  'root_keys',
  'return_domains',
  'addresses',
  'local_parts',
  'replies_per_hour',
  'from',
  'envelope_from',
  'submit',
  'sendmail',
  'state_dir',
  'dns',
])

export const responderConfigPath = (environment: Environment, platform = process.platform): string =>
  environment.MAILSCOUT_RESPONDER_CONFIG?.trim() ||
  (platform === 'win32' ? inProgramData(environment, 'responder.json') : configPathDefault)

/** Undefined on platforms where the default of `stateDirs` works. */
export const defaultStateDir = (environment: Environment, platform = process.platform): string | undefined =>
  platform === 'win32' ? inProgramData(environment, 'state') : undefined

const inProgramData = (environment: Environment, name: string): string =>
  win32.join(environment.ProgramData ?? 'C:\\ProgramData', 'Mailscout', name)

/** Replaces the default sendmail with SMTP to the local mail server, for systems without sendmail. */
export const overSmtp = (submission: Submission): Submission =>
  submission.kind === 'sendmail' && submission.paths === sendmailPaths
    ? { kind: 'host', host: '127.0.0.1', port: 25, tls: 'opportunistic' }
    : submission

/** Reads the configuration file. Throws CONFIG_INVALID, which also lists misspelt environment variables. */
export function readResponderConfig(environment: Environment): ResponderConfig {
  try {
    const config = loadResponderConfig(responderConfigPath(environment))
    if (process.platform !== 'win32') return config
    const { stateDir = defaultStateDir(environment), submission } = config
    return { ...config, stateDir, submission: overSmtp(submission) }
  } catch (error) {
    const hints = unreadSettings(environment).map(unreadText)
    throw new MailscoutError('CONFIG_INVALID', [errorMessage(error), ...hints].join('; '), { cause: error })
  }
}

/** Throws CONFIG_INVALID with every error found. */
export const loadResponderConfig = (path: string): ResponderConfig =>
  parseResponderConfig(readSettingsText(path), path)

/** Throws CONFIG_INVALID with every error found, one per line. */
export function parseResponderConfig(text: string, path = 'responder.json'): ResponderConfig {
  const settings = readObject(text, path)
  const errors: string[] = []
  const list = (name: string, rule: Pick<ListRule, 'isValid' | 'meaning'> & Partial<ListRule>): string[] =>
    readList(settings[name], { name, read: unquoted, required: false, most: entriesMax, ...rule }, errors)
  const mailbox = (name: string, example: string): string | undefined => {
    const written = settings[name]
    const read = typeof written === 'string' ? readMailbox(written) : written
    return optional(read, isMailAddress, `${name}: must be a mail address, like ${example}`, errors)
  }

  // If a misspelt "adresses" were ignored, the responder would reply to more messages than it should.
  for (const name of Object.keys(settings))
    if (!settingNames.has(name)) errors.push(`${name}: unknown setting`)
  const config: ResponderConfig = {
    rootKeysX: list('root_keys', {
      isValid: isPublicKeyX,
      meaning: 'public keys of 43 characters',
      required: true,
    }),
    returnDomains: list('return_domains', {
      read: readDomain,
      isValid: isPinnableDomain,
      meaning: 'domain names with at least two labels, like eu.probe.example',
      required: true,
    }),
    addresses: list('addresses', {
      read: (text) => lower(readMailbox(text)),
      isValid: isRecipient,
      plain: plainAddress,
      meaning: 'mail addresses, like scout@acme.example',
      most: addressesMax,
    }),
    localParts: list('local_parts', {
      read: (text) => lower(unquoted(text.trim())).replace(/@$/, ''),
      isValid: (name) => typeof name === 'string' && isMailAddress(`${name}@acme.example`),
      meaning: 'parts of an address before the @, like scout',
    }),
    repliesPerHour: readRepliesPerHour(settings.replies_per_hour, errors),
    from: mailbox('from', 'scout@acme.example'),
    envelopeFrom: mailbox('envelope_from', 'bounces@acme.example'),
    submission: readSubmission(settings, errors),
    stateDir: optional(settings.state_dir, isAbsolutePath, 'state_dir: must be an absolute path', errors),
    dns: list('dns', {
      isValid: isServer,
      meaning: 'IP addresses, optionally with a port (default 53), like 192.0.2.53',
    }),
  }
  // Checked only if the other settings are valid, because an error in "addresses" would be blamed on it.
  const { envelopeFrom } = config
  const error =
    envelopeFrom === undefined || errors.length > 0 ? undefined : envelopeSenderError(envelopeFrom, config)
  if (error !== undefined) errors.push(`envelope_from: ${error}`)
  refuseErrors(errors, path)
  return config
}

function readRepliesPerHour(written: unknown, errors: string[]): number {
  const value = coerceString(written, 'integer') ?? repliesPerHourDefault
  if (!Number.isInteger(value) || Number(value) < 1 || Number(value) > repliesPerHourMax)
    errors.push(`replies_per_hour: must be a number from 1 to ${repliesPerHourMax}`)
  return Number(value)
}

function optional(
  value: unknown,
  isValid: (value: unknown) => boolean,
  error: string,
  errors: string[],
): string | undefined {
  if (value === undefined) return undefined
  if (isValid(value)) return value as string
  errors.push(error)
  return undefined
}

function readSubmission({ submit, sendmail }: Record<string, unknown>, errors: string[]): Submission {
  const own = optional(sendmail, isAbsolutePath, 'sendmail: must be an absolute path', errors)
  if (submit !== undefined && sendmail !== undefined) errors.push('submit, sendmail: set only one of them')
  if (submit === undefined) return { kind: 'sendmail', paths: own === undefined ? sendmailPaths : [own] }
  if (submit === 'mx') return { kind: 'mx' }
  if (isObject(submit)) return 'routes' in submit ? readRoutes(submit, errors) : readHost(submit, errors)
  errors.push('submit: must be "mx", {"host": …} or {"routes": …}')
  return { kind: 'mx' }
}

function readHost(submit: Record<string, unknown>, errors: string[]): Submission {
  const { host: written, port: writtenPort, tls = 'opportunistic', ...unknown } = submit
  const ownPort = coerceString(writtenPort, 'integer')
  const { host, port = ownPort ?? 25 } = typeof written === 'string' ? readServer(written) : { host: written }
  for (const name of Object.keys(unknown)) errors.push(`submit.${name}: unknown setting`)
  const isHost = isDomain(host) || (typeof host === 'string' && isIP(host) !== 0)
  if (!isHost) errors.push('submit.host: must be a host name or an IP address')
  if (ownPort !== undefined && ownPort !== port)
    errors.push(`submit.host: port ${port} conflicts with submit.port`)
  if (!Number.isInteger(port) || Number(port) < 1 || Number(port) > 65_535)
    errors.push('submit.port: must be from 1 to 65535')
  if (!tlsModes.includes(tls as TlsMode)) errors.push(`submit.tls: must be one of ${tlsModes.join(', ')}`)
  return { kind: 'host', host: String(host), port: Number(port), tls: tls as TlsMode }
}

function readRoutes(submit: Record<string, unknown>, errors: string[]): Submission {
  const { routes, ...unknown } = submit
  for (const name of Object.keys(unknown)) errors.push(`submit.${name}: cannot be combined with routes`)
  const entries = isObject(routes) ? Object.entries(routes) : []
  if (entries.length === 0 || entries.length > entriesMax)
    errors.push(`submit.routes: must name 1 to ${entriesMax} domains`)
  const parsed = new Map<string, HostPort>()
  for (const [written, target] of entries) {
    const domain = readDomain(written)
    const name = JSON.stringify(written.slice(0, 255))
    if (!isDomain(domain)) errors.push(`submit.routes: ${name} is not a domain name`)
    try {
      parsed.set(domain, parseHostPort(String(target), 25))
    } catch (error) {
      errors.push(`submit.routes: ${name} ${errorMessage(error)}`)
    }
  }
  return { kind: 'routes', routes: parsed }
}

const isAbsolutePath = (value: unknown): boolean =>
  typeof value === 'string' && value.length <= 4096 && /^(\/|[A-Za-z]:[\\/])[^\0]*$/.test(value)
const isServer = (value: unknown): boolean => {
  if (typeof value !== 'string') return false
  if (isIP(value) !== 0) return true
  const parts = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(value)
  return (
    parts !== null &&
    isIP(parts[1] ?? parts[2] ?? '') !== 0 &&
    Number(parts[3]) >= 1 &&
    Number(parts[3]) <= 65_535
  )
}
const lower = (text: string): string => text.toLowerCase()
const readDomain = (text: string): string => readServer(text).host
