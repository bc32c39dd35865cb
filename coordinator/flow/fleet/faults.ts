/** Notifies the operator of lasting faults of the installation, and of their end. */
import { uuidv7 } from '../../../common/runtime.ts'
import type { FaultAlert } from '../../core/notifications/alert.ts'
import { type Fault, followFaults, isReportDue } from '../../core/operations/faults.ts'
import { findFaults } from '../../core/readiness/faults.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { lockFaults, readFaultReports, replaceFaults } from '../../store/fleet/faults.ts'
import { forgetExpiredFailures } from '../../store/queues/failures.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import type { SetupFacts } from '../monitors/installation.ts'
import { operatorsOf, writeNotices } from '../notifications/write-notifications.ts'
import { readFaultFacts } from '../operations/readiness.ts'

export async function reportFaults(context: DatabaseContext & { setup: SetupFacts }): Promise<void> {
  await forgetExpiredFailures(context.database.system)
  const sightings = findFaults(await readFaultFacts(context))
  await inTransaction(context, async (tx) => {
    const stored = await lockFaults(tx.sql)
    if (stored.length + sightings.length === 0) return
    const nowMs = await databaseNowMs(tx.sql)
    const reports = Map.groupBy(await readFaultReports(tx.sql), ({ fault_id }) => fault_id)
    const known = stored.map((fault) => ({ ...fault, is_reported: reports.has(fault.id) }))
    const { current, lasting, ended } = followFaults(known, sightings, nowMs, () => uuidv7(tx.runtime))
    await replaceFaults(tx.sql, current)
    for (const to of operatorsOf(tx)) {
      const reportOf = ({ id }: Fault) => reports.get(id)?.find(({ address }) => address === to.address)
      for (const fault of lasting.filter((one) => isReportDue(reportOf(one), nowMs)))
        await writeNotices(tx, null, alertOf('fault', fault), [to])
      for (const fault of ended.filter(reportOf))
        await writeNotices(tx, null, alertOf('fault_over', fault), [to])
    }
  })
}

const alertOf = (type: FaultAlert['type'], { id, kind, name, text, since_ms }: Fault): FaultAlert => ({
  type,
  fault_id: id,
  fault_kind: kind,
  name,
  text,
  since_ms,
})
