import { expect, test } from 'vitest'
import { monitorFacts } from '../../../coordinator/web/text/configuration.ts'
import { fewerLocationsMark } from '../../../coordinator/web/text/locations.ts'
import { sampleMonitor } from '../../support/browser/web-samples.ts'

test('SMTP checks that run from two locations do not say "from each of 3"', () => {
  const monitor = sampleMonitor({ kind: 'smtp', target: { host: 'mx.example' }, working_vantages: 2 })
  expect(monitorFacts(monitor, 0)).toContainEqual({
    term: 'Interval',
    value: 'every 20 min from 2 of 3 locations',
    note: null,
  })
})

test.each([
  [3, null],
  [2, { word: '2 of 3 locations', meaning: expect.stringContaining('may take longer') }],
  [1, { word: '1 of 3 locations', meaning: expect.stringContaining('MAYBE DOWN') }],
  [0, null],
])('the mark of a monitor with %i of 3 locations', (working_vantages, mark) => {
  expect(fewerLocationsMark(sampleMonitor({ working_vantages }))).toEqual(
    mark && expect.objectContaining(mark),
  )
})
