/** Mutations of the rules for lost mail. */
import type { Mutant } from './mutant.ts'

const by = (test: string) => ({ file: 'test/unit/loss/mail-loss.test.ts', test })

export const mailLossMutants: Mutant[] = [
  {
    name: 'loss-counts-each-message',
    file: 'coordinator/core/loss/pattern.ts',
    find: "&& messages[index - 1]?.status !== 'lost'",
    replace: '',
    why: 'One interruption loses several messages in a row.',
    caughtBy: by('losses in a row count once'),
  },
  {
    name: 'loss-need-not-last',
    file: 'coordinator/core/loss/pattern.ts',
    find: 'near.length >= runs && lasts',
    replace: 'near.length >= runs',
    why: 'Some mail may get through during one interruption.',
    caughtBy: by('losses within five minutes are one interruption'),
  },
  {
    name: 'loss-ignores-delays',
    file: 'coordinator/core/loss/messages.ts',
    find: '2 * Math.max(...recentRttsMs)',
    replace: '0',
    why: 'Late mail is not lost.',
    caughtBy: by('a late reply extends the wait for the others, but not for ever'),
  },
  {
    name: 'loss-before-outage',
    file: 'coordinator/core/loss/messages.ts',
    find: '&& index < lastArrival',
    replace: '',
    why: 'An outage is reported as an incident.',
    caughtBy: by('what may be the start of an outage waits'),
  },
  {
    name: 'loss-in-maintenance',
    file: 'coordinator/core/loss/messages.ts',
    find: '...past.maintenance,',
    replace: '',
    why: 'Mail may go missing during maintenance.',
    caughtBy: by('nothing is lost during maintenance'),
  },
  {
    name: 'loss-reopens',
    file: 'coordinator/core/loss/review.ts',
    find: 'settled_ms: loss.last_ms',
    replace: 'settled_ms: 0',
    why: 'The same losses must not warn twice.',
    caughtBy: by('heavy loss ends after enough arrivals, and one more loss does not bring it back'),
  },
  {
    name: 'extra-tests-ignore-quota',
    file: 'coordinator/core/loss/extra-tests.ts',
    find: 'Math.min(perDay, spare.per_day)',
    replace: 'perDay',
    why: 'An exhausted quota would stop the scheduled tests.',
    caughtBy: by('extra tests stay within what the quota leaves'),
  },
]
