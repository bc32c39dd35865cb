/** WebSocket close codes with which the coordinator ends a probe's connection. */
export const closeCodes = {
  goingAway: 1001,
  /** The probe violated the protocol or is not authorized. */
  policy: 1008,
  /** An internal error. The probe resends over a new session. */
  internalError: 1011,
  superseded: 4001,
} as const
