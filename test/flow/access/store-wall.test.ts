/** Checks all real tables, so that tables added later must also isolate customers. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { connect, type Sql } from '../../../coordinator/store/db/connection.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'

/**
 * These tables hold rows of the operator and of customers. Only the operator's code reads them, never
 * inside `asCustomer`.
 */
const shared = ['api_keys', 'audit_log']

let own: TestDatabase
let tables: { name: string; rls: boolean; forced: boolean; owner: string; policies: number }[]

beforeAll(async () => {
  own = await freshDatabase()
  tables = await own.admin`
    select relname::text as name, relrowsecurity as rls, relforcerowsecurity as forced,
      relowner::regrole::text as owner,
      (select count(*) from pg_policy where polrelid = c.oid) as policies
    from pg_class c
    where relnamespace = 'public'::regnamespace and relkind in ('r', 'p')
      and has_table_privilege('mailscout_app', c.oid, 'select, insert, update, delete')
      and (relname = 'customers' or exists (select from pg_attribute
      where attrelid = c.oid and attname = 'customer_id'))
    order by 1`
})

afterAll(() => own?.drop())

describe('customer isolation', () => {
  test('covers every table with customer data', () => {
    const open = tables
      .filter(({ rls, forced, policies }) => !rls || !forced || policies === 0)
      .map(({ name }) => name)
    expect(open).toEqual(shared)
    expect(tables.length).toBeGreaterThan(10)
  })

  test("filters a customer's query plans, but not the coordinator's own", async () => {
    const plan = async (sql: Sql) => JSON.stringify(await sql`explain select from results, monitors`)
    expect(await own.database.asCustomer(uuidv7(systemRuntime), plan)).toContain('app.customer')
    expect(await plan(own.database.system)).not.toContain('Filter')
  })

  test('the application role owns none of the tables', () => {
    expect(new Set(tables.map(({ owner }) => owner))).toEqual(new Set(['mailscout_owner']))
  })

  test('shows a customer only its own rows, and nothing if no customer is set', async () => {
    const { system } = own.database
    const level = uuidv7(systemRuntime)
    const alice = uuidv7(systemRuntime)
    const bob = uuidv7(systemRuntime)
    await system`
      insert into service_levels (id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day)
      values (${level}, 'wall', 1, 1, 60, 'seed', ${['sms']}, 1)`
    for (const id of [alice, bob])
      await system`insert into customers (id, name, service_level_id)
        values (${id}, ${`customer ${id}`}, ${level})`
    await system`insert into contacts (customer_id, id, name)
      values (${alice}, ${uuidv7(systemRuntime)}, 'Alice')`

    const seen = (id: string) =>
      own.database.asCustomer(
        id,
        (sql) => sql`select id from customers union all select customer_id from contacts`,
      )
    expect((await seen(alice)).map(({ id }) => id)).toEqual([alice, alice])
    expect((await seen(bob)).map(({ id }) => id)).toEqual([bob])
    expect(await seen(uuidv7(systemRuntime))).toHaveLength(0)

    const unset = connect(own.address, {
      name: 'test',
      role: 'mailscout_app',
      connectionsMax: 1,
      statementMsMax: 5_000,
      lockMsMax: 5_000,
    })
    expect(await unset`select 1 from customers union all select 1 from contacts`).toHaveLength(0)
    await unset.end()
  })
})
