/** API validation errors never cite a schema pattern or keyword: each is a sentence with an example. */
import Fastify from 'fastify'
import type { TSchema } from 'typebox'
import { describe, expect, test } from 'vitest'
import type { ApiContext, ApiServer } from '../../../coordinator/api/context.ts'
import { registerResources } from '../../../coordinator/api/server.ts'
import { validatorCompiler } from '../../../coordinator/api/validation.ts'
import { exampleOf, type Node, nodeOf, withoutNull } from '../../../coordinator/contract/expectation.ts'
import type { FieldError } from '../../../coordinator/manage/errors.ts'

type Part = { name: string; schema: TSchema; check: (value: unknown) => unknown }

const parts: Part[] = []
const app = Fastify() as unknown as ApiServer
app.addHook('onRoute', ({ method, url, schema }) => {
  for (const httpPart of ['params', 'querystring', 'body'] as const)
    if (schema?.[httpPart] !== undefined && method !== 'HEAD') {
      const described = schema[httpPart] as TSchema
      const check = validatorCompiler({ schema: described, httpPart, method: '', url })
      parts.push({ name: `${method} ${url} ${httpPart}`, schema: described, check })
    }
})
registerResources(app, {} as ApiContext)

type Place = { path: string[]; node: Node }

/** Every value that a request may contain, starting with the root. */
function places(node: Node, path: string[] = []): Place[] {
  const inner = withoutNull(node)
  const members = Object.entries(inner.properties ?? {}).flatMap(([name, member]) =>
    places(member, [...path, name]),
  )
  return [
    { path, node },
    ...members,
    ...(inner.items === undefined ? [] : places(inner.items, [...path, '0'])),
  ]
}

const wrong = [
  ...[null, true, 7, -1, 1.5, 1e12, {}, { unknownName: 1 }, [], [{}], ['x', 'x'], new Array(600).fill('x')],
  ...['7', 'true', '', ' ', 'x', '\u0007', 'ü@ü.example', 'mx.example:0', 'x'.repeat(400)],
]

function withValue(whole: unknown, [name, ...rest]: string[], value: unknown): unknown {
  if (name === undefined) return value
  const inner = (whole as Record<string, unknown> | undefined)?.[name]
  if (name === '0') return [withValue(inner, rest, value)]
  return { ...(whole as object), [name]: withValue(inner, rest, value) }
}

function errorsOf({ check }: Part, value: unknown): FieldError[] {
  const { error } = check(value) as { error?: { errors: FieldError[] } }
  return error?.errors ?? []
}

const sentence = /^(must be|is|has|contains|includes) [^{}]/
const helpful =
  /\blike \S|one of \S+, |true or false|must be (sms|roundtrip)|did you mean|the fields are \S|leave it out|remove it/
const jargon =
  /pattern|schema|anyOf|format|\^|[<>]=|undefined|\bNaN\b|additional|fewer than|equal to|\[object/i

test('the routes are found', () => {
  expect(parts.length).toBeGreaterThan(50)
  expect(parts.flatMap(({ schema }) => places(nodeOf(schema))).length).toBeGreaterThan(150)
})

describe('each validation error says what is expected', () => {
  test.each(parts)('$name', (part) => {
    const example = exampleOf(nodeOf(part.schema))
    expect(errorsOf(part, example), `the example ${JSON.stringify(example)}`).toEqual([])
    for (const { path } of places(nodeOf(part.schema))) {
      const faults = wrong.flatMap((value) => errorsOf(part, withValue(example, path, value)))
      expect(faults.length, `nothing is refused as ${path.join('.')}`).toBeGreaterThan(0)
      for (const { field, message } of faults) {
        expect(message, field).toMatch(sentence)
        expect(message, field).toMatch(helpful)
        // A field may be called `format`.
        expect(message.replace(/the fields are [\w, ]+$/, ''), field).not.toMatch(jargon)
      }
    }
  })
})

test('a request with very many errors is answered at once, with the first ones', () => {
  const part = parts.find(({ name }) => name === 'PATCH /monitors/:id body')
  const target = { address: '@'.repeat(120_000), host: ';'.repeat(120_000) }
  const many = Object.fromEntries(Array.from({ length: 5000 }, (_, at) => [`x${at}`, at]))
  const before = process.threadCpuUsage()
  expect(part && errorsOf(part, { target }).map(({ field }) => field)).toEqual([
    'target.address',
    'target.host',
  ])
  expect(part && errorsOf(part, many)).toHaveLength(20)
  expect(process.threadCpuUsage(before).user / 1000).toBeLessThan(2000)
})

test.each<[string, unknown, string, string]>([
  ['a word for a truth', { accept_echo: 'maybe' }, 'accept_echo', 'must be true or false'],
  [
    'text without quotes',
    { name: 7 },
    'name',
    'must be a name of 1 to 120 characters on one line, like Acme, in quotes',
  ],
  ['a name of blanks', { name: ' \t ' }, 'name', 'is blank: enter a name, like Acme'],
  [
    'a name with a mark that turns the reading direction',
    { name: 'A\u202eB' },
    'name',
    'contains the invisible character U+202E',
  ],
  ['camel case', { escalationPolicyId: null }, 'escalationPolicyId', 'did you mean escalation_policy_id?'],
  [
    'a letter that few servers take',
    { target: { address: 'josé@acme.example' } },
    'target.address',
    'has "é"',
  ],
  [
    'two ports',
    { target: { address: 'a@x.example', host: 'mx:26', port: 25 } },
    'target.host',
    'includes port 26, which differs',
  ],
  [
    'a URL of another protocol',
    { target: { address: 'a@x.example', host: 'ftp://x' } },
    'target.host',
    'like mx.acme.example',
  ],
])('%s is explained', (_, body, field, message) => {
  const part = parts.find(({ name }) => name === 'PATCH /monitors/:id body')
  expect(part && errorsOf(part, body)).toEqual([{ field, message: expect.stringContaining(message) }])
})
