/**
 * A look-up is a series of requests: to the registry, along its redirects, and around the expiration date to
 * the registrar. Each waits for its own server, so a slow registrar does not hold up a registry.
 */
import { dayMs, hourMs, minuteMs, secondMs } from '../../../../common/durations.ts'
import { usableUrl } from '../../../core/settings/rdap-url.ts'
import { usualTiming } from '../../../core/warnings/kind.ts'
import { type DomainObject, isRedirect, readDomainObject, redirectsMax } from './rdap.ts'
import {
  type Answer,
  autoRenewGraceMs,
  expiringMs,
  type Failure,
  type Registration,
  type RegistrationState,
  stateOf,
} from './registration.ts'

/** `fallback` is set while the registrar is asked. It is the result if the registrar gives no date. */
export type Step = { url: string; redirects: number; fallback?: Answer }
export type Result = { answer: Answer } | { failure: Failure }
export type Reply =
  { status: number; location: string; body: string; retryAfterMs: number | null } | { error: string }

const requestGapMs = 2 * secondMs
const rateLimitPauseMs = 5 * minuteMs
/** Then the registry's answer counts alone, or a registrar's rate limit could withhold it for days. */
export const registrarWaitMsMax = 10 * minuteMs
/** The minimum gap before a look-up that a user or a changed record triggers. */
export const lookUpGapMs = minuteMs

const intervalsMs: Record<RegistrationState, number> = {
  held: hourMs,
  expired: hourMs,
  expiring: 4 * hourMs,
  unknown: dayMs,
  registered: dayMs,
}
const retryMs = 2 * hourMs

export function afterReply(
  known: Registration,
  step: Step,
  reply: Reply,
  nowMs: number,
): Result | { step: Step } {
  const { fallback } = step
  const failed = (failure: Failure): Result => (fallback ? { answer: fallback } : { failure })
  if ('error' in reply) return failed({ code: 'unreachable', error: reply.error })
  const { status } = reply
  if (isRedirect(status)) {
    const url = usableUrl(reply.location, step.url)
    if (url === null || step.redirects >= redirectsMax) return failed({ code: 'bad_redirect' })
    return { step: { ...step, url, redirects: step.redirects + 1 } }
  }
  if (status === 404) return failed({ code: 'not_found' })
  if (status === 429) return failed({ code: 'rate_limited' })
  if (status !== 200) return failed({ code: 'http_error', status })
  const object = readDomainObject(reply.body, known.name, step.url)
  if (object === null) return failed({ code: 'invalid' })
  if (fallback === undefined) return afterRegistry(known, object, nowMs)
  const registrar_ms = object.registrar_expiration_ms ?? object.expiration_ms ?? fallback.registrar_ms
  return { answer: { ...fallback, registrar_ms } }
}

function afterRegistry(known: Registration, object: DomainObject, at_ms: number): Result | { step: Step } {
  const {
    holds,
    expiration_ms: registry_ms,
    registrar_expiration_ms: registrar_ms,
    registrar_url: url,
  } = object
  const answer = { at_ms, holds, registry_ms, registrar_ms }
  if (url === null || registrar_ms !== null || !isAroundExpiry(object, at_ms)) return { answer }
  const fallback = { ...answer, registrar_ms: known.answer?.registrar_ms ?? null }
  // News of a hold does not wait for the registrar.
  return holds.length > 0 ? { answer: fallback } : { step: { url, redirects: 0, fallback } }
}

/** Not every registry says that it has added a year, so a date that is almost a year ahead counts too. */
function isAroundExpiry({ expiration_ms, is_auto_renewed }: DomainObject, nowMs: number): boolean {
  if (expiration_ms === null) return false
  const leftMs = expiration_ms - nowMs
  const mayBeExtended = leftMs <= 366 * dayMs && leftMs > 365 * dayMs - autoRenewGraceMs
  return is_auto_renewed || mayBeExtended || leftMs <= expiringMs
}

/** How long the server is left alone after this reply (RFC 7480 §5.5). */
export function pauseAfter(reply: Reply): number {
  if ('error' in reply || reply.status < 400) return requestGapMs
  const askedMs = reply.retryAfterMs ?? (reply.status === 429 ? rateLimitPauseMs : 0)
  return Math.min(Math.max(askedMs, requestGapMs), dayMs)
}

export type Finished = Registration & { state: RegistrationState; due_ms: number }

/** `spread` is a random number below 1, which separates domains that were added together. */
export function finish(known: Registration, result: Result, nowMs: number, spread: number): Finished {
  // An answer outlasts failures for as long as its warning does.
  const isRecent = known.answer !== null && nowMs - known.answer.at_ms < usualTiming.unobservedMsMax
  const { answer, failure } = { answer: isRecent ? known.answer : null, failure: null, ...result }
  const state = stateOf(answer)
  const isSettled = failure === null || failure.code === 'no_service' || failure.code === 'not_found'
  const waitMs = Math.min(intervalsMs[state], isSettled ? dayMs : retryMs)
  return {
    name: known.name,
    answer,
    failure,
    state,
    due_ms: nowMs + Math.round(waitMs * (0.9 + 0.2 * spread)),
  }
}
