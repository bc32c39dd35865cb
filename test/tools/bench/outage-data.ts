/** The customers, monitors, probes and earlier results of an installation that is about to have an outage. */
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import type { Sql, SqlPool } from '../../../coordinator/store/db/connection.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { addCustomers, addMonitors } from '../../support/samples/large-installation.ts'
import { passedTest } from './passed-test.ts'
import { type Enrolled, enrolProbes, retestWaitS } from './simulated-probe.ts'

/** As many as an evaluation may read of a healthy location. */
const passesPerLocation = 5

/** Each customer has its own domain and SMS contact. A rejection counts as soon as it is re-tested. */
export async function addOutageData(
  sql: SqlPool,
  size: { monitors: number; customers: number; probes?: number },
): Promise<Enrolled[]> {
  const probes = await enrolProbes(sql, size.probes ?? 3)
  await addPeople(sql, size)
  await addPasses(sql, probes)
  return probes
}

async function addPeople(sql: Sql, counts: { monitors: number; customers: number }): Promise<void> {
  const size = { ...counts, resultsPerLocation: 0, pastIncidents: 0 }
  await addCustomers(sql, size)
  await sql`analyze`
  await addMonitors(sql, size, Date.now())
  await sql`
    update monitors
    set target = jsonb_build_object('address', id || '@mail.' || customer_id || '.example'),
      retest_wait_s = ${retestWaitS}, hard_confirm_s = 0,
      wish = ${sql.json({ retest_wait_s: retestWaitS, hard_confirm_s: 0 })}`
  await sql`insert into contacts (customer_id, id, name) select id, id, 'On call' from escalation_policies`
  await sql`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
    select id, id, id, 'sms', '+614' || 12000000 + row_number() over () from contacts`
  await sql`
    update escalation_policies
    set steps = jsonb_build_array(jsonb_build_object('after_s', 0, 'contact_ids', array[id]))`
}

const monitorsAtOnce = 1000
const intervalMs = 1_200_000

/** The newest is seconds old, so that it is current whatever interval the monitors get. */
async function addPasses(sql: SqlPool, probes: readonly Enrolled[]): Promise<void> {
  const monitors = await sql<{ customer_id: string; id: string }[]>`select customer_id, id from monitors`
  const add = async ({ id }: Enrolled, n: number) => {
    for (let first = 0; first < monitors.length; first += monitorsAtOnce) {
      const results = monitors
        .slice(first, first + monitorsAtOnce)
        .flatMap(({ customer_id, id: monitorId }) =>
          Array.from({ length: passesPerLocation }, (_, age) => {
            const startedMs = Date.now() - 2000 - age * intervalMs
            const id = uuidv7({ ...runtime, wallMs: () => startedMs })
            return { ...passedTest(monitorId, 0, startedMs), id, customer_id }
          }),
        )
      await sql.begin(async (tx) => {
        await insertResults(tx, { id, region: `r${n}` }, results)
        // They stand for results that arrived on time.
        await tx`delete from stale_rollups`
      })
    }
  }
  await sql`select add_result_week(now() - interval '1 week')`
  await Promise.all(probes.map(add))
  // As their assignment has noted long ago. Otherwise each monitor's first evaluation asks for another.
  const joinedMs = Date.now() - passesPerLocation * intervalMs
  const joined = Object.fromEntries(probes.map(({ id }) => [id, joinedMs]))
  await sql`update monitors set joined = ${sql.json(joined)}`
}
