/** Warnings about settings that are allowed but have drawbacks. */
import { type Trial, trialText } from '../fleet/trial-states.ts'
import type { Excess } from './quotas/monitor-quota.ts'
import { type SendingUse, sendingRisk } from './quotas/sending-quota.ts'

export const settingWarningCodes = [
  'mailbox_quota',
  'probe_quota',
  'relay_cap',
  'legacy_tls',
  'missing_forwards',
  'sending_quota',
  'slowed',
  'slows_others',
  'not_joined',
  'same_login',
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

/** The probes that have failed their trial. With `accept_echo`, a forward has to name each of them. */
export function trialWarnings(trials: readonly Trial[], acceptsEcho: boolean): SettingWarning[] {
  const failed = trials.filter(({ state }) => state !== 'running')
  return [...Map.groupBy(failed, ({ state }) => state)].map(([state, alike]) => {
    const all = (name: 'return_address' | 'probe_name') => alike.map((trial) => trial[name]).join(', ')
    if (acceptsEcho && state === 'no_reply') {
      const text =
        `Nothing has come back to ${all('return_address')}. Add that to the forward, or use a ` +
        'monitor of the type Forward, which needs only one address.'
      return { code: 'missing_forwards', text, period_s: null }
    }
    return {
      code: 'not_joined',
      text: `It is not tested from ${all('probe_name')}. ${trialText(state)}`,
      period_s: null,
    }
  })
}
