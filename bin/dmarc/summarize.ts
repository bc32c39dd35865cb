/** Reads report files and sums them up with the coordinator's own functions, but in memory. */
import { createReadStream } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { getSystemErrorMessage } from 'node:util'
import type { Runtime } from '../../common/runtime.ts'
import type { ReportSummary } from '../../coordinator/features/aggregate-reports/contract/summary.ts'
import { admit } from '../../coordinator/features/aggregate-reports/core/admit.ts'
import {
  addressesToName,
  type HostOf,
  type ReceivedReport,
  sumDay,
} from '../../coordinator/features/aggregate-reports/core/day.ts'
import { aggregateLimits } from '../../coordinator/features/aggregate-reports/core/limits.ts'
import {
  type AggregateReport,
  dayOf,
  type Refusal,
  showHead,
} from '../../coordinator/features/aggregate-reports/core/report.ts'
import { summarize } from '../../coordinator/features/aggregate-reports/core/summary.ts'
import { lookUpNames } from '../../coordinator/features/aggregate-reports/flow/names.ts'
import { findReports } from '../../coordinator/features/aggregate-reports/flow/read/files.ts'

type Entry = { name: string; report?: ReceivedReport | undefined; refusal?: Refusal | undefined }
type Dns = { runtime: Runtime; servers: readonly string[] }

export type Result = Awaited<ReturnType<typeof summarizeFiles>>

const namesMsMax = 20_000

/** Without `dns`, no names are looked up. */
export async function summarizeFiles(paths: readonly string[], dns: Dns | null) {
  const entries: Entry[] = []
  for (const path of paths) for await (const entry of entriesAt(path)) entries.push(entry)
  const reports = entries.flatMap(({ report }) => report ?? [])
  const domains = [...Map.groupBy(reports, ({ domain }) => domain)].map(([name, arriving]) => {
    const { admissions, kept } = admit<never, ReceivedReport>([], arriving)
    return { name, admissions, days: [...Map.groupBy(kept, dayOf)].sort(([a], [b]) => a.localeCompare(b)) }
  })
  const admissions = new Map(domains.flatMap((domain) => [...domain.admissions]))
  const addresses = new Set(
    domains.flatMap(({ days }) => days.flatMap(([, ofDay]) => addressesToName(ofDay))),
  )
  const found =
    dns && (await lookUpNames([...addresses], { ...dns, signal: AbortSignal.timeout(namesMsMax) }))
  const hosts = new Map(
    found?.filter(({ has_failed }) => !has_failed).map(({ address, name }) => [address, name]),
  )
  return {
    domains: domains
      .map(({ name, days }) => summaryOf(name, days, (address) => hosts.get(address) ?? null))
      .sort((a, b) => b.messages - a.messages || a.domain.localeCompare(b.domain)),
    /** Those for which DNS gave no answer in time. */
    unnamed_addresses: found === null ? 0 : addresses.size - hosts.size,
    files: entries.map(({ name, report, refusal }) => {
      const admission = report && admissions.get(report)
      const refused = admission?.status === 'refused' ? admission.refusal : refusal
      const status = refused ? 'refused' : admission?.status === 'duplicate' ? 'duplicate' : 'read'
      return { name, status, ...refused, ...(report && showHead(report)) }
    }),
  }
}

function summaryOf(domain: string, days: [string, ReceivedReport[]][], hostOf: HostOf): ReportSummary {
  const sums = days.map(([date, reports]) => ({ date, sum: sumDay(domain, reports, hostOf) }))
  return { first_day: sums[0]?.date ?? '', last_day: sums.at(-1)?.date ?? '', ...summarize(domain, sums) }
}

/** Old signatures no longer verify, and files have no history of arrival, so none is authenticated. */
const asReceived = (report: AggregateReport): ReceivedReport => ({
  ...report,
  signer: null,
  trust: 'unauthenticated',
  received_ms: report.end_ms,
})

async function* entriesAt(path: string): AsyncIterable<Entry> {
  try {
    if (path !== '-' && (await stat(path)).isDirectory()) {
      for (const name of await namesIn(path)) yield* entriesAt(join(path, name))
      return
    }
    for (const { name, report, refusal } of await findReports(basename(path), await readStart(path)))
      yield { name: name === '' ? path : `${path}/${name}`, report: report && asReceived(report), refusal }
  } catch (error) {
    const { errno } = error as NodeJS.ErrnoException
    if (errno === undefined) throw error
    yield {
      name: path,
      refusal: { code: 'damaged', reason: `cannot be opened: ${getSystemErrorMessage(errno)}` },
    }
  }
}

/** A Maildir has index files beside its messages, and the names of its subfolders start with a dot. */
async function namesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true })
  const isMaildir = ['cur', 'new'].every((name) => entries.some((entry) => entry.name === name))
  return entries
    .filter((entry) =>
      isMaildir ? entry.isDirectory() && entry.name !== 'tmp' : !entry.name.startsWith('.'),
    )
    .map(({ name }) => name)
    .sort()
}

/** It stops once the file is known to be too large. */
async function readStart(path: string): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of path === '-' ? process.stdin : createReadStream(path)) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes > aggregateLimits.packedBytes) break
  }
  return Buffer.concat(chunks)
}
