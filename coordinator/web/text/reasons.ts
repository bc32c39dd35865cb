/** Text for the reason codes of statuses and verdicts. An unknown code is converted to plain words. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { EvaluationReason } from '../../core/evaluation/evidence.ts'
import type { VerdictReason } from '../../core/evaluation/verdict.ts'
import { type KindText, textForKind } from './kinds.ts'
import { humanise } from './verdicts.ts'

const decisionReasons: Record<EvaluationReason | 'flapping' | 'evaluation_fails', KindText> = {
  no_return_yet: { mail: 'No reply received yet', service: 'No test has passed yet' },
  root_key_replaced: 'No reply since the root key was replaced',
  first_return: { mail: 'First reply received', service: 'First test passed' },
  all_well: { mail: 'Replies arrive on time', service: 'The service responds on time' },
  mail_is_slow: { mail: 'Replies are slow', service: 'The service responds slowly' },
  tests_deferred: 'The server defers the tests',
  test_failed: 'A test failed; waiting for confirmation',
  votes_missing: 'Waiting for the failure to be confirmed',
  hard_failure_held: 'Failing; waiting to see if it persists',
  quorum_fails: 'The failure is confirmed',
  some_vantages_pass: 'Failing from some locations only',
  nothing_fails: 'No location is failing any more',
  votes_stayed_out: 'Too few healthy locations reported',
  no_fresh_results: 'No recent results',
  tests_say_nothing: 'Recent tests were inconclusive',
  too_few_witnesses: 'Too few independent locations to confirm an outage',
  flapping: 'Flapping: there have been several outages in a row',
  evaluation_fails: 'Its results cannot be evaluated because of an error in Mailscout',
  over_before_heard: 'Up; an outage ended before its results arrived',
  recovered: { mail: 'Mail is working again', service: 'The service is working again' },
  paused: 'No tests run and no alerts are sent',
  resumed: 'Resumed after a pause',
  resolved_by_hand: 'The incident was closed manually',
}

const verdictReasons: Record<VerdictReason | 'retest_awaited', KindText> = {
  returned: { mail: 'the reply arrived on time', service: 'the service responded on time' },
  returned_slow: { mail: 'the reply was slow', service: 'the service responded slowly' },
  failed: { mail: 'no reply was received', service: 'the service check failed' },
  awaiting_proof: 'waiting for the probe’s self-check',
  probe_unproven: 'the probe did not pass its self-check',
  probe_broken: 'the probe itself had a fault during the test',
  never_passed_greylisting: 'greylisted on first contact, which does not count',
  not_joined: 'on trial, so its failure does not count',
  on_trial: 'failed, but has never passed',
  responder_not_updated: 'no reply, but the responder or forward may not know this location yet',
  fails_widely: 'the probe fails for many domains that are up from other locations',
  sender_blocked: 'the server blocks this probe’s address',
  not_run: 'the test could not run',
  no_test_yet: 'no tests yet',
  stale: 'the last result is too old',
  retest_awaited: 'waiting for the re-test',
}

export const statusReason = (code: string, kind: Kind = 'roundtrip'): string =>
  lookup(decisionReasons, code, kind)
export const verdictReason = (code: string, kind: Kind = 'roundtrip'): string =>
  lookup(verdictReasons, code, kind)

const lookup = (table: Readonly<Record<string, KindText>>, code: string, kind: Kind): string =>
  Object.hasOwn(table, code) ? textForKind(table[code] ?? humanise(code), kind) : humanise(code)
