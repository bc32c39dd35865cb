/** What the chart draws besides lines and axes: incident bands, limit lines, and a mark for each test. */
import type uPlot from 'uplot'
import type { Point, Span } from './chart-data.ts'
import { shownUntilMs } from './shown-tests.ts'
import { roundTripLabel } from './ticks.ts'

export type Palette = {
  text: string
  muted: string
  grid: string
  surface: string
  bad: string
  badSoft: string
  warn: string
  idle: string
  series: string[]
}

export const seriesColours = 8

/** Canvas needs resolved colours, and a custom property with light-dark() resolves only when used as one. */
export function readPalette(element: HTMLElement): Palette {
  const sample = document.createElement('span')
  element.append(sample)
  const colour = (name: string): string => {
    sample.style.color = `var(--${name})`
    return getComputedStyle(sample).color
  }
  const palette = {
    text: colour('text'),
    muted: colour('text-muted'),
    grid: colour('grid'),
    surface: colour('surface'),
    bad: colour('bad'),
    badSoft: colour('bad-band'),
    warn: colour('warn'),
    idle: colour('idle'),
    series: Array.from({ length: seriesColours }, (_, index) => colour(`series-${index + 1}`)),
  }
  sample.remove()
  return palette
}

export const seriesColour = (palette: Palette, place: number): string =>
  palette.series[place % palette.series.length] ?? palette.text

/** Failed tests are marked in a strip at the top of the plot, with one lane per location, up to four. */
const failureLanesMax = 4
/** In CSS pixels, like all sizes in this file. */
const laneHeight = 11
/** Room below the lanes for the label of the timeout line. */
const limitLabelHeight = 22
export const failureStripHeight = (seriesCount: number): number =>
  limitLabelHeight + laneHeight * Math.max(1, Math.min(failureLanesMax, seriesCount))

/** Where a test is marked, in CSS pixels from the plot's upper left corner. */
export function pointPosition(chart: uPlot, point: Point): { x: number; y: number } {
  const x = chart.valToPos(point.atS, 'x')
  if (point.ms === null) return { x, y: 4 + laneHeight * ((point.place % failureLanesMax) + 0.5) }
  return { x, y: chart.valToPos(point.ms, 'y') }
}

export function drawBands(chart: uPlot, spans: readonly Span[], palette: Palette): void {
  const { ctx, bbox } = chart
  ctx.save()
  ctx.fillStyle = palette.badSoft
  for (const span of spans) {
    const left = Math.max(bbox.left, chart.valToPos(span.fromS, 'x', true))
    const right = Math.min(bbox.left + bbox.width, chart.valToPos(span.toS, 'x', true))
    if (right > left) ctx.fillRect(left, bbox.top, Math.max(right - left, 2), bbox.height)
  }
  ctx.restore()
}

export type Limit = { ms: number; label: string; tone: 'warn' | 'bad' }

/** Draws a labeled dashed line for each limit within the scale. */
export function drawLimits(chart: uPlot, limits: readonly Limit[], palette: Palette): void {
  const { ctx, bbox } = chart
  const ratio = devicePixelRatio
  ctx.save()
  ctx.lineWidth = ratio
  ctx.textBaseline = 'bottom'
  ctx.textAlign = 'right'
  for (const limit of limits.filter(({ ms }) => ms <= (chart.scales.y?.max ?? 0))) {
    const y = Math.round(chart.valToPos(limit.ms, 'y', true)) + 0.5
    ctx.strokeStyle = limit.tone === 'bad' ? palette.bad : palette.warn
    ctx.fillStyle = ctx.strokeStyle
    ctx.setLineDash([5 * ratio, 4 * ratio])
    ctx.beginPath()
    ctx.moveTo(bbox.left, y)
    ctx.lineTo(bbox.left + bbox.width, y)
    ctx.stroke()
    const name = `${limit.label} ${roundTripLabel(limit.ms)}`
    writeWithHalo(ctx, name, bbox.left + bbox.width - 6 * ratio, y - 3 * ratio, palette)
  }
  ctx.restore()
}

function writeWithHalo(
  ctx: CanvasRenderingContext2D,
  text: string,
  x: number,
  y: number,
  palette: Palette,
): void {
  ctx.font = `600 ${11 * devicePixelRatio}px Inter, ui-sans-serif, system-ui, sans-serif`
  ctx.setLineDash([])
  ctx.save()
  ctx.strokeStyle = palette.surface
  ctx.lineWidth = 4 * devicePixelRatio
  ctx.lineJoin = 'round'
  ctx.strokeText(text, x, y)
  ctx.restore()
  ctx.fillText(text, x, y)
}

/** Tests that are closer together than this are drawn without marks. */
const markSpacing = 7

export function drawPoints(
  chart: uPlot,
  points: readonly Point[],
  selected: Point | null,
  seriesCount: number,
  palette: Palette,
): void {
  const { ctx, bbox } = chart
  const ratio = devicePixelRatio
  const roomy = points.length / Math.max(1, seriesCount) <= bbox.width / ratio / markSpacing
  ctx.save()
  // uPlot does not reset the dash pattern after its last line.
  ctx.setLineDash([])
  for (const point of points) {
    const position = pointPosition(chart, point)
    const x = bbox.left + position.x * ratio
    const y = bbox.top + position.y * ratio
    if (x < bbox.left - 1 || x > bbox.left + bbox.width + 1) continue
    const colour = seriesColour(palette, point.place)
    if (point.failed !== null) drawFailedTime(chart, point, x, y, palette)
    else if (point.kind === 'failed') drawStrokes(ctx, x, y, cross, palette.bad, ratio)
    else if (point.kind === 'void') drawStrokes(ctx, x, y, dash, palette.idle, ratio)
    else if (point.kind === 'running') drawRing(ctx, x, y, 3.5 * ratio, palette.warn, ratio)
    else if (roomy || point.isAlone)
      drawShape(ctx, point.place, x, y, 3 * ratio, colour, palette.surface, ratio)
    if (point.test.id === selected?.test.id) drawRing(ctx, x, y, 7.5 * ratio, palette.text, ratio)
  }
  ctx.restore()
}

/** Where a test's failed attempts end, in CSS pixels. Without any, that is the test's own place. */
const failedUntilX = (chart: uPlot, { atS, failed }: Point): number =>
  chart.valToPos(Math.max(atS, Math.min((failed?.toMs ?? 0) / 1000, chart.scales.x?.max ?? 0)), 'x')

/** A cross or, for a running test, a ring, and a line for as long as its attempts failed. Then its pass. */
function drawFailedTime(chart: uPlot, point: Point, x: number, y: number, palette: Palette): void {
  const { ctx, bbox } = chart
  const ratio = devicePixelRatio
  const endX = bbox.left + failedUntilX(chart, point) * ratio
  const isRunning = point.kind === 'running'
  const line = (fromX: number, toX: number, width: number, colour: string) => {
    ctx.strokeStyle = colour
    ctx.lineWidth = width * ratio
    ctx.lineCap = 'butt'
    ctx.beginPath()
    ctx.moveTo(Math.min(fromX, toX), y)
    ctx.lineTo(toX, y)
    ctx.stroke()
  }
  ctx.setLineDash(isRunning ? [3 * ratio, 3 * ratio] : [])
  line(isRunning ? x + 4 * ratio : x, endX, 3, palette.bad)
  ctx.setLineDash([])
  if (point.kind === 'retried') {
    const colour = seriesColour(palette, point.place)
    const passX = bbox.left + chart.valToPos(shownUntilMs(point.test) / 1000, 'x') * ratio
    line(endX, passX, 1, colour)
    drawShape(ctx, point.place, passX, y, 3 * ratio, colour, palette.surface, ratio)
  }
  if (isRunning) drawRing(ctx, x, y, 3.5 * ratio, palette.bad, ratio)
  else drawStrokes(ctx, x, y, cross, palette.bad, ratio)
}

/** Line segments, in coordinates from -1 to 1 around the point. */
type Strokes = readonly (readonly [fromX: number, fromY: number, toX: number, toY: number])[]
const cross: Strokes = [
  [-1, -1, 1, 1],
  [1, -1, -1, 1],
]
const dash: Strokes = [[-1, 0, 1, 0]]

function drawStrokes(
  ctx: CanvasRenderingContext2D,
  x: number,
  y: number,
  strokes: Strokes,
  colour: string,
  ratio: number,
): void {
  const size = 3.6 * ratio
  ctx.strokeStyle = colour
  ctx.lineWidth = 2 * ratio
  ctx.lineCap = 'round'
  ctx.beginPath()
  for (const [fromX, fromY, toX, toY] of strokes) {
    ctx.moveTo(x + fromX * size, y + fromY * size)
    ctx.lineTo(x + toX * size, y + toY * size)
  }
  ctx.stroke()
}

function drawRing(
  ctx: CanvasRenderingContext2D,
  x: number,
  y: number,
  radius: number,
  colour: string,
  ratio: number,
): void {
  ctx.strokeStyle = colour
  ctx.lineWidth = 1.5 * ratio
  ctx.beginPath()
  ctx.arc(x, y, radius, 0, 2 * Math.PI)
  ctx.stroke()
}

/** Locations differ in shape and dash pattern as well as in colour. The legend uses the same styles. */
export const pointShapes = ['circle', 'square', 'triangle', 'diamond'] as const
export const lineDashes = [[], [7, 4], [2, 3], [9, 3, 2, 3]]

function drawShape(
  ctx: CanvasRenderingContext2D,
  place: number,
  x: number,
  y: number,
  size: number,
  fill: string,
  halo: string,
  ratio: number,
): void {
  ctx.beginPath()
  switch (pointShapes[place % pointShapes.length]) {
    case 'square':
      ctx.rect(x - size * 0.9, y - size * 0.9, size * 1.8, size * 1.8)
      break
    case 'triangle':
      ctx.moveTo(x, y - size * 1.2)
      ctx.lineTo(x + size * 1.15, y + size * 0.9)
      ctx.lineTo(x - size * 1.15, y + size * 0.9)
      ctx.closePath()
      break
    case 'diamond':
      ctx.moveTo(x, y - size * 1.3)
      ctx.lineTo(x + size * 1.2, y)
      ctx.lineTo(x, y + size * 1.3)
      ctx.lineTo(x - size * 1.2, y)
      ctx.closePath()
      break
    default:
      ctx.arc(x, y, size, 0, 2 * Math.PI)
  }
  ctx.lineWidth = 1.5 * ratio
  ctx.strokeStyle = halo
  ctx.stroke()
  ctx.fillStyle = fill
  ctx.fill()
}

/** The test nearest to a position on the plot, within touch distance. */
export function nearestPoint(chart: uPlot, points: readonly Point[], x: number, y: number): Point | null {
  const reach = 48
  let best: Point | null = null
  let bestDistance = reach
  for (const point of points) {
    const position = pointPosition(chart, point)
    // Vertical distance counts half, because users mainly aim at a point in time.
    const distance = Math.hypot(
      Math.max(0, position.x - x, x - failedUntilX(chart, point)),
      (position.y - y) / 2,
    )
    if (distance < bestDistance) {
      best = point
      bestDistance = distance
    }
  }
  return best
}
