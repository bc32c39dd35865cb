/** Changes the operator's settings: gateways, accounts, reference servers and the operator's destinations. */

import { isDeepStrictEqual } from 'node:util'
import type { Static } from 'typebox'
import {
  type BlocklistSetting,
  splitAccessKey,
  zoneError,
} from '../../../common/deliverability/blocklists.ts'
import { patternError } from '../../../common/deliverability/code-patterns.ts'
import { isOwnMachine, protectsLess } from '../../../common/dialogue/tls-policy.ts'
import { errorMessage } from '../../../common/errors.ts'
import { createAddressPolicy, parseNetwork } from '../../../common/smtp/address-policy.ts'
import type { SmtpAccount } from '../../channels/email/account.ts'
import { readServerUrl, readUrl } from '../../channels/fields.ts'
import { literalRefusal } from '../../channels/http/network.ts'
import { type GatewaySettings, readGateways } from '../../channels/sms/gateways/config.ts'
import { hasOverlongSender } from '../../channels/sms/gateways/numbers.ts'
import { isMasked } from '../../channels/stored-destination.ts'
import type { VoiceAccount } from '../../channels/voice/account.ts'
import type { SettingsChange, Smtp, Voice } from '../../contract/settings/settings.ts'
import { accountKeys } from '../../core/notifications/accounts.ts'
import { readPhone } from '../../core/notifications/sms/phone-numbers.ts'
import type { FromEnvironment } from '../../settings/installation-settings.ts'
import { maskedUrl, storedGatewayOf, withMasks, withoutMasks } from '../../settings/masks.ts'
import { readPublicUrl } from '../../settings/public-url.ts'
import { readBootstrapUrl } from '../../settings/rdap.ts'
import { readReturnDomains } from '../../settings/return-domains.ts'
import {
  accountNames,
  alertAccountOf,
  noSettings,
  openSettings,
  type StoredSettings,
  sealSetting,
} from '../../settings/stored.ts'
import { announce } from '../../store/db/announce.ts'
import { clearFailures } from '../../store/notifications/destination-failures.ts'
import { forgetAccount } from '../../store/notifications/gateway-states.ts'
import { noteNamedDomains } from '../../store/settings/late-return-domains.ts'
import { lockSettings, readSettingRows, saveSetting } from '../../store/settings/settings.ts'
import { closeWarningsOf } from '../../store/warnings/warnings.ts'
import { readAccountSecret, showAccount, showMailAccount } from '../access/account-login.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { fieldError, RequestError } from '../errors.ts'
import {
  enableChanged,
  type ReadDestination,
  readDestinations,
  retireRemoved,
} from '../notifications/destinations.ts'
import { refusalError } from '../notifications/refused-urls.ts'

type Change = Static<typeof SettingsChange>
/** Includes newly generated signing secrets. */
export type SavedSettings = Omit<StoredSettings, 'operator_destinations'> & {
  operator_destinations: ReadDestination[]
}

export const variables = {
  sms_gateways: 'MAILSCOUT_SMS_GATEWAYS',
  smtp: 'MAILSCOUT_SMTP',
  references: 'MAILSCOUT_REFERENCES',
  public_url: 'PUBLIC_URL',
  heartbeat_url: 'MAILSCOUT_HEARTBEAT_URL',
  destination_networks: 'MAILSCOUT_ALLOW_TARGETS',
  return_domains: 'MAILSCOUT_RETURN_DOMAINS',
  rdap_enabled: 'MAILSCOUT_RDAP',
  rdap_bootstrap_url: 'MAILSCOUT_RDAP_BOOTSTRAP_URL',
}

export const variableOf = (name: keyof typeof variables, { has_host_name }: FromEnvironment): string =>
  name === 'public_url' && has_host_name ? 'MAILSCOUT_HOST_NAME' : variables[name]

export const readStored = async ({ sql, secretKeys }: Tx): Promise<StoredSettings> => ({
  ...noSettings,
  ...openSettings(secretKeys(), await readSettingRows(sql)),
})

export async function changeSettings(
  tx: Tx,
  actor: Actor,
  change: Change,
  environment: FromEnvironment,
): Promise<SavedSettings> {
  await lockSettings(tx.sql)
  const before = await readStored(tx)
  const shown = before.mail_account && showMailAccount(before.mail_account)
  if (change.mail_account !== undefined && !isDeepStrictEqual(change.mail_account, shown))
    throw fieldError('mail_account', 'must be tested first: use PUT or DELETE /v1/settings/mail-account')
  const changed = readChange(tx, withoutLocked(change, environment), before)
  for (const [name, value] of Object.entries(changed)) {
    const stored =
      name === 'operator_destinations' ? changed[name]?.map(({ new_secret: _, ...one }) => one) : value
    await saveSetting(tx.sql, sealSetting(tx.secretKeys(), name, stored))
  }
  const [was, is] = [before, { ...before, ...changed }].map((one) =>
    one.operator_destinations.map(({ destination }) => destination),
  )
  if (before.operator_contact_id !== null && !isDeepStrictEqual(was, is))
    await saveSetting(tx.sql, sealSetting(tx.secretKeys(), 'operator_contact_id', 'none'))
  await enableChanged(tx.sql, null, changed.operator_destinations ?? [], before.operator_destinations)
  await retireRemoved(tx, { ...before, ...changed }.operator_destinations, before.operator_destinations)
  await afterAccountChanges(tx, before, { ...before, ...changed })
  await noteNamedDomains(
    tx.sql,
    changed.return_domains?.filter((one) => !before.return_domains.includes(one)) ?? [],
  )
  await announce(tx.sql, 'settings')
  const { dead_host_alert_declined = before.dead_host_alert_declined } = changed
  const choice = dead_host_alert_declined !== before.dead_host_alert_declined && { dead_host_alert_declined }
  const detail = { changed: Object.keys(changed), ...choice }
  await audit(tx, actor, 'settings.change', { id: 'installation' }, detail)
  return { ...before, ...changed }
}

/** For an account that is set by a route of its own. Null removes it. */
export async function saveAccount<Name extends 'mail_account' | 'report_mailbox' | 'forward_mailbox'>(
  tx: Tx,
  actor: Actor,
  name: Name,
  account: StoredSettings[Name],
): Promise<void> {
  await lockSettings(tx.sql)
  const before = await readStored(tx)
  await afterAccountChanges(tx, before, { ...before, [name]: account })
  await saveSetting(tx.sql, sealSetting(tx.secretKeys(), name, account))
  await announce(tx.sql, 'settings')
  await audit(tx, actor, 'settings.change', { id: 'installation' }, { changed: [name] })
}

/** Drops what belonged to a previous account: its rotated refresh token, and the failures with it. */
async function afterAccountChanges({ sql, secretKeys }: Tx, before: StoredSettings, after: StoredSettings) {
  for (const name of accountNames)
    if (before[name]?.oauth?.refresh_token !== after[name]?.oauth?.refresh_token)
      await saveSetting(sql, sealSetting(secretKeys(), `${name}_refresh_token`, null))
  const forgetFailures = async (channel: 'sms' | 'email' | 'voice') => {
    if (channel !== 'sms') await forgetAccount(sql, accountKeys[channel])
    await closeWarningsOf(sql, 'destination', await clearFailures(sql, channel), 'destination_changed')
  }
  if (!isDeepStrictEqual(alertAccountOf(before), alertAccountOf(after))) await forgetFailures('email')
  if (!isDeepStrictEqual(before.sms_gateways, after.sms_gateways)) await forgetFailures('sms')
  if (!isDeepStrictEqual(before.voice, after.voice)) await forgetFailures('voice')
}

/** A client may send back what it read, but not change what the environment sets. */
function withoutLocked(change: Change, environment: FromEnvironment): Change {
  const rest = { ...change }
  const shown = {
    ...environment,
    smtp: environment.smtp && showAccount(environment.smtp),
    sms_gateways: environment.sms_gateways?.map(withMasks),
    heartbeat_url: maskedUrl(environment.heartbeat_url),
  }
  for (const name of Object.keys(variables) as (keyof typeof variables)[]) {
    if (environment[name] === null || change[name] === undefined) continue
    if (!isDeepStrictEqual(change[name], shown[name]))
      throw fieldError(
        name,
        `is set by ${variableOf(name, environment)}: change it there, or remove that variable`,
        'CONFLICT',
      )
    delete rest[name]
  }
  return rest
}

function readChange(tx: Tx, change: Change, before: StoredSettings): Partial<SavedSettings> {
  const { sms_gateways, smtp, voice, references, operator_destinations: destinations } = change
  const { public_url: url, monitored_networks: monitored, destination_networks: allowed } = change
  const { return_domains: domains, rdap_enabled, sms_answers, dead_host_alert_declined } = change
  const reading = { list: 'operator_destinations', country: null, isCustomers: false }
  return {
    ...(url !== undefined && { public_url: url && readField('public_url', () => readPublicUrl(url)) }),
    ...(monitored && { monitored_networks: readNetworks('monitored_networks', monitored) }),
    ...(allowed && { destination_networks: readNetworks('destination_networks', allowed) }),
    ...(change.heartbeat_url !== undefined && { heartbeat_url: readHeartbeatUrl(tx, change, before) }),
    ...(dead_host_alert_declined !== undefined && { dead_host_alert_declined }),
    ...(sms_gateways && { sms_gateways: readSmsGateways(sms_gateways, before.sms_gateways) }),
    ...(sms_answers !== undefined && { sms_answers }),
    ...(smtp !== undefined && { smtp: smtp && readSmtp(smtp, before.smtp) }),
    ...readSharing(change, before),
    ...(voice !== undefined && { voice: voice && readVoice(unmasked('voice', voice, before.voice)) }),
    ...(domains && { return_domains: readField('return_domains', () => readReturnDomains(domains)) }),
    ...(references && { references }),
    ...(rdap_enabled !== undefined && { rdap_enabled }),
    ...readRdapUrl(tx, change, before),
    ...(change.blocklists && { blocklists: readBlocklists(change.blocklists, before.blocklists) }),
    ...(destinations && {
      operator_destinations: readDestinations(tx, destinations, {
        ...reading,
        before: before.operator_destinations,
      }),
    }),
  }
}

function readField<T>(field: string, reader: () => T): T {
  try {
    return reader()
  } catch (error) {
    throw fieldError(field, errorMessage(error))
  }
}

/** A client may send back everything that it read, so of the two members the one that changes wins. */
function readSharing(change: Change, before: StoredSettings): Partial<SavedSettings> {
  const { smtp, smtp_uses_mail_account: isWanted } = change
  if (before.smtp_uses_mail_account)
    return smtp || isWanted === false ? { smtp_uses_mail_account: false } : {}
  if (!isWanted) return {}
  if (before.mail_account === null)
    throw fieldError('smtp_uses_mail_account', 'needs an account for test messages: add one first')
  return { smtp: null, smtp_uses_mail_account: true }
}

function readHeartbeatUrl(tx: Tx, change: Change, before: StoredSettings): string | null {
  const { heartbeat_url: typed } = change
  if (!typed) return null
  if (typed === maskedUrl(before.heartbeat_url)) return before.heartbeat_url
  if (isMasked(typed)) throw fieldError('heartbeat_url', 'contains a mask: enter the whole URL')
  const url = readField('heartbeat_url', () => readUrl(typed).href)
  return permittedUrl(tx, change, 'heartbeat_url', url)
}

function readRdapUrl(tx: Tx, change: Change, before: StoredSettings): Partial<SavedSettings> {
  const field = 'rdap_bootstrap_url'
  const typed = change[field]
  if (typed === undefined || typed === before[field]) return {}
  const url = readField(field, () => readBootstrapUrl(typed))
  return { [field]: permittedUrl(tx, change, field, url) }
}

function permittedUrl({ settings }: Tx, change: Change, field: string, url: string): string {
  const { destination_networks: allowed } = change
  // The same request may allow its address.
  const network = { ...settings.network, ...(allowed && { targets: createAddressPolicy(allowed) }) }
  const refusal = literalRefusal(url, network)
  if (refusal !== null) throw new RequestError([refusalError(field, refusal)])
  return url
}

function readNetworks(field: string, typed: readonly string[]): string[] {
  const wrong = typed.find((text) => parseNetwork(text) === undefined || text.includes('%'))
  if (wrong === undefined) return [...new Set(typed.map((text) => text.toLowerCase()))]
  throw fieldError(
    field,
    `must be IP addresses or networks like 192.168.1.0/24, not ${JSON.stringify(wrong)}`,
  )
}

function unmasked<E extends object>(path: string, typed: E, stored: object | null | undefined): E {
  const { entry, error } = withoutMasks(typed, stored)
  if (error !== null) throw fieldError(`${path}.${error.field}`, error.message)
  return entry
}

function readSmsGateways(
  typed: Record<string, unknown>[],
  before: readonly GatewaySettings[],
): GatewaySettings[] {
  const whole = typed.map((gateway, index) =>
    unmasked(`sms_gateways.${index}`, gateway, storedGatewayOf(gateway, typed, before)),
  )
  const { settings, errors } = readGateways(whole)
  // Only for a new sender, because a stored one must not block other changes.
  const tooLong = settings.findIndex(
    (one) => hasOverlongSender(one) && !before.some((old) => isDeepStrictEqual(old, one)),
  )
  if (tooLong >= 0)
    throw fieldError(`sms_gateways.${tooLong}.sender`, 'must be a number, or a name of up to 11 characters')
  if (errors.length === 0) return settings
  throw new RequestError(
    errors.map(({ index, path, message }) => ({ field: `sms_gateways.${index}${path}`, message })),
  )
}

function readBlocklists(typed: readonly BlocklistSetting[], before: readonly BlocklistSetting[]) {
  return typed.map(splitAccessKey).map((list, index, all) => {
    const path = `blocklists.${index}`
    const isSame = ({ zone }: BlocklistSetting) => zone === list.zone
    const error = all.findIndex(isSame) < index ? 'is in the list twice' : zoneError(list.zone)
    if (error !== undefined) throw fieldError(`${path}.zone`, error)
    const codesError = list.codes === undefined ? undefined : patternError(list.codes)
    if (codesError !== undefined) throw fieldError(`${path}.codes`, codesError)
    const whole = unmasked(path, list, before.find(isSame))
    if (whole.secret === undefined || /^[\w-]{1,63}$/.test(whole.secret)) return whole
    throw fieldError(`${path}.secret`, 'must be at most 63 letters, digits or hyphens')
  })
}

const ports = { starttls: 587, implicit: 465, none: 25 }

function readSmtp(typed: Static<typeof Smtp>, stored: SmtpAccount | null): SmtpAccount {
  const { host, from, user, tls = typed.port === 465 ? 'implicit' : 'starttls', port = ports[tls] } = typed
  const server = { host, port, tls, ...(typed.verify_tls === false && { verify_tls: false }), from }
  const hasOAuth = (typed.oauth ?? typed.service_account) !== undefined
  if (user === undefined && typed.password !== undefined)
    throw fieldError('smtp.user', 'is required for a login')
  if (user === undefined && !hasOAuth) return server
  // An application's token may open every mailbox of the organization.
  if (hasOAuth && tls === 'none' && !isOwnMachine(host)) throw fieldError('smtp.tls', 'is required for OAuth')
  const login = { ...typed, user: user ?? from }
  const change = { isSameHost: host === stored?.host, isWeaker: protectsLess(server, stored ?? undefined) }
  const secret = readAccountSecret(login, { path: 'smtp.', host, stored, ...change })
  return { ...server, user: login.user, ...secret }
}

function readVoice({ sender, url, ...typed }: Static<typeof Voice>): VoiceAccount {
  return {
    ...typed,
    sender: readField('voice.sender', () => readPhone(sender)),
    ...(url !== undefined && { url: readField('voice.url', () => readServerUrl(url)) }),
  }
}
