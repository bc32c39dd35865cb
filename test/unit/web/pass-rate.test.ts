import { expect, test } from 'vitest'
import { testFiguresOf } from '../../../coordinator/core/fleet/probe-tests.ts'
import { passRateNote } from '../../../coordinator/web/views/locations/text.ts'

test.each([
  [{ passed: 3, pass_rate: 1 }, 'none failed'],
  [{ not_run: 3 }, 'no tests ran'],
])('the note on %j neither repeats nor contradicts the number of tests', (day, note) => {
  expect(passRateNote({ ...testFiguresOf([]), complete: true, ...day }, true)).toBe(note)
})
