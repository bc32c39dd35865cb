/** Warnings about settings that are allowed but have drawbacks. */
import type { VerdictReason } from '../evaluation/verdict.ts'
import type { Excess } from './quotas/monitor-quota.ts'
import { type SendingUse, sendingRisk } from './quotas/sending-quota.ts'

export const settingWarningCodes = [
  'mailbox_quota',
  'probe_quota',
  'relay_cap',
  'legacy_tls',
  'missing_forwards',
  'sending_quota',
] as const
export type SettingWarning = {
  code: (typeof settingWarningCodes)[number]
  text: string
  period_s: number | null
}

export const quotaWarnings = (
  code: SettingWarning['code'],
  excesses: readonly (Excess | undefined)[],
): SettingWarning[] =>
  excesses.flatMap((excess) => (excess ? [{ code, text: excess.text, period_s: excess.period_s }] : []))

export function sendingWarnings(use: SendingUse, others: readonly SendingUse[]): SettingWarning[] {
  const text = sendingRisk(use, others)
  return text === undefined ? [] : [{ code: 'sending_quota', text, period_s: null }]
}

type Legacy = { legacy_tls?: boolean | undefined }

export const allowsLegacyTls = (target: Legacy & { mailbox?: Legacy; submission?: Legacy }): boolean =>
  [target, target.mailbox, target.submission].some((server) => server?.legacy_tls === true)

export const legacyTlsWarning: SettingWarning = {
  code: 'legacy_tls',
  text:
    'Legacy TLS is allowed. TLS 1.0 and short keys protect passwords poorly, and current mail clients ' +
    'refuse them, so this monitor can pass while users cannot connect. Turn it off once the server ' +
    'is updated.',
  period_s: null,
}

/** `return_address`: set with `accept_echo`. */
type Location = { return_address: string | null; reason: VerdictReason }

export function missingForwards(locations: readonly Location[]): SettingWarning[] {
  const missing = locations.flatMap(
    ({ return_address, reason }) => (reason === 'responder_not_updated' && return_address) || [],
  )
  if (missing.length === 0) return []
  const text =
    `Nothing has come back to ${missing.join(', ')}. Add that to the forward, or use a monitor of the type ` +
    'Forward, which needs only one address.'
  return [{ code: 'missing_forwards', text, period_s: null }]
}
