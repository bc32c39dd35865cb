/**
 * Every error that crosses a component boundary has a code from this list. Callers switch on the code, and
 * the message tells people what to do. The value is `temporary`: the same call may succeed later.
 */
export const errorCodes = {
  // Signed documents and certificates
  SIGNATURE_INVALID: false,
  DOCUMENT_MALFORMED: false,
  DOCUMENT_TYPE_WRONG: false,
  AUDIENCE_WRONG: false,
  ISSUER_UNKNOWN: false,
  DOCUMENT_EXPIRED: false,
  DOCUMENT_NOT_YET_VALID: false,
  DOCUMENT_REPLAYED: false,
  DOCUMENT_OUTDATED: false,
  CERTIFICATE_INVALID: false,
  RETURN_DOMAIN_NOT_PINNED: false,
  RECIPIENT_WRONG: false,
  // The probe link
  FRAME_MALFORMED: false,
  FRAME_TOO_LARGE: false,
  FRAME_UNEXPECTED: false,
  VERSION_UNSUPPORTED: false,
  ENROLMENT_REFUSED: false,
  PROBE_UNKNOWN: false,
  SESSION_SUPERSEDED: true,
  LINK_LOST: true,
  // Results
  RESULT_FOREIGN: false,
  RESULT_MALFORMED: false,
  RESULT_TOO_OLD: false,
  // Requests
  REQUEST_INVALID: false,
  UNAUTHENTICATED: false,
  /** The password was right, but a code is missing or wrong, or a second factor has yet to be set up. */
  SECOND_FACTOR_REQUIRED: false,
  FORBIDDEN: false,
  CUSTOMER_SUSPENDED: false,
  /** The request came over plain HTTP from a public address. */
  HTTPS_REQUIRED: false,
  NOT_FOUND: false,
  METHOD_NOT_ALLOWED: false,
  BODY_TOO_LARGE: false,
  MEDIA_TYPE_UNSUPPORTED: false,
  CONFLICT: false,
  IDEMPOTENCY_CONFLICT: false,
  /** The resource has changed since the ETag in If-Match was read. */
  PRECONDITION_FAILED: false,
  SERVICE_LEVEL_EXCEEDED: false,
  RATE_LIMITED: true,
  NOT_READY: true,
  /** The work reached its time or memory limit, and was terminated. */
  RESOURCE_LIMIT: false,
  INTERNAL: true,
  // Mail
  MAIL_MALFORMED: false,
  HEADER_UNSAFE: false,
  ADDRESS_INVALID: false,
  TARGET_FORBIDDEN: false,
  NO_OWN_ROUTE: true,
  SUBMISSION_FAILED: true,
  // Sending mail: the SMTP session, and finding the server
  SMTP_CONNECTION_FAILED: true,
  SMTP_TLS_FAILED: true,
  SMTP_REFUSED_FOR_NOW: true,
  SMTP_REFUSED: false,
  SMTP_PROTOCOL: false,
  SMTP_DEADLINE: true,
  MAIL_HOST_NOT_FOUND: false,
  MAIL_NOT_ACCEPTED: false,
  DNS_UNAVAILABLE: true,
  // Operation
  CONFIG_INVALID: false,
  KEY_UNREADABLE: false,
  /** A stored password was encrypted with a key that is not available. */
  SECRET_UNREADABLE: false,
  /** The provider refused to issue an access token for a monitor's OAuth settings. */
  OAUTH_REJECTED: false,
  IDENTITY_UNREADABLE: false,
  STORE_UNREADABLE: false,
  GATEWAY_REFUSED: false,
  GATEWAY_UNAVAILABLE: true,
  /** The gateway queued it but cannot send it yet. It may still go out, so a retry could duplicate it. */
  GATEWAY_QUEUED: false,
  /** The request was sent but got no response. A retry could duplicate the message. */
  GATEWAY_OUTCOME_UNKNOWN: false,
  DATABASE_UNAVAILABLE: true,
  /** The data directory has been in use, but its database is gone. */
  DATABASE_MISSING: false,
  DATABASE_ROLES_MISSING: false,
  DATABASE_TOO_NEW: false,
  MIGRATION_CHANGED: false,
  MIGRATION_FAILED: false,
} as const satisfies Record<string, boolean>

export type ErrorCode = keyof typeof errorCodes

export class MailscoutError extends Error {
  override readonly name = 'MailscoutError'
  readonly code: ErrorCode
  readonly temporary: boolean
  /** The offending field, if any, as a path in the input (`target.address`). */
  readonly field: string | undefined

  constructor(code: ErrorCode, message: string, options: { field?: string; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.code = code
    this.temporary = errorCodes[code]
    this.field = options.field
  }
}

export const isMailscoutError = (error: unknown, code?: ErrorCode): error is MailscoutError =>
  error instanceof MailscoutError && (code === undefined || error.code === code)

/** The message of anything that was thrown. If all addresses of a host fail, Node's error has none itself. */
export function errorMessage(error: unknown): string {
  if (error instanceof AggregateError && error.message === '')
    return error.errors.map(errorMessage).join('; ')
  return error instanceof Error ? error.message : String(error)
}

/** For `fetch`, whose own message is always "fetch failed". */
export const causeMessage = (error: unknown): string =>
  errorMessage(error instanceof Error && error.cause !== undefined ? error.cause : error)
