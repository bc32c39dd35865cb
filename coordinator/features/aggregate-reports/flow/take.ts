/**
 * The way of every report, from an upload or from the mailbox. It runs in a worker process.
 *
 *   readFiles: unpack ─► parse ─► verify DKIM      storeReports: owner ─► lock ─► admit ─► insert ─► sum up
 */

import { createDnsClient } from '../../../../common/dns/client.ts'
import { type Runtime, uuidv7 } from '../../../../common/runtime.ts'
import { withParents } from '../../../core/domains/organization.ts'
import type { TaskContext } from '../../../flow/heavy-work.ts'
import { unsigned, type Verified, verifySigner } from '../../../flow/mailboxes/signer.ts'
import { preferIndexes } from '../../../store/db/batch.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { type Admission, admit, refusalOfDate } from '../core/admit.ts'
import { type Owner, ownersOf } from '../core/owners.ts'
import { type AggregateReport, dayOf, type Refusal } from '../core/report.ts'
import { type DomainKey, findServedDomains, openReportDomains, readDirectory } from '../store/domains.ts'
import { deleteCopies, insertReports, keyOfDay, type NewReport, readCopies } from '../store/reports.ts'
import { sumUpDays } from './days.ts'
import { type Found, findReports } from './read/files.ts'
import type { Message } from './read/mail.ts'

export type Arrival = { name: string; bytes: Buffer; received_ms: number }

export type Item<File> = Found & Verified & { file: File }

export type Taken<File> = Pick<Item<File>, 'file' | 'name' | 'message' | 'signer' | 'is_undecided'> & {
  /** `dropped`: its customer has been deleted. */
  status: Admission['status'] | 'dropped'
  report?: AggregateReport | undefined
  refusal?: Refusal | undefined
  /** The first, if it was sent to several customers. */
  owner?: DomainKey | undefined
}

/** For all keys together, so that a stranger's dead name server delays the others by no more. */
const keysMsMax = 8000

export async function readFiles<File extends Arrival>(
  { runtime, setup }: Pick<TaskContext, 'runtime' | 'setup'>,
  files: readonly File[],
): Promise<Item<File>[]> {
  const found: (Found & { file: File })[] = []
  for (const file of files)
    for (const one of await findReports(file.name, file.bytes)) found.push({ ...one, file })
  const deadline = new AbortController()
  const cancel = runtime.setTimer(keysMsMax, () => deadline.abort())
  const servers = setup.dnsServers ?? []
  const dns = createDnsClient({
    runtime,
    servers,
    signal: deadline.signal,
    lookupsMax: Number.POSITIVE_INFINITY,
  })
  const withDmarc = new Set(
    found.flatMap(({ message, report }) => (report?.kind === 'dmarc' ? [message] : [])),
  )
  const signers = new Map<Message, Promise<Verified>>()
  const verify = async (one: Found & { file: File }): Promise<Item<File>> => {
    const { message, report, file } = one
    if (message === null || report === undefined) return { ...one, ...unsigned }
    const use = { isTlsReport: !withDmarc.has(message) }
    if (!signers.has(message)) signers.set(message, verifySigner(message.raw, file.received_ms, dns, use))
    return { ...one, ...unsigned, ...(await signers.get(message)) }
  }
  return await Promise.all(found.map(verify)).finally(cancel)
}

/** `sql` must see all customers. Without `customerId`, each report's recipients and domain decide. */
export async function storeReports<File extends Arrival>(
  { sql, runtime }: { sql: Sql; runtime: Runtime },
  items: readonly Item<File>[],
  customerId: string | null,
): Promise<Taken<File>[]> {
  await preferIndexes(sql)
  const nowMs = await databaseNowMs(sql)
  const refusalOf = ({ report, refusal }: Found) => refusal ?? refusalOfDate(report, nowMs)
  const usable = items.filter((item): item is Usable<File> => refusalOf(item) === null)
  const domainsOf = await openDomains(sql, usable, customerId)
  const copies = new Map<Item<File>, NewReport[]>(
    usable.map((item) => {
      const { report, signer, file } = item
      const { received_ms } = file
      return [
        item,
        domainsOf(item).map(({ owner, is_own }) => ({
          ...report,
          id: uuidv7(runtime),
          signer,
          received_ms,
          owner,
          is_own,
        })),
      ]
    }),
  )
  const admissions = await storeCopies(sql, [...copies.values()].flat(), nowMs)
  return items.map((item) => {
    const refusal = refusalOf(item)
    if (refusal !== null) return { ...item, status: 'refused', refusal }
    const [copy] = copies.get(item) ?? []
    return { ...item, status: 'dropped', ...(copy && admissions.get(copy)), owner: copy?.owner }
  })
}

type Usable<File> = Item<File> & { report: AggregateReport }

/** An upload for a customer needs no look-up. */
async function ownerRule<File>(
  sql: Sql,
  items: readonly Usable<File>[],
  customerId: string | null,
): Promise<(item: Usable<File>) => Owner[]> {
  if (customerId !== null) return () => [{ customer_id: customerId, is_assigned: false, is_own: true }]
  const directory = await readDirectory(
    sql,
    [...new Set(items.flatMap(({ message }) => message?.tags ?? []))],
    [...new Set(items.flatMap(({ report }) => withParents(report.domain)))],
  )
  return ({ report, message }) => ownersOf(report.domain, message?.tags ?? [], directory)
}

async function openDomains<File>(sql: Sql, items: readonly Usable<File>[], customerId: string | null) {
  const ownersFor = await ownerRule(sql, items, customerId)
  const keyOf = ({ customer_id, name }: Omit<DomainKey, 'id'>) => `${customer_id} ${name}`
  const asNamed = (item: Usable<File>) =>
    ownersFor(item).map((owner) => ({ ...owner, name: item.report.domain }))
  const ofTls = items.filter(({ report }) => report.kind === 'tls')
  const served = await findServedDomains(sql, ofTls.flatMap(asNamed))
  const domainOfMx = new Map(served.map(({ domain, ...mx }) => [keyOf(mx), domain]))
  // A TLS report may name nothing but the MX. That never changes whose it is.
  const wantedBy = (item: Usable<File>) =>
    asNamed(item).map((one) => {
      const name = item.report.kind === 'tls' ? domainOfMx.get(keyOf(one)) : undefined
      return name === undefined ? one : { ...one, name, is_assigned: false }
    })
  const opened = await openReportDomains(sql, items.flatMap(wantedBy))
  const byKey = new Map(opened.map((domain) => [keyOf(domain), domain]))
  return (item: Usable<File>) =>
    wantedBy(item).flatMap((one) => {
      const owner = byKey.get(keyOf(one))
      return owner === undefined ? [] : { owner, is_own: one.is_own }
    })
}

function daysOf(copies: readonly NewReport[]) {
  const days = copies.map((copy) => ({ domain_id: copy.owner.id, day: dayOf(copy) }))
  return [...new Map(days.map((key) => [keyOfDay(key), key])).values()]
}

async function storeCopies(sql: Sql, arriving: readonly NewReport[], nowMs: number) {
  const stored = await readCopies(sql, daysOf(arriving))
  const storedFor = Map.groupBy(stored, ({ domain_id }) => domain_id)
  const decided = [...Map.groupBy(arriving, ({ owner }) => owner.id)].map(([id, copies]) =>
    admit(storedFor.get(id) ?? [], copies),
  )
  const kept = new Set(decided.flatMap((one) => [...one.kept]))
  const added = arriving.filter((copy) => kept.has(copy))
  await deleteCopies(
    sql,
    stored.filter((copy) => !kept.has(copy)),
  )
  await insertReports(sql, added)
  await sumUpDays(sql, daysOf(added), nowMs)
  return new Map(decided.flatMap((one) => [...one.admissions]))
}
