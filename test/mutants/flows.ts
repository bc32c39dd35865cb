/** Mutations of late returns, and of sending. */
import type { Mutant } from './mutant.ts'

const pages = 'test/flow/alerts/evaluate-notifications.test.ts'
const lateReturns = 'test/flow/incidents/evaluate-late-returns.test.ts'

export const flowMutants: Mutant[] = [
  {
    name: 'late-return-leaves-the-cause',
    file: 'coordinator/flow/incidents/late-returns.ts',
    find: '  await setIncidentCause(',
    replace: '  if (false) await setIncidentCause(',
    why: 'Where a mail was held is known once it is back: the cause of the open incident says so.',
    caughtBy: {
      file: lateReturns,
      test: 'a mail behind an open incident that comes back late > is told of in the log, and the cause says so; the decision and what was sent stay',
    },
  },
  {
    name: 'late-return-told-of-again',
    file: 'coordinator/store/incidents/late-returns.ts',
    find: "and e.type = 'returned_late'",
    replace: "and e.type = 'opened'",
    why: 'A late return is one line in the log, however often its monitor is judged.',
    caughtBy: {
      file: lateReturns,
      test: 'a mail behind an open incident that comes back late > has one line, however often it is told of, and each of several has its own',
    },
  },
  {
    name: 'repeat-in-doubt-not-marked',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'doubts > 0 || attempts.some(',
    replace: 'attempts.some(',
    why: 'What a sender that died may have sent is marked as a repeat.',
    caughtBy: {
      file: 'test/flow/alerts/transcripts.test.ts',
      test: 'repeat > both are silent, and mail is back meanwhile',
    },
  },
  {
    name: 'every-page-marked',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'isRepeat ? markRepeat(written) : written',
    replace: 'markRepeat(written)',
    why: 'The mark of a repeat has its cause: it excuses a duplicate.',
    caughtBy: {
      file: 'test/flow/alerts/transcripts.test.ts',
      test: 'repeat > the first refuses, the second takes it',
    },
  },
  {
    name: 'page-taken-from-itself',
    file: 'coordinator/flow/alerts/dispatcher.ts',
    find: 'inHand.map(({ id }) => id)',
    replace: '[]',
    why: 'A coordinator does not claim again what it is sending.',
    caughtBy: {
      file: pages,
      test: 'sending > a coordinator whose heartbeat is late does not take a page from itself',
    },
  },
  {
    name: 'page-taken-from-who-is-sending-it',
    file: 'coordinator/store/alerts/claim.ts',
    find: "and not exists (select 1 from coordinators c where c.id = claimed_by and c.seen_at > now() - interval '5 seconds'))",
    replace: 'and claimed_by is not null)',
    why: "A page is its sender's as long as that lives.",
    caughtBy: {
      file: pages,
      test: 'sending > a coordinator that vanished in the middle: another sends it again, marked as a repeat',
    },
  },
  {
    name: 'doubt-waits-for-the-first-gateway',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'inTurn(gateways, doubts)',
    replace: 'inTurn(gateways, 0)',
    why: 'A gateway that swallows does not stand before one that accepts.',
    caughtBy: {
      file: pages,
      test: 'sending > a page in doubt does not wait for the gateway that swallows it while another would take it',
    },
  },
]
