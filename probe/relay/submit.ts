/** One SMTP session with the relay. */

import type { Credentials } from '../../common/dialogue/credentials.ts'
import { DialogueFailure, formatResponse, type StageTime } from '../../common/dialogue/failure.ts'
import { withLoginAdvice } from '../../common/dialogue/login-advice.ts'
import { smtpTlsOf, withTlsRemedy } from '../../common/dialogue/tls-policy.ts'
import { errorMessage } from '../../common/errors.ts'
import type { ReasonCode } from '../../common/reason-codes.ts'
import { type Instant, instantNow, type Runtime } from '../../common/runtime.ts'
import { createAccountResolver } from '../../common/smtp/mx.ts'
import { machineName, submitMail } from '../../common/smtp/submit.ts'
import type { Stage } from '../../common/wire/results.ts'
import { isRefusal } from '../inbox/oauth.ts'
import type { ReadCredentials } from './credentials.ts'
import type { RelayAccount } from './setting.ts'

export type RelayMessage = { from: string; to: string; text: string; envelopeId?: string }

export type Submission = { stages: Stage[]; response: string } & (
  | { ok: true; at: Instant }
  /** `smtpStage`: where the session ended, in more detail than `stage`. */
  | {
      ok: false
      stage: string
      smtpStage?: string
      code?: number | undefined
      reasonCode?: ReasonCode | undefined
    }
)

export type SubmitHow = {
  runtime: Runtime
  credentials: ReadCredentials
  budgetMs: number
  signal: AbortSignal
}

/** The timeout for connecting, the greeting and TLS. */
const openingMs = 40_000
const textCharsMax = 250

/** Never rejects. */
export async function submitToRelay(
  { host, port, ca, legacy_tls, guard, dnsServers, ...server }: RelayAccount,
  { from, to, text, envelopeId: envid }: RelayMessage,
  { runtime, credentials, budgetMs, signal }: SubmitHow,
): Promise<Submission> {
  let auth: Credentials | undefined
  try {
    auth = await credentials()
  } catch (error) {
    const response = errorMessage(error).slice(0, textCharsMax)
    return { ok: false, stages: [], stage: 'relay_token', code: isRefusal(error) ? 535 : undefined, response }
  }
  try {
    const { stages, reply } = await submitMail({
      ...(guard ?? { resolver: createAccountResolver(dnsServers) }),
      host,
      port,
      ca,
      legacy_tls,
      ...smtpTlsOf(server),
      auth,
      runtime,
      signal,
      openingMs,
      deadlineMs: budgetMs,
      heloName: machineName(),
      envelope: { from, to },
      message: Buffer.from(text),
      dsn: envid === undefined ? undefined : { envid, notify: ['FAILURE', 'DELAY'] },
    })
    const response = formatResponse(reply).slice(0, textCharsMax)
    return { ok: true, at: instantNow(runtime), stages: relayStages(stages), response }
  } catch (error) {
    const {
      stage = 'connect',
      stages = [],
      reply,
      reasonCode,
    } = error instanceof DialogueFailure ? error : {}
    return {
      ok: false,
      stages: relayStages(stages),
      stage: relayStage(stage),
      smtpStage: stage,
      code: reply?.code,
      reasonCode,
      response: (reply?.code === undefined
        ? withTlsRemedy(errorMessage(error), reasonCode)
        : withLoginAdvice(formatResponse(reply))
      ).slice(0, textCharsMax),
    }
  }
}

/** Relay stages have their own names, so that they are not mistaken for stages of the customer's server. */
function relayStage(stage: string): string {
  if (stage === 'auth') return 'relay_login'
  return ['mail', 'rcpt', 'data', 'accept'].includes(stage) ? 'relay_accept' : 'relay_connect'
}

const relayStages = (stages: readonly StageTime[]): Stage[] =>
  [...Map.groupBy(stages, ({ name }) => relayStage(name))].map(([name, parts]) => ({
    name,
    ms: parts.reduce((sum, { ms }) => sum + ms, 0),
  }))
