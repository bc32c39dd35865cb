/**
 * Why an attempt to connect as a known probe was refused. Anybody who knows the probe's id can make such an
 * attempt, so a refusal is only shown, and never decides a probe's state.
 */
import type { ErrorCode } from '../../../common/errors.ts'

/** A reason continues "It was refused: ". */
export const linkRefusals = {
  key_unknown: {
    reason: 'its key is not the one that the coordinator has for this probe',
    remedy:
      'If another host has replaced it, stop it. Otherwise, as after restoring an older backup, click ' +
      "Re-enroll on the probe's page, and run the new command on its host.",
  },
  not_enrolled: {
    reason: 'the coordinator has no key for this probe, and waits for it to enroll',
    remedy:
      'Run its newest install command, and stop it on a host that it has left. If you no longer have that ' +
      "command, click Re-enroll on the probe's page.",
  },
  retired: {
    reason: 'this probe has been retired',
    remedy: 'Stop it on its host, or add a new probe and run that command there.',
  },
  root_key_replaced: {
    reason: "the installation's root key was replaced",
    remedy: "Click Re-enroll on the probe's page, and run the new command on its host.",
  },
  clock_wrong: {
    reason: "its clock differs too much from the coordinator's",
    remedy: 'Run "timedatectl set-ntp true" on both hosts.',
  },
  version_unsupported: {
    reason: "its version does not work with the coordinator's",
    remedy: 'Upgrade the older of the two.',
  },
  no_certificate: {
    reason: 'the coordinator cannot issue its certificate',
    remedy: 'Restart the coordinator with the current root key.',
  },
  coordinator_not_trusted: {
    reason: "it did not accept the coordinator's proof of identity",
    remedy: 'Run "sudo mailscout doctor probe" on its host, which gives the reason.',
  },
  handshake_invalid: {
    reason: 'its handshake was not valid',
    remedy: 'Run "sudo mailscout doctor probe" on its host, which gives the reason.',
  },
} satisfies Record<string, { reason: string; remedy: string }>

export type LinkRefusalCode = keyof typeof linkRefusals

/** `at_ms` is by the database's clock. A refused probe may wait 10 minutes before it tries again. */
export type LinkRefusal = { code: LinkRefusalCode; address: string | null; at_ms: number }

export type ProbeStanding = { is_retired: boolean; has_key: boolean; needs_new_token: boolean }

const byError: Partial<Record<ErrorCode, LinkRefusalCode>> = {
  ISSUER_UNKNOWN: 'key_unknown',
  SIGNATURE_INVALID: 'key_unknown',
  DOCUMENT_EXPIRED: 'clock_wrong',
  DOCUMENT_NOT_YET_VALID: 'clock_wrong',
  VERSION_UNSUPPORTED: 'version_unsupported',
  CERTIFICATE_INVALID: 'no_certificate',
  NOT_READY: 'no_certificate',
}

/** `error`: what the handshake threw. `isObjection`: the frame was the probe's own error frame. */
export function linkRefusalCode(
  probe: ProbeStanding,
  error: ErrorCode,
  isObjection: boolean,
): LinkRefusalCode {
  if (probe.is_retired) return 'retired'
  if (probe.needs_new_token) return 'root_key_replaced'
  if (!probe.has_key) return 'not_enrolled'
  return isObjection ? 'coordinator_not_trusted' : (byError[error] ?? 'handshake_invalid')
}
