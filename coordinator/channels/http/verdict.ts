/** Classifies a provider's response and turns it into an acceptance or an error. */
import type { Static, TSchema } from 'typebox'
import { Value } from 'typebox/value'
import { type ErrorCode, MailscoutError } from '../../../common/errors.ts'
import { printable } from '../../../common/printable.ts'
import type { Cause } from '../../core/notifications/blame.ts'
import type { Answer } from './exchange.ts'

export type Verdict = {
  outcome: 'accepted' | 'refused' | 'unavailable' | 'queued' | 'unknown'
  /** The provider's response text. Defaults to the response body. */
  response?: string | undefined
  /** Of a rejection, by the provider's code. Null: it has several, whatever the words suggest. */
  cause?: Cause | null | undefined
  /** Our explanation, appended to the error message. */
  note?: string | undefined
  providerId?: string | undefined
}

/** Not accepted, but a retry may succeed: Request Timeout, Too Early, Too Many Requests. */
const statusesToRetry: readonly number[] = [408, 425, 429]

/** Classifies by HTTP status alone. A 5xx is `unknown`, because a proxy may have lost only the response. */
export function outcomeOf(status: number): Verdict['outcome'] {
  if (status >= 200 && status < 300) return 'accepted'
  if (status >= 500) return 'unknown'
  return statusesToRetry.includes(status) ? 'unavailable' : 'refused'
}

/** Undefined if the body does not match the schema, like a truncated one or a proxy's error page. */
export function parsed<S extends TSchema>(schema: S, { body }: Answer): Static<S> | undefined {
  try {
    const value: unknown = JSON.parse(body)
    return Value.Check(schema, value) ? value : undefined
  } catch {
    return undefined
  }
}

/** For a success status with an unparsable body. The message may be on its way. */
export const unreadable: Verdict = {
  outcome: 'unknown',
  note: "the response does not match the provider's documented format",
}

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
  { outcome, response = body, note, providerId }: Verdict,
  hide: (text: string) => string,
): Acceptance {
  const said = printable(hide(response).slice(0, quotedCharactersMax)).trim()
  if (outcome === 'accepted') {
    return { ...(providerId === undefined ? {} : { providerId }), said: said || `status ${status}` }
  }
  const parts = [`${name} answered ${status}`, said && `: ${said}`, note && `; ${note}`]
  throw new MailscoutError(codes[outcome], parts.filter(Boolean).join(''))
}

export type Acceptance = {
  providerId?: string
  /** The gateway's response, shortened and printable. */
  said?: string
  /** The gateway has agreed to report the delivery. */
  givesReceipt?: true
}
