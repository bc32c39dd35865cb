/** Parses the blocklists that users enter in the settings or pass to `mailscout check`. */
import { isWithin } from '../domains.ts'
import type { Blocklist } from '../wire/deliverability.ts'

/** `secret` is an access key, which is prepended to the zone. `codes`: the answers that are a listing. */
export type BlocklistSetting = { zone: string; secret?: string; codes?: string }

export const blocklistOf = ({ zone, secret, codes }: BlocklistSetting): Blocklist => ({
  name: zone,
  zone: secret === undefined ? zone : `${secret}.${zone}`,
  codes: isWithin(zone, ['spamhaus.org', 'spamhaus.net']) ? 'spamhaus' : 'standard',
  ...(codes !== undefined && { listing: codes }),
})

/** Splits off the key in a zone of Spamhaus or Abusix, because customers can see a zone's name. */
export function splitAccessKey(setting: BlocklistSetting): BlocklistSetting {
  const typed = setting.zone.toLowerCase().replace(/\.$/, '')
  const [, secret, zone] = /^(.+)\.([^.]+\.(?:dq\.spamhaus\.net|mail\.abusix\.zone))$/.exec(typed) ?? []
  return secret === undefined || zone === undefined
    ? { ...setting, zone: typed }
    : { ...setting, zone, secret }
}

const unfit: readonly [zones: string[], reason: string][] = [
  [['dnswl.org', 'wl.mailspike.net'], 'is an allow list: a good address would look listed'],
  [
    ['dbl.spamhaus.org', 'dbl.dq.spamhaus.net', 'surbl.org', 'uribl.com'],
    'lists domain names, and only lists of IP addresses can be used',
  ],
  [
    ['sorbs.net', 'ix.dnsbl.manitu.net', 'wpbl.info', 'virbl.bit.nl', 'ahbl.org', 'spamcannibal.org'],
    'has been shut down',
  ],
]

/** Completes the error message "The zone …". Undefined if the zone is usable. */
export function zoneError(zone: string): string | undefined {
  if (!/^([a-z0-9_-]{1,63}\.)+[a-z][a-z0-9-]*$/.test(zone)) return 'must be a DNS zone, like zen.spamhaus.org'
  return unfit.find(([zones]) => isWithin(zone, zones))?.[1]
}
