/** An owner with many open incidents: a run reads only the groups that it is about. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { withTheirGroups } from '../../../coordinator/core/alerting/groups.ts'
import { findGroups } from '../../../coordinator/flow/alerting/find-groups.ts'
import { listLive } from '../../../coordinator/store/alerting/subjects.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
let ownerId: string
/** Of the incidents, which share them with their monitors. */
let ids: string[]

const at = (from: number, to = from) => ids.slice(from, to + 1)

beforeAll(async () => {
  own = await freshDatabase()
  const { admin } = own
  const monitor = await WatchedMonitor.create(own)
  ownerId = monitor.customerId
  await copyMonitor(admin, monitor.id, 119)
  ids = (await admin<{ id: string }[]>`select id from monitors order by id`).map(({ id }) => id)
  await admin`
    with escalated as (
      insert into escalations (customer_id, subject_id, owner_id, monitor_id)
      select customer_id, id, customer_id, id from monitors)
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, down_at, cause,
      vantages, server)
    select customer_id, id, id, right(id::text, 8), 'down', now(), now(), now(), '{}', '[]', id from monitors`
  const among = (some: string[]) => admin`id = any(${some}::uuid[])`
  const systemId = newId()
  await admin`insert into mail_systems (customer_id, id, name) values (${ownerId}, ${systemId}, 'Mail')`
  await admin`update incidents set server = '192.0.2.1' where ${among(at(1, 2))}`
  await admin`update monitors set mail_system_id = ${systemId} where ${among(at(2, 3))}`
  await admin`update incidents set server_name = 'mx.example' where ${among(at(3))}`
  await admin`update incidents set server = 'mx.example' where ${among(at(4))}`
  await admin`update incidents set kind = 'unconfirmed', down_at = null where ${among(at(5, 6))}`
  await admin`update incidents set server = '192.0.2.2' where ${among(at(60, 119))}`
})
afterAll(() => own?.drop())

const idsOf = (subjects: readonly { id: string }[]) => subjects.map(({ id }) => id).sort()

test.each([
  ['one that is alone', 0, [0, 0]],
  ['a chain of an address, a mail system and a host name', 1, [1, 4]],
  ['the unconfirmed ones', 5, [5, 6]],
] as const)('it reads no more than %s', async (_, first, [from, to]) => {
  expect(idsOf(await findGroups(own.admin, ownerId, at(first), null))).toEqual(at(from, to))
})

test('every group is the same as among all incidents, also a large one', async () => {
  const all = await listLive(own.admin, ownerId, [], null)
  for (const wanted of [at(4), at(0, 2), at(6), at(60), [...at(7), ...at(119)], at(0, 59)]) {
    const found = await findGroups(own.admin, ownerId, wanted, null)
    expect(idsOf(withTheirGroups(found, wanted))).toEqual(idsOf(withTheirGroups(all, wanted)))
  }
})
