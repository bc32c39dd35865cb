/** Lays out tests as marks, one for each. Failures are taller, so that colour is not the only cue. Pure. */
import { timeOf } from '../text/time.ts'
import { outcomeMark, type Tone } from '../text/verdicts.ts'
import { courseOf, failedTime, hasFailed, isRunning, type ShownTest, shownUntilMs } from './shown-tests.ts'

export const stripHeight = 24

/** From the back. Only a long stretch is behind other tests, because it is too large for them to hide. */
const layers = [
  'long retrying',
  'long bad',
  'idle',
  'good',
  'warn',
  'running',
  'retrying',
  'bad',
  'ending',
] as const
type Layer = (typeof layers)[number]

type Box = { x: number; width: number; y: number; height: number }
export type Piece = Box & { tone: Tone; layer: Layer }
export type TestMark = { test: ShownTest; lane: number; pieces: Piece[] }

const tall = { y: 1, height: stripHeight - 2 }
const short = { y: 5, height: stripHeight - 10 }

/** An overdue test is `warn`: it can no longer be better than slow. */
const toneOf = (test: ShownTest): Tone => (isRunning(test) ? 'warn' : outcomeMark(test.outcome).tone)

function plainPiece(test: ShownTest, box: Box): Piece {
  const tone = toneOf(test)
  return { ...box, tone, layer: isRunning(test) ? 'running' : tone === 'unsure' ? 'idle' : tone }
}

export type Axis = { fromMs: number; toMs: number; width: number; periodMs: number }

const markWidthMax = 4
/** Leaves room to see that a mark is hollow. */
const runningWidth = 6
const longWidth = 4 * markWidthMax

/** Each mark is at its test's start. Only failed attempts stretch it, because only they tested that time. */
export function marksInTime(tests: readonly ShownTest[], axis: Axis): TestMark[] {
  const { fromMs, toMs, width, periodMs } = axis
  const pxPerMs = width / (toMs - fromMs)
  // Narrow enough that the time between two tests stays visible.
  const passWidth = Math.min(markWidthMax, Math.max(0.25, (periodMs * pxPerMs) / 2 - 1))
  // A probe's clock may be ahead.
  const xOf = (ms: number, room = 0) => Math.max(0, Math.min(width - room, (ms - fromMs) * pxPerMs))
  const piecesOf = (test: ShownTest): Piece[] => {
    const failed = failedTime(test)
    const least = isRunning(test) ? runningWidth : hasFailed(test) ? markWidthMax : passWidth
    const x = xOf(timeOf(test.started_at), least)
    if (failed === null) return [plainPiece(test, { x, width: least, ...(hasFailed(test) ? tall : short) })]
    const length = Math.max(least, xOf(failed.toMs) - x)
    const layer = isRunning(test) ? 'retrying' : 'bad'
    const stretch: Piece = {
      x,
      width: length,
      ...tall,
      tone: 'bad',
      layer: length < longWidth ? layer : `long ${layer}`,
    }
    if (courseOf(test) !== 'retried') return [stretch]
    const endX = failed.toMs < fromMs ? 0 : x + stretch.width
    const passX = Math.max(endX, xOf(shownUntilMs(test), passWidth))
    return [
      ...(failed.toMs < fromMs ? [] : [stretch]),
      // Nothing was tried between the last failed attempt and the one that got through.
      plainPiece(test, { x: endX, width: passX - endX, y: stripHeight / 2, height: 0.5 }),
      plainPiece(test, { x: passX, width: passWidth, ...short }),
    ]
  }
  const isShown = (test: ShownTest) =>
    (failedTime(test) === null ? timeOf(test.started_at) : shownUntilMs(test)) >= fromMs
  return tests.filter(isShown).map((test) => ({ test, lane: 0, pieces: piecesOf(test) }))
}

export const slotWidth = 6

/** One slot for each test, in order, with the newest in the last of `slots`. Its lane alone has its mark. */
export function marksInOrder(
  tests: readonly ShownTest[],
  slots: number,
  lanes: { count: number; of: (test: ShownTest) => number },
): TestMark[] {
  const laneHeight = stripHeight / lanes.count
  return tests.map((test, index) => {
    const lane = lanes.of(test)
    const height =
      lanes.count > 1 ? laneHeight * (hasFailed(test) ? 0.85 : 0.5) : (hasFailed(test) ? tall : short).height
    // In a single lane, the stroke adds to the width.
    const width = lanes.count > 1 || isRunning(test) ? 4 : 2
    const x = (slots - tests.length + index + 0.5) * slotWidth - width / 2
    const box = { x, width, y: (lane + 0.5) * laneHeight - height / 2, height }
    const course = courseOf(test)
    if (course === 'failing') return { test, lane, pieces: [{ ...box, tone: 'bad', layer: 'retrying' }] }
    if (course !== 'retried') return { test, lane, pieces: [plainPiece(test, box)] }
    const foot = { ...box, y: box.y + height * 0.7, height: height * 0.3 }
    const pieces: Piece[] = [
      { ...box, tone: 'bad', layer: 'bad' },
      { ...foot, tone: toneOf(test), layer: 'ending' },
    ]
    return { test, lane, pieces }
  })
}

/** Pieces that look alike share a path, because the overview would otherwise have thousands of elements. */
export function pathsOf(marks: readonly TestMark[]): { tone: Tone; isHollow: boolean; d: string }[] {
  const pieces = marks
    .flatMap((mark) => mark.pieces)
    .sort((a, b) => layers.indexOf(a.layer) - layers.indexOf(b.layer))
  return [...Map.groupBy(pieces, ({ layer, tone }) => `${layer} ${tone}`).values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ tone, layer }) => ({
      tone,
      isHollow: layer === 'running' || layer.endsWith('retrying'),
      d: alike.map(({ x, y, width, height }) => `M${x} ${y}h${width}v${height}h${-width}Z`).join(''),
    })),
  )
}

const reach = 4

/** The mark at a pointer's position. Of several it is the shortest, so that each can be reached. */
export function markAt(marks: readonly TestMark[], lane: number, x: number): TestMark | undefined {
  const near = marks.flatMap((mark) => {
    const from = Math.min(...mark.pieces.map((piece) => piece.x))
    const to = Math.max(...mark.pieces.map((piece) => piece.x + piece.width))
    if (mark.lane !== lane || x < from - reach || x > to + reach) return []
    return { mark, farthest: Math.max(x - from, to - x) }
  })
  return near.sort((a, b) => a.farthest - b.farthest)[0]?.mark
}
