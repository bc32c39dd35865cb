/** Which failed attempts an incident's log lists. A destination may fail every minute for days. */

export const failuresLoggedMax = { destination: 10, incident: 50 }

/** `is_last`: the log lists no more for this destination, or for any if `limit` is `incident`. */
export type LoggedFailure = { to: string; is_last?: true; limit?: keyof typeof failuresLoggedMax }

/** Null if the log has no room. The marks close it, because simultaneous attempts can skip a count. */
export function nextFailure(logged: readonly LoggedFailure[], to: string): LoggedFailure | null {
  const own = logged.filter((failure) => failure.to === to)
  if (logged.some(({ limit }) => limit === 'incident') || own.some(({ is_last }) => is_last)) return null
  if (logged.length + 1 >= failuresLoggedMax.incident) return { to, is_last: true, limit: 'incident' }
  if (own.length + 1 >= failuresLoggedMax.destination) return { to, is_last: true, limit: 'destination' }
  return { to }
}

/** The errors of the gateways that were tried before one accepted. Null if there were none. */
export const coveredFailure = (attempts: readonly { gateway: string; error?: string }[]): string | null =>
  attempts
    .flatMap(({ gateway, error }) => (error === undefined ? [] : withGateway(gateway, error)))
    .join('; ') || null

/** Most of a gateway's errors begin with its name already. */
export const withGateway = (gateway: string, text: string): string =>
  text.startsWith(`${gateway} `) ? text : `${gateway}: ${text}`
