/** The monitor's fixed host is an MX no longer, so it can stay green while the mail goes elsewhere. */
import { hourMs } from '../../../../../common/durations.ts'
import type { LeftMx } from '../../evidence.ts'
import type { Kind } from '../../kind.ts'

/** Leaves time for caches to agree, and for editing the monitor in the course of a move. */
const graceMs = hourMs

/** A null MX names no host. */
const hostsOf = ({ mx }: LeftMx): string[] =>
  mx.map((record) => record.split(' ')[1] ?? '.').filter((host) => host !== '.')

export const formerMx: Kind<LeftMx> = {
  title: 'Host is no longer an MX',
  // Missing records have a warning of their own.
  observe: ({ left_mx: left, now_ms }) =>
    left && hostsOf(left).length > 0 && now_ms >= left.since_ms + graceMs
      ? [{ key: '', urgency: 'normal', since_ms: left.since_ms, facts: left }]
      : [],
  isOver: (_, { left_mx }) => left_mx === undefined,
  changesAt: ({ left_mx }) => (left_mx ? [left_mx.since_ms + graceMs] : []),
  brief: ({ host }) => ({
    forms: [`${host} is no longer an MX`, 'its host is no longer an MX'],
    notes: ['Edit the monitor'],
  }),
  describe: (left) =>
    `${left.host} is no longer an MX of ${left.domain}, whose mail now goes to ` +
    `${hostsOf(left).slice(0, 3).join(', ')}. This monitor still tests the old host. Change its host, or ` +
    'mute this warning if that is intended',
  isSummarized: true,
}
