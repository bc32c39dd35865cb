/**
 * Checks on a real database that all self-checks that the table of steps needs are loaded. The table itself
 * is tested in test/unit/evaluation/self-checks.test.ts.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { asKnownAtTheTime } from '../../../coordinator/core/evaluation/self-checks/rule.ts'
import { lockMonitor } from '../../../coordinator/store/evaluation/evaluation.ts'
import { recordHealthEvidence } from '../../../coordinator/store/ingest/ingest.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { loadEvidenceOf } from '../../support/evaluation/load-evidence.ts'
import { type SelfCheckCase, selfCheckCases } from '../../support/evaluation/self-check-cases.ts'
import { startUptimeOf } from '../../support/evaluation/uptime.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** The age of the results that a probe reports from its spool after being offline. */
const testAgoS = 8 * 3600

describe('the self-checks around a test', () => {
  /**
   * `setS`: how far the wall clock was set back during the test, which shifts the reported start of
   * self-checks.
   */
  const expectIn = async (known: SelfCheckCase, setS = 0) => {
    const { trips, elsewhereAtS, toCustomerAtS, outcome = 'timeout', state } = known
    const monitor = await WatchedMonitor.create(own, { regions: ['eu'] })
    // The reference servers of the other regions have replied before.
    for (const reference of ['echo@a.example', 'echo@b.example'])
      await monitor.sql`
        insert into reference_answers (reference, answers) values (${reference}, true)
        on conflict (reference) do update set answers = true`
    const controls = trips.map(({ to, atS, lost }) => {
      const sent = monitor.selfCheck(testAgoS - atS)
      const trip = { ...sent, reference: `echo@${to}.example`, started_at: sent.started_at - setS * 1000 }
      if (lost === undefined) return trip
      return {
        ...trip,
        returned_at: null,
        outcome: lost === true ? ('timeout' as const) : lost,
        rtt_ms: null,
      }
    })
    const returned = (domain: string, atS: number | undefined) => {
      if (atS === undefined) return []
      const started_at = monitor.startMs - (testAgoS - atS) * 1000
      const times = { started_at, returned_at: started_at + 1000, ...startUptimeOf(started_at) }
      return [{ domain, ...times, control: false, reached: null }]
    }
    await recordHealthEvidence(monitor.sql, monitor.probe('eu').id, [
      ...returned('other.example', elsewhereAtS),
      ...returned('customer.example', toCustomerAtS),
    ])
    const test = { outcome, agoS: testAgoS, cause: 'retest' as const, attempt: 2, tookS: 600 }
    await monitor.report('eu', [test], { controls })
    const claimed = await lockMonitor(monitor.sql, monitor.customerId, monitor.id)
    if (claimed === null) throw new Error('the monitor is not there')
    const evidence = await loadEvidenceOf(monitor.sql, claimed)
    const [found] = evidence.locations[0]?.tests ?? []
    expect(asKnownAtTheTime(found?.steps ?? []).at(-1)?.state).toBe(state)
  }

  test.each(selfCheckCases)('$what', (known) => expectIn(known))

  test.each([-3600, 584])('still match the test if the clock was set by %i s meanwhile', async (setS) => {
    for (const known of selfCheckCases.filter(({ trips }) => trips.length < 5)) await expectIn(known, setS)
  })
})
