import { dayMs, isoTime } from '../../../common/durations.ts'

/** Long periods get coarse steps, so that no chart reads more than about 200 roll-ups. */
export function historyQuery(fromMs: number, nowMs: number) {
  const days = (nowMs - fromMs) / dayMs
  return { from: isoTime(fromMs), ...(days > 120 ? { weekly: 'true' } : days > 8 && { daily: 'true' }) }
}
