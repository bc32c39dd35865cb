/** The dashboard's wording for delivery and return times, and for the failure stage. */
import { describe, expect, it } from 'vitest'
import { failureStages } from '../../../coordinator/core/incidents/failure-table.ts'
import type { LegsReading, Place } from '../../../coordinator/web/api/resources.ts'
import { placeBeside, placeMeaning } from '../../../coordinator/web/text/failure-stages.ts'
import { clockText, intervalText, legsExplanation } from '../../../coordinator/web/text/legs.ts'
import { lost, sampleResult } from '../../support/browser/web-samples.ts'

const reading = (given: Partial<LegsReading>): LegsReading => ({
  monitor_id: 'm1',
  state: 'known',
  offset_ms: 20,
  error_ms: 600,
  error_assumed: false,
  since: null,
  step_ms: null,
  runs: 12,
  notice: null,
  data: [],
  ...given,
})

describe('delivery and return times', () => {
  it.each<[Partial<LegsReading>, string | null]>([
    [{ offset_ms: 94_012 }, '94 s ahead, ± 600 ms'],
    [{ offset_ms: -1250 }, '1.3 s behind, ± 600 ms'],
    [{ offset_ms: -3_600_000, error_ms: 1100 }, '1 h behind, ± 1.1 s'],
    [{ offset_ms: -400 }, 'accurate (± 600 ms)'],
    [{ offset_ms: null, error_ms: null }, null],
  ])('the clock of %o: %s', (given, text) => {
    expect(clockText(reading(given))).toBe(text)
  })

  it.each<[number, number, string]>([
    [0, 900, '0.0 to 900 ms'],
    [300, 1400, '300 ms to 1.4 s'],
    [1100, 1400, '1.1 to 1.4 s'],
    [1110, 1120, '1.1 s'],
    [90_000, 125_000, '1 min 30 s to 2 min 5 s'],
    [42_000, 125_000, '42 s to 2 min 5 s'],
  ])('from %i to %i ms: %s', (min, max, text) => {
    expect(intervalText({ min, max })).toBe(text)
  })

  it('says why there is nothing to show', () => {
    expect(legsExplanation(reading({ state: 'suppressed' }))).toMatch(/clocks are off/)
    expect(legsExplanation(reading({ state: 'unknown', runs: 0 }))).toMatch(/No timestamped replies/)
    expect(legsExplanation(reading({ state: 'unknown' }))).toMatch(/not known yet/)
  })
})

describe('the failure stage', () => {
  it('has a text for every stage, and shows the code of one from a newer coordinator', () => {
    for (const place of failureStages) expect(placeMeaning(place)).not.toBe('')
    expect(placeBeside(lost({ place: 'lost_in_space' as Place }))).toBe('Lost in space')
  })

  it('is shown next to an outcome that does not already imply it', () => {
    expect(placeBeside(lost())).toBe('accepted, but no reply')
    expect(placeBeside(lost({ outcome: 'refused', place: 'refused' }))).toBeNull()
    expect(placeBeside(lost({ outcome: 'bounced', place: 'refused' }))).toBe('rejected')
    expect(placeBeside(lost({ outcome: 'deferred', place: 'returned_late' }))).toBe('late reply')
    expect(placeBeside(sampleResult())).toBeNull()
  })
})
