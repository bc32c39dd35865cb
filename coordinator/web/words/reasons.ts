/** The reasons for decisions and verdicts, for people. A code that is not in the tables is shown as words. */
import type { JudgementReason } from '../../core/judgement/evidence.ts'
import type { VerdictReason } from '../../core/judgement/verdict.ts'
import { type Kind, type Said, say } from './kinds.ts'
import { humanise } from './verdicts.ts'

const decisionReasons: Record<JudgementReason, Said> = {
  no_return_yet: { mail: 'No mail has come back yet', service: 'No test has passed yet' },
  first_return: { mail: 'The first mail came back', service: 'The first test has passed' },
  all_well: { mail: 'Mail comes back in time', service: 'The service answers in time' },
  mail_is_slow: { mail: 'Mail comes back late', service: 'The service answers late' },
  test_failed: 'A test failed; the others are asked',
  votes_missing: 'Waiting for the other vantages',
  hard_failure_held: 'Refused; waiting to see if it persists',
  quorum_fails: 'Enough regions agree',
  some_vantages_pass: 'Some vantages pass, some fail',
  nothing_fails: 'No vantage fails any longer',
  votes_stayed_out: 'Too few healthy vantages answered',
  no_fresh_results: 'No fresh results',
  tests_say_nothing: {
    mail: 'The tests say nothing about the mail',
    service: 'The tests say nothing about the service',
  },
  too_few_witnesses: 'Too few independent probes to confirm an outage',
  flapping: {
    mail: 'Comes and goes: open until mail is steady',
    service: 'Comes and goes: open until the service is steady',
  },
  over_before_heard: 'Up; an outage was over before we heard of it',
  recovered: { mail: 'Mail comes back again', service: 'The service works again' },
  paused: 'Nothing is tested, and nobody is paged',
  resumed: 'Tested again after a pause',
  resolved_by_hand: 'Resolved by hand',
}

const verdictReasons: Record<VerdictReason | 'retest_awaited', Said> = {
  returned: { mail: 'the mail came back in time', service: 'the service answered in time' },
  returned_slow: { mail: 'the mail came back late', service: 'the service answered late' },
  failed: { mail: 'the mail did not come back', service: 'the service failed' },
  awaiting_proof: 'the probe is still proving its own health',
  probe_unproven: 'the probe could not prove its own health',
  never_passed_greylisting: 'greylisted at first contact, which does not count',
  fails_widely: 'the probe fails for many mail systems that are well elsewhere',
  sender_blocked: 'the target refuses the address of this probe',
  not_run: 'the test could not run',
  no_test_yet: 'no test yet',
  stale: 'the last result is too old',
  retest_awaited: 'waiting for the second test',
}

export const decisionReason = (code: string, kind: Kind = 'roundtrip'): string =>
  lookup(decisionReasons, code, kind)
export const verdictReason = (code: string, kind: Kind = 'roundtrip'): string =>
  lookup(verdictReasons, code, kind)

const lookup = (table: Readonly<Record<string, Said>>, code: string, kind: Kind): string =>
  Object.hasOwn(table, code) ? say(table[code] ?? humanise(code), kind) : humanise(code)
