/** A span of time, from `start_ms` up to but not including `end_ms` (UTC ms). Both may be infinite. */

export type Span = { start_ms: number; end_ms: number }

/** In order, without overlaps or empty spans. Spans that touch become one. */
export function merged(spans: readonly Span[]): Span[] {
  const result: Span[] = []
  for (const span of spans.filter(isNonEmpty).toSorted((a, b) => a.start_ms - b.start_ms)) {
    const last = result.at(-1)
    if (last !== undefined && span.start_ms <= last.end_ms) last.end_ms = Math.max(last.end_ms, span.end_ms)
    else result.push({ start_ms: span.start_ms, end_ms: span.end_ms })
  }
  return result
}

/** What is left of `spans` (merged) inside the limits. */
export const within = (spans: readonly Span[], limits: Span): Span[] =>
  spans.map((span) => clipped(span, limits)).filter(isNonEmpty)

/** What is left of `spans` (merged) without `holes` (merged). */
export function without(spans: readonly Span[], holes: readonly Span[]): Span[] {
  const result: Span[] = []
  let next = 0
  for (const span of spans) {
    let startMs = span.start_ms
    for (let hole = holes[next]; hole !== undefined && hole.start_ms < span.end_ms; hole = holes[++next]) {
      if (!isNonEmpty(hole)) continue
      result.push({ start_ms: startMs, end_ms: hole.start_ms })
      startMs = Math.max(startMs, hole.end_ms)
      // Keep this hole, because it may also overlap the next span.
      if (hole.end_ms > span.end_ms) break
    }
    result.push({ start_ms: startMs, end_ms: span.end_ms })
  }
  return result.filter(isNonEmpty)
}

/** For many searches among the same spans: finds those that overlap or touch the limits, oldest first. */
export function spanFinder<T extends Span>(spans: readonly T[]): (limits: Span) => T[] {
  const sorted = spans.toSorted((a, b) => a.start_ms - b.start_ms)
  const latestEndsMs: number[] = []
  for (const { end_ms } of sorted) latestEndsMs.push(Math.max(end_ms, latestEndsMs.at(-1) ?? end_ms))
  const firstIndex = (isReached: (index: number) => boolean): number => {
    let low = 0
    let high = sorted.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (isReached(middle)) high = middle
      else low = middle + 1
    }
    return low
  }
  return ({ start_ms, end_ms }) =>
    sorted
      .slice(
        firstIndex((index) => (latestEndsMs[index] ?? start_ms) >= start_ms),
        firstIndex((index) => (sorted[index]?.start_ms ?? end_ms) > end_ms),
      )
      .filter((span) => span.end_ms >= start_ms)
}

/** The visible parts of the spans in time order, where later spans in the list cover earlier ones. */
export function topmost<T extends Span>(layers: readonly T[]): T[] {
  const times = [...new Set(layers.flatMap(({ start_ms, end_ms }) => [start_ms, end_ms]))].sort(
    (a, b) => a - b,
  )
  const indexOf = new Map(times.map((ms, index) => [ms, index]))
  // Slot n lies between times n and n + 1. A taken slot points onwards, so that each is visited only once.
  const onwards = times.map((_, slot) => slot)
  const nextFree = (from: number): number => {
    let slot = from
    for (let next = onwards[slot] ?? slot; next !== slot; next = onwards[slot] ?? slot) {
      onwards[slot] = onwards[next] ?? next
      slot = next
    }
    return slot
  }
  const pieces: T[] = []
  for (const layer of layers.toReversed()) {
    const end = indexOf.get(layer.end_ms) ?? 0
    for (let slot = nextFree(indexOf.get(layer.start_ms) ?? 0); slot < end; slot = nextFree(slot)) {
      const first = slot
      for (; slot < end && onwards[slot] === slot; slot++) onwards[slot] = slot + 1
      pieces.push({ ...layer, start_ms: times[first], end_ms: times[slot] })
    }
  }
  return pieces.sort((a, b) => a.start_ms - b.start_ms)
}

/** The total length in ms; the spans must be merged. */
export const lengthMs = (spans: readonly Span[]): number =>
  spans.reduce((sum, span) => sum + span.end_ms - span.start_ms, 0)

export const clipped = (span: Span, limits: Span): Span => ({
  start_ms: Math.max(span.start_ms, limits.start_ms),
  end_ms: Math.min(span.end_ms, limits.end_ms),
})

const isNonEmpty = (span: Span): boolean => span.start_ms < span.end_ms
