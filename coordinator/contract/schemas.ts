import { type Static, type TSchema, Type } from 'typebox'
import { teamId } from '../core/access/team.ts'
import { filterIdsMax } from '../core/monitors/search-words.ts'
import type { FieldError } from '../core/text/field-errors.ts'
import { findNamed, nameSchemas } from './names.ts'
import { readDuration } from './typed-numbers.ts'

/**
 * Extensions to JSON Schema for parsing and error messages. `expects` completes "must be …, like EXAMPLE".
 * `read` normalizes alternative notations of a value. `findError` describes what is wrong with a specific
 * value, as in "has a …".
 */
export type Typed<T> = {
  expects?: string
  read?: (value: T) => unknown
  findError?: (value: T) => string | undefined
  /** Disables normalization, for values such as passwords. */
  verbatim?: boolean
}

/** Copies a schema with a description for this use, and an example that fits the adjacent fields. */
export const field = <T extends TSchema>(schema: T, description: string, example?: Static<T>): T =>
  Type.With(schema, example === undefined ? { description } : { description, examples: [example] }) as T

export const uuidPattern = '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$'
const lowerCase = (text: string): string => text.toLowerCase()
export const Id = Type.String({
  pattern: uuidPattern,
  expects: 'a UUID',
  examples: ['0192f0c1-5b7a-7c3e-9d21-4f6a8b0c2d1e'],
  read: lowerCase,
})
const ownerId = (text: string): string => (/^team$/i.test(text) ? teamId : lowerCase(text))
export const CustomerId = field(
  Type.With(Id, { read: ownerId }) as typeof Id,
  'The customer it belongs to',
  '01a10b1f-1afb-7650-a69e-0d37f2a74de4',
)
export const MonitorId = field(Id, 'The monitor', '01a10b30-11b7-78d0-9738-f7d93d9c1724')
export const ProbeId = field(Id, 'The probe', '01a0fbe5-8df2-790f-93ac-94af0f21ddb6')
export const ContactId = field(Id, 'The contact', '01a10b26-20b4-7951-9d9d-c9f81818e811')
export const MethodId = field(Id, 'The contact method', '01a10b26-1ecb-736e-81e7-4ef5e8e25d94')
export const PolicyId = field(Id, 'The escalation policy', '01a10b2a-50ee-76b1-af03-675a1600a35a')
export const ScheduleId = field(Id, 'The on-call schedule', '01a10b28-3c1e-7a40-8b52-6e0f1d2c7a91')
export const SystemId = field(Id, 'The mail system', '01a10b2e-6d0f-7c41-a3a5-5b1f0c7d9e20')
export const IncidentId = field(Id, 'The incident', '01a2091d-8c3a-7739-b734-d7c1c7fde805')

/** For the body of a request that creates something. */
export const NewOwner = Type.Optional(
  field(
    CustomerId,
    'The customer it belongs to. Required with an operator key; a customer key implies its own customer',
  ),
)
/** Like `NewOwner`, for resources that the operator's team can also own. */
export const NewOwnerOrTeam = Type.Optional(
  field(
    NewOwner,
    "The customer it belongs to, or `team` for the operator's team. A customer key implies its own",
  ),
)
export const TeamPolicyId = (description: string) =>
  field(Type.Union([PolicyId, Type.Null()]), description, null)
/** For the query of a list. */
export const OwnerFilter = Type.Optional(
  field(CustomerId, 'Filter by customer. A customer key only ever sees its own data'),
)

/** Names appear in SMS: no control characters, lone surrogates, line separators or bidi controls. */
const unfitForNames = '\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069'
export const Name = Type.String({
  minLength: 1,
  maxLength: 120,
  pattern: `^(?!\\s*$)[^${unfitForNames}]+$`,
  expects: 'a name of 1 to 120 characters on one line',
  examples: ['Acme'],
  findError: nameError,
})
export const LevelName = Type.String({
  ...Name,
  expects: 'the name of a service level',
  description: "The name of the service level, which sets the customer's limits",
  examples: ['standard'],
})
export const Time = Type.String({
  format: 'date-time',
  expects: 'an ISO 8601 time with a time zone (Z is UTC)',
  examples: ['2026-11-23T15:33:48.123Z'],
  read: readTime,
})
export const Day = (description: string, example: string) =>
  Type.String({ format: 'date', expects: 'a date', description, examples: [example] })
/** `usual` is the example shown in error messages and in the API reference. */
export const Seconds = (minimum: number, maximum: number, usual = minimum) =>
  Type.Integer({ minimum, maximum, examples: [usual], read: readDuration })
export const Region = Type.String({
  pattern: '^[a-z0-9][a-z0-9-]{0,30}$',
  expects: 'a region of letters, digits and hyphens',
  description:
    'The region of the probe. Probes that share a region or a network count as one independent location',
  examples: ['us-east-1'],
  read: lowerCase,
})

function nameError(name: string): string | undefined {
  if (name === '') return 'is blank: enter a name, like Acme'
  const unfit = new RegExp(`[${unfitForNames}]`, 'u').exec(name)?.[0].codePointAt(0)
  if (unfit === undefined) return undefined
  const code = unfit.toString(16).toUpperCase().padStart(4, '0')
  return `contains the invisible character U+${code}: remove it`
}

/** Accepts a space for the T, missing seconds, and a space for the + (as after URL decoding). */
function readTime(text: string): string {
  const parts = /^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:\.\d+)?)?(?: ?[Zz]|([ +-])(\d\d):?(\d\d))$/.exec(
    text,
  )
  if (parts === null) return text
  const [, date, minute, second = ':00', sign, hours, minutes] = parts
  const zone = sign === undefined ? 'Z' : `${sign.replace(' ', '+')}${hours}:${minutes}`
  return `${date}T${minute}${second}${zone}`
}

export const oneOf = <const T extends readonly string[]>(...values: T) =>
  Type.Unsafe<T[number]>({ type: 'string', enum: [...values] })

export const Mode = field(
  oneOf('seed', 'fast', 'hedged'),
  'How an outage is confirmed. `seed` (Retry first): the location that saw the failure must also fail a ' +
    're-test. `fast` (Fast): one failed test per location is enough. `hedged` (Confirm early): like Fast, ' +
    'but the other locations start testing as soon as a test is slow',
  'seed',
)

/** For responses: `type: [x, null]` is serialized faster than a union. */
export const orNull = <T extends TSchema & { type: string }>(schema: T) =>
  Type.Unsafe<Static<T> | null>({ ...schema, type: [schema.type, 'null'] })

export const Text = Type.String()
export const Num = Type.Number()
export const Int = Type.Integer()
export const Truth = Type.Boolean()
export const Etag = field(
  Text,
  'Changes only with the settings. Send it as `If-Match` to change or delete only what you have seen',
  '"5d41402abc4b2a76b9719d91"',
)
export const Detail = Type.Record(Type.String(), Type.Unknown())

/** A page of `Contact` is named `ContactList`. */
export function listOf<T extends TSchema>(item: T) {
  const list = Type.Object({
    data: Type.Array(item, { description: 'The items on this page' }),
    next_cursor: field(orNull(Text), 'Pass it as `cursor` to get the next page; null on the last page', null),
  })
  const named = findNamed(item)
  if (named !== undefined) nameSchemas({ [`${named.name}List`]: list })
  return list
}

export const ById = Type.Object({ id: field(Id, 'The id of the resource') })

export const Search = (description: string) =>
  Type.String({
    maxLength: 400,
    pattern: '^\\P{Cc}*$',
    expects: 'a few words',
    description,
    examples: ['acme'],
  })

/** For a filter, so a name that cannot exist finds nothing. */
export const DomainName = (description: string) =>
  Type.String({
    maxLength: 255,
    pattern: '^\\P{Cc}*$',
    expects: 'a domain',
    description,
    examples: ['acme.example'],
  })

const anyUuid = uuidPattern.slice(1, -1).replaceAll('a-f', 'a-fA-F')

/** For a filter. */
export const Ids = (which: string) =>
  Type.String({
    pattern: `^${anyUuid}(, ?${anyUuid}){0,${filterIdsMax - 1}}$`,
    description: `${which} with these ids: up to ${filterIdsMax}, separated by commas`,
    expects: `up to ${filterIdsMax} ids with commas between them`,
    examples: ['01a10b30-11b9-7c52-8e07-3c9a41d6f2b8'],
  })

export const listQueryMax = 500
export const pagingQuery = {
  limit: Type.Optional(
    Type.Integer({ minimum: 1, maximum: listQueryMax, default: 50, description: 'The page size' }),
  ),
  cursor: Type.Optional(
    Type.String({
      maxLength: 200,
      expects: 'the next_cursor of the previous page',
      description: 'The `next_cursor` of the previous response, to get the next page',
      examples: ['aSAwMTkyZjBjMS01YjdhLTdjM2UtOWQyMS00ZjZhOGIwYzJkMWU'],
    }),
  ),
}

/** An object schema for a query or body. Unknown fields are rejected. */
export const query = <T extends Record<string, TSchema>>(properties: T) =>
  Type.Object(properties, { additionalProperties: false })

/** A PATCH body: all fields are optional, and unknown ones are rejected, unlike with Type.Partial. */
export const partial = <T extends Record<string, TSchema>>(properties: T) =>
  query(Type.Partial(Type.Object(properties)).properties)

/** Operators may narrow a list down to one customer. */
export const OwnedListQuery = query({ ...pagingQuery, customer_id: OwnerFilter })
export const ListQuery = query(pagingQuery)

const tooShort = 'has too few digits: it should look like +61412345678'
const FieldErrorSchema = Type.Unsafe<FieldError>(
  Type.Object({
    field: field(Text, 'The path of the field, such as `methods.0.address`', 'methods.0.address'),
    message: field(Text, 'The error message, written to follow the field name', tooShort),
    code: Type.Optional(
      field(
        Text,
        'Names some errors, so that a client can word them itself. `request_refused`: the message is a ' +
          'sentence about the whole request. More may be added',
        'not_below_timeout',
      ),
    ),
    params: Type.Optional(field(Detail, 'The values that belong to `code`', { limit_s: 600 })),
    allowable_addresses: Type.Optional(
      field(Type.Array(Text), 'For a private URL: what to add to `destination_networks` to allow it', [
        '192.168.1.5',
      ]),
    ),
  }),
)

/** The format of every error response (RFC 9457). The example is a new contact whose number lacks a digit. */
export const ProblemSchema = Type.Object({
  type: field(Text, 'The error code as a URN', 'urn:mailscout:problem:REQUEST_INVALID'),
  title: field(Text, 'The HTTP status text', 'Bad Request'),
  status: Type.Integer({ description: 'The HTTP status code', examples: [400] }),
  code: field(Text, 'A stable, machine-readable error code', 'REQUEST_INVALID'),
  detail: field(Text, 'What is wrong and how to fix it', `methods.0.address ${tooShort}`),
  errors: Type.Optional(
    Type.Array(FieldErrorSchema, { description: 'The invalid fields, if the request failed validation' }),
  ),
})

/** A timestamp on the day of the example outage in the API reference. */
export const at = (time: string): string => `2026-11-23T${time}Z`

nameSchemas({ Problem: ProblemSchema, FieldError: FieldErrorSchema, ConfirmationMode: Mode })
