/**
 * A release works with the release before it, as coordinator and as probe. Documents are validated strictly,
 * so it must not send the previous release a field that is new. CONTRIBUTING.md says when to clear this file.
 */

/** Major, minor and patch, and then 0 for a pre-release or 1 for a release. */
function partsOf(version: string): number[] | null {
  const found = /^(\d+)\.(\d+)\.(\d+)(-)?/.exec(version)
  return found && [...found.slice(1, 4).map(Number), found[4] === undefined ? 1 : 0]
}

/** False for a newer or unknown version, which the coordinator's upgrade command might downgrade. */
export function isOlderVersion(version: string | null, coordinatorVersion: string): boolean {
  const own = partsOf(version ?? '')
  const wanted = partsOf(coordinatorVersion)
  if (own === null || wanted === null) return false
  const differences = own.map((part, index) => part - (wanted[index] ?? 0))
  return (differences.find((difference) => difference !== 0) ?? 0) < 0
}

export const oldestVersion = '0.8.0'

export const isTooOld = (version: string | null): boolean => isOlderVersion(version, oldestVersion)

/**
 * Such a probe or coordinator knows neither `tls: none` and `verify_tls` of an account's server, nor a
 * discovered service's `certificate`. The probe rejects a certificate for another name even if it is in `ca`.
 * The coordinator knows neither a result's `other_certificates` nor the `certificates` of a health report.
 */
export const isPreviousRelease = (version: string | null): boolean =>
  !isTooOld(version) && isOlderVersion(version, '0.9.0-0')

/** Version 0.8 uses each of these parts of the link only if the other side names it in the handshake. */
export const capabilitiesOf08 = [
  'login_backoff',
  'fair_share',
  'abilities',
  'discovery',
  'connect_options',
  'deliverability',
  'relay_cap',
  'follow_ups',
  'tls_rpt',
  'blocklist_codes',
  'service_routes',
  'control_lookup',
  'reason_codes',
  'inbox_source',
  'greetings',
  'mx_answer',
  'more_evidence',
  'forwards',
  'peer_checks',
  'impairments',
  'attempts',
  'requests',
  'network',
  'central_mail',
  'attempt_times',
  'address_change',
  'submission_ports',
]
