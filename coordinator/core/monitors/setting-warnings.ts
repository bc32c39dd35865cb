/** Warnings about settings that are allowed but have drawbacks. */
import type { Excess } from '../quotas/monitor-quota.ts'

export const settingWarningCodes = ['mailbox_quota', 'probe_quota', 'relay_cap', 'legacy_tls'] as const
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
