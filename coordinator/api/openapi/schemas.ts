/** Turns the routes' schemas into standard JSON Schema, in which named schemas are references. */
import { isDeepStrictEqual } from 'node:util'
import type { TSchema } from 'typebox'
import { findNamed } from '../../contract/names.ts'
import { exactSchemas } from './exact-schemas.ts'

export type JsonSchema = Record<string, unknown>

/** They describe one use of a schema, and may stand beside a reference. */
const annotations = ['description', 'examples', 'default', 'deprecated', 'readOnly', 'writeOnly']
/** They serve normalization and error messages (`Typed` in contract/schemas.ts). */
const privateKeywords = ['expects', 'read', 'findError', 'verbatim']

const isStandard = (keyword: string) => !privateKeywords.includes(keyword) && !keyword.startsWith('~')
const isAnnotation = (keyword: string) => annotations.includes(keyword)

const keywordsOf = (schema: TSchema, isWanted: (keyword: string) => boolean): JsonSchema =>
  Object.fromEntries(Object.entries(schema).filter(([keyword]) => isWanted(keyword)))
const rulesOf = (schema: TSchema) => keywordsOf(schema, (one) => isStandard(one) && !isAnnotation(one))

export class SchemaPublisher {
  readonly #exact = exactSchemas()
  readonly #components = new Map<string, { source: TSchema; published: JsonSchema }>()

  /** The named schemas that have been referred to, for `components.schemas`. */
  components(): Record<string, JsonSchema> {
    const sorted = [...this.#components].sort(([a], [b]) => (a < b ? -1 : 1))
    return Object.fromEntries(sorted.map(([name, { published }]) => [name, published]))
  }

  publish(given: TSchema): JsonSchema {
    const schema = this.#exact.get(given) ?? given
    const named = findNamed(schema)
    const [type, otherType] = [(schema as JsonSchema).type].flat()
    // A copy with other rules is not the named schema any more.
    if (
      named === undefined ||
      !isDeepStrictEqual(rulesOf({ ...schema, type }), { type, ...rulesOf(named.schema) })
    )
      return this.#inline(schema)
    const reference = this.#refer(named.name, named.schema)
    return {
      ...(otherType === 'null' ? { anyOf: [reference, { type: 'null' }] } : reference),
      ...keywordsOf(schema, isAnnotation),
    }
  }

  #refer(name: string, source: TSchema): JsonSchema {
    const known = this.#components.get(name)
    if (known === undefined) this.#components.set(name, { source, published: this.#inline(source) })
    else if (!isDeepStrictEqual(known.source, source)) throw new Error(`Two schemas are named ${name}`)
    return { $ref: `#/components/schemas/${name}` }
  }

  #inline(schema: TSchema): JsonSchema {
    const published = keywordsOf(schema, isStandard)
    for (const keyword of ['items', 'additionalProperties', 'propertyNames']) {
      const inner = published[keyword]
      if (typeof inner === 'object') published[keyword] = this.publish(inner as TSchema)
    }
    const { type, anyOf, enum: values, properties, patternProperties } = published
    if (Array.isArray(anyOf)) published.anyOf = anyOf.map((one) => this.publish(one))
    if (properties) {
      const fields = Object.entries(properties).map(([name, one]) => [name, optionalField(this.publish(one))])
      published.properties = Object.fromEntries(fields)
    }
    // This is how `Type.Record` describes a map, but generators understand only `additionalProperties`.
    if (patternProperties) {
      published.additionalProperties = this.publish(Object.values(patternProperties)[0])
      delete published.patternProperties
    }
    // `orNull` extends only the type, which is all that the serializer looks at.
    if (Array.isArray(values) && Array.isArray(type) && !values.includes(null))
      published.enum = [...values, null]
    return published
  }
}

/** Generators assume that a field with a `default` is always present, and would require it in a request. */
function optionalField({ default: value, ...schema }: JsonSchema): JsonSchema {
  if (value === undefined) return schema
  return { examples: [value], ...schema, description: `${schema.description}. Default: ${value}` }
}
