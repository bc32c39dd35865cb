/**
 * The signed chunks of a probe's assignments. Each assignment has a random `spot`, and a bucket covers a
 * range of spots. A change therefore affects one bucket, and only that bucket is read and signed again.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import { assignmentsPerChunkMax, frameBytesMax } from '../../common/limits.ts'
import type { Assignment } from '../../common/wire/assignment.ts'
import { sha256 } from '../../common/wire/keys.ts'
import { seal } from '../../common/wire/seal.ts'
import type { Spots } from '../store/db/announce.ts'
import { countAssignments, markBuckets, readBuckets } from '../store/fleet/assignment-buckets.ts'
import type { Bucket, HubContext, Session } from './context.ts'

const spots = 2 ** 16
/** Half a chunk's capacity, because buckets fill unevenly. A bucket that overflows gets a second chunk. */
const assignmentsPerBucket = assignmentsPerChunkMax / 2
/** Small, so that other work can run in between. */
const bucketsAtOnce = 4
/**
 * One query at a time. After a restart all probes request their assignments at once, which would use up the
 * database connections.
 */
const refills = new KeyedLimiter<HubContext>({ runningPerKeyMax: 1 })

/** A power of two, so that growth rarely moves assignments. */
const bucketsFor = (assignments: number): number =>
  2 ** Math.ceil(Math.log2(Math.max(1, assignments / assignmentsPerBucket)))

export async function currentBuckets(
  context: HubContext,
  session: Session,
  changed: Spots,
): Promise<Bucket[]> {
  const known = session.buckets
  if (changed !== 'all' && known.length > 0) {
    const touched = new Set(changed.map((spot) => Math.floor((spot * known.length) / spots)))
    const buckets = await refill(context, session, known, [...touched])
    if (bucketsFor(buckets.reduce((sum, { size }) => sum + size, 0)) === known.length) return buckets
  }
  const count = bucketsFor(await countAssignments(context.database.system, session.probe.id))
  const before = count === known.length ? known : Array<Bucket>(count).fill(emptyBucket)
  return await refill(context, session, before, [...before.keys()])
}

const emptyBucket: Bucket = { size: 0, mark: null, chunks: [] }

async function refill(
  context: HubContext,
  session: Session,
  before: readonly Bucket[],
  indexes: number[],
): Promise<Bucket[]> {
  const { system } = context.database
  const buckets = before.slice()
  const width = spots / buckets.length
  const of = { probeId: session.probe.id, width }
  const refillNext = async () => {
    const next = indexes.splice(0, bucketsAtOnce).map((place) => place * width)
    const marks = await markBuckets(system, { ...of, buckets: next })
    const changed = marks.filter(({ bucket, mark }) => mark !== buckets[bucket / width]?.mark)
    if (changed.length === 0) return
    const read = await readBuckets(system, { ...of, buckets: changed.map(({ bucket }) => bucket) })
    for (const { bucket, size, mark } of changed) {
      const assignments = read.find((row) => row.bucket === bucket)?.assignments ?? []
      buckets[bucket / width] = { size, mark, chunks: await sign(context, session, assignments) }
    }
  }
  while (indexes.length > 0) await refills.run(context, refillNext)
  return buckets
}

/** Leaves room for the frame around a chunk. */
const chunkBytesMax = frameBytesMax - 1024

async function sign({ keys }: HubContext, session: Session, assignments: Assignment[]) {
  const signer = { key: keys.signing, issuer: keys.installation, audience: session.probe.id }
  const left = [...assignments]
  const chunks: Bucket['chunks'] = []
  for (let count = assignmentsPerChunkMax; left.length > 0;) {
    const chunk = await seal('page', { assignments: left.slice(0, count) }, signer)
    // Long targets can make a chunk too large, and a probe that lacks one chunk applies none.
    if (chunk.length > chunkBytesMax && count > 1) count = Math.ceil(count / 2)
    else {
      chunks.push([sha256(chunk), deflateRawSync(chunk, { level: 1 })])
      left.splice(0, count)
    }
  }
  return chunks
}

export const hashesOn = (buckets: readonly Bucket[]): string[] =>
  buckets.flatMap(({ chunks }) => chunks.map(([hash]) => hash))

/** Yields the requested chunks that still exist. */
export function* chunksOn(
  buckets: readonly Bucket[],
  hashes: string[],
): Iterable<{ hash: string; page: string }> {
  const wanted = new Set(hashes)
  for (const [hash, packed] of buckets.flatMap(({ chunks }) => chunks))
    if (wanted.has(hash)) yield { hash, page: inflateRawSync(packed).toString() }
}
