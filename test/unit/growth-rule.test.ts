import { expect, test } from 'vitest'
import { keepsGrowing } from '../tools/bench/unattended/growth-rule.ts'

const over = (value: (minute: number) => number) => Array.from({ length: 60 }, (_, minute) => value(minute))

test.each([
  ['a leak', (minute: number) => 100 + minute / 10, true],
  ['a leak under garbage collection', (minute: number) => 100 + minute / 10 + (minute % 4) * 20, true],
  ['garbage collection alone', (minute: number) => 100 + (minute % 4) * 20, false],
  ['a cache that fills', (minute: number) => 100 + Math.min(minute, 25), false],
  ['one peak at the end', (minute: number) => (minute > 56 ? 500 : 100), false],
])('%s', (_, value, expected) => {
  expect(keepsGrowing(over(value), 1)).toBe(expected)
})
