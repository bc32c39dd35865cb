/**
 * An error in one field of a request. Where a client words it differently from the API, it also has a code
 * with parameters. The sentences for those codes are here, so that the API and the dashboard share them.
 */

/** `message` follows the field's name. */
export type FieldError = {
  field: string
  message: string
  allowable_addresses?: string[]
} & (FieldFact | { code?: undefined })

export type FieldFact =
  | LimitFact
  | { code: 'private_address'; params: PrivateAddress }
  | { code: 'ambiguous_name'; params: AmbiguousName }
  /** The whole request is refused, and `message` is a sentence of its own. */
  | { code: 'request_refused' }

type LimitFact = { code: keyof typeof limitMessages; params: { limit_s: number; service_level?: string } }
/** `range`: the kind of network that the address is in. */
export type PrivateAddress = { address: string; range: string }
export type AmbiguousName = { noun: string; name: string }

const limitMessages = {
  not_below_timeout: (limit: string) => `must be less than timeout_s (${limit})`,
  above_interval: (limit: string) =>
    `must be at most period_s (${limit}): tests must not be less frequent during an incident`,
  below_service_level: (limit: string, level = '') =>
    `must be at least ${limit} in the service level ${level}`,
}

export const isLimit = (error: FieldError): error is FieldError & LimitFact =>
  `${error.code}` in limitMessages

/** The API writes a number of seconds, and the dashboard a duration with its unit. */
export const limitMessage = ({ code, params }: LimitFact, write: (seconds: number) => string): string =>
  limitMessages[code](write(params.limit_s), params.service_level)

export const limitError = (field: string, fact: LimitFact): FieldError => ({
  field,
  message: limitMessage(fact, String),
  ...fact,
})

export const notPublic = ({ address, range }: PrivateAddress): string =>
  `${address} is not a public address (${range})`

export const unusableUrl = (reason: string): string => `cannot be used: ${reason}`

export const ambiguousName = ({ noun, name }: AmbiguousName): string =>
  `is ambiguous: more than one stored ${noun} is named "${name}"`
