/**
 * Checks that a test message arrives in its mailbox:
 *
 *   log in ─► send the message ─► poll the mailbox until it arrives ─► delete it
 *
 * Nothing is sent until the login has succeeded. Sessions run in sequence, so a test has one connection at a
 * time and leaves none open.
 */

import type { Certificate } from '../../../common/dialogue/certificate.ts'
import { credentialsOf } from '../../../common/dialogue/credentials.ts'
import { responseIn } from '../../../common/dialogue/failure.ts'
import { followUpTimes } from '../../../common/follow-up.ts'
import type { Uncounted } from '../../../common/reason-codes.ts'
import { type Instant, instantNow } from '../../../common/runtime.ts'
import { checkTarget } from '../../../common/smtp/address-policy.ts'
import type { Mailbox, PlanOf, TestPlan } from '../../../common/wire/assignment.ts'
import type { Identity } from '../../link/identity.ts'
import { failureOf } from '../../runner/failed-attempt.ts'
import { lacksRoute } from '../../runner/own-network.ts'
import type { Failure, ReceivedReply, SendingOutcome, TestEvent } from '../../runner/round-trip-state.ts'
import type { Mailer } from '../../runner/send-mail.ts'
import type { MailboxOrder } from '../../runner/test-order.ts'
import { uncountedKindOf } from '../../runner/uncounted.ts'
import type { Contents } from '../check.ts'
import { type Checker, type CheckerOptions, loginDelayCode, passwordMsMax, turnMsMax } from '../checker.ts'
import { ImapReader } from './imap-reader.ts'
import { claimOf, hasTokenOf, incomingTestOf } from './own-mail.ts'
import { Pop3Reader } from './pop3-reader.ts'
import type { Reader, ReaderOptions } from './reader.ts'

export type MailboxesOptions = CheckerOptions & {
  identity: Pick<Identity, 'rootX' | 'keyPair'>
  /** Called when a test comes across the message of another. */
  onFoundLate?: ((testId: string) => void) | undefined
  onUncounted?: ((testId: string, what: Uncounted) => void) | undefined
}

type Parts = MailboxesOptions & { checker: Checker; mailer: Mailer }
type How = { budgetMs: number; signal: AbortSignal }

export type LookOutcome = Extract<TestEvent, { kind: 'returned' | 'unread' }>

/** The first pauses are short, because most mail arrives in seconds. Each POP3 poll needs a new login. */
const pauseMsMin = 5000
const pauseMsMax = { imap: 20_000, pop3: 60_000 } as const
/** How long before the latency threshold and the timeout the mailbox is polled once more. */
const beforeMarkMsMax = 10_000
const pollMsMax = 60_000
/** Other folders are opened only for a message that is missing for this long, or nearly overdue. */
const everywhereAfterMs = 30_000

export function createMailboxes({ mailer, checker, ...parts }: Parts): {
  send(order: MailboxOrder, startedAt: Instant, how: How): Promise<SendingOutcome>
  look(order: MailboxOrder, how: How & { startedAt: Instant }): Promise<LookOutcome | undefined>
  hasSearched(order: MailboxOrder): boolean
} {
  const { runtime } = parts
  /** The mailbox's contents before the test message was sent. */
  const before = new WeakMap<MailboxOrder, Contents>()
  const readers = new WeakMap<MailboxOrder, Reader>()
  return {
    hasSearched: (order) => readers.get(order)?.hasSearched?.() ?? true,

    async send(order, startedAt, { budgetMs, signal }) {
      const begunAt = instantNow(runtime)
      const { mailbox } = order.plan.target
      // Under a LOGIN-DELAY, a login now would delay the first poll. Rely on the last successful login.
      if (checker.logins.delayS(order.plan) && checker.logins.isWorking(order.plan))
        return await mailer.send(order, startedAt, { budgetMs, signal })
      const forced = order.forcesLogin === true
      const onContents = (contents: Contents) => before.set(order, contents)
      const how = { budgetMs, signal, startedAt, forced, onContents }
      const login = await checker.check(loginPlan(order.plan), how)
      // A login skipped for LOGIN-DELAY implies that the previous one succeeded.
      if (login.kind === 'failed' && login.failure.detail.login_skipped !== 'delay') {
        const failure = inMailbox(mailbox, login.failure)
        // The last attempt may run out of time, in which case an earlier failure is more informative.
        return { kind: 'failed', failure: { ...failure, permanent: failure.permanent && !failure.cutOff } }
      }
      const loginMs = runtime.monotonicMs() - begunAt.monotonicMs
      const outcome = await mailer.send(order, startedAt, {
        budgetMs: Math.max(1, budgetMs - loginMs),
        signal,
      })
      const stage = { name: 'login', ms: loginMs }
      if (outcome.kind === 'failed') {
        const { failure } = outcome
        return { kind: 'failed', failure: { ...failure, stages: [stage, ...failure.stages] } }
      }
      const { sent } = outcome
      const { reached = [] } = login.kind === 'checked' ? login.sent : login.failure
      return { kind: 'sent', sent: { ...sent, startedAt: begunAt, stages: [stage, ...sent.stages], reached } }
    },

    async look(order, how) {
      const { mailbox } = order.plan.target
      const { logins, turns } = checker
      try {
        const { reader, renewLogin } = await openReader(parts, order, before.get(order), how.signal)
        readers.set(order, reader)
        try {
          const session: Reader['look'] = async (deadlineMs, where) => {
            await renewLogin(deadlineMs)
            const foundAt = await reader.look(deadlineMs, where)
            logins.succeeded(order.plan)
            return foundAt
          }
          const address = { ...mailbox, user: mailbox.auth.user }
          const look: Reader['look'] = (deadlineMs, where) =>
            mailbox.protocol === 'imap'
              ? session(deadlineMs, where)
              : turns.run(address, Math.min(turnMsMax, deadlineMs / 4), () => session(deadlineMs))
          const delay = {
            everyMs: (logins.delayS(order.plan) ?? 0) * 1000,
            leftMs: logins.delayLeftMs(order.plan),
          }
          const rest = (ms: number) => reader.rest(ms)
          const foundAt = await pollUntil({ look, rest }, order.plan, delay, { ...how, runtime })
          const login_delay_s = delay.everyMs / 1000
          const back = {
            stampAtMs: null,
            detail: {
              port: mailbox.port,
              ...(login_delay_s > 0 && { login_delay_s }),
              ...(reader.spamFolder?.() !== undefined && { filed_as_junk: true }),
            },
          }
          return (
            foundAt && {
              kind: 'returned',
              back: withCertificate({ at: foundAt, ...back }, mailbox, reader.certificate()),
            }
          )
        } finally {
          reader.close()
        }
      } catch (error) {
        const failure = failureOf(error)
        logins.failed(order.plan, failure.outcome, how.startedAt.monotonicMs)
        const isEarly = loginDelayCode.test(responseIn(error))
        return {
          kind: 'unread',
          failure: inMailbox(mailbox, isEarly ? { ...failure, outcome: 'not_run' } : failure),
        }
      }
    },
  }
}

/** The result's own `certificate` is that of the server which accepted the message. */
export function withCertificate(
  back: ReceivedReply,
  { host, port }: { host: string; port: number },
  certificate: Certificate | undefined,
): ReceivedReply {
  if (certificate === undefined) return back
  const other_certificates = [...(back.detail.other_certificates ?? []), { host, port, certificate }]
  return { ...back, detail: { ...back.detail, other_certificates } }
}

/** The login runs as a service check, so it fails in the same ways and with the same messages. */
const loginPlan = ({ target, ...plan }: PlanOf<'mailbox'>): TestPlan => {
  const { protocol, ...access } = target.mailbox
  return { ...plan, kind: protocol, target: access }
}

/** The port tells the coordinator that the failure concerns the mailbox, not sending. */
const inMailbox = ({ port }: Mailbox, failure: Failure): Failure => ({
  ...failure,
  detail: { ...failure.detail, port },
})

async function openReader(
  {
    runtime,
    resolver,
    policy,
    identity,
    passwordOf,
    onFoundLate,
    onUncounted,
  }: Omit<Parts, 'mailer' | 'checker'>,
  { id, plan }: MailboxOrder,
  before: Contents | undefined,
  signal: AbortSignal,
): Promise<{ reader: Reader; renewLogin(deadlineMs: number): Promise<void> }> {
  const { mailbox } = plan.target
  const { auth } = mailbox
  const trusted = { rootX: identity.rootX, probeX: identity.keyPair.x }
  const options: ReaderOptions = {
    runtime,
    resolver,
    signal,
    sender: identity.returnAddress,
    admit: (address, port) => checkTarget(address, port, policy),
    lacksRoute,
    login: credentialsOf(auth, await passwordOf(auth.secret, passwordMsMax)),
    before,
    recipient: plan.target.address,
    claim(raw) {
      const claim = claimOf(raw, id, trusted, runtime.wallMs())
      const otherId = claim === 'wanted' ? undefined : incomingTestOf(raw, trusted)
      if (otherId !== undefined) onFoundLate?.(otherId)
      else if (claim === 'not_ours' && hasTokenOf(raw, id, trusted)) onUncounted?.(id, uncountedKindOf(raw))
      return claim
    },
  }
  const reader =
    mailbox.protocol === 'imap' ? new ImapReader(mailbox, options) : new Pop3Reader(mailbox, options)
  return {
    reader,
    async renewLogin(deadlineMs) {
      if (auth.oauth === undefined) return
      // A test may outlast an access token, and a login with the old one would count as a failure.
      options.login = credentialsOf(
        auth,
        await passwordOf(auth.secret, Math.min(passwordMsMax, deadlineMs / 4)),
      )
    },
  }
}

/**
 * Polls until just before the deadline. Returns undefined if the message never arrived, and throws if the
 * mailbox is still unreadable at the end. `delay` is the server's LOGIN-DELAY and how much of it remains
 * since our last login.
 */
async function pollUntil(
  reader: Pick<Reader, 'look' | 'rest'>,
  plan: PlanOf<'mailbox'>,
  delay: { everyMs: number; leftMs: number },
  { runtime, budgetMs, signal }: How & Pick<Parts, 'runtime'>,
): Promise<Instant | undefined> {
  const { target, timeout_s, slow_s } = plan
  const endMs = runtime.monotonicMs() + budgetMs
  // Under a LOGIN-DELAY the last poll may be the only one, so it needs time for a whole session.
  const beforeMs = Math.min(beforeMarkMsMax, budgetMs / (delay.everyMs > 0 ? 4 : 10))
  // Poll just before each threshold, or our own pauses could make a timely message count as slow or lost.
  const short = target.mailbox.protocol === 'imap' ? followUpTimes(plan) : null
  const marks = [slow_s, timeout_s, ...(short ? [short.overdueS, short.timeoutS] : [])]
    .map((markS) => endMs - (timeout_s - markS) * 1000 - beforeMs)
    .sort((a, b) => a - b)
  const everywhereMs = Math.min(runtime.monotonicMs() + everywhereAfterMs, ...marks)
  /** Skips ahead to the last poll if an earlier one would block its login under the LOGIN-DELAY. */
  const rest = (restMs: number) => {
    const untilLastMs = Math.max(0, endMs - beforeMs - runtime.monotonicMs())
    return reader.rest(restMs + delay.everyMs > untilLastMs ? untilLastMs : restMs)
  }
  // Polling before the message is delivered would waste a whole LOGIN-DELAY.
  if (delay.everyMs > 0) await rest(Math.max(delay.leftMs, Math.min(pauseMsMin, delay.everyMs / 4)))
  let lastError: unknown
  for (let polls = 0; ; polls += 1) {
    const nowMs = runtime.monotonicMs()
    const leftMs = endMs - nowMs
    const nextMark = marks.find((markMs) => markMs > nowMs)
    try {
      const foundAt = await reader.look(Math.min(pollMsMax, leftMs), { everywhere: nowMs >= everywhereMs })
      if (foundAt !== undefined) return foundAt
      lastError = undefined
    } catch (error) {
      const { outcome, cutOff } = failureOf(error)
      if (outcome === 'auth') throw error
      // If our own deadline cut this poll short, keep the result of the previous one.
      if (polls === 0 || !cutOff || leftMs >= pollMsMax) lastError = error
    }
    if (nextMark === undefined || signal.aborted) {
      if (lastError !== undefined) throw lastError
      return undefined
    }
    const restMs = Math.min(pauseMsMin * 2 ** polls, pauseMsMax[target.mailbox.protocol])
    await rest(Math.max(delay.everyMs, Math.min(restMs, nextMark - runtime.monotonicMs())))
  }
}
