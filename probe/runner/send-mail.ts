/**
 * One attempt to send a test's message: message ─► route ─► SMTP session ─► outcome. Every attempt sends an
 * identical message, because the token, Message-ID and date derive from the test and Ed25519 signatures are
 * deterministic.
 */

import { DialogueFailure, formatResponse } from '../../common/dialogue/failure.ts'
import { envelopeId } from '../../common/mail/token.ts'
import { instantNow, type Runtime } from '../../common/runtime.ts'
import { type AddressPolicy, checkTarget } from '../../common/smtp/address-policy.ts'
import { BrokenTls } from '../../common/smtp/broken-tls.ts'
import type { TlsMode } from '../../common/smtp/dialogue.ts'
import { type AddressFamily, type MailResolver, smtpPort } from '../../common/smtp/mx.ts'
import { type Delivered, submitByMx, submitMail } from '../../common/smtp/submit.ts'
import type { NotePort25 } from '../../common/smtp/try-hosts.ts'
import type { TargetOf } from '../../common/wire/assignment.ts'
import type { Relay } from '../relay/relay.ts'
import type { Sign } from '../sending/dkim-signer.ts'
import { bounded, detailOf, failureOf, preferredMxOf, reachOf, serverAt } from './failed-attempt.ts'
import { lacksRoute } from './own-network.ts'
import type { Instant, SendingOutcome, Sent } from './round-trip-state.ts'
import { type Sender, testMessage } from './test-message.ts'
import { isRelayed, type MailOrder, targetOf } from './test-order.ts'

export type Mailer = {
  /** Never rejects. Ends after `budgetMs`, or soon after `signal` is aborted. */
  send(
    order: MailOrder,
    startedAt: Instant,
    how: { budgetMs: number; signal: AbortSignal },
  ): PromiseLike<SendingOutcome>
}

export type MailerOptions = {
  runtime: Runtime
  identity: Sender
  resolver: MailResolver
  policy: AddressPolicy
  relay?: () => Pick<Relay, 'send'> | undefined
  heloName?: () => string | undefined
  notePort25?: NotePort25
  /** Signs messages that are sent directly. Must not reject. */
  sign?: Sign | undefined
}

export function createMailer(options: MailerOptions): Mailer {
  const { runtime, identity } = options
  const parts = { ...options, brokenTls: new BrokenTls(runtime) }
  return {
    async send(order, startedAt, how) {
      const begunAt = instantNow(runtime)
      const relay = options.relay?.()
      try {
        if (relay !== undefined && isRelayed(order)) {
          const envelope = { from: identity.returnAddress, to: targetOf(order).address }
          const text = testMessage(identity, order, startedAt)
          return await relay.send({ ...envelope, text, envelopeId: envelopeId(order.id) }, how)
        }
        return { kind: 'sent', sent: sentOf(await deliver(parts, order, startedAt, how), begunAt) }
      } catch (error) {
        return outcomeOf(error, begunAt, instantNow(runtime))
      }
    },
  }
}

async function deliver(
  {
    runtime,
    identity,
    resolver,
    policy,
    brokenTls,
    notePort25,
    sign,
    heloName,
  }: MailerOptions & { brokenTls: BrokenTls },
  order: MailOrder,
  startedAt: Instant,
  { budgetMs, signal }: { budgetMs: number; signal: AbortSignal },
): Promise<Delivered> {
  const { address, host, port = smtpPort, tls, ca, legacy_tls } = targetOf(order)
  const message = Buffer.from(testMessage(identity, order, startedAt))
  const common = {
    runtime,
    resolver,
    brokenTls,
    notePort25,
    admit: (candidate: string, candidatePort: number) => checkTarget(candidate, candidatePort, policy),
    lacksRoute,
    heloName: heloName?.(),
    // The envelope sender is real and never changes, because greylisting keys on it.
    envelope: { from: identity.returnAddress, to: address },
    dsn: { envid: envelopeId(order.id), notify: ['FAILURE', 'DELAY'] },
    message: sign === undefined ? message : await sign(message),
    deadlineMs: budgetMs,
    port,
    tls: tlsModeOf(tls),
    ca,
    legacy_tls,
    signal,
  } as const
  return host === undefined
    ? await submitByMx(common)
    : await submitMail({ ...common, host, family: familyOf(order) })
}

/** A route test does not fall back to the other address family. `targetOf` pins its server. */
function familyOf(order: MailOrder): AddressFamily | undefined {
  if (order.kind !== 'route') return undefined
  return order.route.family === 'ipv6' ? 6 : 4
}

const tlsModeOf = (tls: TargetOf<'roundtrip'>['tls']): TlsMode =>
  tls === 'required' || tls === 'never' ? tls : 'opportunistic'

export function sentOf(delivered: Delivered, begunAt: Instant): Sent {
  const routeMs = delivered.startedAtMonotonicMs - begunAt.monotonicMs
  return {
    startedAt: begunAt,
    at: { wallMs: delivered.sentAtWallMs, monotonicMs: delivered.endOfDataMonotonicMs },
    // Time spent on DNS lookups and on addresses that did not answer.
    stages: [{ name: 'route', ms: routeMs }, ...delivered.stages],
    detail: {
      server_words: bounded(formatResponse(delivered.reply)),
      ...serverAt(delivered),
      ...preferredMxOf(delivered.attempts.at(-1)),
    },
    reached: reachOf(delivered),
  }
}

export function outcomeOf(error: unknown, begunAt: Instant, now: Instant): SendingOutcome {
  if (!(error instanceof DialogueFailure) || !error.acceptedUnknown)
    return { kind: 'failed', failure: failureOf(error) }
  // There was no response to the final dot, so the message may be on its way. Wait for it instead of
  // resending.
  const { stages } = error
  const answerMs = stages.at(-1)?.ms ?? 0
  const at = { wallMs: Math.round(now.wallMs - answerMs), monotonicMs: now.monotonicMs - answerMs }
  const sent = {
    startedAt: begunAt,
    at,
    stages: [...stages],
    detail: detailOf(error),
    reached: reachOf(error),
  }
  return { kind: 'sent', sent }
}
