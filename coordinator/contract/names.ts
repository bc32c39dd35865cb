/**
 * The names under which the OpenAPI document publishes schemas. They become the type names of generated
 * clients, so they use the dashboard's words and never change.
 */
import type { TSchema } from 'typebox'

type Nameable = { properties?: object; enum?: unknown[] }

/**
 * `field`, `orNull` and `Type.Optional` copy a schema, but the copy has the same `properties` object, or the
 * same values. A schema that is derived from another's fields has new ones, and so does not inherit the name.
 */
const keyOf = ({ properties, enum: values }: Nameable) => properties ?? values?.join()

const named = new Map<unknown, { name: string; schema: TSchema }>()

/** Names object and enum schemas wherever they are used. It does not change them. */
export function nameSchemas(schemas: Record<string, TSchema>): void {
  for (const [name, schema] of Object.entries(schemas)) {
    const key = keyOf(schema)
    if (key === undefined) throw new Error(`${name} is neither an object nor an enum`)
    named.set(key, { name, schema })
  }
}

/** The name of a schema or of a copy, with the schema that was given the name. */
export const findNamed = (schema: TSchema) => named.get(keyOf(schema))
