/** Results as the columns of a chart. Pure: no DOM, no uPlot. */

import { minuteMs } from '../../../common/durations.ts'
import { several } from '../../core/text/numbers.ts'
import type { History, Incident, Monitor, Outcome, Probe, Result } from '../api/resources.ts'
import { resultTimeMs } from '../state/reduce.ts'
import { timesOfIncident } from '../text/incidents.ts'
import { failuresText } from '../text/tests.ts'
import { timeOf } from '../text/time.ts'
import { outcomeMark } from '../text/verdicts.ts'
import {
  courseOf,
  type FailedTime,
  failedTime,
  isRunning,
  type RunningTest,
  type ShownTest,
  shownUntilMs,
} from './shown-tests.ts'
import type { YScale } from './ticks.ts'

export type Series = { probeId: string; label: string; place: number }

/** `time` is drawn on its location's line, and the others at the top. `void`: the test does not count. */
export type PointKind = 'time' | 'failed' | 'void' | 'retried' | 'running'
export type Point = {
  test: Result | RunningTest
  kind: PointKind
  place: number
  atS: number
  ms: number | null
  failed: FailedTime | null
  /** No line leads to it, so only its own mark can show it. */
  isAlone: boolean
}

export type ChartData = {
  /** Seconds since the epoch, ascending. */
  times: number[]
  /** One column per series, in ms. `null` breaks the line; `undefined` is another location's test. */
  columns: (number | null | undefined)[][]
  /** One per test. The other entries in `times` exist only to break the lines. */
  points: Point[]
}

/** `range` names it in the page's address. */
export type Window = { range: string; label: string; name: string; lengthS: number }
export const windows: readonly Window[] = [
  { range: '15min', label: '15 min', name: 'the last 15 minutes', lengthS: 900 },
  { range: '1h', label: '1 h', name: 'the last hour', lengthS: 3600 },
  { range: '6h', label: '6 h', name: 'the last 6 hours', lengthS: 21_600 },
  { range: '24h', label: '24 h', name: 'the last 24 hours', lengthS: 86_400 },
  ...[7, 30, 90].map((days) => ({
    range: `${days}d`,
    label: `${days} d`,
    name: `the last ${days} days`,
    lengthS: days * 86_400,
  })),
  { range: '1y', label: '1 y', name: 'the last year', lengthS: 365 * 86_400 },
]

/** Windows up to this length show individual tests. Longer ones show percentiles. */
export const testsShownS = 86_400

/** The shortest window that shows about twenty tests per location. */
export function windowFor(periodS: number): number {
  return windows.find(({ lengthS }) => lengthS >= Math.min(testsShownS, periodS * 18))?.lengthS ?? testsShownS
}

/** Locations sorted by region and name, including former ones that still have results. */
export function seriesOf(
  monitor: Monitor | undefined,
  results: readonly Result[],
  probes: Iterable<Probe>,
): Series[] {
  const names = new Map([...probes].map((probe) => [probe.id, probe.name]))
  const locations = new Map<string, { region: string; name: string }>()
  for (const verdict of monitor?.verdicts ?? [])
    locations.set(verdict.probe_id, { region: verdict.region, name: verdict.probe_name })
  for (const result of results) {
    if (locations.has(result.probe_id)) continue
    locations.set(result.probe_id, {
      region: result.region,
      name: names.get(result.probe_id) ?? result.probe_id,
    })
  }
  const ordered = [...locations].sort(([, a], [, b]) =>
    compare(`${a.region} ${a.name}`, `${b.region} ${b.name}`),
  )
  const shared = (region: string) => ordered.filter(([, location]) => location.region === region).length > 1
  return ordered.map(([probeId, { region, name }], place) => ({
    probeId,
    label: shared(region) && name !== region ? `${region} · ${name}` : region,
    place,
  }))
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

export function pointKind(outcome: Outcome, acceptEcho: boolean): PointKind {
  if (outcome === 'ok' || outcome === 'slow' || (outcome === 'echo' && acceptEcho)) return 'time'
  return outcomeMark(outcome).tone === 'idle' ? 'void' : 'failed'
}

/** After this many intervals without a test, a location has missed one, and its line breaks. */
const missedAfter = 1.5

export function chartData(
  tests: readonly (Result | RunningTest)[],
  series: readonly Series[],
  fromMs: number,
  { accept_echo, period_s }: Pick<Monitor, 'accept_echo' | 'period_s'>,
  untested: History['untested'] = [],
): ChartData {
  const places = new Map(series.map(({ probeId, place }) => [probeId, place]))
  const points = tests
    .filter((test) => shownUntilMs(test) >= fromMs && places.has(test.probe_id))
    .map((test) => pointOf(test, places.get(test.probe_id) ?? 0, fromMs, accept_echo))
    .sort((a, b) => a.atS - b.atS)
  const ofLocations = [...Map.groupBy(points, ({ place }) => place).values()]
  const missed = ofLocations.flatMap((own) =>
    own.flatMap(({ atS, place }, index) => {
      const beforeS = own[index - 1]?.atS ?? atS
      return atS - beforeS > missedAfter * period_s ? { atS: (beforeS + atS) / 2, place, ms: null } : []
    }),
  )
  const breaks = untested
    .map(({ from, to }) => ({ atS: (timeOf(from) + timeOf(to)) / 2000, place: null, ms: null }))
    .filter(({ atS }) => atS * 1000 >= fromMs)
  const rows = [...points, ...missed, ...breaks].sort((a, b) => a.atS - b.atS)
  const columns = series.map(({ place }) =>
    brokenAtFailures(rows.map((row) => ((row.place ?? place) === place ? row.ms : undefined))),
  )
  const alone = new Set<object | undefined>(columns.flatMap(withoutLine).map((index) => rows[index]))
  return {
    times: rows.map((row) => row.atS),
    columns,
    points: points.map((point) => (alone.has(point) ? { ...point, isAlone: true } : point)),
  }
}

/** The round trip of a test that was turned away is mostly the wait for its retry, so it is on no line. */
function pointOf(test: Point['test'], place: number, fromMs: number, acceptEcho: boolean): Point {
  const failed = failedTime(test)
  const startS = Math.max(fromMs, timeOf(test.started_at)) / 1000
  const point = { test, place, failed, atS: startS, ms: null, isAlone: false }
  if (isRunning(test)) return { ...point, kind: 'running' }
  if (failed !== null) return { ...point, kind: courseOf(test) === 'retried' ? 'retried' : 'failed' }
  const kind = pointKind(test.outcome, acceptEcho)
  const ms = kind === 'time' ? test.rtt_ms : null
  return {
    ...point,
    kind: kind === 'time' && ms === null ? 'void' : kind,
    atS: resultTimeMs(test) / 1000,
    ms,
  }
}

/** The indexes of a column's values that have a break or the column's end on both sides. */
function withoutLine(column: readonly (number | null | undefined)[]): number[] {
  const own = [...column.entries()].filter(([, value]) => value !== undefined)
  const hasValue = (at: number) => typeof own[at]?.[1] === 'number'
  return own.filter((_, at) => hasValue(at) && !hasValue(at - 1) && !hasValue(at + 1)).map(([index]) => index)
}

/** Starts just before the window's first test, so that those of a new monitor do not huddle at the edge. */
export function xRange(
  tests: readonly ShownTest[],
  lengthS: number,
  nowMs: number,
): { fromMs: number; toMs: number } {
  const firstMs = tests
    .filter((test) => shownUntilMs(test) >= nowMs - lengthS * 1000)
    .reduce((least, { started_at }) => Math.min(least, timeOf(started_at)), Number.POSITIVE_INFINITY)
  const minutes = Number.isFinite(firstMs)
    ? Math.ceil(((nowMs - firstMs) * 1.02 + 1000) / minuteMs)
    : Number.POSITIVE_INFINITY
  const lengthMs = Math.min(lengthS * 1000, Math.max(1, minutes) * minuteMs)
  // The right edge moves about once per pixel, not every second.
  const stepMs = Math.max(1000, lengthMs / 800)
  const toMs = Math.ceil(nowMs / stepMs) * stepMs
  return { fromMs: toMs - lengthMs, toMs }
}

export type YRange = { minMs: number; maxMs: number; scale: YScale }

/**
 * The logarithmic scale always includes the slow and timeout lines, because the distance to them matters. The
 * linear scale fits the data, and leaves out lines above its range.
 */
export function yRange(
  points: readonly Point[],
  limits: { slowMs: number; timeoutMs: number },
  scale: YScale,
): YRange {
  const measuredMs = points.flatMap((point) => (point.ms === null ? [] : [point.ms]))
  const smallest = measuredMs.reduce((least, ms) => Math.min(least, ms), Number.POSITIVE_INFINITY)
  const largest = measuredMs.reduce((most, ms) => Math.max(most, ms), 0)
  if (scale === 'linear') return { minMs: 0, maxMs: largest > 0 ? largest * 1.1 : limits.slowMs, scale }
  const floor = Number.isFinite(smallest) ? Math.min(smallest, limits.slowMs) : limits.slowMs / 100
  return { minMs: Math.max(0.5, floor / 2), maxMs: Math.max(limits.timeoutMs, largest) * 1.25, scale }
}

export type Span = { fromS: number; toS: number; open: boolean }

/** The parts of incidents that lie in the window, to be shaded. */
export function incidentSpans(incidents: readonly Incident[], fromMs: number, nowMs: number): Span[] {
  return incidents
    .map(timesOfIncident)
    .map(({ start_ms, end_ms }) => ({
      fromS: Math.max(fromMs, start_ms) / 1000,
      toS: (end_ms ?? nowMs) / 1000,
      open: end_ms === null,
    }))
    .filter(({ fromS, toS }) => toS > fromS && toS * 1000 > fromMs)
}

export function chartSummary(data: ChartData, series: readonly Series[], windowName: string): string {
  if (data.points.length === 0) return `No tests in ${windowName}.`
  const from = series.length > 1 ? ` from ${series.length} locations` : ''
  const counts = `${several(data.points.length, 'test')}${from} in ${windowName}`
  return `${counts}, ${failuresText(data.points.map(({ test }) => test))}.`
}

/**
 * Extends each break (a failure or an untested period) from the previous successful test to the next one.
 * Otherwise uPlot would draw across the `undefined` entries for other locations' tests in between.
 */
function brokenAtFailures(column: (number | null | undefined)[]): (number | null | undefined)[] {
  const broken = [...column]
  let from = 0
  column.forEach((value, index) => {
    if (typeof value !== 'number') return
    if (column.slice(from, index).includes(null)) broken.fill(null, from, index)
    from = index + 1
  })
  if (column.slice(from).includes(null)) broken.fill(null, from)
  return broken
}
