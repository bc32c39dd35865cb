/** Finds the reports in a file. Its content decides how, because names and types are often wrong. */
import { decodeBuffer } from 'encoding-sniffer'
import { aggregateLimits, inMebibytes } from '../../core/limits.ts'
import type { AggregateReport, Refusal } from '../../core/report.ts'
import { Budget, gunzip, listZip, OverBudget } from './archives.ts'
import { readDmarc } from './dmarc.ts'
import { textOf } from './fields.ts'
import { type Message, openMessage, splitMbox } from './mail.ts'
import { notAReport, Refused } from './refuse.ts'
import { readTls } from './tls.ts'

/** `name` is the path inside the file, and empty for the file itself. `message` is the innermost one. */
type Place = { name: string; message: Message | null }
export type Found = Place &
  ({ report: AggregateReport; refusal?: never } | { report?: never; refusal: Refusal })

type Reading = Place & { fileName: string; depth: number; budget: Budget }

/** Returns at least one entry, and never throws for what is in the file. */
export async function findReports(fileName: string, bytes: Buffer): Promise<Found[]> {
  const place = { name: '', message: null }
  try {
    if (bytes.length > aggregateLimits.packedBytes)
      throw new OverBudget(`is larger than ${inMebibytes(aggregateLimits.packedBytes)}`)
    return await readPart(() => bytes, { ...place, fileName, depth: 0, budget: new Budget() })
  } catch (error) {
    if (error instanceof OverBudget) return [{ ...place, refusal: error.refusal }]
    throw error
  }
}

async function readPart(open: () => Buffer, reading: Reading): Promise<Found[]> {
  const { name, message } = reading
  try {
    if (reading.depth > aggregateLimits.depth) throw new Refused('damaged', 'is packed too many times')
    const found = await read(open(), reading)
    if (found.length === 0) throw notAReport('holds no DMARC or TLS report')
    return found
  } catch (error) {
    if (error instanceof OverBudget) throw error
    reading.budget.takeFiles(1)
    // One file that a library cannot handle must not stop a mailbox.
    const { refusal } = error instanceof Refused ? error : new Refused('damaged', 'cannot be read')
    return [{ name, message, refusal }]
  }
}

const otherFormats: [RegExp, string][] = [
  [/^\xd0\xcf.\xe0/, 'is an Outlook or Office file: save the message as .eml, or upload its attachment'],
  [/^(7z\xbc\xaf|Rar!|BZh\d|\xfd7zXZ|.{257}ustar)/s, 'is an archive of another kind: use zip or gzip'],
]

async function read(bytes: Buffer, reading: Reading): Promise<Found[]> {
  const { name, message, fileName, budget } = reading
  const start = bytes.toString('latin1', 0, 512)
  if (start.startsWith('\x1f\x8b'))
    return await readPart(() => gunzip(bytes, budget), { ...reading, depth: reading.depth + 1 })
  if (start.startsWith('PK')) return await readParts(await listZip(bytes, budget), reading)
  const [, otherFormat] = otherFormats.find(([pattern]) => pattern.test(start)) ?? []
  if (otherFormat !== undefined) throw notAReport(otherFormat)
  if (start.startsWith('From ')) return await readMbox(bytes, reading)
  const [lead] = /^(?:\xef\xbb\xbf)?\s*(?=[a-z][\w-]*:)/i.exec(start) ?? []
  if (lead !== undefined) return await readMessage(bytes.subarray(lead.length), reading)

  // A wrong byte is usually in a name or a comment, and no reason to lose the counts.
  const text = decodeBuffer(bytes, { defaultEncoding: 'utf-8' }).trimStart()
  if (text === '') throw notAReport('is empty')
  // Reports are named REPORTER!DOMAIN!BEGIN!END.
  const domainHint = message?.domainHint || (fileName.split('!')[1] ?? '')
  const reports = text.startsWith('<') ? readDmarc(text) : readTls(text, domainHint)
  budget.takeFiles(reports.length)
  return reports.map((report) => ({ name, message, report }))
}

async function readParts(parts: { name: string; open: () => Buffer }[], outer: Reading): Promise<Found[]> {
  const found: Found[] = []
  for (const part of parts) {
    const name = [outer.name, textOf(part.name)].filter((step) => step !== '').join('/')
    found.push(
      ...(await readPart(part.open, { ...outer, name, fileName: part.name, depth: outer.depth + 1 })),
    )
  }
  return found
}

function readMbox(bytes: Buffer, reading: Reading): Promise<Found[]> {
  const messages = splitMbox(bytes)
  reading.budget.expectFiles(messages.length)
  const nameOf = (index: number) => (messages.length === 1 ? '' : `message ${index + 1}`)
  return readParts(
    messages.map((raw, index) => ({ name: nameOf(index), open: () => raw })),
    reading,
  )
}

async function readMessage(raw: Buffer, reading: Reading): Promise<Found[]> {
  const { message, parts } = await openMessage(raw)
  const found = await readParts(
    parts.map(({ name, bytes }) => ({ name, open: () => bytes })),
    { ...reading, message: { ...message, tags: [...message.tags, ...(reading.message?.tags ?? [])] } },
  )
  // A logo or a signature beside a report is no problem.
  const relevant = found.filter(({ refusal }) => refusal?.code !== 'not_a_report')
  const none = notAReport('holds no DMARC or TLS report').refusal
  return relevant.length > 0 ? relevant : [{ name: reading.name, message, refusal: none }]
}
