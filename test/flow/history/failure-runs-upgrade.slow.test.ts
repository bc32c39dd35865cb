/** The unconfirmed incidents of 0.8 have only their votes to show whether tests failed. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { customerWithMonitor, databaseOfRelease } from '../../support/database/released.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

test('an unconfirmed incident becomes downtime if a usable test failed and none passed', async () => {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  const id = newId()
  await admin.unsafe(customerWithMonitor(id))
  const failed = { vote: 'fail', reason: 'failed', outcome: 'unreachable' }
  const stale = { vote: 'missing', reason: 'stale', outcome: null }
  const votes = [
    [failed, stale],
    [failed, { vote: 'pass', reason: 'returned', outcome: 'ok' }],
    [{ vote: 'abstain', reason: 'probe_broken', outcome: 'unreachable' }],
    [stale],
    [],
  ]
  for (const [index, vantages] of votes.entries())
    await admin`
      insert into incidents (customer_id, id, monitor_id, code, kind, last_good_at, since_at, opened_at,
        resolved_at, cause, vantages)
      select customer_id, ${newId()}, id, 'K7QX', 'unconfirmed', at - interval '5 s', at, at + interval '9 s',
        at + interval '60 s', '{"text": "no connection"}', ${admin.json(vantages)}
      from monitors, to_timestamp(${100 * (index + 1)}) at`
  await (await openDatabase({ address, logger, runtime })).close()

  const runs = await admin`select last_good_at, since_at, first_pass_at from failure_runs`
  expect(runs.map(Object.values)).toEqual([[95_000, 100_000, 160_000]])
})
