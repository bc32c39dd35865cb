/** Unpacks gzip and zip within a budget. It counts the bytes that come out, never a declared size. */
import { crc32, gunzipSync, inflateRawSync } from 'node:zlib'
import yauzl from 'yauzl'
import { amount } from '../../../../core/text/numbers.ts'
import { aggregateLimits, inMebibytes } from '../../core/limits.ts'
import { Refused } from './refuse.ts'

/** Refuses the whole upload or message, not only the file inside that reached the limit. */
export class OverBudget extends Refused {
  constructor(reason: string) {
    super('too_large', reason)
  }
}

/** Deflate packs up to 1,032 to 1, so this is at most a gigabyte of wasted work. */
const failedBytesMax = 2 ** 20

/** What one upload or message may still unpack. */
export class Budget {
  #bytes = aggregateLimits.unpackedBytes
  #files = aggregateLimits.files
  #failedBytes = 0

  /** For reports and unusable files. The archives and messages around them do not count. */
  takeFiles(count: number): void {
    this.expectFiles(count)
    this.#files -= count
  }

  expectFiles(count: number): void {
    if (count > this.#files) throw new OverBudget(`holds more than ${amount(aggregateLimits.files)} files`)
  }

  /** Also for what is not compressed, because the entries of a zip file can overlap. */
  take(bytes: Buffer): Buffer {
    this.#bytes -= bytes.length
    if (this.#bytes < 0) throw tooLarge()
    return bytes
  }

  unpack(packed: Buffer, inflate: typeof gunzipSync): Buffer {
    if (this.#failedBytes > failedBytesMax) throw new OverBudget('holds too many damaged archives')
    let bytes: Buffer
    try {
      bytes = inflate(packed, { maxOutputLength: this.#bytes + 1 })
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge()
      // An archive that fails at its end has cost as much time as one that works.
      this.#failedBytes += packed.length
      throw code === 'Z_BUF_ERROR' ? truncated() : damaged()
    }
    return this.take(bytes)
  }
}

const tooLarge = () => new OverBudget(`unpacks to more than ${inMebibytes(aggregateLimits.unpackedBytes)}`)
const truncated = () => new Refused('truncated', 'is truncated: the end of the archive is missing')
const damaged = () => new Refused('damaged', 'is a damaged archive')

export function gunzip(packed: Buffer, budget: Budget): Buffer {
  // Mimecast appends a line break. A stream ends with the high byte of its size, which is at most 4 here.
  const end = packed.findLastIndex((byte) => !' \t\r\n'.includes(String.fromCharCode(byte))) + 1
  return budget.unpack(packed.subarray(0, end), gunzipSync)
}

/** Each file is unpacked by calling `open`, so that a damaged one does not cost the others. */
export async function listZip(zip: Buffer, budget: Budget): Promise<{ name: string; open: () => Buffer }[]> {
  const options = { decodeStrings: false, validateEntrySizes: false }
  const archive = await yauzl.fromBufferPromise(zip, options).catch(() => {
    throw truncated()
  })
  budget.expectFiles(archive.entryCount)
  const files = []
  try {
    for await (const entry of archive.eachEntry()) {
      const name = entry.fileNameRaw.toString()
      // Folders, and what macOS adds.
      if (/[/\\]$|(^|[/\\])(\.[^./\\]|__MACOSX)/.test(name)) continue
      const { fileDataStart } = await archive.readLocalFileHeaderPromise(entry, { minimal: true })
      const packed = zip.subarray(fileDataStart, fileDataStart + entry.compressedSize)
      files.push({ name, open: () => unpackEntry(entry, packed, budget) })
    }
  } catch {
    throw damaged()
  }
  return files
}

const stored = 0
const deflated = 8

function unpackEntry(entry: yauzl.Entry, packed: Buffer, budget: Budget): Buffer {
  if (entry.isEncrypted()) throw new Refused('damaged', 'is encrypted: pack it without a password')
  if (entry.compressionMethod !== stored && entry.compressionMethod !== deflated)
    throw new Refused('damaged', 'is packed with a rare method: use Deflate')
  const bytes =
    entry.compressionMethod === stored ? budget.take(packed) : budget.unpack(packed, inflateRawSync)
  if (crc32(bytes) !== entry.crc32) throw damaged()
  return bytes
}
