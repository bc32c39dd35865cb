/** URLs, AS numbers and durations as people paste them, in requests and in the dashboard's fields. */
import Fastify from 'fastify'
import type { TSchema } from 'typebox'
import { expect, test } from 'vitest'
import type { ApiContext, ApiServer } from '../../../coordinator/api/context.ts'
import { registerResources } from '../../../coordinator/api/server.ts'
import { validatorCompiler } from '../../../coordinator/api/validation.ts'
import { type Node, nodeOf, withoutNull } from '../../../coordinator/contract/expectation.ts'
import { isDuration } from '../../../coordinator/web/forms/labels.ts'
import { asn, duration } from '../../../coordinator/web/forms/typed.ts'

const bodies = new Map<string, TSchema>()
const app = Fastify() as unknown as ApiServer
app.addHook('onRoute', ({ method, url, schema }) => {
  if (schema?.body !== undefined) bodies.set(`${method} ${url}`, schema.body as TSchema)
})
registerResources(app, {} as ApiContext)

function patch(resource: string) {
  const schema = bodies.get(`PATCH /${resource}/:id`) ?? {}
  const check = validatorCompiler({ schema, httpPart: 'body', method: '', url: '' })
  return (body: object) => {
    const { value, error } = check(body) as { value?: object; error?: Error }
    return value ?? error?.message
  }
}
const monitor = patch('monitors')
const probe = patch('probes')

test.each(['1h30', '1 h 30', '90 min', '1 h 30 min', '1h29m60s', '89m60s'])('%j is 5400 seconds', (text) => {
  expect(monitor({ period_s: text })).toEqual({ period_s: 5400 })
  expect(duration.read(text)).toBe(5400)
})

test('a trailing number without a unit gets the next smaller unit', () =>
  expect(['2m05', '1d12', '1d 2h 30'].map(duration.read)).toEqual([125, 129_600, 95_400]))

test.each(['', '1h90', '1.5h30', '30s5', '1 30h', '1h 30 30', '2 days'])('%j is not an interval', (text) =>
  expect(monitor({ period_s: text })).toContain('period_s must be a whole number from 1 to 86400'),
)

test('every duration in a request body accepts a unit', () => {
  const integers = (outer: Node, path: string): [string, Node][] => {
    const node = withoutNull(outer)
    if (node.type === 'integer') return [[path, node]]
    if (node.items !== undefined) return integers(node.items, path)
    return Object.entries(node.properties ?? {}).flatMap(([name, one]) => integers(one, `${path}.${name}`))
  }
  const durations = [...bodies]
    .flatMap(([request, schema]) => integers(nodeOf(schema), request))
    .filter(([path]) => isDuration(path))
  expect(durations.length).toBeGreaterThan(20)
  expect(durations.filter(([, { read }]) => read?.('1h30' as never) !== 5400).map(([path]) => path)).toEqual(
    [],
  )
})

test.each(['AS24940', ' as 24940', 'ASN24940'])('%j is an AS number', (text) => {
  expect(probe({ asn: text })).toEqual({ asn: 24940 })
  expect(asn.read(text)).toBe(24940)
})

test('a plain AS number still works, and other text is refused', () => {
  expect([asn.read('24940'), probe({ asn: null })]).toEqual([24940, { asn: null }])
  for (const text of ['AS', 'AS0', 'AS1.10', 'AS-HETZNER'])
    expect(probe({ asn: text })).toContain('asn must be a whole number')
})

test.each([
  ['https://Mail.acme.example/owa/?realm=a@b#top', { host: 'mail.acme.example' }],
  ['https://mail.acme.example:2096', { host: 'mail.acme.example' }],
  ['http://[2001:db8::1]:8080/', { host: '2001:db8::1' }],
  ['imaps://mail.acme.example/INBOX', { host: 'mail.acme.example', port: 993 }],
  ['smtp://mx.acme.example:587/?x=1', { host: 'mx.acme.example', port: 587 }],
])('the host %s is %j', (host, target) => expect(monitor({ target: { host } })).toEqual({ target }))

test.each(['imaps://bob:hunter2@mail.acme.example', 'imaps://bob:12/hunter2@mail.acme.example'])(
  'the login in %s is refused, and not quoted',
  (host) => {
    expect(monitor({ target: { host } })).toContain('includes a login')
    expect(monitor({ target: { host } })).not.toContain('hunter2')
  },
)
