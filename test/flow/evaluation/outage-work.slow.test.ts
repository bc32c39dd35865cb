/**
 * Holds the work that an outage takes for each monitor. `npm run bench -- provider-outage --statements` shows
 * where a rise comes from.
 */
import { expect, test } from 'vitest'
import { countOutage } from '../../support/samples/counted-outage.ts'
import { variant } from '../../support/variant.ts'
import type { Work } from '../../tools/bench/work-counts.ts'

const size = { monitors: 200, customers: 8 }

/** They allow for Mondays and Tuesdays, when the previous week's results are searched too. */
const limits = {
  suspecting: { evaluations: 1, alertingRuns: 0, statements: 0.7, lookUps: 70, rowsRead: 80 },
  otherLocations: { evaluations: 0.01, alertingRuns: 0, statements: 0.6, lookUps: 25, rowsRead: 50 },
  confirming: { evaluations: 1, alertingRuns: 0, statements: 0.8, lookUps: 120, rowsRead: 95 },
  alerting: { evaluations: 0, alertingRuns: 0.08, statements: 2.5, lookUps: 50, rowsRead: 105 },
} satisfies Record<string, Work>

type Steps = Record<keyof typeof limits, Work>

const above = (work: Steps, most: Steps, factor = 1): string[] =>
  (Object.keys(limits) as (keyof Steps)[]).flatMap((step) =>
    (Object.keys(limits[step]) as (keyof Work)[]).flatMap((name) =>
      work[step][name] > factor * most[step][name] ? `${step}: ${work[step][name]} ${name}` : [],
    ),
  )

test('rejected mail is confirmed and alerted with little work', async () => {
  const { work, alerted } = await countOutage({ ...size, outcome: 'refused', isOld: true })
  expect(alerted).toBe(size.monitors)
  expect(above(work, limits)).toEqual([])
})

variant('so is lost mail, and an old installation does no more for it than a new one', async () => {
  const young = await countOutage({ ...size, outcome: 'timeout', isOld: false })
  const old = await countOutage({ ...size, outcome: 'timeout', isOld: true })
  expect([young.alerted, old.alerted]).toEqual([size.monitors, size.monitors])
  expect(above(old.work, limits)).toEqual([])
  expect(above(old.work, young.work, 1.15)).toEqual([])
})

variant('a backlog, whose results count as delayed, does not search the old weeks either', async () => {
  const { work, alerted } = await countOutage({ ...size, outcome: 'refused', isOld: true, isBehind: true })
  expect(alerted).toBe(size.monitors)
  expect(above(work, limits)).toEqual([])
})
