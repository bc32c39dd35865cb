/**
 * Clients of the last release keep working. `released.json.gz` is its /openapi.json.
 * A later version may add fields to a response, and values to its enums.
 */
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { Value } from 'typebox/value'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { dereference, operationsOf } from '../../support/coordinator/openapi.ts'
import { gapsBetween } from '../../support/coordinator/schema-gaps.ts'
import { addWarning } from '../../support/samples/records.ts'
import { Scene } from '../../support/samples/seeded-scene.ts'

type Operations = Map<string, Json>

const file = readFileSync(new URL('released.json.gz', import.meta.url))
const released: Operations = operationsOf(dereference(JSON.parse(gunzipSync(file).toString())))

/** What has been removed on purpose since. The changelog gives each replacement. */
const removals = [/^POST \/v1\/rollout\/quorum is gone$/]
const isAccidental = (change: string) => !removals.some((removal) => removal.test(change))

let api: TestApi
let current: Operations
/** The real response to each GET that has something to show. */
const responses = new Map<string, Json>()

beforeAll(async () => {
  api = await startTestApi()
  current = operationsOf(dereference((await api.operator('GET', '/openapi.json')).body))
  const scene = new Scene(api)
  await scene.addProbes(['eu'])
  const { roundTrip, imap } = await scene.addCustomer('Acme', 'acme.example')
  await scene.fail(roundTrip)
  await scene.reportStuck(roundTrip)
  await addWarning(api.admin, imap)
  const { customer_id } = roundTrip
  const weekly = { days: ['sun'], start_time: '02:00', duration_s: 3600, time_zone: 'UTC' }
  await scene.send('POST', '/maintenance-windows', { customer_id, name: 'Sundays', weekly })
  await scene.send('POST', '/status-pages', {
    customer_id,
    title: 'Acme',
    monitors: [{ monitor_id: roundTrip.id, name: 'Mail' }],
  })
  const ids: Record<string, string> = { monitors: roundTrip.id, reports: customer_id }
  for (const route of released.keys()) {
    const [method, path = ''] = route.split(' ')
    const collection = path.split('/')[2] ?? ''
    if (method !== 'GET' || !path.startsWith('/v1') || collection === 'stream') continue
    const { status, body } = await api.operator(method, path.replace('{id}', ids[collection] ?? ''))
    ids[collection] ??= body.data?.[0]?.id
    if (status === 200) responses.set(route, body)
  }
})
afterAll(() => api.stop())

const noFields = { type: 'object', additionalProperties: false }
const schemaOf = (part: Json): Json => Object.values<Json>(part?.content ?? {})[0]?.schema

function requestOf({ parameters = [], requestBody }: Json): Json {
  const properties = Object.fromEntries(parameters.map(({ name, schema }: Json) => [name, schema]))
  const required = parameters.filter((one: Json) => one.required).map(({ name }: Json) => name)
  return { ...noFields, properties: { ...properties, body: schemaOf(requestBody) ?? noFields }, required }
}

/** What a client of `old` could send and `later` refuses, or could get from `later` and does not expect. */
function breaksBetween(old: Operations, later: Operations): string[] {
  return [...old].flatMap(([route, before]) => {
    const after = later.get(route)
    if (after === undefined) return [`${route} is gone`]
    const refused = gapsBetween(requestOf(before), requestOf(after), 'request')
    const unexpected = Object.entries(before.responses).flatMap(([status, response]) => {
      if (after.responses[status] === undefined) return [{ path: status, what: 'is gone' }]
      return gapsBetween(schemaOf(after.responses[status]) ?? true, schemaOf(response) ?? true, status)
    })
    const gaps = [...refused, ...unexpected.filter(({ what }) => !/^(enum \w|unknown field)/.test(what))]
    return gaps.map(({ path, what }) => `${route} ${path}: ${what}`)
  })
}

const opened = (schema: Json): Json =>
  JSON.parse(JSON.stringify(schema), (name, value) =>
    name === 'additionalProperties' && value === false ? undefined : value,
  )

test('every operation exists, takes what it took, and returns what it returned', () => {
  expect(breaksBetween(released, current).filter(isAccidental)).toEqual([])
})

test('real responses match its schemas', () => {
  expect(responses.size).toBeGreaterThan(20)
  const errors = [...responses].flatMap(([route, body]) =>
    Value.Errors(opened(schemaOf(released.get(route).responses[200])), body).map(
      ({ instancePath, message }) => `${route} ${instancePath} ${message}`,
    ),
  )
  expect(errors.filter(isAccidental)).toEqual([])
})

test.each<[string, (operation: Json) => unknown, string]>([
  ['a new required field', ({ body }) => body.required.push('period_s'), 'request.body.period_s: required'],
  ['a removed field', ({ body }) => delete body.properties.mode, 'request.body.mode: unknown field'],
  ['a removed value', ({ body }) => body.properties.kind.enum.shift(), 'request.body.kind: enum roundtrip'],
  ['a lower limit', ({ body }) => body.properties.quorum.maximum--, 'request.body.quorum: maximum 49'],
  ['a field that may be missing', ({ shown }) => shown.required.shift(), '201.id: required'],
  [
    'a field that may be null',
    ({ shown }) => Object.assign(shown.properties.group, { type: ['string', 'null'] }),
    '201.group: type null',
  ],
])('%s would be noticed', (_, change, expected) => {
  const route = 'POST /v1/monitors'
  const only = (operation: Json) => new Map([[route, operation]])
  const changed = structuredClone(released.get(route))
  change({ body: schemaOf(changed.requestBody), shown: schemaOf(changed.responses[201]) })
  expect(breaksBetween(only(released.get(route)), only(changed))).toEqual([`${route} ${expected}`])
})
