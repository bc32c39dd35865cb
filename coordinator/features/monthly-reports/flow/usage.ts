/** The operator's table of customers: uptime and usage, each in the customer's own time zone. */

import { countDays, type Days, monthOf, pastOf } from '../../../core/time/days.ts'
import { isCutOff } from '../../../store/history/past.ts'
import type { CustomerUsage } from '../contract/monthly-reports.ts'
import { mergedOutages, uptimeOfAll } from '../core/uptime.ts'
import { type MonthlyReportCustomer, monitorsDuring } from '../store/customers.ts'
import { readMails } from '../store/mails.ts'
import { readUsage } from '../store/usage.ts'
import { customerFieldsOf, monitorsMaxFor } from './build.ts'
import { inBatches, type Measured, measurer, type Read } from './pasts.ts'

/** In the order of `customers`. */
export async function usageOf(
  read: Read,
  customers: readonly MonthlyReportCustomer[],
  days: Days,
): Promise<CustomerUsage[]> {
  const rows: CustomerUsage[] = []
  for (const [zone, theirs] of Map.groupBy(customers, ({ time_zone }) => time_zone))
    rows.push(...(await usageInZone(read, theirs, days, zone)))
  const byId = Map.groupBy(rows, ({ customer_id }) => customer_id)
  return customers.flatMap(({ id }) => byId.get(id) ?? [])
}

async function usageInZone(
  read: Read,
  customers: readonly MonthlyReportCustomer[],
  days: Days,
  timeZone: string,
) {
  const period = pastOf(days, timeZone, customers[0]?.now_ms ?? 0)
  const ids = customers.map(({ id }) => id)
  const usage = await read((sql) => readUsage(sql, ids, period))
  const month = monthOf(days)
  const mails = month === null ? [] : await read((sql) => readMails(sql, ids, month))
  const limit = monitorsMaxFor(days)
  const small = usage.filter(({ monitors }) => monitors <= limit).map(({ customer_id }) => customer_id)
  const measured: Measured[] = []
  const monitors = await read((sql) => monitorsDuring(sql, small, period, limit * small.length))
  const measure = await measurer(read, monitors, period)
  for (const batch of inBatches(monitors, countDays(days))) measured.push(...(await measure(batch)))
  const byCustomer = Map.groupBy(measured, ({ monitor }) => monitor.customer_id)

  return customers.flatMap((customer): CustomerUsage[] => {
    const its = byCustomer.get(customer.id) ?? []
    const isKnown = small.includes(customer.id) && !its.some(({ past }) => isCutOff(past))
    const parts = isKnown ? its.map(({ uptime }) => uptime) : []
    const { uptime, target_met, ...figures } = uptimeOfAll(parts, customer.uptime_target_percent)
    const mail = mails.find(({ customer_id }) => customer_id === customer.id)
    return usage
      .filter(({ customer_id }) => customer_id === customer.id)
      .map((used) => ({
        ...customerFieldsOf(customer),
        external_id: customer.external_id,
        deleted: customer.deleted,
        ...days,
        ...used,
        uptime,
        target_met,
        outages: isKnown ? figures.outages : null,
        times: isKnown ? figures : null,
        ...(isKnown ? mergedOutages(parts) : { merged_outages: null, merged_down_s: null }),
        mail_state: mail?.state ?? null,
        mail_response: mail?.response ?? null,
      }))
  })
}
