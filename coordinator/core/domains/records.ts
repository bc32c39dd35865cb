/** Distinguishes a changed DNS record from a stale cache and from answers that differ by location. */
import { createHash } from 'node:crypto'
import { domainCheckLimits } from '../../../common/deliverability/limits.ts'
import { meaningOf } from '../../../common/deliverability/meaning.ts'
import { dayMs } from '../../../common/durations.ts'
import type { DomainRecord } from '../../../common/wire/deliverability.ts'
import type { Observer } from './tally.ts'

/** `seen_ms`: when these values were last seen. `views`: by probe, a hash of the values that it last saw. */
export type KnownRecord = DomainRecord & { seen_ms: number; views: Record<string, string> }

export type RecordChange = Pick<DomainRecord, 'kind' | 'name'> & {
  before: string[]
  after: string[]
  last_seen_ms: number
  noticed_ms: number
}

/** Expires names that are no longer looked up, such as an old DKIM selector. */
const unseenMsMax = 7 * dayMs

const hashOf = (record: DomainRecord): string =>
  createHash('sha256')
    .update(JSON.stringify(meaningOf(record)))
    .digest('base64url')
    .slice(0, 16)

const keyOf = ({ kind, name }: DomainRecord): string => `${kind} ${name}`

export function withRecords(
  known: readonly KnownRecord[],
  seen: readonly DomainRecord[],
  observer: Observer,
) {
  const records = new Map(known.map((record) => [keyOf(record), record]))
  const changes: RecordChange[] = []
  for (const record of seen) {
    const old = records.get(keyOf(record))
    const next = observed(old, record, observer)
    records.set(keyOf(record), next)
    // A new name is not a change, unless it is a DKIM selector that follows another one.
    const before = old ?? (record.kind === 'dkim' ? newestKeyWithoutValues(known) : undefined)
    if (before !== undefined && hashOf(before) !== hashOf(next))
      changes.push({
        kind: record.kind,
        name: record.name,
        before: before.values,
        after: next.values,
        last_seen_ms: before.seen_ms,
        noticed_ms: observer.now_ms,
      })
  }
  const kept = [...records.values()]
    .filter(({ seen_ms }) => observer.now_ms - seen_ms < unseenMsMax)
    .toSorted((a, b) => b.seen_ms - a.seen_ms)
  return { records: kept.slice(0, domainCheckLimits.records), changes }
}

function newestKeyWithoutValues(known: readonly KnownRecord[]): KnownRecord | undefined {
  const newest = known.find(({ kind }) => kind === 'dkim')
  return newest && { ...newest, values: [] }
}

function observed(old: KnownRecord | undefined, record: DomainRecord, observer: Observer): KnownRecord {
  const { by, locations, now_ms } = observer
  const view = hashOf(record)
  const held = Object.entries(old?.views ?? {}).filter(([id]) => locations.some((one) => one.probe_id === id))
  const views = { ...Object.fromEntries(held), [by.probe_id]: view }
  if (old === undefined) return { ...record, seen_ms: now_ms, views }
  const current = hashOf(old)
  const hasChangedHere = (old.views[by.probe_id] ?? view) !== view
  // A location that still sees its previous values has a stale cache or gets location-specific answers.
  const isOwnView = view !== current && !hasChangedHere && Object.values(views).includes(current)
  return isOwnView ? { ...old, views } : { ...record, seen_ms: now_ms, views }
}
