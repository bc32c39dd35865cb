/** Mutations of follow-up tests, and of the rules that keep a verified failure valid. */
import type { Mutant } from './mutant.ts'

const alone = (name: string) => ({ file: 'test/sim/follow-ups.test.ts', test: `from one location > ${name}` })
const confirmed = (test: string) => ({ file: 'test/flow/evaluation/confirmed-outages.slow.test.ts', test })

export const followUpMutants: Mutant[] = [
  {
    name: 'follow-up-too-soon',
    file: 'common/follow-up.ts',
    find: 'sendS: overdueS + 60',
    replace: 'sendS: overdueS + 20',
    why: 'One restart must not catch a message and its follow-up.',
    caughtBy: alone('a restart of a minute alerts nobody, whenever it comes; port closed: false'),
  },
  {
    name: 'greylisting-not-waited-out',
    file: 'probe/schedule/follow-up.ts',
    find: 'failure !== null && mayBeGreylisting(failure)',
    replace: 'failure === undefined && mayBeGreylisting(failure)',
    why: 'Greylisting lasts longer than the short timeout.',
    caughtBy: alone('a server that starts to greylist everybody for five minutes alerts nobody'),
  },
  {
    name: 'follow-up-confirms-nothing',
    file: 'coordinator/core/evaluation/votes.ts',
    find: '(one.followed_up || !needsRetest(one)',
    replace: '(!needsRetest(one)',
    why: 'An unanswered follow-up takes the place of the re-test.',
    caughtBy: alone('mail that is swallowed just after a test alerts within 9 minutes'),
  },
  {
    name: 'newest-test-erases-failure',
    file: 'coordinator/core/evaluation/votes.ts',
    find: 'const decisive = tests.find(',
    replace: 'const decisive = tests.slice(0, 1).find(',
    why: 'A proven failure stands until a pass or its age ends it.',
    caughtBy: confirmed('a failure from a healthy probe still counts while a newer test could not be run'),
  },
  {
    name: 'one-location-vouches-for-its-port',
    file: 'coordinator/core/evaluation/counting.ts',
    find: 'joined_ms === null || newest === undefined',
    replace: 'joined_ms === 1 || newest === undefined',
    why: "A port that fails everywhere may be the probe's own firewall.",
    caughtBy: confirmed("locations that never reached a port are no evidence of each other's health"),
  },
]
