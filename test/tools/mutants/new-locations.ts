/** Mutations of the rule for locations that a responder may not answer. */
import type { Mutant } from './mutant.ts'

const file = 'coordinator/core/evaluation/counting.ts'
const story = (name: string) => ({
  file: 'test/scenarios/evaluation-transcripts.test.ts',
  test: `new-locations > ${name}`,
})
const goesDown = story(
  'when the working location fails too it is down, and that location alone ends the incident',
)

export const newLocationMutants: Mutant[] = [
  {
    name: 'new-locations-outvote',
    file,
    find: 'return { maybe_ignored: true }',
    replace: 'return {}',
    why: 'Messages that a responder ignores are no outage.',
    caughtBy: story('two new locations whose messages are lost do not outvote the working one'),
  },
  {
    name: 'new-locations-never-count',
    file,
    find: 'if (!hadBegun || passedSince || !allFail)',
    replace: 'if (hadBegun || passedSince || !allFail)',
    why: 'A real outage must still reach its quorum.',
    caughtBy: goesDown,
  },
  {
    name: 'new-locations-back-the-unproven',
    file,
    find: "latest.some(({ verdict }) => verdict === 'fail')",
    replace: 'latest.length > 0',
    why: 'The only location with a result may itself be broken.',
    caughtBy: story('they do not confirm a working location that cannot prove its own health'),
  },
  {
    name: 'recovery-waits-for-new-locations',
    file: 'coordinator/core/evaluation/incident.ts',
    find: 'if (vote.location.unanswered) return true',
    replace: '',
    why: 'They would keep the incident open for another interval.',
    caughtBy: story('the recovery does not wait until their results count as missing'),
  },
]
