/**
 * `report`: one customer's report on 1,000 monitors from a real coordinator, from the request to the complete
 * page. Each monitor is tested from three locations, and the customer's time zone is offset from UTC.
 */
import { addMonths, monthAt } from '../../../coordinator/core/time/days.ts'
import { addLargeInstallation } from '../../support/samples/large-installation.ts'
import { addMadeUpYear } from '../../support/samples/made-up-year.ts'
import { startCoordinator } from './coordinator.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const size = { monitors: sized(1000, 20), customers: 1, resultsPerLocation: 4, pastIncidents: sized(500, 10) }
const zone = 'Australia/Sydney'
const goalMs = 2000
const runs = sized(5, 1)

export async function benchReport(): Promise<Row[]> {
  const { admin, port, key, stop } = await startCoordinator()
  try {
    await admin`update history set rolled_up_until = date_trunc('hour', now() - interval '20 minutes')`
    await addLargeInstallation(admin, size)
    await addMadeUpYear(admin, 63 * 24)
    // Spread over the two months.
    await admin`
      update incidents i set since_at = t.at, opened_at = t.at, resolved_at = t.at + interval '1 hour'
      from (select id, now() - (1 + random() * 60) * interval '1 day' as at from incidents) t
      where t.id = i.id and i.resolved_at is not null`
    const [customer] =
      await admin`update customers set time_zone = ${zone} where deleted_at is null returning id`
    await admin`vacuum analyze`
    await admin`checkpoint`
    const timeOf = async (month: string) => {
      const startedMs = performance.now()
      const url = `http://127.0.0.1:${port}/v1/reports/${customer?.id}?month=${month}&format=html`
      const response = await fetch(url, { headers: { authorization: `Bearer ${key}` } })
      const page = await response.text()
      if (!page.includes(`Mail system ${size.monitors}`)) throw new Error(`${response.status}: ${page}`)
      return performance.now() - startedMs
    }
    const rows: Row[] = []
    const current = monthAt(zone, Date.now())
    for (const [row, month] of Object.entries({ report: addMonths(current, -1), 'report-so-far': current })) {
      const times: number[] = []
      while (times.length < runs) times.push(await timeOf(month))
      console.error(`  ${row}: ${times.map(Math.round).join(', ')} ms`)
      rows.push({ ...againstGoal(row, median(times), goalMs, 'ms', 'for 1,000 monitors'), runs })
    }
    return rows
  } finally {
    await stop()
  }
}
