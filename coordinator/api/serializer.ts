/** Turns a response into JSON, with only the fields of its schema. */
import fastJsonStringify from 'fast-json-stringify'

type Serializer = (value: unknown) => string

/** By the schema's text. Many routes return the same resource, and compiling is slow. */
const serializers = new Map<string, Serializer>()

function serializerOf(schema: object): Serializer {
  const text = JSON.stringify(schema)
  const serializer = serializers.get(text) ?? fastJsonStringify(withNullAsType(schema) as object)
  serializers.set(text, serializer)
  return serializer
}

/** Fastify's own serializer, but compiled on first use like the validators. */
export function serializerCompiler({ schema }: { schema: object }): Serializer {
  let serialize: Serializer | undefined
  return (value) => {
    serialize ??= serializerOf(schema)
    return serialize(value)
  }
}

type Schema = {
  type?: string | string[]
  anyOf?: Schema[]
  properties?: Record<string, Schema>
  items?: Schema
}

/**
 * Rewrites "this or null" as a list of types. For each branch of a union, the serializer would compile a
 * validator, which for a monitor holds up the thread for more than 100 ms.
 */
export function withNullAsType(schema: Schema): Schema {
  const { anyOf, properties, items } = schema
  if (anyOf !== undefined) {
    const [first, second] = anyOf
    const isNullable = anyOf.length === 2 && second?.type === 'null' && typeof first?.type === 'string'
    const { anyOf: _, ...own } = schema
    return isNullable ? { ...own, ...withNullAsType(first), type: [`${first.type}`, 'null'] } : schema
  }
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, withNullAsType(field)])
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && !Array.isArray(items) && { items: withNullAsType(items) }),
  }
}
