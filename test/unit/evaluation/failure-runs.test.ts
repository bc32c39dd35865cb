/** Which failures without an incident lower uptime. Times are seconds. */
import { expect, test } from 'vitest'
import { initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type { Moment } from '../../../coordinator/core/evaluation/evidence.ts'
import { followFailureRuns } from '../../../coordinator/core/evaluation/failure-runs.ts'
import { defaultRules } from '../../support/evaluation/setting.ts'

const timed = (from: number, to: number) => ({
  id: `${from}`,
  started_ms: from * 1000,
  finished_ms: to * 1000,
})
const pass = (at: number) => ({ ...timed(at, at + 1), outcome: 'ok', verdict: 'pass', reason: 'returned' })
const fail = (from: number, to = from + 1, more = {}) => ({
  ...timed(from, to),
  outcome: 'dns',
  verdict: 'fail',
  reason: 'failed',
  steps: [],
  ...more,
})
const unproven = (state: string) => ({ verdict: 'abstain', reason: 'probe_unproven', steps: [{ state }] })

test.each<[string, object[], number[]]>([
  ['one failure', [fail(20)], [10, 31]],
  ['failures without a self-check', [fail(20, 21, unproven('unknown')), fail(25)], [10, 31]],
  ['a failure with a failed self-check', [fail(20, 21, unproven('broken'))], []],
  ['a known fault', [fail(20, 21, { verdict: 'abstain', reason: 'probe_broken' })], []],
  ['failures around a pass elsewhere', [fail(20), fail(40)], []],
  ['a test that keeps trying while another passes', [fail(20, 40)], []],
  ['greylisting', [fail(20, 21, { outcome: 'deferred', maybe_greylisted: true })], []],
])('%s', (_, failures, expected) => {
  const locations = [
    { probe_id: 'eu', tests: [pass(5), ...failures, pass(50)].toReversed() },
    { probe_id: 'us', tests: [pass(30), pass(10)] },
  ]
  const moment = {
    rules: defaultRules,
    evidence: { locations, late_since_ms: null },
    nowMs: 60_000,
  } as Moment
  const state = { ...initialMonitorState(0), watched: true }
  const { saved } = followFailureRuns(state, state, moment)
  expect(saved.flatMap((run) => [run.last_good_ms, run.first_pass_ms])).toEqual(expected.map((s) => s * 1000))
})
