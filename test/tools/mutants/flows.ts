/** Mutations of late returns, and of sending. */
import type { Mutant } from './mutant.ts'

const pages = 'test/flow/alerting/notifications.slow.test.ts'
const lateReturns = 'test/flow/incidents/late-returns.test.ts'

export const flowMutants: Mutant[] = [
  {
    name: 'late-return-leaves-the-cause',
    file: 'coordinator/flow/incidents/late-returns.ts',
    find: '...revised.map(({ customer_id, id, cause })',
    replace: '...revised.slice(1).map(({ customer_id, id, cause })',
    why: 'Where a mail was held is known once it is back: the cause of the open incident says so.',
    caughtBy: {
      file: lateReturns,
      test: 'a late reply to a test behind an open incident > is logged and changes the cause, but not the status or the notifications sent',
    },
  },
  {
    name: 'late-return-told-of-again',
    file: 'coordinator/store/incidents/late-returns.ts',
    find: "and e.type = 'returned_late'",
    replace: "and e.type = 'opened'",
    why: 'A late reply is logged once, however often its monitor is evaluated.',
    caughtBy: {
      file: lateReturns,
      test: 'a late reply to a test behind an open incident > is logged once however often it is reported, and each of several replies is logged',
    },
  },
  {
    name: 'repeat-in-doubt-not-marked',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'doubts > 0 || attempts.some(',
    replace: 'attempts.some(',
    why: 'What a sender that died may have sent is marked as a repeat.',
    caughtBy: {
      file: 'test/flow/alerting/transcripts.slow.test.ts',
      test: 'repeat > both are silent, and mail is back meanwhile',
    },
  },
  {
    name: 'every-page-marked',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'composeSms(alert, room, isRepeat)',
    replace: 'composeSms(alert, room, true)',
    why: 'The mark of a repeat has its cause: it excuses a duplicate.',
    caughtBy: {
      file: 'test/flow/alerting/transcripts.slow.test.ts',
      test: 'repeat > the first refuses, the second takes it',
    },
  },
  {
    name: 'page-taken-from-itself',
    file: 'coordinator/flow/notifications/dispatcher.ts',
    find: 'inHand.map(({ id }) => id)',
    replace: '[]',
    why: 'A coordinator does not claim again what it is sending.',
    caughtBy: {
      file: pages,
      test: 'sending > a coordinator whose heartbeat is late does not reclaim its own notification',
    },
  },
  {
    name: 'page-taken-from-who-is-sending-it',
    file: 'coordinator/store/notifications/claim.ts',
    find: "and not exists (select 1 from coordinators c where c.id = claimed_by and c.seen_at > now() - interval '5 seconds'))",
    replace: 'and claimed_by is not null)',
    why: 'A notification stays claimed for as long as its coordinator is alive.',
    caughtBy: {
      file: pages,
      test: 'sending > if a coordinator dies while sending, another resends the alert, marked as a repeat',
    },
  },
  {
    name: 'doubt-waits-for-the-first-gateway',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'rotateGateways(gateways, doubts)',
    replace: 'rotateGateways(gateways, 0)',
    why: 'A gateway that swallows does not stand before one that accepts.',
    caughtBy: {
      file: pages,
      test: 'sending > after unknown outcomes, the retry starts with another gateway instead of the unresponsive first one',
    },
  },
]
