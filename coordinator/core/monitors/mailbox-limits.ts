/** Warnings about mailboxes that are over a warning threshold, but below the failure threshold. */
import { formatDuration } from '../../../common/durations.ts'
import type { LimitExcess } from '../../../common/wire/results.ts'

const age = (seconds: number): string => formatDuration(seconds * 1000)

const sentences: Record<LimitExcess['what'], (value: number, limit: number) => string> = {
  messages: (value, limit) => `the mailbox has ${value} messages (warning threshold: ${limit})`,
  oldest_s: (value, limit) => `the oldest message is ${age(value)} old (warning threshold: ${age(limit)})`,
  quota_percent: (value, limit) => `the mailbox is ${value} % full (warning threshold: ${limit} %)`,
}

export const limitWarning = ({ what, value, limit }: LimitExcess): string => sentences[what](value, limit)
