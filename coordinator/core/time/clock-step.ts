/** If the clock is set back by less, work is merely that much later. */
export const clockStepMsMin = 30_000

/**
 * A copy of a stored state in which no time is later than `nowMs`. It goes by value, because no other number
 * in a state comes near the size of a time.
 */
export const withoutFutureTimes = <State>(state: State, nowMs: number): State =>
  JSON.parse(JSON.stringify(state), (_, value) =>
    typeof value === 'number' ? Math.min(value, nowMs) : value,
  )
