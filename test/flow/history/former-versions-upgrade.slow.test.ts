/** The edits from before the upgrade are known only from the audit log. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { customerWithMonitor, databaseOfRelease } from '../../support/database/released.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

test('former versions are filled in from the audit log of 0.8, except for the erased', async () => {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  const [id, contact, erased, system] = [newId(), newId(), newId(), newId()]
  await admin.unsafe(customerWithMonitor(id))
  await admin`insert into mail_systems (customer_id, id, name) values (${id}, ${system}, 'Berlin')`
  await admin`insert into erasures (id, customer_id, kind) values (${erased}, ${id}, 'contact')`
  const old = { address: 'scout@old.example' }
  const log: [string, string, object][] = [
    ['monitor.create', id, { name: 'First', kind: 'roundtrip', target: old, mail_system_id: null }],
    ['monitor.change', id, { period_s: 600, name: 'First' }],
    ['monitor.change', id, { name: 'Mail' }],
    ['monitor.change', id, { mail_system_id: system }],
    ['monitor.change', id, { target: { address: 'scout@acme.example' } }],
    ['contact.create', contact, { name: 'Dave' }],
    ['contact.change', contact, { name: 'Nora' }],
    ['contact.delete', contact, {}],
    ['contact.delete', erased, { name: 'Gone' }],
  ]
  for (const [second, [action, subject, detail]] of log.entries())
    await admin`
      insert into audit_log (id, at, customer_id, actor, action, object, detail)
      values (first_id_at(to_timestamp(${second})), to_timestamp(${second}), ${id}, 'a key', ${action},
        ${`${action.split('.')[0]} ${subject}`}, ${admin.json(detail as never)})`
  await (await openDatabase({ address, logger, runtime })).close()

  const versions = await admin`
    select nullif(until_at, 'infinity') as until_ms, name, target, mail_system_id,
      search_text like '%old.example%' as is_found
    from former_versions order by until_at`
  expect(versions.map(Object.values)).toEqual([
    [2000, 'First', old, null, true],
    [3000, 'Mail', old, null, true],
    [4000, 'Mail', old, system, true],
    [6000, 'Dave', null, null, null],
    [null, 'Nora', null, null, null],
  ])
})

test('a monitor that a script has saved 40,000 times does not hold up the upgrade', async () => {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  const id = newId()
  await admin.unsafe(customerWithMonitor(id))
  await admin`
    insert into audit_log (id, at, customer_id, actor, action, object, detail)
    select first_id_at(to_timestamp(n)), to_timestamp(n), ${id}, 'a key', 'monitor.change',
      ${`monitor ${id}`}, jsonb_build_object('name', case when n < 100 then 'First' else 'Mail' end)
    from generate_series(1, 40000) n`
  await (await openDatabase({ address, logger, runtime })).close()
  expect(await admin`select name from former_versions`).toEqual([{ name: 'First' }])
})
