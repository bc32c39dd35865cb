/** Runs a service check and converts its result to a test outcome. */

import { type Credentials, credentialsOf } from '../../common/dialogue/credentials.ts'
import { responseIn } from '../../common/dialogue/failure.ts'
import { formatDuration } from '../../common/durations.ts'
import { isService, type ServiceKind } from '../../common/monitor-types/kinds.ts'
import { instantNow, type Runtime, randomFraction, sleep } from '../../common/runtime.ts'
import { type AddressPolicy, checkTarget } from '../../common/smtp/address-policy.ts'
import type { MailResolver } from '../../common/smtp/mx.ts'
import { within } from '../../common/smtp/submit.ts'
import type { NotePort25 } from '../../common/smtp/try-hosts.ts'
import { isOfKind, type TargetOf, type TestPlan } from '../../common/wire/assignment.ts'
import type { LimitExcess } from '../../common/wire/results.ts'
import type { Identity } from '../link/identity.ts'
import { bounded, failureOf, reachOf, serverAt } from '../runner/failed-attempt.ts'
import { lacksRoute } from '../runner/own-network.ts'
import type { Failure, Instant, Sent } from '../runner/round-trip-state.ts'
import type { Checked, CheckOptions } from './check.ts'
import { runCheck } from './kinds.ts'
import { exceededLimits, type Limits } from './limits.ts'
import { Logins } from './logins.ts'
import { MailboxTurns } from './mailbox-turns.ts'
import { hostsOf } from './smtp/hosts.ts'

export type CheckerOptions = {
  runtime: Runtime
  identity: Pick<Identity, 'returnAddress'>
  resolver: MailResolver
  policy: AddressPolicy
  heloName?: () => string | undefined
  notePort25?: NotePort25
  /** Waits up to `waitMs` for a login's password (link/secrets.ts). Rejects with a reason. */
  passwordOf: (secret: string, waitMs: number) => Promise<string>
}

export type CheckOutcome = { kind: 'checked'; sent: Sent } | { kind: 'failed'; failure: Failure }

/** `startedAt` is the start of the test. `forced`: a user requested it, so it logs in despite a back-off. */
export type CheckRunOptions = Listening & { budgetMs: number; startedAt?: Instant; forced?: boolean }
type Listening = Pick<CheckOptions, 'signal' | 'onContents'>

export type Checker = {
  readonly logins: Logins
  readonly turns: MailboxTurns
  /** Never rejects. Ends after `budgetMs`, or soon after `signal` is aborted. */
  check(plan: TestPlan, how: CheckRunOptions): Promise<CheckOutcome>
}

/** A probe that has just started gets its passwords within this time. */
export const passwordMsMax = 3000
/** How long a test waits for another session on its mailbox, whether from this probe or another client. */
export const turnMsMax = 5000
const lockedRetries = 2

/** POP3 (RFC 2449 §8.1) and IMAP (RFC 9051 §7.1). */
const lockedCode = /\[IN-?USE\]/i
export const loginDelayCode = /\[LOGIN-DELAY\]/i
const anyCode = /\[[\w/-]+\]/

export function createChecker(options: CheckerOptions): Checker {
  const { runtime, identity, resolver, policy, passwordOf, notePort25 } = options
  const logins = new Logins(runtime)
  const turns = new MailboxTurns(runtime)

  const attempt = async (plan: TestPlan, endMs: number, how: Listening, login?: Credentials) => {
    const { signal, onContents } = how
    const begunAt = instantNow(runtime)
    const asksDelay = login !== undefined && logins.delayS(plan) === undefined
    const checked = await ask(plan, {
      runtime,
      resolver,
      signal,
      login,
      onContents,
      notePort25,
      sender: identity.returnAddress,
      heloName: options.heloName?.(),
      admit: (address, port) => checkTarget(address, port, policy),
      lacksRoute,
      deadlineMs: endMs - begunAt.monotonicMs,
      ...(asksDelay ? { onLoginDelay: (seconds: number) => logins.noteDelay(plan, seconds) } : {}),
    })
    return { checked, begunAt }
  }

  /** A locked mailbox is usually in use by another of our locations or by its owner, and only briefly. */
  const attemptInTurn = async (plan: TestPlan, endMs: number, how: Listening, login: Credentials) => {
    const waitMsMax = Math.min(turnMsMax, (endMs - runtime.monotonicMs()) / 4)
    const session = () => attempt(plan, endMs, how, login)
    for (let retries = 0; ; retries += 1) {
      try {
        if (!isOfKind(plan, 'pop3')) return await session()
        return await turns.run({ ...plan.target, user: login.user }, waitMsMax, session)
      } catch (error) {
        if (retries === lockedRetries || !lockedCode.test(responseIn(error))) throw error
        await sleep(runtime, ((1 + randomFraction(runtime)) * waitMsMax) / 2, how.signal)
      }
    }
  }

  const lookUp = async (target: TargetOf<'smtp'>, deadlineMs: number, signal: AbortSignal) => {
    const startedAt = instantNow(runtime)
    const [best] = await within({ runtime, deadlineMs, signal }, hostsOf(target, options))
    const detail = { mx: bounded(best?.host ?? '', 255) }
    const sent: Sent = { startedAt, at: instantNow(runtime), stages: [], detail, reached: ['lookup'] }
    return { kind: 'checked', sent } as const
  }

  return {
    logins,
    turns,
    async check(plan, how) {
      const { budgetMs, signal, startedAt = instantNow(runtime), forced = false } = how
      const endMs = runtime.monotonicMs() + budgetMs
      const auth = 'auth' in plan.target ? plan.target.auth : undefined
      try {
        if (isOfKind(plan, 'smtp') && plan.target.dns_only) return await lookUp(plan.target, budgetMs, signal)
        // Waiting out a short LOGIN-DELAY gives a more useful result than skipping the login.
        const delayMs = auth === undefined ? 0 : logins.delayLeftMs(plan)
        if (delayMs > 0 && delayMs < budgetMs / 2) await sleep(runtime, delayMs + 1, signal)
        const skipReason = auth && logins.skipReason(plan, { forced })
        if (auth === undefined || skipReason !== undefined) {
          const { checked, begunAt } = await attempt(plan, endMs, how)
          if (skipReason === undefined) return verdictOf(plan, checked, begunAt, instantNow(runtime))
          const detail = { ...serverAt(checked), ...skipReason }
          return skipped({ stages: [...checked.stages], detail, reached: reachOf(checked) })
        }
        const { checked, begunAt } = await logins.trying(plan, async () => {
          const password = await passwordOf(auth.secret, Math.min(passwordMsMax, (plan.slow_s * 1000) / 2))
          return await attemptInTurn(plan, endMs, how, credentialsOf(auth, password))
        })
        logins.succeeded(plan)
        const outcome = verdictOf(plan, checked, begunAt, instantNow(runtime))
        const waitedMs = begunAt.monotonicMs - (endMs - budgetMs)
        return outcome.kind === 'checked' ? { ...outcome, sent: { ...outcome.sent, waitedMs } } : outcome
      } catch (error) {
        const failure = failureOf(error)
        if (auth === undefined) return failed(failure)
        logins.failed(plan, failure.outcome, startedAt.monotonicMs)
        if (failure.detail.stage !== 'auth') return failed(failure)
        return loginFailed(failure, responseIn(error), logins.delayS(plan))
      }
    },
  }
}

/**
 * The response code for a login that comes too early is optional. Without any code, only the coordinator can
 * tell whether the delay was the cause: it knows when the other locations logged in.
 */
function loginFailed(failure: Failure, response: string, delayS: number | undefined): CheckOutcome {
  const detail = { ...failure.detail, ...(delayS ? { login_delay_s: delayS } : {}) }
  if (loginDelayCode.test(response))
    return skipped({ ...failure, detail: { ...detail, login_skipped: 'delay' } })
  return failed(response === '' || anyCode.test(response) ? failure : { ...failure, detail })
}

const skipped = (seen: Pick<Failure, 'stages' | 'detail' | 'reached'>): CheckOutcome =>
  failed({ ...seen, outcome: 'not_run', permanent: true })

function ask(plan: TestPlan, options: CheckOptions): Promise<Checked> {
  const { kind, target } = plan
  if (!isService(kind)) throw new Error(`${kind} is no service`)
  return runCheck({ kind, target: target as TargetOf<ServiceKind> }, options)
}

/** A check gets one attempt. Its re-test is a separate test. */
const failed = (failure: Failure): CheckOutcome => ({
  kind: 'failed',
  failure: { ...failure, permanent: true },
})

function verdictOf({ target }: TestPlan, checked: Checked, begunAt: Instant, at: Instant): CheckOutcome {
  const findings = exceededLimits(checked.measures ?? {}, target as Limits)
  const detail = {
    server_words: bounded(checked.response),
    ...serverAt(checked),
    ...(findings.length === 0 ? {} : { findings }),
  }
  const [worst] = findings.filter(({ level }) => level === 'fail')
  const stages = [...checked.stages]
  const reached = reachOf(checked)
  if (worst === undefined)
    return { kind: 'checked', sent: { startedAt: begunAt, at, stages, detail, reached } }
  const reason = sentenceOf(worst)
  return failed({ outcome: 'over_limit', permanent: true, stages, detail: { ...detail, reason }, reached })
}

const age = (seconds: number): string => formatDuration(seconds * 1000)

const sentences: Record<LimitExcess['what'], (value: number, limit: number) => string> = {
  messages: (value, limit) => `The mailbox has ${value} messages (limit: ${limit}).`,
  oldest_s: (value, limit) => `The oldest message is ${age(value)} old (limit: ${age(limit)}).`,
  quota_percent: (value, limit) => `The mailbox is ${value} % full (limit: ${limit} %).`,
}
const sentenceOf = ({ what, value, limit }: LimitExcess): string => sentences[what](value, limit)
