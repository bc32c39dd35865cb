/** Mutations of the rules for deferred mail, mail behind a relay, and failures in doubt. */
import type { Mutant } from './mutant.ts'

const folder = 'coordinator/core/evaluation'
const flow = (test: string) => ({ file: 'test/flow/evaluation/late-mail.slow.test.ts', test })

export const lateMailMutants: Mutant[] = [
  {
    name: 'deferred-shown-as-up',
    file: `${folder}/steady-state.ts`,
    find: 'if (deferredUntilMs !== null) return',
    replace: 'if (deferredUntilMs === 0) return',
    why: 'A monitor is not up while its tests are deferred.',
    caughtBy: flow('a monitor is not up while its running test is deferred'),
  },
  {
    name: 'deferral-never-a-block',
    file: `${folder}/blocked.ts`,
    find: 'untilMs - sinceMs < deferralLastsMs',
    replace: 'untilMs > sinceMs - deferralLastsMs',
    why: 'A dead filter would hit the location that passes too.',
    caughtBy: flow('it is a block if another location passes meanwhile, even where a quorum is deferred'),
  },
  {
    name: 'relay-not-waited-for',
    file: `${folder}/lasting.ts`,
    find: 'test.started_ms >= endsMs - roundingMs',
    replace: 'test.started_ms >= sinceMs',
    why: 'Behind a relay, late is not lost.',
    caughtBy: flow('behind a relay, a new message after the greylisting delay passes'),
  },
  {
    name: 'restart-corroborates',
    file: `${folder}/lasting.ts`,
    find: 'one.started_ms - one.since_ms > restartMsMax',
    replace: 'one.started_ms > one.since_ms',
    why: 'A service check fails during a restart too.',
    caughtBy: flow(
      'if a service check has been down for under two minutes, the relayed monitor is suspected',
    ),
  },
  {
    name: 'stopped-peers-waived',
    file: `${folder}/self-checks/table.ts`,
    find: "{ state: 'broken', source: 'peer' }",
    replace: "{ state: 'unknown', source: 'peer' }",
    why: 'A second failure does not outweigh evidence against the probe.',
    caughtBy: flow('with the peer check stopped, a lost message and its follow-up are unconfirmed at once'),
  },
  {
    name: 'doubt-delays-the-operator',
    file: `${folder}/confirmation.ts`,
    find: 'return trusting !== null &&',
    replace: 'return trusting !== null && round.since_ms < 0 &&',
    why: 'Whenever a failure is doubted, somebody is told within the stated time.',
    caughtBy: flow('with the peer check stopped, a lost message and its follow-up are unconfirmed at once'),
  },
]
