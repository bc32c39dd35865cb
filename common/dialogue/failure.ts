/** Describes a failed session with a server: its stage, its category and the server's response. */

import { type ErrorCode, MailscoutError } from '../errors.ts'
import type { ReasonCode } from '../reason-codes.ts'
import type { TlsDetails } from './certificate.ts'
import { type Credentials, redactor } from './credentials.ts'

/** A server response as plain data of bounded size. Only SMTP has codes. */
export type ServerResponse = { code?: number; enhanced?: string; text: string }

/** The unredacted texts are kept separately, so that they cannot end up in a log or result. */
const originals = new WeakMap<ServerResponse, string>()

/** A copy of the response with `text` in place of the original, which may contain credentials. */
export function redacted<W extends ServerResponse>(response: W, text: string): W {
  const shown = { ...response, text }
  originals.set(shown, response.text)
  return shown
}

/**
 * The unredacted response if `error` is a rejection by the server, and otherwise ''. Use it only for
 * decisions, which must not depend on what the password happens to resemble.
 */
export function responseIn(error: unknown): string {
  const reply = error instanceof DialogueError || error instanceof DialogueFailure ? error.reply : undefined
  return reply === undefined ? '' : (originals.get(reply) ?? reply.text)
}

/** For display: `550 5.1.1 No such user`. */
export const formatResponse = ({ code, text }: ServerResponse): string =>
  (code === undefined ? text : `${code} ${text}`).trimEnd()

/** How far an attempt got, even if it failed: the server responded as a mail server, or TLS was verified. */
export type Reached = 'ehlo' | 'verified_tls'

/** How long a stage took, in milliseconds of the monotonic clock. */
export type StageTime = { name: string; ms: number }

/**
 * - `connection`: a network error or a closed connection
 * - `tls`: TLS failed or is not trusted
 * - `temporary`: deferred, as by a 4xx reply
 * - `permanent`: rejected, as by a 5xx reply
 * - `protocol`: the server violated its protocol
 * - `deadline`: the attempt timed out
 * - `unsupported`: the server accepts none of our login methods, so it has not checked the password
 */
export type FailureCategory =
  'connection' | 'tls' | 'temporary' | 'permanent' | 'protocol' | 'deadline' | 'unsupported'

const codes: Record<FailureCategory, ErrorCode> = {
  connection: 'SMTP_CONNECTION_FAILED',
  tls: 'SMTP_TLS_FAILED',
  temporary: 'SMTP_REFUSED_FOR_NOW',
  permanent: 'SMTP_REFUSED',
  protocol: 'SMTP_PROTOCOL',
  deadline: 'SMTP_DEADLINE',
  unsupported: 'SMTP_REFUSED',
}

/** An error that ends a session. `Talk` adds the stage and turns it into a `DialogueFailure`. */
export class DialogueError extends Error {
  readonly category: FailureCategory
  readonly reply: ServerResponse | undefined
  readonly reasonCode: ReasonCode | undefined

  constructor(
    category: FailureCategory,
    message: string,
    details: { reply?: ServerResponse; reasonCode?: ReasonCode | undefined; cause?: unknown } = {},
  ) {
    super(message, { cause: details.cause })
    this.category = category
    this.reply = details.reply
    this.reasonCode = details.reasonCode
  }
}

const socketReasons: Record<string, ReasonCode> = {
  ECONNREFUSED: 'connection_refused',
  ECONNRESET: 'connection_reset',
  EHOSTUNREACH: 'no_route',
  EHOSTDOWN: 'no_route',
  ENETUNREACH: 'no_route',
  ENETDOWN: 'no_route',
  ETIMEDOUT: 'timed_out',
}

export const socketReason = ({ code = '' }: NodeJS.ErrnoException): ReasonCode | undefined =>
  socketReasons[code]

/**
 * `offered` lists the login capabilities that the server announces, verbatim. `refusal` is its response to
 * the last method that was tried, if any.
 */
export function noLoginMethod(
  offered: readonly string[],
  login: Credentials,
  refusal?: DialogueError,
): DialogueError {
  const text = redactor(login)(offered.join(' ')).slice(0, 200)
  const offers = text === '' ? 'offers no login method' : `offers only ${text}`
  const needs = login.isToken
    ? 'An OAuth login needs XOAUTH2 or OAUTHBEARER.'
    : `A password login needs PLAIN, LOGIN or CRAM-MD5.${/OAUTH/.test(text) ? ' Use OAuth instead.' : ''}`
  const message = `${refusal === undefined ? '' : `${refusal.message} `}The server ${offers}. ${needs}`
  const reply = refusal?.reply ?? (text === '' ? undefined : { text })
  return new DialogueError('unsupported', message, reply && { reply })
}

export type Attempt = {
  host: string
  address: string
  port: number
  /** How it ended, for people. */
  outcome: string
  connected: boolean
  reasonCode?: ReasonCode | undefined
  /** For a backup MX: the preferred one, and how it had failed. Without `failure`, it has no address. */
  preferred?: { host: string; failure?: DialogueFailure }
  /** Of all attempts, this is the one that the `DialogueFailure` describes. */
  isReported?: true
}

type Details = {
  reply?: ServerResponse | undefined
  reasonCode?: ReasonCode | undefined
  stages?: readonly StageTime[]
  acceptedUnknown?: boolean
  attempts?: readonly Attempt[]
  reached?: readonly Reached[]
  tls?: TlsDetails | undefined
  cause?: unknown
}

export class DialogueFailure extends MailscoutError {
  readonly stage: string
  readonly category: FailureCategory
  readonly reply: ServerResponse | undefined
  readonly reasonCode: ReasonCode | undefined
  /** Every stage that was begun; the last one is the one that failed, timed up to the failure. */
  readonly stages: readonly StageTime[]
  /** The final dot was sent but got no response, so the server may have accepted the message. */
  readonly acceptedUnknown: boolean
  /** The attempts in order, if several addresses were tried. */
  readonly attempts: readonly Attempt[]
  readonly reached: readonly Reached[]
  readonly tls: TlsDetails | undefined

  constructor(category: FailureCategory, stage: string, message: string, details: Details = {}) {
    super(codes[category], message, { cause: details.cause })
    this.stage = stage
    this.category = category
    this.reply = details.reply
    this.reasonCode = details.reasonCode
    this.stages = details.stages ?? []
    this.acceptedUnknown = details.acceptedUnknown ?? false
    this.attempts = details.attempts ?? []
    this.reached = details.reached ?? []
    this.tls = details.tls
  }

  /** The same failure with the attempts that led to it, and what all of them reached. */
  withAttempts(attempts: readonly Attempt[], reached: readonly Reached[]): DialogueFailure {
    const { reply, reasonCode, stages, acceptedUnknown, tls, cause } = this
    const details = { reply, reasonCode, stages, acceptedUnknown, attempts, reached, tls, cause }
    return new DialogueFailure(this.category, this.stage, this.message, details)
  }
}
