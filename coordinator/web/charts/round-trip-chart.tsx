/** The live chart of round-trip times: uPlot draws lines and axes, chart-draw.ts everything else. */

import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import uPlot from 'uplot'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import 'uplot/dist/uPlot.min.css'
import { labels, textForKind } from '../text/kinds.ts'
import { type ChartData, type Point, type Series, type Span, type YRange, yRange } from './chart-data.ts'
import {
  drawBands,
  drawLimits,
  drawPoints,
  failureStripHeight,
  type Limit,
  lineDashes,
  nearestPoint,
  type Palette,
  pointPosition,
  readPalette,
  seriesColour,
} from './chart-draw.ts'
import { PointTip } from './point-tip.tsx'
import { roundTripLabel, roundTripTicks, timeLabels, timeTicks, type YScale } from './ticks.ts'

export type ChartProps = {
  data: ChartData
  series: readonly Series[]
  spans: readonly Span[]
  limits: readonly Limit[]
  fromMs: number
  toMs: number
  scale: YScale
  summary: string
  kind: Kind
  theme: string
}

/** Mutable state for the drawing hooks, needed because uPlot's options cannot change after creation. */
type Box = {
  props: ChartProps
  palette: Palette
  selected: Point | null
  select: (point: Point | null) => void
}

export function RoundTripChart(props: ChartProps) {
  const host = useRef<HTMLDivElement>(null)
  const chart = useRef<uPlot | null>(null)
  const [selected, setSelected] = useState<Point | null>(null)
  const box = useRef<Box | null>(null)
  const shape = `${props.series.map(({ probeId }) => probeId).join()} ${props.scale} ${props.theme}`

  // A change of `shape` needs a new chart; new data does not.
  useEffect(() => {
    const element = host.current
    if (element === null) return
    box.current = { props, palette: readPalette(element), selected: null, select: setSelected }
    const plot = new uPlot(chartOptions(box as { current: Box }, size(element)), [[]], element)
    chart.current = plot
    const observer = new ResizeObserver(() => plot.setSize(size(element)))
    observer.observe(element)
    return () => {
      observer.disconnect()
      plot.destroy()
      chart.current = null
    }
  }, [shape])

  useEffect(() => {
    if (box.current === null || chart.current === null) return
    box.current.props = props
    chart.current.setData([props.data.times, ...props.data.columns] as uPlot.AlignedData, true)
  }, [shape, props.data, props.spans, props.limits, props.fromMs])

  useEffect(() => {
    if (box.current === null || chart.current === null) return
    box.current.selected = selected
    chart.current.redraw(false, false)
  }, [selected])

  const tip = useMemo(() => {
    const plot = chart.current
    if (selected === null || plot === null) return null
    const { x, y } = pointPosition(plot, selected)
    return { x: x + plot.over.offsetLeft, y: y + plot.over.offsetTop, width: plot.width, height: plot.height }
  }, [selected, props.data, props.fromMs])
  const label = props.series.find(({ place }) => place === selected?.place)?.label ?? ''

  return (
    <div class="chart">
      <div
        class="chart-plot"
        ref={host}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys walk through the tests.
        tabIndex={0}
        role="application"
        aria-roledescription="chart"
        aria-label={`${textForKind(labels.durations, props.kind)}. ${props.summary} ${keysHelp}`}
        onKeyDown={(event) => {
          const next = pointForKey(props.data.points, selected, event.key)
          if (next === undefined) return
          event.preventDefault()
          setSelected(next)
        }}
        onBlur={() => setSelected(null)}
      />
      {props.data.points.length === 0 && (
        <p class="chart-empty">No tests in this time range yet. New results appear automatically.</p>
      )}
      {selected !== null && tip !== null && (
        <PointTip point={selected} label={label} kind={props.kind} at={tip} />
      )}
    </div>
  )
}

const keysHelp = 'Use the left and right arrow keys to move between tests.'

const size = (element: HTMLElement) => ({
  width: Math.max(240, element.clientWidth),
  height: Math.round(Math.min(280, Math.max(180, element.clientWidth * 0.28))),
})

/** The test that a key press selects: null for Escape (no selection), undefined if the key is not handled. */
function pointForKey(
  points: readonly Point[],
  selected: Point | null,
  key: string,
): Point | null | undefined {
  const index =
    selected === null ? points.length : points.findIndex((point) => point.test.id === selected.test.id)
  if (key === 'ArrowLeft') return points[Math.max(0, index - 1)] ?? null
  if (key === 'ArrowRight') return points[Math.min(points.length - 1, index + 1)] ?? null
  if (key === 'Home') return points[0] ?? null
  if (key === 'End') return points.at(-1) ?? null
  return key === 'Escape' ? null : undefined
}

function chartOptions(
  box: { current: Box },
  { width, height }: { width: number; height: number },
): uPlot.Options {
  const { props, palette } = box.current
  const range = () => yRange(box.current.props.data.points, limitsMs(box.current.props.limits), props.scale)
  const narrow = width < 520
  return {
    width,
    height,
    legend: { show: false },
    padding: [8, narrow ? 8 : 14, 0, 0],
    cursor: { drag: { x: false, y: false }, points: { show: false }, y: false },
    scales: {
      x: { time: false, range: () => [box.current.props.fromMs / 1000, box.current.props.toMs / 1000] },
      y: {
        distr: props.scale === 'log' ? 3 : 1,
        range: (plot) => headroom(range(), (plot.height - 40) / failureStripHeight(props.series.length)),
      },
    },
    axes: [timeAxis(box), roundTripAxis(box, range, narrow ? 50 : 58)],
    series: [{}, ...props.series.map(({ place }) => lineOf(seriesColour(palette, place), place))],
    hooks: {
      drawAxes: [(plot) => drawBands(plot, box.current.props.spans, palette)],
      draw: [
        (plot) => {
          drawLimits(plot, box.current.props.limits, palette)
          drawPoints(plot, box.current.props.data.points, box.current.selected, props.series.length, palette)
        },
      ],
      setCursor: [
        (plot) => {
          const { left, top } = plot.cursor
          if (left === undefined || top === undefined || left < 0) {
            if (!plot.root.parentElement?.matches(':focus-visible')) box.current.select(null)
            return
          }
          box.current.select(nearestPoint(plot, box.current.props.data.points, left, top))
        },
      ],
    },
  }
}

const axisOf = ({ muted, grid }: Palette): uPlot.Axis => ({
  stroke: muted,
  grid: { stroke: grid, width: 1 },
  ticks: { show: false },
  font: '12px Inter, ui-sans-serif, system-ui, sans-serif',
})

const timeAxis = (box: { current: Box }): uPlot.Axis => ({
  ...axisOf(box.current.palette),
  size: 30,
  splits: (plot, _axis, min, max) => timeTicks(min, max, Math.max(2, Math.floor(plot.width / 92))),
  values: (_plot, splits) => timeLabels(splits, box.current.props.toMs),
})

const roundTripAxis = (box: { current: Box }, range: () => YRange, size: number): uPlot.Axis => ({
  ...axisOf(box.current.palette),
  size,
  splits: (plot, _axis, min, max) => {
    const countMax = Math.max(3, Math.floor(plot.height / 46))
    return roundTripTicks(min, Math.min(max, range().maxMs), countMax, box.current.props.scale)
  },
  // On a logarithmic axis uPlot would otherwise label only powers of ten.
  filter: (_plot, splits) => splits,
  values: (_plot, splits) => splits.map(roundTripLabel),
})

const lineOf = (colour: string, place: number): uPlot.Series => ({
  stroke: colour,
  width: 1.75,
  dash: lineDashes[place % lineDashes.length] ?? [],
  points: { show: false },
  spanGaps: false,
})

function limitsMs(limits: readonly Limit[]): { slowMs: number; timeoutMs: number } {
  const slowMs = limits.find(({ tone }) => tone === 'warn')?.ms ?? 1000
  return { slowMs, timeoutMs: limits.find(({ tone }) => tone === 'bad')?.ms ?? slowMs }
}

/** Reserves room for the failure strip above the highest value. `strips` is plot height / strip height. */
function headroom(
  { minMs, maxMs, scale }: { minMs: number; maxMs: number; scale: YScale },
  strips: number,
): [number, number] {
  const share = 1 / Math.max(3, strips)
  if (scale === 'linear') return [minMs, minMs + (maxMs - minMs) / (1 - share)]
  const low = Math.log(minMs)
  return [minMs, Math.exp(low + (Math.log(maxMs) - low) / (1 - share))]
}
