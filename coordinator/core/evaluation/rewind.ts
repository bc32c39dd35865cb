/** Repairs a monitor's state after the coordinator's clock was set back. */
import { clockStepMsMin, withoutFutureTimes } from '../time/clock-step.ts'
import type { MonitorState } from './evidence.ts'

/**
 * Removes future times from the state after the clock was set back. New tests would otherwise seem older than
 * the state and count as settled, so they could neither confirm an outage nor end one.
 */
export function afterClockSetBack(state: MonitorState, nowMs: number): MonitorState {
  const latestMs = Math.max(
    state.decision_since_ms,
    state.settled_all_ms,
    state.suspicion?.since_ms ?? 0,
    state.incident?.asked_ms ?? 0,
    ...Object.values(state.settled),
  )
  if (latestMs <= nowMs + clockStepMsMin) return state
  return withoutFutureTimes({ ...state, settled: {}, suspicion: null, hedge: null, late: null }, nowMs)
}
