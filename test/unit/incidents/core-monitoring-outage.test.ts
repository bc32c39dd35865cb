/**
 * When many monitors cannot be evaluated at once, the first few are reported one by one and the others
 * together, at most once an hour.
 */
import { describe, expect, test } from 'vitest'
import {
  isMonitoringOutageOver,
  type MonitoringOutage,
  reportUnevaluated,
} from '../../../coordinator/core/incidents/monitoring-outage.ts'

const min = 60_000
const incident = { customer_id: 'customer', id: 'fifth', code: 'K7QX' }
const begun = (): MonitoringOutage => {
  const { outage } = reportUnevaluated(null, 5, incident, 0)
  if (outage === null) throw new Error('five are a spell')
  return outage
}

describe('monitors that cannot be evaluated', () => {
  test.each([1, 4])('are reported one by one up to the fourth: %i', (unevaluated) => {
    expect(reportUnevaluated(null, unevaluated, incident, 0)).toEqual({ outage: null, mode: 'alone' })
  })

  test("are reported together from the fifth on, under the fifth one's incident code", () => {
    const outage = {
      customer_id: 'customer',
      incident_id: 'fifth',
      code: 'K7QX',
      since_ms: 0,
      told_ms: 0,
      round: 0,
    }
    expect(reportUnevaluated(null, 5, incident, 0)).toEqual({ outage, mode: 'together' })
  })

  test('that join later are reported together after an hour, as the same monitoring outage', () => {
    const later = { ...incident, id: 'later', code: 'WXYZ' }
    expect(reportUnevaluated(begun(), 500, later, 60 * min - 1)).toEqual({ outage: begun(), mode: 'not' })
    const again = reportUnevaluated(begun(), 501, later, 60 * min)
    expect(again).toEqual({ outage: { ...begun(), told_ms: 60 * min, round: 1 }, mode: 'together' })
    expect(reportUnevaluated(again.outage, 502, later, 61 * min).mode).toBe('not')
  })

  test('remain a monitoring outage until at most four are left', () => {
    expect([5, 4, 0].map(isMonitoringOutageOver)).toEqual([false, true, true])
  })
})
