import { expect, test } from 'vitest'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type { LocationEvidence, MonitorRules } from '../../../coordinator/core/evaluation/evidence.ts'
import type { TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import { findRejections, type OfferedMessage } from '../../../coordinator/core/loss/rejections.ts'
import { followFailingLocations } from '../../../coordinator/core/monitors/failing-locations.ts'
import type { MonitorEvidence } from '../../../coordinator/core/warnings/evidence.ts'
import { failingSinceEdit } from '../../../coordinator/core/warnings/kinds/monitor/failing-since-edit.ts'
import { locationFailing } from '../../../coordinator/core/warnings/kinds/monitor/location-failing.ts'
import { sentMessages } from '../../support/evaluation/sent-messages.ts'
import { inbox } from '../../support/evaluation/steps.ts'
import { sampleTimes } from '../../support/samples/sample-settings.ts'

const nowMs = 2 * hourMs

test.each([
  ['at both locations warn', '.x..x..x..', {}, [], true],
  ['of one location in a row count once', '.x.x.x.x....', {}, [], false],
  ['that may be the start of an outage wait', '.x..x..xxx', {}, [], false],
  ['in maintenance do not count', '.x..x..x..', {}, [{ start_ms: 0, end_ms: nowMs }], false],
  ['of an IMAP session do not count', '.x..x..x..', { port: 993 }, [], false],
  ['of outgoing mail warn', '.x..x..x..', { port: 587, direction: 'outgoing' as const }, [], true],
])('rejections %s', (_, pattern, detail, excluded, warns) => {
  const messages = sentMessages(pattern, 5 * minuteMs).map(
    (message, index): OfferedMessage => ({
      ...message,
      probe_id: `probe ${index % 2}`,
      outcome: message.status === 'lost' ? 'refused' : 'ok',
      detail,
    }),
  )
  const target = { address: 'scout@acme.example' }
  expect(findRejections({ target, messages, excluded, settled_ms: 0 }) !== null).toBe(warns)
})

function location(region: string, test: Partial<TestFact>): LocationEvidence {
  const atMs = nowMs - 2 * minuteMs
  const times = { started_ms: atMs, finished_ms: atMs }
  return {
    probe_id: region,
    region,
    domain: { region, asn: null, return_domain: region },
    planned: true,
    lost: false,
    assigned_ms: 0,
    tests: [
      {
        id: region,
        cause: 'slot',
        attempt: 1,
        first_test_id: null,
        outcome: 'ok',
        ...times,
        steps: inbox.unknown,
        ...test,
      },
    ],
    overdue: [],
    slot_started_ms: null,
    connected_ms: 0,
    passed_ms: 0,
    address_since_ms: null,
    joined_ms: 0,
    monitors_held: 10,
  }
}

test.each<[string, Partial<TestFact>, Partial<LocationEvidence>, boolean | undefined]>([
  ['with a self-check is named', { steps: inbox.works }, {}, true],
  ['without one is named as unproven', {}, {}, false],
  ['whose self-check fails is not', { steps: inbox.lostSelfCheck }, {}, undefined],
  ['at many other servers too is not', { steps: inbox.contradicted }, {}, undefined],
  ['and has gone offline is not', { steps: inbox.works }, { lost: true }, undefined],
  ['because its address is rejected is not', { outcome: 'blocked' }, {}, undefined],
])('a location that keeps failing %s', (_, failure, probe, isProven) => {
  const rules: MonitorRules = { ...sampleTimes, period_s: 300, mode: 'fast', vantages: 2, quorum: 2 }
  const state = { ...initialMonitorState(nowMs), watched: true, decision: 'up' as const }
  const locations = [
    location('eu', {}),
    { ...location('us', { outcome: 'unreachable', ...failure }), ...probe },
  ]
  const evidence = { locations, pool: [], observing_since_ms: 0, late_since_ms: null }
  const failing = followFailingLocations(
    { since_ms: hourMs, regions: [], lasting: [] },
    state,
    rules,
    evidence,
    nowMs,
  )
  expect(failing?.lasting[0]?.is_proven).toBe(isProven)
})

const us = { probe_id: 'us', region: 'us' }
const evidence: MonitorEvidence = {
  now_ms: nowMs,
  mail_arrives: false,
  settings: { kind: 'roundtrip', target: { address: 'scout@acme.example' }, timeout_s: 600 },
  tests: [{ ...us, finished_ms: nowMs, outcome: 'timeout', detail: {} }],
  certificates: [],
  routes: [],
  blocks: [],
  junk: [],
  domain: null,
}

test.each<[string, number, Partial<MonitorEvidence>]>([
  ['no other warning', 1, {}],
  ["its probe's fault", 0, { troubled_probes: ['us'] }],
  ['lost mail', 0, { loss: { ...us, lost: 3, sent: 6, since_ms: 0, last_ms: 0, by_mx: [], servers: [] } }],
])('beside %s, a failing location opens %i warnings', (_, count, more) => {
  const failing_locations = { since_ms: 0, regions: ['us'], lasting: [{ probe_id: 'us', is_proven: false }] }
  expect(locationFailing.observe({ ...evidence, failing_locations, ...more })).toHaveLength(count)
})

const greylisted = { outcome: 'deferred', detail: { stage: 'rcpt', server_words: '450 Greylisted' } } as const
test.each<[string, number, Partial<MonitorEvidence>]>([
  ['no results', 1, { tests: [] }],
  ['greylisting', 0, { tests: [{ ...us, finished_ms: nowMs, ...greylisted }] }],
  ['a new root key', 0, { awaited_root_key: { key: 'K', since_ms: 0 } }],
])('with %s, a monitor that is pending again has %i warnings at its time to alert', (_, count, more) => {
  const pending = { monitor_id: 'm', cause: 'edit', since_ms: 0, time_to_alert_ms: nowMs } as const
  expect(failingSinceEdit.observe({ ...evidence, pending, ...more })).toHaveLength(count)
})
