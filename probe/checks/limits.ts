/** Compares a mailbox's measurements with the limits of its monitor. */
import type { Limit } from '../../common/wire/assignment.ts'
import type { LimitExcess } from '../../common/wire/results.ts'

export type Measures = Partial<Record<LimitExcess['what'], number>>
export type Limits = Partial<Record<LimitExcess['what'], Limit>>

export const limitNames = ['quota_percent', 'messages', 'oldest_s'] as const

/** A measurement that the server does not report exceeds no limit. */
export function exceededLimits(measures: Measures, limits: Limits): LimitExcess[] {
  return limitNames.flatMap((what): LimitExcess[] => {
    const value = measures[what]
    const { warn, fail } = limits[what] ?? {}
    if (value === undefined) return []
    if (fail !== undefined && value >= fail) return [{ what, value, limit: fail, level: 'fail' }]
    return warn !== undefined && value >= warn ? [{ what, value, limit: warn, level: 'warn' }] : []
  })
}
