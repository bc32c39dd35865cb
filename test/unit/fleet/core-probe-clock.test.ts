import { expect, it } from 'vitest'
import { estimateOffsetMs } from '../../../coordinator/core/fleet/probe-clock.ts'

const estimate = (sealedAgoMs: number) =>
  estimateOffsetMs({ sealedAtMs: 1e12 - sealedAgoMs, receivedAtMs: 1e12 })

it.each([
  ['is behind', 200_400, 199_900],
  ['is ahead', -58_600, -59_100],
])('a clock that %s is detected from the timestamps of its batches', (_, sealedAgoMs, lacksMs) => {
  expect(estimate(sealedAgoMs)).toBe(lacksMs)
})

it.each([-4000, 0, 80, 999, 1500, 5400])(
  "an offset within a batch's possible transit time is ignored (%i ms)",
  (sealedAgoMs) => {
    expect(estimate(sealedAgoMs)).toBeNull()
  },
)
