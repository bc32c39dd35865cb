/** Whether a failure is the customer's or ours. */
import type { Mutant } from './mutant.ts'

const folder = 'coordinator/core/evaluation/self-checks'
const table = (test: string) => ({ file: 'test/unit/evaluation/self-checks.test.ts', test })
const around = (test: string) => table(`the self-checks around a test > ${test}`)
const others = (test: string) => table(`failures at other servers > ${test}`)
const verdict = (test: string) => ({
  file: 'test/unit/evaluation/verdict.test.ts',
  test: `a verdict > ${test}`,
})
const story = (test: string) => ({ file: 'test/flow/silence/shared-causes.slow.test.ts', test })
const moved = (test: string) => ({ file: 'test/flow/silence/stalled-locations.slow.test.ts', test })

export const selfCheckMutants: Mutant[] = [
  {
    name: 'proof-of-health-not-required',
    file: `${folder}/rule.ts`,
    find: "may_repeat ? 'if_repeated' : 'unproven'",
    replace: "'counts'",
    why: 'A failure counts only if the steps that it depends on are known to work.',
    caughtBy: verdict('without proof yet, it is waited for'),
  },
  {
    name: 'doubts-ignored',
    file: `${folder}/rule.ts`,
    find: "if (has('broken')) return 'unproven'",
    replace: '',
    why: 'A probe that lost its self-check during the test was unhealthy, even if it has recovered.',
    caughtBy: verdict('a probe whose self-check was lost meanwhile is not cleared by recovering'),
  },
  {
    name: 'older-proof-taken',
    file: `${folder}/record.ts`,
    find: '&& other.started_uptime_ms >= test.started_uptime_ms',
    replace: '',
    why: 'The proof must have been sent after the failing test was.',
    caughtBy: table('a reply that has arrived since > and was sent before proves nothing of it'),
  },
  {
    name: 'loss-just-before-ignored',
    file: `${folder}/references.ts`,
    find: 'started_uptime_ms >= test.started_uptime_ms - selfCheckIntervalMsMin &&',
    replace: 'started_uptime_ms >= test.started_uptime_ms &&',
    why: 'A test sent right after a lost self-check had none of its own, and is in doubt too.',
    caughtBy: around('one was lost just before, none with it'),
  },
  {
    name: 'another-boot-believed',
    file: `${folder}/references.ts`,
    find: 'boot_id === test.boot_id && atMs >= start_ms',
    replace: 'atMs >= start_ms',
    why: 'The times of two boots cannot be compared.',
    caughtBy: around('say nothing about a test with boot id "another boot"'),
  },
  {
    name: 'way-back-speaks-of-way-out',
    file: `${folder}/references.ts`,
    find: '(wasSent(outcome) && !wasSent(test.outcome))',
    replace: 'outcome === test.boot_id',
    why: 'A self-check that was sent and lost says nothing about a test that could not send.',
    caughtBy: around('a lost self-check to a reference server given by address is no evidence about DNS'),
  },
  {
    name: 'partner-clears-the-probe',
    file: `${folder}/references.ts`,
    find: 'next.started_uptime_ms > selfCheck.started_uptime_ms',
    replace: 'next.started_uptime_ms < selfCheck.started_uptime_ms',
    why: 'A reference that answers the next self-check was working, so the probe lost the message.',
    caughtBy: around(
      'one of two returned at the edge of a gap in our own inbox: the reference of the other answers the next',
    ),
  },
  {
    name: 'reference-out-of-order-blamed-on-probe',
    file: `${folder}/references.ts`,
    find: '!(otherReferencePassed(lost, answered) || lost.beside',
    replace: '!(lost.beside',
    why: 'If mail to the other reference came back, this reference is out of order and not the probe.',
    caughtBy: around(
      'one of two that were sent at the same time returned: the other reference is out of order',
    ),
  },
  {
    name: 'own-mail-system-proves',
    file: `${folder}/references.ts`,
    find: 'one.domain !== monitor.domain &&',
    replace: '',
    why: 'Only an unrelated mail system can prove the health of the probe.',
    caughtBy: around("one returned from the customer's own domain"),
  },
  {
    name: 'dead-reference-doubts',
    file: `${folder}/references.ts`,
    find: '!selfCheck.dead && !tookStep',
    replace: '!tookStep',
    why: 'A reference that answered nobody before says nothing about the probe that meets it.',
    caughtBy: around('one was lost to a reference that had answered nobody before'),
  },
  {
    name: 'reference-outranks-peers',
    file: `${folder}/table.ts`,
    find: 'contradictedWidely, peerAnswered,',
    replace: 'contradictedWidely, references, peerAnswered,',
    why: 'A dead reference server costs nothing while peers answer.',
    caughtBy: table('a dead reference server costs nothing > no reply'),
  },
  {
    name: 'intercepted-port-believed',
    file: `${folder}/table.ts`,
    find: 'const suspect = suspectStepOf(failure)',
    replace: 'const suspect = suspectStepOf(failure) && undefined',
    why: 'If every mail server refuses a probe, something on its way may be refusing for them.',
    caughtBy: others('a rejection, where another server rejects too'),
  },
  {
    name: 'every-name-is-a-witness',
    file: `${folder}/witnesses.ts`,
    find: '|| (Boolean(a.address) && a.address === b.address)',
    replace: '',
    why: 'One full server with many domains must not look like a fault of the probe.',
    caughtBy: story('one server with all domains is full, seen from ["eu"]'),
  },
  {
    name: 'older-outage-is-a-witness',
    file: `${folder}/witnesses.ts`,
    find: '>= monitor.trouble_since_ms',
    replace: '>= 0',
    why: "A customer's dead server must not cast doubt on the probe.",
    caughtBy: others('a rejection, where the other was down before'),
  },
  {
    name: 'peer-message-clears-nothing',
    file: `${folder}/table.ts`,
    find: 'record.peer_message_ms >= test.started_ms ||',
    replace: '',
    why: 'A message that gets through shows that nothing intercepts port 25.',
    caughtBy: others("a rejection, where a peer's message has got through since"),
  },
  {
    name: 'agreement-ignored',
    file: 'coordinator/core/evaluation/counting.ts',
    find: 'locations_agree: agreed.includes(test.outcome)',
    replace: 'locations_agree: agreed.length < 0',
    why: 'Independent locations that get the same answer are not both intercepted.',
    caughtBy: story('several servers share a filter, and independent locations get the same answer'),
  },
  {
    name: 'impairments-ignored',
    file: `${folder}/table.ts`,
    find: 'impairedBy(impairmentCodes),',
    replace: '',
    why: 'A failure that a known fault of the probe explains is void.',
    caughtBy: story('the zone of all return domains vanishes, and a healthy server cannot verify the sender'),
  },
  {
    name: 'ended-impairment-forgotten',
    file: 'coordinator/core/fleet/impairments.ts',
    find: '[...past, ...ended]',
    replace: '[...past]',
    why: 'A result that arrives late is read with the state during its test.',
    caughtBy: table('an impairment > that ended during the test, and is over when the result arrives'),
  },
  {
    name: 'one-provider-blocks-port-25',
    file: 'coordinator/core/fleet/reachability.ts',
    find: '(probe.contradicted > 0 ? 0 : 1)',
    replace: '0',
    why: "A peer's provider and a customer's server may be the same witness.",
    caughtBy: story("the only customer's provider, which has one probe's account, stops taking mail"),
  },
  {
    name: 'stalled-location-stays',
    file: 'coordinator/core/fleet/succession.ts',
    find: '(!able.has(probe) || isReplaced)',
    replace: '!able.has(probe)',
    why: 'A location without usable results hands over to a spare, also if no fault is known.',
    caughtBy: moved('after a dead resolver, a monitor with 1 locations moves, and a later outage alerts'),
  },
]
