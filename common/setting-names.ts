/** Finds variables that look like our settings but that nothing reads, such as misspelt names. */

/**
 * The settings of all parts, because one .env file often serves them all.
 * test/unit/common/setting-names.test.ts keeps the list complete.
 */
export const prefixedSettings: readonly string[] = [
  'MAILSCOUT_ACME_URL',
  'MAILSCOUT_ALLOW_HTTP_FROM',
  'MAILSCOUT_ALLOW_TARGETS',
  'MAILSCOUT_BACKUP_DIR',
  'MAILSCOUT_BACKUP_KEEP',
  'MAILSCOUT_BACKUP_PASSPHRASE',
  'MAILSCOUT_BACKUP_PASSPHRASE_FILE',
  'MAILSCOUT_CHECK_PASSWORD',
  'MAILSCOUT_COORDINATORS',
  'MAILSCOUT_DATABASE_CONNECTIONS',
  'MAILSCOUT_DEAD_HOST_S',
  'MAILSCOUT_DNS',
  'MAILSCOUT_ENROLMENT_TOKEN',
  'MAILSCOUT_EXIT_ON_HANG',
  'MAILSCOUT_HEARTBEAT_URL',
  'MAILSCOUT_HOST_NAME',
  'MAILSCOUT_HTTPS_PORTS',
  'MAILSCOUT_INBOX',
  'MAILSCOUT_LOSS_WAIT_S',
  'MAILSCOUT_NTP',
  'MAILSCOUT_OIDC_CLIENT_ID',
  'MAILSCOUT_OIDC_CLIENT_SECRET',
  'MAILSCOUT_OIDC_GROUPS_CLAIM',
  'MAILSCOUT_OIDC_ISSUER',
  'MAILSCOUT_OIDC_ROLES',
  'MAILSCOUT_OIDC_SCOPES',
  'MAILSCOUT_OPERATOR_KEY',
  'MAILSCOUT_OPERATOR_PHONE',
  'MAILSCOUT_OPERATOR_WAIT_S',
  'MAILSCOUT_RDAP',
  'MAILSCOUT_RDAP_BOOTSTRAP_URL',
  'MAILSCOUT_REFERENCES',
  'MAILSCOUT_RELAY',
  'MAILSCOUT_RELAY_PER_HOUR',
  'MAILSCOUT_RESPONDER_CONFIG',
  'MAILSCOUT_RETENTION_DAYS',
  'MAILSCOUT_RETURN_ADDRESS',
  'MAILSCOUT_RETURN_DOMAINS',
  'MAILSCOUT_SECRET_KEY',
  'MAILSCOUT_SECRET_KEY_FILE',
  'MAILSCOUT_SEND_PASSWORD',
  'MAILSCOUT_SILENCE_MARGIN_S',
  'MAILSCOUT_SMS_GATEWAYS',
  'MAILSCOUT_SMTP',
  'MAILSCOUT_SMTP_FROM',
  'MAILSCOUT_TRIAL',
  'MAILSCOUT_TRUSTED_PROXIES',
  'MAILSCOUT_WORKER_HEAP_MB',
  'MAILSCOUT_WORKER_TIMEOUT_S',
]
export const plainSettings: readonly string[] = [
  'DATABASE_READ_URL',
  'DATABASE_URL',
  'DATA_DIR',
  'HOST',
  'LOG_LEVEL',
  'PORT',
  'PUBLIC_URL',
]

/** The examples in the dashboard and the guides use these in a shell. */
export const ofExamples: readonly string[] = ['MAILSCOUT_KEY', 'MAILSCOUT_URL']

/** `meant`: the setting that was probably meant; null if none is similar. */
export type UnreadSetting = { name: string; meant: string | null }

const prefix = 'MAILSCOUT_'
const typosMax = 2

/** Kubernetes and Docker announce a service called `mailscout` to every process in variables like these. */
const ofServices = /_SERVICE_(HOST|PORT\w*)$|_PORT_\d+_(TCP|UDP)\w*$|_ENV_\w+$/
const isOfService = (name: string, value: string | undefined): boolean =>
  ofServices.test(name) || (name.endsWith('_PORT') && /^(tcp|udp):/.test(value ?? ''))

export function unreadSettings(environment: Readonly<Record<string, string | undefined>>): UnreadSetting[] {
  return Object.entries(environment)
    .filter(([name, value]) => {
      if (prefixedSettings.includes(name) || ofExamples.includes(name)) return false
      return looksLikeOurs(name) && !isOfService(name, value)
    })
    .map(([name]) => ({ name, meant: meantBy(name) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** For a log, without the value: it may be a secret. */
export const unreadText = ({ name, meant }: UnreadSetting): string =>
  `${name} is set but not recognized${meant === null ? '' : `: did you mean ${meant}?`}`

/** The typo may be in the prefix itself. */
const looksLikeOurs = (name: string): boolean =>
  name.toUpperCase().startsWith(prefix) ||
  prefixedSettings.some((known) => editDistance(name.toUpperCase(), known) <= typosMax)

function meantBy(name: string): string | null {
  const bare = (setting: string) => setting.replace(prefix, '')
  const given = bare(name.toUpperCase())
  const [nearest] = [...prefixedSettings, ...plainSettings]
    .map((setting) => ({
      setting,
      slips: Math.min(editDistance(given, bare(setting)), editDistance(given, setting)),
    }))
    .sort((a, b) => a.slips - b.slips)
  if (nearest !== undefined && nearest.slips <= Math.max(typosMax, given.length / 3)) return nearest.setting
  // A shortened name, such as only the last word of the setting for the operator's phone.
  return (
    prefixedSettings.find((setting) => given.split('_').every((word) => bare(setting).includes(word))) ?? null
  )
}

/** The Levenshtein distance. Written here, as the responder uses this file and has no npm packages. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      next.push(Math.min(replaced, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1))
    }
    row = next
  }
  return row[b.length] ?? 0
}
