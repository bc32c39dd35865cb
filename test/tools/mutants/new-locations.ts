/** Mutations of the rule for locations that have not joined a monitor. */
import type { Mutant } from './mutant.ts'

const file = 'coordinator/core/evaluation/verdict.ts'
const story = (name: string) => ({
  file: 'test/scenarios/evaluation-transcripts.test.ts',
  test: `new-locations > ${name}`,
})

export const newLocationMutants: Mutant[] = [
  {
    name: 'new-locations-outvote',
    file,
    find: 'const isTrial = !hasJoined(test.started_ms, context)',
    replace: 'const isTrial = false',
    why: 'Messages that a responder ignores are no outage.',
    caughtBy: story('two new locations whose messages are lost do not outvote the working one'),
  },
  {
    name: 'last-location-on-trial-is-silent',
    file,
    find: 'if (isTrial && !is_last_resort)',
    replace: 'if (isTrial)',
    why: 'If nothing else tests the monitor, somebody must hear of its failures.',
    caughtBy: story('the only location that is left gives at most MAYBE DOWN'),
  },
  {
    name: 'recovery-waits-for-new-locations',
    file: 'coordinator/core/evaluation/incident.ts',
    find: 'if (vote.location.joined_ms === null) return true',
    replace: '',
    why: 'They would keep the incident open for another interval.',
    caughtBy: story('the recovery does not wait until their results count as missing'),
  },
]
