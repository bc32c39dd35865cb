import { requireCustomer } from '../../../manage/access/known-customer.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../../../manage/actor.ts'
import { found } from '../../../manage/errors.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import { only } from '../../../store/db/listing.ts'
import { lockRow } from '../../../store/db/lock-row.ts'
import { assignedNameOf, type Owner, unassigned } from '../core/owners.ts'
import { sumUpDays } from '../flow/days.ts'
import {
  type DomainKey,
  deleteReportDomain,
  dropEmptyDays,
  emptyReportDomain,
  findReportDomain,
  lockSubdomains,
  moveReports,
  openReportDomains,
  type ReportDomainRow,
  unassignName,
} from '../store/domains.ts'
import { requestWarningReviews } from '../store/reviews.ts'

const lockDomain = ({ sql }: Tx, actor: Actor, id: string): Promise<ReportDomainRow> =>
  readLocked(
    async () => found(await findReportDomain(sql, actor.customer_id, id), 'report domain'),
    () => lockRow(sql, 'report_domains', id),
  )

/** The result has another id, unless the customer stays the same. */
export async function assignReportDomain(
  tx: Tx,
  actor: Actor,
  { id, customer_id }: ById & { customer_id: string },
): Promise<ReportDomainRow> {
  const { sql } = tx
  await requireCustomer(sql, customer_id)
  const from = await lockDomain(tx, actor, id)
  await unassignName(sql, from.name)
  const to = await handOver(tx, from, { customer_id, is_assigned: true })
  const subdomains = await lockSubdomains(sql, from.name)
  const assigned = new Set([from.name, ...subdomains.flatMap((one) => (one.is_assigned ? one.name : []))])
  for (const subdomain of subdomains)
    if (assignedNameOf(subdomain.name, assigned) === from.name)
      await handOver(tx, subdomain, { customer_id, is_assigned: false })
  await audit(tx, actor, 'report_domain.assign', to, { name: to.name })
  return found(await findReportDomain(sql, null, to.id), 'report domain')
}

async function handOver(
  { sql }: Tx,
  from: DomainKey,
  { customer_id, is_assigned }: Omit<Owner, 'is_own'>,
): Promise<DomainKey> {
  const to = only(await openReportDomains(sql, [{ customer_id, name: from.name, is_assigned }]))
  if (to.id !== from.id) {
    const moved = await moveReports(sql, from, to)
    const left = await dropEmptyDays(sql, from.id)
    const days = [
      ...moved.map((day) => ({ domain_id: to.id, day })),
      ...left.filter((day) => moved.includes(day)).map((day) => ({ domain_id: from.id, day })),
    ]
    await sumUpDays(sql, days, await databaseNowMs(sql))
    await requestWarningReviews(sql, from.id)
    if (left.length === 0) await deleteReportDomain(sql, from.id)
    else
      await openReportDomains(sql, [{ customer_id: from.customer_id, name: from.name, is_assigned: false }])
  }
  return to
}

/** An assignment outlasts the reports, because the domain's published address may depend on it. */
export async function removeReportDomain(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const { customer_id, name, is_assigned, last_day } = await lockDomain(tx, actor, id)
  await requestWarningReviews(tx.sql, id)
  await (is_assigned && last_day !== null ? emptyReportDomain : deleteReportDomain)(tx.sql, id)
  const owner = customer_id === unassigned ? null : customer_id
  await audit(tx, actor, 'report_domain.delete', { id, customer_id: owner }, { name })
}
