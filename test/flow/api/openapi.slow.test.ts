/** The OpenAPI document as an integrator's tools see it: a linter, a generator and a compiler. */

import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Value } from 'typebox/value'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { dereference, operationsOf } from '../../support/coordinator/openapi.ts'
import { variant } from '../../support/variant.ts'

const packages = join(import.meta.dirname, '../../../node_modules')

let api: TestApi
let document: Json
let folder: string
beforeAll(async () => {
  api = await startTestApi()
  document = (await api.as('')('GET', '/openapi.json')).body
  folder = await mkdtemp(join(tmpdir(), 'mailscout-openapi-'))
  await writeFile(join(folder, 'openapi.json'), JSON.stringify(document))
  await symlink(packages, join(folder, 'node_modules'))
})
afterAll(async () => {
  await api.stop()
  await rm(folder, { recursive: true, force: true })
})

/** Returns what the tool prints, and adds its errors if it fails. */
function run(tool: string, ...args: string[]): Promise<string> {
  const env = { ...process.env, REDOCLY_TELEMETRY: 'off', REDOCLY_SUPPRESS_UPDATE_NOTICE: 'true' }
  return new Promise((resolve) =>
    execFile(process.execPath, [join(packages, '.bin', tool), ...args], { cwd: folder, env }, (error, out) =>
      resolve(out || (error?.message ?? '')),
    ),
  )
}

const otherWords = /Finding|Notice|Vantage|Verdict|(?<!Status)Page/

test('every operation has an id of its own, in the words of the dashboard', () => {
  const ids = new Set<string>()
  for (const [route, { operationId }] of operationsOf({
    paths: { ...document.paths, ...document.webhooks },
  })) {
    expect(operationId, route).toMatch(/^[a-z]+([A-Z][a-z]+)+$/)
    expect(operationId, route).not.toMatch(otherWords)
    expect(ids, route).not.toContain(operationId)
    ids.add(operationId)
  }
})

test('every JSON body has a name, which `nameSchemas` gives it', () => {
  const unnamed = [...operationsOf(document)].filter(([, { requestBody, responses }]) =>
    [requestBody, ...Object.values<Json>(responses)].some((part) => {
      const schema = part?.content?.['application/json']?.schema
      return schema !== undefined && schema.$ref === undefined
    }),
  )
  expect(unnamed.map(([route]) => route)).toEqual([])
  expect(Object.keys(document.components.schemas).filter((name) => otherWords.test(name))).toEqual([])
})

/** The vocabularies of JSON Schema 2020-12, without the keywords for identifiers and definitions. */
const keywords = `$ref $comment allOf anyOf oneOf not if then else dependentSchemas prefixItems items contains
  properties patternProperties additionalProperties propertyNames unevaluatedItems unevaluatedProperties
  type enum const multipleOf maximum exclusiveMaximum minimum exclusiveMinimum maxLength minLength pattern
  maxItems minItems uniqueItems maxContains minContains maxProperties minProperties required
  dependentRequired format contentEncoding contentMediaType contentSchema
  title description default deprecated readOnly writeOnly examples`.split(/\s+/)

function keywordsIn(schema: Json): string[] {
  if (typeof schema !== 'object') return []
  const { properties = {}, anyOf = [], items, additionalProperties, propertyNames } = schema
  const inner = [...Object.values(properties), ...anyOf, items, additionalProperties, propertyNames]
  return [...Object.keys(schema), ...inner.flatMap(keywordsIn)]
}

test('the schemas have only the keywords of JSON Schema', () => {
  const schemas = Object.values(document.components.schemas)
  JSON.stringify(document, (name, value) => {
    if (name === 'schema') schemas.push(value)
    return value
  })
  const used = new Set(schemas.flatMap(keywordsIn))
  expect(used).toContain('writeOnly')
  expect([...used].filter((keyword) => !keywords.includes(keyword))).toEqual([])
})

test('real responses have a listed status and media type, and match their schema', async () => {
  const operations = operationsOf(dereference(document))
  const acme = await api.customer('Acme')
  const nobody = api.as('')
  const report = `/v1/reports/${acme.id}`
  const monitor = { name: 'Mail', kind: 'imap', target: { host: 'imap.acme.example' } }
  const csv = { 'content-type': 'text/csv' }
  const cases: [string, number, Parameters<typeof nobody>, typeof nobody?][] = [
    ['POST /v1/monitors', 201, ['POST', '/v1/monitors', monitor], acme.ask],
    ['POST /v1/monitors', 400, ['POST', '/v1/monitors', {}]],
    ['POST /v1/monitors', 401, ['POST', '/v1/monitors', {}], nobody],
    ['POST /v1/monitors', 413, ['POST', '/v1/monitors', { name: 'x'.repeat(300_000) }]],
    ['POST /v1/monitors', 415, ['POST', '/v1/monitors', 'a,b', csv]],
    ['POST /v1/monitors', 422, ['POST', '/v1/monitors', { ...monitor, period_s: 1 }, {}], acme.ask],
    ['GET /v1/monitors/{id}', 404, ['GET', `/v1/monitors/${acme.id}`]],
    ['GET /v1/probes', 403, ['GET', '/v1/probes'], acme.ask],
    ['GET /v1/reports', 200, ['GET', '/v1/reports?format=csv']],
    ['GET /v1/reports/{id}', 200, ['GET', report]],
    ['GET /v1/reports/{id}', 200, ['GET', `${report}?format=html`]],
    ['GET /v1/reports/{id}', 200, ['GET', `${report}?format=csv`]],
    ['GET /v1/metrics', 200, ['GET', '/v1/metrics']],
    ['GET /v1/config', 200, ['GET', '/v1/config']],
    ['POST /v1/imports/columns', 200, ['POST', '/v1/imports/columns', 'domain\nacme.example', csv]],
    ['POST /session', 401, ['POST', '/session', { key: 'msk_wrong' }], nobody],
  ]
  for (const [route, expected, request, ask = api.operator] of cases) {
    const { status, headers, body } = await ask(...request)
    expect(status, route).toBe(expected)
    const [type = ''] = String(headers['content-type']).split(';')
    const { content } = operations.get(route).responses[status]
    expect(Object.keys(content), route).toContain(type)
    expect(Value.Errors(content[type].schema, body), route).toEqual([])
  }
})

test("Redocly's recommended rules find neither an error nor a warning", async () => {
  const report = await run('redocly', 'lint', 'openapi.json', '--extends=recommended', '--format=json')
  expect(JSON.parse(report).problems).toEqual([])
})

/** It is only compiled. Each `@ts-expect-error` fails if a type is too loose. */
const program = `
import createClient from 'openapi-fetch'
import type { components, paths, webhooks } from './api.d.ts'

type Schemas = components['schemas']
const client = createClient<paths>()
const params = { path: { id: '' } }

const body: Schemas['NewMonitor'] = { name: 'Mail', kind: 'roundtrip', target: { address: 'a@x.example' } }
const { data, error } = await client.POST('/v1/monitors', { body })
export const monitor: Schemas['Monitor'] | undefined = data
export const code: string | undefined = error?.code
export const pausedBy: string | undefined = data?.pause?.by
// @ts-expect-error
await client.POST('/v1/monitors', { body: { ...body, kind: 'ping' } })
// @ts-expect-error
await client.POST('/v1/monitors', {})

const warnings = await client.GET('/v1/findings', { params: { query: { state: 'open' } } })
export const open: Schemas['Warning'][] | undefined = warnings.data?.data
await client.POST('/v1/incidents/{id}/acknowledge', { params })
await client.POST('/v1/sms-tests/{id}/answer', { params, body: {} })

const config = await client.GET('/v1/config')
export const host: string | undefined = config.data?.customers?.[0]?.monitors?.[0]?.target.host

type Event = webhooks[keyof webhooks]['post']['requestBody']['content']['application/json']
export const causeOf = (event: Event): string =>
  (event.type === 'incident.opened' ? event.data.incident.cause : '')
`

variant('openapi-typescript generates types that compile, and that a client can use', async () => {
  await run('openapi-typescript', 'openapi.json', '--output', 'api.d.ts')
  await writeFile(join(folder, 'client.mts'), program)
  expect(await run('tsc', '--noEmit', '--strict', '--module', 'nodenext', 'client.mts')).toBe('')
  const types = await readFile(join(folder, 'api.d.ts'), 'utf8')
  const schemas = types.slice(types.indexOf('    schemas: {'), types.indexOf('    responses: {\n        /**'))
  expect(schemas).toContain('Monitor: {')
  expect(schemas).not.toMatch(/: never;|, never>/)
})

test("openapi-typescript's TypeScript 5 has not replaced the project's compiler", async () => {
  expect(await run('tsc', '--version')).not.toMatch(/^Version 5\./)
})
