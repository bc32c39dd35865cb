/** The settings kept in the database. Each is one encrypted document, as most of them hold secrets. */

import type { BlocklistSetting } from '../../common/deliverability/blocklists.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import type { Destination } from '../channels/channel.ts'
import type { SmtpAccount } from '../channels/email/account.ts'
import type { GatewaySettings } from '../channels/sms/gateways/config.ts'
import type { ShownDestination } from '../channels/stored-destination.ts'
import type { VoiceAccount } from '../channels/voice/account.ts'
import type { PlusAddressTest } from '../contract/settings/plus-address.ts'
import type { AddressChange } from '../core/fleet/address-change.ts'
import { ianaBootstrapUrl } from '../core/settings/rdap-url.ts'
import type { SettingRow } from '../store/settings/settings.ts'
import type { ImapMailbox } from './imap-mailbox.ts'
import type { SecretKeys } from './keys/secret-keys.ts'
import type { MailAccount } from './mail-account.ts'

export type StoredDestination = ShownDestination & { id: string; destination: Destination }

/** Kept apart from its account, so that a rotation neither restarts the probe nor overwrites an edit. */
export type RotatedToken = { entered: string; latest: string }

export type StoredSettings = {
  sms_gateways: GatewaySettings[]
  sms_answers: boolean
  smtp: SmtpAccount | null
  /** Alert e-mails go through `mail_account`, and `smtp` is null. */
  smtp_uses_mail_account: boolean
  voice: VoiceAccount | null
  references: Reference[]
  blocklists: BlocklistSetting[]
  rdap_enabled: boolean
  rdap_bootstrap_url: string
  operator_destinations: StoredDestination[]
  /** The contact whose methods were copied to the operator's destinations; `none` if set by hand. */
  operator_contact_id: string | null
  /** Whether the on-call team wanted the customers' outages. Null until the operator has answered. */
  team_alerts: boolean | null
  public_url: string | null
  /** Set from the announcement of a new address until the change is ended. */
  address_change: AddressChange | null
  /** Null until the operator has been asked. */
  monitored_networks: string[] | null
  destination_networks: string[]
  return_domains: string[]
  mail_account: MailAccount | null
  report_mailbox: ImapMailbox | null
  forward_mailbox: ImapMailbox | null
  /** `mailbox` identifies the one that was tested, which may have been replaced since. */
  plus_address_test: { mailbox: string; test: PlusAddressTest } | null
  heartbeat_url: string | null
  dead_host_alert_declined: boolean
  smtp_refresh_token: RotatedToken | null
  mail_account_refresh_token: RotatedToken | null
  report_mailbox_refresh_token: RotatedToken | null
  forward_mailbox_refresh_token: RotatedToken | null
}

export const noSettings: StoredSettings = {
  sms_gateways: [],
  sms_answers: true,
  smtp: null,
  smtp_uses_mail_account: false,
  voice: null,
  references: [],
  blocklists: [],
  rdap_enabled: false,
  rdap_bootstrap_url: ianaBootstrapUrl,
  operator_destinations: [],
  operator_contact_id: null,
  team_alerts: null,
  public_url: null,
  address_change: null,
  monitored_networks: null,
  destination_networks: [],
  return_domains: [],
  mail_account: null,
  report_mailbox: null,
  forward_mailbox: null,
  plus_address_test: null,
  heartbeat_url: null,
  dead_host_alert_declined: false,
  smtp_refresh_token: null,
  mail_account_refresh_token: null,
  report_mailbox_refresh_token: null,
  forward_mailbox_refresh_token: null,
}

/** Each may have a rotated refresh token. */
export const accountNames = ['smtp', 'mail_account', 'report_mailbox', 'forward_mailbox'] as const

/** The account that alert e-mails are sent through. */
export function alertAccountOf(stored: StoredSettings): SmtpAccount | null {
  if (!stored.smtp_uses_mail_account || stored.mail_account === null) return stored.smtp
  const { smtp, imap: _, address, ...login } = stored.mail_account
  return { ...smtp, ...login, from: address }
}

/** Stands in for the customer id, which binds a ciphertext to its owner and name. */
const owner = 'settings'

export function sealSetting(keys: SecretKeys, name: string, value: unknown): SettingRow {
  const { key_id, box } = keys.encrypt({ customer_id: owner, id: name }, JSON.stringify(value))
  return { name, key_id, box }
}

/** @throws MailscoutError SECRET_UNREADABLE */
export const openSetting = (keys: SecretKeys, { name, key_id, box }: SettingRow): unknown =>
  JSON.parse(keys.decrypt({ customer_id: owner, id: name, key_id, box }))

/** Skips documents whose key is missing. The readiness list reports those. */
export const openSettings = (keys: SecretKeys, rows: readonly SettingRow[]): Partial<StoredSettings> =>
  Object.fromEntries(
    rows.filter(({ key_id }) => keys.ids.includes(key_id)).map((row) => [row.name, openSetting(keys, row)]),
  )
