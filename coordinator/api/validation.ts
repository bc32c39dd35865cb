/** Validates requests by their route schemas, after `normalizeInput`. It adds and removes no fields. */
import type { FastifySchemaCompiler } from 'fastify'
import type { TSchema } from 'typebox'
import { Compile, type Validator } from 'typebox/compile'
import { Settings } from 'typebox/system'
import { Value } from 'typebox/value'
import { isStorable } from '../../common/storable.ts'
import { missing, type Node, nodeOf, unknownName, withoutNull, wrong } from '../contract/expectation.ts'
import { type FieldError, RequestError } from '../manage/errors.ts'
import { normalizeInput } from './normalize-input.ts'

/** More errors than this would not be read. */
const errorsMax = 20
Settings.Set({ maxErrors: errorsMax })

type SchemaError = { keyword: string; schemaPath: string; instancePath: string; params: object }

/** Compiles on first use, because all schemas together would take a large part of a start. */
export const validatorCompiler: FastifySchemaCompiler<TSchema> = ({ schema, httpPart }) => {
  let validator: Validator | undefined
  return (value: unknown) => {
    validator ??= Compile(schema)
    // Treat a missing body as empty, so that the errors name the missing fields.
    const normalized = normalizeInput(nodeOf(schema), value ?? {})
    const candidate = httpPart === 'body' ? normalized : Value.Convert(schema, normalized)
    if (validator.Check(candidate)) {
      const errors = unstorableIn(candidate, [])
      return errors.length === 0 ? { value: candidate } : { error: new RequestError(errors) }
    }
    const errors = validator.Errors(candidate) as SchemaError[]
    return { error: new RequestError(describeErrors(nodeOf(schema), errors, candidate)) }
  }
}

function unstorableIn(value: unknown, path: readonly string[]): FieldError[] {
  if (typeof value === 'string' && !isStorable(value))
    return [{ field: path.join('.'), message: 'contains a NUL or an unpaired surrogate: remove it' }]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, member]) => unstorableIn(member, [...path, name]))
}

function describeErrors(schema: Node, errors: SchemaError[], value: unknown): FieldError[] {
  const fieldErrors = new Map<string, FieldError>()
  for (const error of errors.flatMap((error) => errorsOf(schema, error, value))) {
    // An error in a nested field is more useful than the error that its parent matches no alternative.
    const isCovered = [...fieldErrors.keys()].some((field) => `${field}.`.startsWith(`${error.field}.`))
    if (!isCovered) fieldErrors.set(error.field, error)
  }
  return [...fieldErrors.values()]
}

function errorsOf(schema: Node, error: SchemaError, value: unknown): FieldError[] {
  const path = parts(error.instancePath)
  const field = path.join('.')
  // Report an error in one alternative as an error of the union.
  const node = at(schema, parts(error.schemaPath.replace(/\/(anyOf\/\d+|additionalProperties)$/, ''))) as Node
  const members = withoutNull(node).properties ?? {}
  switch (error.keyword) {
    case 'required':
      return (error.params as { requiredProperties: string[] }).requiredProperties.map((name) => ({
        field: [...path, name].join('.'),
        message: missing(members[name] ?? {}),
      }))
    case 'boolean':
      return [{ field, message: unknownName(path.at(-1) ?? '', Object.keys(members)) }]
    case 'additionalProperties':
      // Each unknown field also causes a `boolean` error.
      return []
    default:
      return [{ field: field || 'body', message: wrong(node, at(value, path)) }]
  }
}

const parts = (pointer: string): string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))

const at = (value: unknown, path: readonly string[]): unknown =>
  path.reduce((inner, part) => (inner as Record<string, unknown> | undefined)?.[part], value)
