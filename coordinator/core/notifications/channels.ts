export const channelKinds = [
  'sms',
  'voice',
  'email',
  'ntfy',
  'telegram',
  'slack',
  'teams',
  'discord',
  'pagerduty',
  'webhook',
] as const
export type ChannelKind = (typeof channelKinds)[number]

/** For use within a sentence: "sent by …". */
export const channelNames: Record<ChannelKind, string> = {
  sms: 'SMS',
  voice: 'phone call',
  email: 'e-mail',
  ntfy: 'ntfy',
  telegram: 'Telegram',
  slack: 'Slack',
  teams: 'Teams',
  discord: 'Discord',
  pagerduty: 'PagerDuty',
  webhook: 'webhook',
}

/** They cost the operator money, so service levels restrict them. */
export const paidChannels = ['sms', 'voice'] as const
export const isPaid = (channel: ChannelKind): boolean => (paidChannels as readonly string[]).includes(channel)

/**
 * Channels read by a program that tracks each incident. It gets every event in order, however late, whereas
 * outdated messages to a person are dropped.
 */
export const systemChannels: readonly ChannelKind[] = ['pagerduty', 'webhook']
export const isSystem = (channel: ChannelKind): boolean => systemChannels.includes(channel)

/** Per customer in 24 hours, because these go through the operator's accounts to any address. */
export const perDayMax: Partial<Record<ChannelKind, number>> = { email: 1000, voice: 100 }
