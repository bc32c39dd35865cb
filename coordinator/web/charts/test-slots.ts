/** Puts one location's tests on a time axis of equal slots. Pure. */
import type { Summary } from '../api/resources.ts'
import { timeOf } from '../text/time.ts'
import { outcomeMark, type Tone } from '../text/verdicts.ts'

export type SlotTest = Pick<Summary['recent_tests'][number], 'started_at' | 'outcome'>
export type Slots = readonly (SlotTest | undefined)[]

const worstFirst: readonly Tone[] = ['bad', 'warn', 'good', 'unsure', 'idle']
const rankOf = ({ outcome }: SlotTest): number => worstFirst.indexOf(outcomeMark(outcome).tone)

/**
 * A slot shows its worst test, so that no failure is hidden. One without a test repeats the test before
 * it for `lastsMs`: after that the location has missed a test, and the slot stays empty.
 */
export function testSlots(
  tests: readonly SlotTest[],
  { fromMs, toMs, count, lastsMs }: { fromMs: number; toMs: number; count: number; lastsMs: number },
): Slots {
  const slotMs = (toMs - fromMs) / count
  const inOrder = tests.toSorted((a, b) => timeOf(a.started_at) - timeOf(b.started_at))
  // A probe's clock may be ahead.
  const bySlot = Map.groupBy(inOrder, ({ started_at }) =>
    Math.max(-1, Math.min(count - 1, Math.floor((timeOf(started_at) - fromMs) / slotMs))),
  )
  let last = bySlot.get(-1)?.at(-1)
  return Array.from({ length: count }, (_, index) => {
    const own = bySlot.get(index)
    if (own === undefined)
      return fromMs + index * slotMs < timeOf(last?.started_at) + lastsMs ? last : undefined
    last = own.at(-1)
    return own.reduce((worst, test) => (rankOf(test) < rankOf(worst) ? test : worst))
  })
}
