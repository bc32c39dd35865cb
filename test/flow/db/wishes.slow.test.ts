/** The monitors of 0.8 move to the wish that their numbers express. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { customerWithMonitor, databaseOfRelease } from '../../support/database/released.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const classic = { period_s: 1200 }
const imap = { kind: 'imap', period_s: 60, open_period_s: 60, timeout_s: 10, slow_s: 2 }
const quick = { follow_up: true }
const alone = { vantages: 1, quorum: 1 }

/** Each row changes a round trip that tests every 5 minutes from the three locations of its level. */
const rows: [string, object, object][] = [
  ['Classic', classic, {}],
  ['an interval by hand', {}, { period_s: 300 }],
  ['Quick from three', { ...quick, period_s: 900 }, { preset: 'quick' }],
  ['Quick, set when two probes were online', { ...quick, period_s: 450 }, { preset: 'quick' }],
  ['Quick from one', { ...quick, ...alone }, { preset: 'quick', vantages: 1 }],
  ['Quick with an interval by hand', { ...quick, period_s: 600 }, { preset: 'quick', period_s: 600 }],
  [
    'Quick under a limit',
    { ...quick, period_s: 600, target: { address: 'a@gmail.com' } },
    { preset: 'quick' },
  ],
  [
    'Quick, slower than any limit made it',
    { ...quick, period_s: 1800, target: { address: 'a@gmail.com' } },
    { preset: 'quick', period_s: 1800 },
  ],
  ['a service check by API', imap, {}],
  ['a service check from the dashboard', { ...imap, retest_wait_s: 75 }, {}],
  ['a budget', { kind: 'outgoing', daily_budget: 50, period_s: 14_400, open_period_s: 14_400 }, {}],
  [
    'everything by hand',
    {
      ...classic,
      timeout_s: 900,
      slow_s: 60,
      retest_wait_s: 75,
      hard_confirm_s: 0,
      open_period_s: 120,
      quorum: 3,
    },
    { timeout_s: 900, slow_s: 60, retest_wait_s: 75, hard_confirm_s: 0, open_period_s: 120, quorum: 3 },
  ],
]

test('numbers that a default or a preset could have produced are derived, and others stay set', async () => {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  const id = newId()
  await admin.unsafe(customerWithMonitor(id))
  const columns =
    admin.unsafe(`customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
    hard_confirm_s, open_period_s, accept_echo, vantages, quorum, mode, epoch_at, follow_up, daily_budget`)
  for (const [name, changes] of rows)
    await admin`
      insert into monitors (${columns}) select ${columns} from (
        select (jsonb_populate_record(m, ${admin.json({ ...changes, name, id: newId() })})).*
        from monitors m where id = ${id}) copy`
  const database = await openDatabase({ address, logger, runtime })
  onTestFinished(() => database.close())
  const stored = await admin`select name, wish from monitors where id <> ${id}`
  expect(Object.fromEntries(stored.map(({ name, wish }) => [name, wish]))).toEqual(
    Object.fromEntries(rows.map(([name, , wish]) => [name, wish])),
  )
})
