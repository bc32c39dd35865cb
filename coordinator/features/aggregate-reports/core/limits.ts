/** The limits of DMARC and TLS reports: docs/reference/domain-checks.md. */
import { mailboxMessageBytesMax } from '../../../core/settings/mailbox.ts'

const mebibyte = 2 ** 20

export const aggregateLimits = {
  /** Of an upload or a message, as it arrives. */
  packedBytes: mailboxMessageBytesMax,
  /** Of everything that is unpacked from it. */
  unpackedBytes: 64 * mebibyte,
  files: 10_000,
  /** Archives and messages inside each other. */
  depth: 4,
  /** For each domain and day, from one signing organization. All unsigned reports count as one. */
  reportsPerDay: 2000,
  recordsPerDay: 200_000,
  /** The longest period of one summary. */
  summaryDays: 400,
  keptDays: 400,
}

export const inMebibytes = (bytes: number): string => `${bytes / mebibyte} MiB`
