/**
 * Decides when a rejected password may be tried again. A server problem can look like a wrong password, so
 * there is one early retry. Later attempts are rare, because accounts get locked, and a server that bans our
 * address for guessing would reject the test messages too.
 */
import { minuteMs } from './durations.ts'

/** Typical lockout rules count the failed logins of half an hour. */
export const loginRetryMs = 30 * minuteMs

/** Times are monotonic. `confirmAtMs`: the time of the early retry. */
export type LoginBackoff = { confirmAtMs: number; nextAtMs: number }

/**
 * The backoff after a failed login that began at `startedMs`. `confirmAtMs` applies only to the first
 * failure. A manually triggered attempt before that time does not use up the early retry.
 */
export function afterFailedLogin(
  before: LoginBackoff | undefined,
  { startedMs, confirmAtMs }: { startedMs: number; confirmAtMs: number },
): LoginBackoff {
  if (before === undefined) return { confirmAtMs, nextAtMs: confirmAtMs }
  return startedMs < before.confirmAtMs ? before : { ...before, nextAtMs: startedMs + loginRetryMs }
}
