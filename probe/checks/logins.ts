/** What a probe remembers about each monitor's logins, to decide whether the next test may try one. */
import { dayMs, hourMs, minuteMs } from '../../common/durations.ts'
import { afterFailedLogin, type LoginBackoff } from '../../common/login-backoff.ts'
import type { Runtime } from '../../common/runtime.ts'
import { secretsOf, type TestPlan } from '../../common/wire/assignment.ts'
import type { Outcome, ResultDetail } from '../../common/wire/results.ts'

type Memory = {
  /** A new password has a different secret, which resets this state. */
  secret: string | undefined
  usedMs: number
  backoff?: LoginBackoff | undefined
  isTrying?: boolean
  loggedInMs?: number
  /** The last session logged in and succeeded. */
  isWorking?: boolean
  /** The LOGIN-DELAY that the server last announced, or 0 if it has none. */
  delay?: { seconds: number; askedMs: number }
}

/** Kept by monitor: monitors may share a password, and a rejection by IMAP says nothing about POP3. */
export class Logins {
  readonly #clock: Pick<Runtime, 'monotonicMs'>
  readonly #byMonitor = new Map<string, Memory>()
  #prunedMs = 0

  constructor(clock: Pick<Runtime, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Returns the result detail that explains why this test must not log in, or undefined if it may. */
  skipReason(plan: TestPlan, { forced }: { forced: boolean }): ResultDetail | undefined {
    const { backoff, delay, isTrying } = this.#of(plan)
    const waitMs = Math.max(0, (backoff?.nextAtMs ?? 0) - this.#clock.monotonicMs())
    // A scheduled test and a re-test may start together, and only one of them may retry the login.
    if (backoff !== undefined && !forced && (waitMs > 0 || isTrying)) {
      const reason =
        'The last login failed, so this one was skipped to avoid locking the account. The next attempt ' +
        `is ${Math.max(1, Math.ceil(waitMs / minuteMs))} min later, on "Test now", or when the password is ` +
        'saved again.'
      return { login_skipped: 'backoff', reason }
    }
    if (delay === undefined || this.delayLeftMs(plan) === 0) return undefined
    const reason = `The login was skipped: the server allows only one every ${delay.seconds} s (LOGIN-DELAY).`
    return { login_skipped: 'delay', login_delay_s: delay.seconds, reason }
  }

  /** Runs a session that logs in. */
  async trying<T>(plan: TestPlan, session: () => Promise<T>): Promise<T> {
    const memory = this.#of(plan)
    memory.isTrying = true
    try {
      return await session()
    } finally {
      memory.isTrying = false
    }
  }

  succeeded(plan: TestPlan): void {
    Object.assign(this.#of(plan), {
      backoff: undefined,
      loggedInMs: this.#clock.monotonicMs(),
      isWorking: true,
    })
  }

  isWorking(plan: TestPlan): boolean {
    return this.#of(plan).isWorking === true
  }

  /** After a rejected login, the early retry is due together with the re-test (probe/schedule/retest.ts). */
  failed(plan: TestPlan, outcome: Outcome, testStartedMs: number): void {
    const memory = this.#of(plan)
    memory.isWorking = false
    if (outcome !== 'auth') return
    const confirmAtMs = Math.max(
      testStartedMs + plan.hard_confirm_s * 1000,
      this.#clock.monotonicMs() + plan.retest_wait_s * 1000,
    )
    memory.backoff = afterFailedLogin(memory.backoff, { startedMs: testStartedMs, confirmAtMs })
  }

  /** Returns undefined if the server has not been asked in the last 24 hours. */
  delayS(plan: TestPlan): number | undefined {
    const { delay } = this.#of(plan)
    return delay !== undefined && this.#clock.monotonicMs() < delay.askedMs + dayMs
      ? delay.seconds
      : undefined
  }

  noteDelay(plan: TestPlan, seconds: number): void {
    this.#of(plan).delay = { seconds, askedMs: this.#clock.monotonicMs() }
  }

  /** How long the server's LOGIN-DELAY still runs after this probe's own last login. */
  delayLeftMs(plan: TestPlan): number {
    const { loggedInMs, delay } = this.#of(plan)
    if (loggedInMs === undefined || delay === undefined) return 0
    return Math.max(0, loggedInMs + delay.seconds * 1000 - this.#clock.monotonicMs())
  }

  #of(plan: TestPlan): Memory {
    const nowMs = this.#clock.monotonicMs()
    this.#prune(nowMs)
    const [secret] = secretsOf(plan)
    const known = this.#byMonitor.get(plan.monitor_id)
    const memory = known !== undefined && known.secret === secret ? known : { secret, usedMs: nowMs }
    memory.usedMs = nowMs
    this.#byMonitor.set(plan.monitor_id, memory)
    return memory
  }

  #prune(nowMs: number): void {
    if (nowMs < this.#prunedMs + hourMs) return
    this.#prunedMs = nowMs
    for (const [id, { usedMs }] of this.#byMonitor) if (usedMs < nowMs - 2 * dayMs) this.#byMonitor.delete(id)
  }
}
