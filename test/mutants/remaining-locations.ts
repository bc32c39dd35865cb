/** Mutations of the rules for monitors that have lost locations. */
import type { Mutant } from './mutant.ts'

const fileOf = (name: string) => `coordinator/core/evaluation/${name}.ts`
const story = (name: string) => ({
  file: 'test/scenarios/evaluation-transcripts.test.ts',
  test: `remaining-locations > ${name}`,
})

export const remainingLocationMutants: Mutant[] = [
  {
    name: 'lost-probe-opens-incidents',
    file: fileOf('steady-state'),
    find: 'freshMs.length === 0',
    replace: 'freshMs.length < rules.quorum',
    why: 'One passing location keeps a monitor up.',
    caughtBy: story('a monitor that passes at the remaining location stays up'),
  },
  {
    name: 'lost-probe-hides-slowness',
    file: fileOf('steady-state'),
    find: 'Math.min(rules.quorum, freshMs.length)',
    replace: 'rules.quorum',
    why: 'Losing a probe does not make a slow monitor look well.',
    caughtBy: story('it is slow if that location is'),
  },
  {
    name: 'lost-probe-hides-outage',
    file: fileOf('votes'),
    find: 'votes.filter((vote) => !isGone(vote, moment))',
    replace: '[...votes]',
    why: 'A location that is gone is not waited for.',
    caughtBy: story('two failures there are reported, and two passes end that'),
  },
  {
    name: 'one-pass-ends-maybe-down',
    file: fileOf('confirmation'),
    find: ' && awaited.length === 0',
    replace: '',
    why: 'The only remaining location must pass twice.',
    caughtBy: story('two failures there are reported, and two passes end that'),
  },
  {
    name: 'any-two-failures-count',
    file: fileOf('corroboration'),
    find: 'Math.max(sinceMs, failingRun(location).passBefore?.started_ms ?? 0)',
    replace: 'sinceMs',
    why: 'A pass ends a series of failures.',
    caughtBy: story('failures with a pass between them are not two in a row'),
  },
  {
    name: 'abstaining-location-never-gone',
    file: fileOf('presence'),
    find: '!location.lost && isCurrent(location, moment)',
    replace: '!location.lost',
    why: 'A connected probe without usable results confirms nothing.',
    caughtBy: story('a location that the server has long rejected is gone'),
  },
  {
    name: 'unproven-location-gone',
    file: fileOf('votes'),
    find: 'return !isUnproven || isOffline(location, moment)',
    replace: 'return true',
    why: 'Unproven failures may show a fault that all probes share.',
    caughtBy: story('a location whose failures are unproven is not gone'),
  },
  {
    name: 'last-location-needs-proof',
    file: fileOf('counting'),
    find: 'if (independentCount(voters) !== 1) return moment',
    replace: 'return moment',
    why: 'The last probe has no peer to prove its health.',
    caughtBy: story('without a reference the remaining location relies on its re-test'),
  },
  {
    name: 'waiver-completes-quorum',
    file: fileOf('counting'),
    find: "cast.vote === 'pass' ? !isOffline",
    replace: "cast.vote !== 'missing' ? !isOffline",
    why: 'DOWN needs a quorum of proven failures.',
    caughtBy: story('but that completes no quorum with a probe that failed before it was lost'),
  },
  {
    name: 'returning-probe-ends-maybe-down',
    file: fileOf('confirmation'),
    find: 'state.incident?.witnessed === true && stillFails(votes)',
    replace: 'false',
    why: 'A missing vote is no sign of recovery.',
    caughtBy: story('a probe that returns takes nothing back, and then confirms the outage'),
  },
  {
    name: 'first-to-reconnect-decides',
    file: fileOf('presence'),
    find: 'const reconnectMs = 60_000',
    replace: 'const reconnectMs = 0',
    why: 'Probes reconnect one after another.',
    caughtBy: story('the first probe to reconnect does not decide alone'),
  },
  {
    name: 'recovery-waits-for-lost-failure',
    file: fileOf('incident'),
    find: '? isOffline(vote.location, moment) :',
    replace: '? false :',
    why: 'An offline probe cannot report a recovery.',
    caughtBy: story('recovery does not wait for a probe that was lost a moment ago'),
  },
]
