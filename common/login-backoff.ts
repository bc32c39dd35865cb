/**
 * When a password that a server has rejected may be tried again. A server's own trouble can look like a wrong
 * password, so there is one early retry. After that attempts are rare: accounts lock, and a server that bans
 * our address for guessing would reject the test messages too.
 */
import { minuteMs } from './durations.ts'

/** Typical lockout rules count the failed logins of half an hour. */
export const loginRetryMs = 30 * minuteMs

/** Times are monotonic. `confirmAtMs`: the time of the early retry. */
export type LoginBackoff = { confirmAtMs: number; nextAtMs: number }

/**
 * The back-off after a failed login that began at `startedMs`. `confirmAtMs` applies if it is the first. An
 * attempt that somebody forced before that time does not use up the early retry.
 */
export function afterFailedLogin(
  before: LoginBackoff | undefined,
  { startedMs, confirmAtMs }: { startedMs: number; confirmAtMs: number },
): LoginBackoff {
  if (before === undefined) return { confirmAtMs, nextAtMs: confirmAtMs }
  return startedMs < before.confirmAtMs ? before : { ...before, nextAtMs: startedMs + loginRetryMs }
}
