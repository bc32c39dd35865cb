import { expect, onTestFinished, test } from 'vitest'
import { instantNow } from '../../../common/runtime.ts'
import { createJournal } from '../../../probe/runner/journal.ts'
import { beginRoundTrip } from '../../../probe/runner/round-trip.ts'
import { jobOrder, roundTripRulesOf } from '../../../probe/runner/test-order.ts'
import { openStore } from '../../../probe/store.ts'
import { Traffic } from '../../../probe/traffic.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'

test.each([
  [true, 600],
  [false, null],
])('the last test before an upgrade got a reply is %s: mail arrived %s s ago', (returned, expected) => {
  const runtime = new FakeRuntime()
  const store = openStore(':memory:')
  onTestFinished(() => store.close())
  const journal = createJournal({ store, bootId: runtime.bootId })
  const order = jobOrder(uuidOf(1), { id: uuidOf(2), cause: 'open', plan: testPlan() })
  journal.begin({ order, state: beginRoundTrip(roundTripRulesOf(order), instantNow(runtime)).state })
  journal.end(order.id, returned, runtime.wallMs())
  runtime.advance(600_000)
  expect(new Traffic(store, runtime).report(0).mail_ago_s).toBe(expected)
})
