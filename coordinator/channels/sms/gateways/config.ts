/**
 * MAILSCOUT_SMS_GATEWAYS: a JSON array in failover order. It is validated strictly, so that a mistake shows
 * at startup and not during an outage.
 */

import { type TProperties, Type } from 'typebox'
import { Value } from 'typebox/value'
import { errorMessage } from '../../../../common/errors.ts'
import { coerceString, parseJson } from '../../../../common/json.ts'
import type { Gateway } from './gateway.ts'
import type { GatewayContext, Kind, SettingError } from './kind.ts'
import { kinds } from './kinds.ts'

type KindName = keyof typeof kinds

/** Each kind adds the settings in its `fields`. */
export type GatewaySettings = { readonly kind: KindName; readonly name: string; readonly links?: boolean }

/** By default, messages are only printed. */
export const defaultGateways: GatewaySettings[] = [{ kind: 'console', name: 'console' }]

const gatewaysMax = 10
const nameRule = 'must be 1 to 32 lowercase letters, digits, - and _, starting with a letter or digit'
const Name = Type.Optional(Type.String({ pattern: '^[a-z0-9][a-z0-9_-]{0,31}$', description: nameRule }))
/** These fields are trimmed, because pasted values often have surrounding whitespace. */
const pasted = ['name', 'account', 'secret', 'signature_secret', 'sender', 'url', 'folder']

const isKind = (kind: unknown): kind is KindName => typeof kind === 'string' && Object.hasOwn(kinds, kind)
const kindNamed = (name: KindName): Kind => kinds[name]

const fieldsOf = (kind: KindName): TProperties => ({
  kind: Type.Literal(kind),
  ...kindNamed(kind).fields,
  links: Type.Optional(Type.Boolean()),
  name: Name,
})

/** All settings of each kind, from which the dashboard generates its form. */
export const gatewaySchemas = Object.fromEntries(
  (Object.keys(kinds) as KindName[]).map((kind) => [kind, Type.Object(fieldsOf(kind))]),
)

/**
 * Throws an Error that lists every problem. Its message completes the sentence "MAILSCOUT_SMS_GATEWAYS …",
 * and quotes no values, because they may be passwords.
 */
export function parseGateways(text: string): GatewaySettings[] {
  const value = readJson(text)
  if (!Array.isArray(value) || value.length < 1 || value.length > gatewaysMax) {
    throw new Error(`must be a JSON array of 1 to ${gatewaysMax} gateways, e.g. [{"kind":"console"}]`)
  }
  const { settings, errors } = readGateways(value)
  const listed = errors.map(({ index, path, message }) => `[${index}]${path} ${message}`)
  if (errors.length > 0) throw new Error(`has ${errors.length} error(s): ${listed.join('; ')}`)
  return settings
}

type GatewayError = SettingError & { index: number }

/** Any error makes the settings invalid. */
export function readGateways(value: readonly unknown[]): {
  settings: GatewaySettings[]
  errors: GatewayError[]
} {
  const items = value
    .map(tidied)
    .map((item) => (isKind(item?.kind) ? (typed(item, gatewaySchemas[item.kind] as Shape) as Item) : item))
  const errors = items.flatMap((item, index) => itemErrors(item).map((error) => ({ ...error, index })))
  const settings = items.map((item) => ({ ...item, name: item?.name ?? item?.kind })) as GatewaySettings[]
  settings.forEach(({ name }, index) => {
    const first = settings.findIndex((other) => other.name === name)
    if (name !== undefined && first < index)
      errors.push({
        index,
        path: '.name',
        message: `must differ from the name of [${first}] (the default name is the kind)`,
      })
  })
  return { settings, errors }
}

function readJson(text: string): unknown {
  try {
    return parseJson(text)
  } catch (error) {
    throw new Error(`is not JSON: ${errorMessage(error)}`)
  }
}

type Shape = { type?: string; items?: Shape; properties?: Record<string, Shape> }

/** Converts strings to numbers and booleans where the schema expects those. */
function typed(value: unknown, { type, items, properties }: Shape = {}): unknown {
  if (Array.isArray(value)) return value.map((item) => typed(item, items))
  if (typeof value !== 'object' || value === null || properties === undefined)
    return coerceString(value, type)
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, typed(one, properties[name])]))
}

type Item = { kind?: unknown; name?: unknown } | null | undefined

function tidied(item: unknown): Item {
  if (typeof item !== 'object' || item === null) return null
  return Object.fromEntries(
    Object.entries(item).map(([field, value]) => {
      if (typeof value !== 'string') return [field, value]
      if (field === 'kind') return [field, value.trim().toLowerCase()]
      return [field, pasted.includes(field) ? value.trim() : value]
    }),
  )
}

function itemErrors(item: Item): SettingError[] {
  const kind = item?.kind
  if (!isKind(kind)) {
    const given = typeof kind === 'string' ? `, not ${JSON.stringify(kind.slice(0, 40))}` : ''
    return [{ path: '.kind', message: `must be one of ${Object.keys(kinds).join(', ')}${given}` }]
  }
  const { errorsOf } = kindNamed(kind)
  const all = fieldsOf(kind)
  const found = [...Value.Errors(Type.Object(all, { additionalProperties: false }), item)]
  // An unknown field causes two errors.
  const distinct = found.filter(({ keyword }) => keyword !== 'boolean')
  const errors = distinct.map((error) => describeError(error, all))
  const once = new Map(errors.map((error) => [JSON.stringify(error), error]))
  return errors.length > 0 ? [...once.values()] : (errorsOf?.(item as never) ?? [])
}

type SchemaError = ReturnType<typeof Value.Errors>[number]

/** For a pattern mismatch, uses the field's description instead of quoting the pattern. */
function describeError(
  { instancePath, keyword, message, params }: SchemaError,
  fields: TProperties,
): SettingError {
  const path = instancePath.replaceAll('/', '.')
  const rule = (fields[path.slice(1)] as { description?: string } | undefined)?.description
  if (keyword === 'pattern' && rule !== undefined) return { path, message: rule }
  if (keyword === 'additionalProperties') {
    const names = (params as { additionalProperties?: string[] }).additionalProperties ?? []
    return { path, message: `has unknown fields: ${names.join(', ')}` }
  }
  return { path, message }
}

export type Fingerprint = (text: string) => string | undefined

const canonical = (settings: GatewaySettings): string =>
  JSON.stringify(Object.entries(settings).toSorted(([a], [b]) => (a < b ? -1 : 1)))

export function createGateways(
  settings: readonly GatewaySettings[],
  { isDemo = false, ...surroundings }: Omit<GatewayContext, 'isDemo'> & { isDemo?: boolean },
  fingerprint?: Fingerprint,
): Gateway[] {
  const around = { ...surroundings, isDemo: isDemo && settings.every(({ kind }) => kind === 'console') }
  return settings.map((gateway) => ({
    links: gateway.links ?? true,
    ...kindNamed(gateway.kind).create(gateway as never, around),
    fingerprint: () => fingerprint?.(canonical(gateway)),
  }))
}
