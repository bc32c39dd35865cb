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

/** As they stand in a sentence: "sent by …". */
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
 * Read by a program that keeps a record of each incident. It gets every event in order, however late, where a
 * person is spared what no longer matters.
 */
export const systemChannels: readonly ChannelKind[] = ['pagerduty', 'webhook']
export const isSystem = (channel: ChannelKind): boolean => systemChannels.includes(channel)

/** Per customer in 24 hours, because these go through the operator's accounts to any address. */
export const perDayMax: Partial<Record<ChannelKind, number>> = { email: 1000, voice: 100 }
