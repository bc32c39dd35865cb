/** A reporter has stopped reporting, although a coordinator was there to listen. */
import { shortTime } from '../../../notifications/short-time.ts'
import { isCurrent, type ServerEvidence } from '../../../reporters/evidence.ts'
import type { Kind } from '../../kind.ts'

export const reporterSilent: Kind<{ host: string; reported_ms: number }, ServerEvidence> = {
  title: 'Reporter silent',
  observe({ state, reported_ms, listening_since_ms, now_ms }, [open] = []) {
    // A restart of the coordinator does not end a silence that is already known.
    const isKnown = open?.reported_ms === reported_ms
    if (!isKnown && isCurrent(Math.max(reported_ms, listening_since_ms), now_ms)) return []
    return [{ key: '', urgency: 'normal', since_ms: reported_ms, facts: { host: state.host, reported_ms } }]
  },
  isOver: () => true,
  brief: () => ({
    forms: ['reporter silent, queue not watched'],
    notes: ['Check that the server runs and can reach Mailscout'],
  }),
  describe: ({ host, reported_ms }, { time_zone }) =>
    `No report from ${host} since ${shortTime(reported_ms, time_zone)}, so its queue is not watched. Check ` +
    'that the server is running and can reach Mailscout. If it is gone for good, revoke its reporter',
  namesTime: true,
}
