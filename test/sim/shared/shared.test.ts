/** Worlds in which one cause has several victims, with fixed seeds. */
import { expect, test } from 'vitest'
import { byLevel } from '../../support/thorough.ts'
import { simulateShared } from './run.ts'

const seeds = byLevel({ gate: 4, all: 40 })

test.each([
  ['Classic', false],
  ['Quick', true],
])('with %s, shared causes give no false, missed or late alert', (_, quick) => {
  const reports = Array.from({ length: seeds }, (_, seed) =>
    simulateShared({ seed: BigInt(seed), years: 0.2, quick }),
  )
  expect(reports.flatMap(({ violations }) => violations.filter(({ excuse }) => !excuse))).toEqual([])
  expect(
    reports.flatMap(({ outages }) => outages.filter(({ must }) => must !== null)).length,
  ).toBeGreaterThan(6 * seeds)
})
