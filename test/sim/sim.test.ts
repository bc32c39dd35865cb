/**
 * The simulator with fixed seeds. Each covers two months of one monitor with many faults, with and without
 * real outages.
 */

import { describe, expect, test } from 'vitest'
import { byLevel } from '../support/thorough.ts'
import { Random } from './random.ts'
import { simulate } from './run.ts'
import { addRun, emptyTotals, isError, type Totals } from './totals.ts'

const years = 1 / 6
const batches = byLevel({ gate: [1, 2], all: [1, 2, 3, 4, 5, 6, 7, 8] })
const seedsPerBatch = byLevel({ gate: 12, all: 30 })

/** Runs the seeds of one batch and returns the violations, each with its replay command. */
function play(batch: number, outages: boolean): { totals: Totals; faults: string[] } {
  const totals = emptyTotals(BigInt(batch * 1000), 'test')
  const faults: string[] = []
  for (let index = 0; index < seedsPerBatch; index++) {
    const seed = BigInt(batch * 1000 + index)
    const quick = index % 3 === 0
    const report = simulate({ seed, years, weather: { outages, away: outages, quick } })
    addRun(totals, report)
    for (const { kind, what } of report.violations.filter(isError)) {
      faults.push(
        `${kind}: ${what}; npm run sim -- --seed ${seed} --seeds 1 --years ${years}${outages ? ' --away' : ' --no-outages'}${quick ? ' --quick' : ''} --log`,
      )
    }
  }
  return { totals, faults }
}

describe('fixed seeds', () => {
  test.each(batches.filter((batch) => batch % 2 === 0))(
    'batch %i: outages among other faults are reported once, in time',
    (batch) => {
      const { totals, faults } = play(batch, true)
      expect(faults).toEqual([])
      expect(totals.outages.start).toBeGreaterThan(10)
      expect(totals.past_outages_due).toBeGreaterThan(0)
    },
  )

  test.each(batches.filter((batch) => batch % 2 === 1))(
    'batch %i: nobody is alerted without a real outage',
    (batch) => {
      const { totals, faults } = play(batch, false)
      expect(faults).toEqual([])
      expect(totals.outages).toMatchObject({ start: 0, later: 0, optional: 0 })
    },
  )
})

describe('one seed', () => {
  const linesOf = (seed: bigint): string => {
    const lines: string[] = []
    simulate({ seed, years: 0.1, weather: { outages: true }, log: (line) => lines.push(line) })
    return lines.join('\n')
  }

  test('always gives the same log, byte for byte', () => {
    const first = linesOf(42n)
    expect(first.length).toBeGreaterThan(10_000)
    expect(linesOf(42n)).toBe(first)
  })

  test('gives a different world than the next seed', () => {
    expect(linesOf(43n)).not.toBe(linesOf(42n))
  })

  test('uses all of its 64 bits', () => {
    const firsts = Array.from({ length: 64 }, (_, bit) => new Random(1n << BigInt(bit)).next())
    expect(new Set(firsts).size).toBe(64)
  })
})

describe.each([
  ['a probe that stays lost', { lost: true }],
  ['no reference server', { noReferences: true }],
  ['a lost probe and no reference server', { lost: true, noReferences: true }],
])('fleets with %s', (_, fleet) => {
  test('report outages in time, and nothing else', () => {
    const totals = emptyTotals(0n, 'test')
    for (let seed = 0n; seed < byLevel({ gate: 6n, all: 16n }); seed++) {
      const weather = { outages: true, away: true, quick: seed % 2n === 0n, ...fleet }
      const report = simulate({ seed, years, weather })
      addRun(totals, report)
      expect(report.violations.filter(isError), `seed ${seed}`).toEqual([])
    }
    expect('lost' in fleet ? totals.maybe_down.due : totals.outages.start).toBeGreaterThan(3)
  })
})

test.each([
  ['an inbox that breaks just after a self-check has left causes no alert', 1030n, 0.4, {}],
  ['a broken inbox beside a lost probe is no lost mail', 11n, 0.5, { lost: true, noReferences: true }],
])('%s', (_, seed, years, fleet) => {
  const report = simulate({ seed, years, weather: { outages: true, away: true, quick: true, ...fleet } })
  expect(report.violations.filter(isError)).toEqual([])
})
