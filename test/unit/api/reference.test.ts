/** The API reference documents every operation and field, with examples. */
import Fastify from 'fastify'
import type { TSchema } from 'typebox'
import { Value } from 'typebox/value'
import { expect, test } from 'vitest'
import type { ApiContext, ApiServer } from '../../../coordinator/api/context.ts'
import { registerResponderFiles } from '../../../coordinator/api/monitors/responder-downloads.ts'
import { collectReference } from '../../../coordinator/api/openapi/reference.ts'
import { registerOperations } from '../../../coordinator/api/operations/operations.ts'
import { registerResources } from '../../../coordinator/api/server.ts'
import { validatorCompiler } from '../../../coordinator/api/validation.ts'
import { dereference } from '../../support/coordinator/openapi.ts'

type Node = {
  type?: string | string[]
  description?: string
  examples?: unknown[]
  default?: unknown
  enum?: unknown[]
  anyOf?: Node[]
  items?: Node
  properties?: Record<string, Node>
}
type Content = { content?: Record<string, { schema: Node }> }
type Operation = {
  summary?: string
  parameters?: { name: string; description?: string }[]
  requestBody?: Content
  responses: Record<string, Content & { description: string }>
}

const app = Fastify() as unknown as ApiServer
app.setValidatorCompiler(validatorCompiler)
const document = collectReference(app, '0.0.0-test')
registerOperations(app, {} as Parameters<typeof registerOperations>[1])
registerResponderFiles(app, { responderPath: '' })
await app.register(async (v1) => registerResources(v1.withTypeProvider(), {} as ApiContext), {
  prefix: '/v1',
})
await app.ready()
type Paths = Record<string, Record<string, Operation & { tags: string[] }>>
const reference = dereference(document()) as {
  tags: { name: string }[]
  paths: Paths
  webhooks: Paths
}
const operations = Object.entries({ ...reference.paths, ...reference.webhooks }).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, operation]) => ({ name: `${method} ${path}`, operation })),
)

const contentsOf = ({ requestBody, responses }: Operation) =>
  [['request', requestBody] as const, ...Object.entries(responses)].flatMap(([where, part]) =>
    // Further media types are other formats of the same data.
    Object.values(part?.content ?? {})
      .slice(0, 1)
      .map(({ schema }) => ({ where, schema })),
  )

type Field = { path: string; node: Node }

/** Every field at any depth. */
function fieldsOf(node: Node, path: string): Field[] {
  const inner = [...(node.anyOf ?? []), ...(node.items === undefined ? [] : [node.items])]
  const members = Object.entries(node.properties ?? {}).map(([name, member]) => ({
    path: `${path}.${name}`,
    node: member,
  }))
  return [
    ...members,
    ...members.flatMap((member) => fieldsOf(member.node, member.path)),
    ...inner.flatMap((one) => fieldsOf(one, path)),
  ]
}

/** The example that the page shows: the schema's own, or else one assembled from its fields. */
function exampleOf(node: Node): unknown {
  if (node.examples !== undefined) return node.examples[0]
  if (node.default !== undefined) return node.default
  if (node.anyOf?.[0] !== undefined) return exampleOf(node.anyOf[0])
  if (node.items !== undefined) return [exampleOf(node.items)]
  if (node.properties !== undefined)
    return Object.fromEntries(Object.entries(node.properties).map(([name, one]) => [name, exampleOf(one)]))
  return node.enum?.length === 1 ? node.enum[0] : undefined
}

/** The paths in an example that have no explicit value. */
function gapsIn(value: unknown, path: string): string[] {
  if (value === undefined) return [path]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, member]) => gapsIn(member, `${path}.${name}`))
}

test('the operations are found', () => {
  expect(operations.length).toBeGreaterThan(50)
  const tags = new Set(operations.flatMap(({ operation }) => operation.tags))
  expect(reference.tags.map(({ name }) => name).sort()).toEqual([...tags].sort())
})

/** A configuration's entries are explained with the create requests, and a reporter's state in its guide. */
const isExplainedElsewhere = (name: string, path: string) =>
  name.includes('/v1/config')
    ? /^\w+\.(service_levels|team|customers|operator_contact)/.test(path)
    : name.includes('/v1/reporters') && path.includes('.state.')

test.each(operations)('$name says what it does, and what each field means', ({ name, operation }) => {
  expect(operation.summary).toMatch(/^[A-Z][^.]{3,60}$/)
  const unexplained = (operation.parameters ?? []).filter(({ description }) => !description)
  expect(unexplained.map(({ name }) => name)).toEqual([])
  const fields = contentsOf(operation).flatMap(({ schema, where }) => fieldsOf(schema, where))
  const bare = fields.filter(({ node }) => !node.description).map(({ path }) => path)
  expect(bare.filter((path) => !isExplainedElsewhere(name, path))).toEqual([])
})

test.each(operations)('$name has explicit, valid examples', ({ operation }) => {
  for (const { schema, where } of contentsOf(operation)) {
    const example = exampleOf(schema)
    expect(gapsIn(example, where)).toEqual([])
    expect(Value.Errors(schema as TSchema, example), where).toEqual([])
    for (const { path, node } of fieldsOf(schema, where))
      for (const one of node.examples ?? []) expect(Value.Errors(node as TSchema, one), path).toEqual([])
  }
})
