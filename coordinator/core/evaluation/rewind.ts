import { clockStepMsMin, withoutFutureTimes } from '../time/clock-step.ts'
import type { MonitorState } from './evidence.ts'

/**
 * After the clock was set back, new tests seem older than the state. They would count as settled, and could
 * neither confirm an outage nor end one.
 */
export function rewound(state: MonitorState, nowMs: number): MonitorState {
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
