/** Converts the error of a failed attempt to an outcome and its evidence. */

import { isIP } from 'node:net'
import type { TlsDetails } from '../../common/dialogue/certificate.ts'
import { type Attempt, DialogueFailure, formatResponse, responseIn } from '../../common/dialogue/failure.ts'
import { loginAdvice } from '../../common/dialogue/login-advice.ts'
import { errorMessage, isMailscoutError } from '../../common/errors.ts'
import { responseCharsMax } from '../../common/limits.ts'
import type { ReasonCode } from '../../common/reason-codes.ts'
import type { Tried } from '../../common/smtp/try-hosts.ts'
import type { Reach, ResultDetail } from '../../common/wire/results.ts'
import { isAboutProbe, namesProbe } from './refusal.ts'
import type { Failure } from './round-trip-state.ts'

export function failureOf(error: unknown): Failure {
  if (!(error instanceof DialogueFailure)) return failureBeforeDialogue(error)
  return {
    ...evaluationOf(error),
    ...(error.category === 'deadline' ? { cutOff: true } : {}),
    ...(isUnanswered(error) ? { silent: true } : {}),
    stages: [...error.stages],
    detail: detailOf(error),
    reached: reachOf(error),
  }
}

const isUnanswered = ({ stage, cause }: DialogueFailure): boolean =>
  stage === 'connect' && (cause as NodeJS.ErrnoException | undefined)?.code !== 'ECONNREFUSED'

/** `lookup` counts as reached only if a server was found by name. */
export function reachOf({
  attempts,
  reached,
}: Pick<Tried<DialogueFailure>, 'attempts' | 'reached'>): Reach[] {
  return [...(attempts.some(({ host }) => isIP(host) === 0) ? ['lookup' as const] : []), ...reached]
}

/** X.7.X codes usually concern our address, but every login rejection has one (RFC 4954 §6). */
const securityCode = /\b[45]\.7\.\d{1,3}\b/g

function responseIs(test: typeof namesProbe, error: DialogueFailure): boolean {
  if (error.reply === undefined) return false
  return error.stage === 'auth'
    ? test(undefined, responseIn(error).replaceAll(securityCode, ''))
    : test(error.reply.enhanced, responseIn(error), error.attempts.at(-1)?.address)
}

function evaluationOf(error: DialogueFailure): Pick<Failure, 'outcome' | 'permanent'> {
  const { category, stage } = error
  switch (category) {
    case 'permanent':
      // Microsoft may refuse a password only at MAIL, with a code that otherwise means a blocked address.
      if (stage === 'auth' || loginAdvice(responseIn(error))) return { outcome: 'auth', permanent: false }
      return { outcome: responseIs(isAboutProbe, error) ? 'blocked' : 'refused', permanent: true }
    case 'unsupported':
      return { outcome: 'refused', permanent: true }
    case 'temporary':
      return { outcome: responseIs(namesProbe, error) ? 'blocked' : 'deferred', permanent: false }
    case 'tls':
      return { outcome: 'tls', permanent: false }
    case 'connection':
    case 'protocol':
    case 'deadline':
      return { outcome: stage === 'tls' || stage === 'starttls' ? 'tls' : 'unreachable', permanent: false }
  }
}

function failureBeforeDialogue(error: unknown): Failure {
  const failure = { stages: [], detail: { reason: bounded(errorMessage(error)) } }
  if (isMailscoutError(error, 'DNS_UNAVAILABLE'))
    return { ...failure, outcome: 'dns', permanent: false, silent: true }
  if (isMailscoutError(error, 'MAIL_HOST_NOT_FOUND') || isMailscoutError(error, 'MAIL_NOT_ACCEPTED')) {
    const detail = { ...failure.detail, reason_code: 'no_such_server' } as const
    return { ...failure, detail, outcome: 'dns', permanent: true }
  }
  if (isMailscoutError(error, 'OAUTH_REJECTED'))
    return { stages: [], detail: { ...failure.detail, stage: 'oauth' }, outcome: 'not_run', permanent: true }
  if (isMailscoutError(error, 'NO_OWN_ROUTE')) {
    const detail = { ...failure.detail, reason_code: 'no_own_route' } as const
    return { ...failure, detail, outcome: 'not_run', permanent: true }
  }
  if (isMailscoutError(error, 'TARGET_FORBIDDEN')) {
    const detail = { ...failure.detail, reason_code: 'target_not_allowed' } as const
    return { ...failure, detail, outcome: 'not_run', permanent: true }
  }
  // An internal error says nothing about the mail system.
  return { ...failure, outcome: 'not_run', permanent: true }
}

export function detailOf(error: DialogueFailure): ResultDetail {
  const at = error.attempts.find(({ isReported }) => isReported) ?? error.attempts.at(-1)
  const others = error.attempts
    .filter((attempt) => attempt !== at)
    .map(({ host, address, outcome }) => `${host} [${address}] ${outcome}`)
  const reason = [error.message, ...(others.length === 0 ? [] : [`Also tried: ${others.join('; ')}`])].join(
    ' ',
  )
  const reason_code = reasonCodeOf(error)
  return {
    reason: bounded(reason),
    ...(reason_code && { reason_code }),
    stage: error.stage,
    ...(error.reply === undefined ? {} : { server_words: bounded(formatResponse(error.reply)) }),
    ...(at === undefined ? {} : serverAt({ ...at, tls: error.tls })),
    ...preferredMxOf(at),
  }
}

/** Empty unless the attempt was made at a backup MX. */
export function preferredMxOf(attempt: Attempt | undefined): Pick<ResultDetail, 'preferred_mx'> {
  if (attempt?.preferred === undefined) return {}
  const { host, failure } = attempt.preferred
  const mx = bounded(host, 255)
  if (failure === undefined) return { preferred_mx: { outcome: 'dns', mx } }
  const { outcome } = evaluationOf(failure)
  const isResponse = outcome === 'refused' || outcome === 'deferred' || outcome === 'blocked'
  const reason_code = reasonCodeOf(failure)
  return {
    preferred_mx: {
      outcome: isResponse ? outcome : 'unreachable',
      mx,
      stage: failure.stage,
      ...(reason_code && { reason_code }),
      ...(failure.reply && { server_words: bounded(formatResponse(failure.reply)) }),
    },
  }
}

function reasonCodeOf(error: DialogueFailure): ReasonCode | undefined {
  const { outcome } = evaluationOf(error)
  if (outcome === 'blocked' && !responseIs(namesProbe, error)) return 'names_no_sender'
  return error.reasonCode ?? (outcome === 'unreachable' ? 'session_failed' : undefined)
}

export function serverAt(server: {
  host: string
  address: string
  tls?: TlsDetails | undefined
}): Pick<ResultDetail, 'mx' | 'address' | 'certificate'> {
  const certificate = server.tls?.certificate
  return {
    mx: bounded(server.host, 255),
    address: bounded(server.address, 64),
    ...(certificate && { certificate }),
  }
}

export const bounded = (text: string, charsMax = responseCharsMax): string => text.slice(0, charsMax)
