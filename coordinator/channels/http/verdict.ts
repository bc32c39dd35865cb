/** What a provider's answer means, and how we report it. */
import type { Static, TSchema } from 'typebox'
import { Value } from 'typebox/value'
import { type ErrorCode, MailscoutError } from '../../../common/errors.ts'
import { printable } from '../../../common/printable.ts'
import type { Answer } from './exchange.ts'

export type Verdict = {
  outcome: 'accepted' | 'refused' | 'unavailable' | 'queued' | 'unknown'
  /** The provider's own words; by default, the body of its answer. */
  words?: string | undefined
  /** Our remark on it. */
  note?: string | undefined
  providerId?: string | undefined
}

/** It has taken nothing and may later: Request Timeout, Too Early, Too Many Requests. */
const statusesToRetry: readonly number[] = [408, 425, 429]

/** What a status means by itself. A 5xx leaves the outcome open: a proxy may have lost only the answer. */
export function outcomeOf(status: number): Verdict['outcome'] {
  if (status >= 200 && status < 300) return 'accepted'
  if (status >= 500) return 'unknown'
  return statusesToRetry.includes(status) ? 'unavailable' : 'refused'
}

/** The answer, if it is as the provider documents it, and not half a body or the page of a proxy. */
export function parsed<S extends TSchema>(schema: S, { body }: Answer): Static<S> | undefined {
  try {
    const value: unknown = JSON.parse(body)
    return Value.Check(schema, value) ? value : undefined
  } catch {
    return undefined
  }
}

/** A good status with an answer that we cannot read: the message may be on its way. */
export const unreadable: Verdict = {
  outcome: 'unknown',
  note: "the response does not match the provider's documented format",
}

/** How much of the answer is quoted in messages. */
const quotedCharactersMax = 200

const codes = {
  refused: 'GATEWAY_REFUSED',
  unavailable: 'GATEWAY_UNAVAILABLE',
  queued: 'GATEWAY_QUEUED',
  unknown: 'GATEWAY_OUTCOME_UNKNOWN',
} as const satisfies Record<string, ErrorCode>

/** Returns the acceptance, or throws the error for any other outcome. `hide` removes our secrets. */
export function conclude(
  name: string,
  { status, body }: Answer,
  { outcome, words = body, note, providerId }: Verdict,
  hide: (text: string) => string,
): Acceptance {
  const said = printable(hide(words).slice(0, quotedCharactersMax)).trim()
  if (outcome === 'accepted') {
    return { ...(providerId === undefined ? {} : { providerId }), said: said || `status ${status}` }
  }
  const parts = [`${name} answered ${status}`, said && `: ${said}`, note && `; ${note}`]
  throw new MailscoutError(codes[outcome], parts.filter(Boolean).join(''))
}

export type Acceptance = {
  /** The provider's id of the message, if it gave one. */
  providerId?: string
  /** What the gateway answered, in a few printable words. */
  said?: string
  /** It has agreed to report the delivery. */
  givesReceipt?: true
}
