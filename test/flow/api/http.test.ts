/**
 * General HTTP behavior: problem responses, headers, methods, limits, the OpenAPI document and the dashboard.
 */

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fastJsonStringify from 'fast-json-stringify'
import { Compile } from 'typebox/compile'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { createLogger } from '../../../common/log.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { dereference } from '../../support/coordinator/openapi.ts'

let api: TestApi
let webRoot: string
beforeAll(async () => {
  webRoot = await mkdtemp(join(tmpdir(), 'mailscout-web-'))
  await mkdir(join(webRoot, 'assets'))
  await writeFile(join(webRoot, 'index.html'), '<!doctype html><title>Mailscout</title>')
  await writeFile(join(webRoot, 'assets', 'index-abc123.js'), '0')
  api = await startTestApi({ webRoot })
})
afterAll(async () => {
  await api.stop()
  await rm(webRoot, { recursive: true, force: true })
})

test('every error is a problem response with a stable code', async () => {
  const json = { 'content-type': 'application/json' }
  const cases = [
    [404, 'NOT_FOUND', await api.operator('GET', '/v1/nothing')],
    [404, 'NOT_FOUND', await api.operator('GET', '/nothing')],
    [404, 'NOT_FOUND', await api.operator('GET', '/v1/monitors/0192f0c1-0000-7000-8000-000000000000')],
    [405, 'METHOD_NOT_ALLOWED', await api.operator('DELETE', '/v1/monitors')],
    [413, 'BODY_TOO_LARGE', await api.operator('POST', '/v1/customers', { name: 'x'.repeat(300_000) })],
    [
      415,
      'MEDIA_TYPE_UNSUPPORTED',
      await api.operator('POST', '/v1/customers', '<x/>', { 'content-type': 'text/xml' }),
    ],
    [
      415,
      'MEDIA_TYPE_UNSUPPORTED',
      await api.operator('POST', '/v1/customers', 'x', { 'content-type': 'text/plain' }),
    ],
    [400, 'REQUEST_INVALID', await api.operator('POST', '/v1/customers', '{"name":', json)],
    [400, 'REQUEST_INVALID', await api.operator('POST', '/v1/customers', '', json)],
    [400, 'REQUEST_INVALID', await api.operator('POST', '/v1/customers', '{"__proto__":{"x":1}}', json)],
    [400, 'REQUEST_INVALID', await api.operator('POST', '/v1/customers', '[]', json)],
    [400, 'REQUEST_INVALID', await api.operator('GET', '/v1/monitors/%zz')],
    [401, 'UNAUTHENTICATED', await api.as('')('GET', '/v1/me')],
  ] as const
  for (const [status, code, answer] of cases) {
    expect(answer).toMatchObject({
      status,
      body: {
        status,
        code,
        type: `urn:mailscout:problem:${code}`,
        title: expect.any(String),
        detail: expect.any(String),
      },
    })
    expect(answer.headers['content-type']).toMatch(/^application\/problem\+json/)
  }
})

test('a wrong method gets the list of allowed methods', async () => {
  const { headers } = await api.operator('DELETE', '/v1/monitors')
  expect(headers.allow).toBe('GET, HEAD, POST')
})

test('a request with a JSON content type and no body is accepted', async () => {
  const json = { 'content-type': 'application/json' }
  const unknown = '/v1/contacts/0192f0c1-0000-7000-8000-000000000000'
  expect((await api.operator('DELETE', unknown, '', json)).status).toBe(404)
  expect(await api.operator('POST', '/v1/customers', '', json)).toMatchObject({
    body: {
      errors: [{ field: 'name', message: expect.stringMatching(/^is missing/) }, { field: 'service_level' }],
    },
  })
})

test('an internal error reveals only the request id', async () => {
  const broken = await startTestApi()
  await broken.admin`drop table audit_log`
  const answer = await broken.operator('GET', '/v1/audit-log', undefined, { 'x-request-id': 'look-for-me' })
  expect(answer).toMatchObject({
    status: 500,
    body: { code: 'INTERNAL', detail: expect.stringContaining('look-for-me') },
  })
  expect(JSON.stringify(answer.body)).not.toMatch(/audit_log|select|relation/)
  await broken.stop()
})

test('every response has a request id and security headers', async () => {
  for (const url of ['/', '/v1/me', '/v1/nothing', '/healthz', '/docs/static/index.html', '/openapi.json']) {
    const { headers } = await api.operator('GET', url)
    expect(headers).toMatchObject({
      'x-request-id': expect.any(String),
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
    })
    expect(headers['content-security-policy']).toMatch(/^default-src 'self';.*frame-ancestors 'none'/)
  }
  expect((await api.operator('GET', '/v1/me')).headers['cache-control']).toBe('no-store')
  expect(
    (await api.operator('GET', '/v1/me', undefined, { 'x-request-id': 'mine-7' })).headers['x-request-id'],
  ).toBe('mine-7')
  const forged = await api.operator('GET', '/v1/me', undefined, { 'x-request-id': 'a b {"x":1}' })
  expect(forged.headers['x-request-id']).toMatch(/^[0-9a-f-]{36}$/)
})

test('serves liveness, readiness and metrics', async () => {
  expect((await api.as('')('GET', '/healthz')).body).toEqual({ status: 'ok' })
  expect((await api.as('')('GET', '/readyz')).body).toEqual({ status: 'ready' })
  expect((await api.as('')('GET', '/metrics')).body).toContain('mailscout_http_request_seconds')
})

test('without a database it is live but not ready', async () => {
  const alone = await startTestApi()
  await alone.database.close()
  expect((await alone.as('')('GET', '/healthz')).status).toBe(200)
  expect(await alone.as('')('GET', '/readyz')).toMatchObject({ status: 503, body: { code: 'NOT_READY' } })
  expect(await alone.operator('GET', '/v1/me')).toMatchObject({
    status: 503,
    body: { code: 'DATABASE_UNAVAILABLE' },
    headers: { 'retry-after': '2' },
  })
  await alone.app.close().catch(() => undefined)
  await alone.drop().catch(() => undefined)
})

test('the dashboard is served with hashed files cached permanently and the page itself revalidated', async () => {
  const page = await api.as('')('GET', '/')
  expect(page).toMatchObject({ status: 200, headers: { 'cache-control': 'no-cache' } })
  const asset = await api.as('')('GET', '/assets/index-abc123.js')
  expect(asset.headers['cache-control']).toBe('public, max-age=31536000, immutable')
  expect((await api.as('')('GET', '/../package.json')).status).toBe(404)
  expect((await api.as('')('GET', '/%2e%2e/package.json')).status).toBeGreaterThanOrEqual(400)
})

test('an unbuilt dashboard explains what to do', async () => {
  const bare = await startTestApi()
  expect(await bare.as('')('GET', '/')).toMatchObject({
    status: 503,
    body: expect.stringContaining('npm run build'),
  })
  await bare.stop()
})

test('every schema compiles, which the server finds out only on first use', async () => {
  const { body } = await api.as('')('GET', '/openapi.json')
  const schemas: Json[] = []
  JSON.stringify(dereference(body).paths, (name, value) => {
    if (name === 'application/json') schemas.push(value.schema)
    return value
  })
  expect(schemas.length).toBeGreaterThan(150)
  for (const schema of schemas) {
    fastJsonStringify(schema)
    Compile(schema)
  }
})

test('the reference is OpenAPI 3.1 and has every route', async () => {
  const { body } = await api.as('')('GET', '/openapi.json')
  expect(body.openapi).toBe('3.1.0')
  const documented = Object.entries(body.paths as Record<string, object>).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  )
  expect(documented.sort()).toEqual(
    [
      'GET /healthz',
      'GET /v1/customers/{id}/leftovers',
      ...`api-keys contacts customers escalation-policies mail-systems maintenance-windows monitors probes
        reporters schedules service-levels status-pages`
        .split(/\s+/)
        .map((path) => `GET /v1/${path}/{id}/deletion`),
      'GET /v1/probes/{id}/key/deletion',
      ...['forward-mailbox', 'mail-account', 'smtp', 'voice'].map(
        (name) => `GET /v1/settings/${name}/deletion`,
      ),
      'GET /v1/deletions',
      'POST /v1/deletions/{id}/erase',
      'POST /v1/customers/onboard',
      'POST /v1/customers/{id}/suspend',
      'POST /v1/customers/{id}/unsuspend',
      'GET /v1/settings/address-change',
      'PUT /v1/settings/address-change',
      'PUT /v1/settings/address-change/confirmed',
      'DELETE /v1/settings/address-change',
      'PUT /v1/settings/mail-account',
      'PUT /v1/settings/team-alerts',
      'DELETE /v1/settings/mail-account',
      'POST /v1/settings/mail-account/test',
      'GET /v1/settings/mail-account/provider',
      ...['GET', 'PUT', 'DELETE'].map((method) => `${method} /v1/settings/report-mailbox`),
      ...['GET', 'PUT', 'DELETE'].map((method) => `${method} /v1/settings/forward-mailbox`),
      'POST /v1/settings/forward-mailbox/test',
      'POST /v1/settings/report-mailbox/read',
      'GET /v1/settings/report-mailbox/skipped',
      'POST /v1/aggregate-reports',
      ...['', '/{id}', '/{id}/summary', '/{id}/reports'].map((tail) => `GET /v1/report-domains${tail}`),
      'POST /v1/report-domains/{id}/assign',
      'DELETE /v1/report-domains/{id}',
      'GET /v1/domains/{id}/report-records',
      'GET /metrics',
      'GET /readyz',
      'GET /session',
      'POST /session',
      'DELETE /session',
      'POST /session/invitation',
      'GET /account',
      'POST /account',
      'PATCH /account',
      'POST /account/sign-out',
      'POST /account/second-factor',
      'POST /account/second-factor/confirm',
      'POST /account/second-factor/remove',
      'GET /v1/people',
      'POST /v1/people',
      'GET /v1/people/{id}',
      'PATCH /v1/people/{id}',
      'POST /v1/people/{id}/invitation',
      'GET /v1/people/{id}/sessions',
      'POST /v1/people/{id}/sign-out',
      'GET /v1/people/{id}/removal',
      'POST /v1/people/{id}/removal',
      'GET /v1/sign-in-rules',
      'PATCH /v1/sign-in-rules',
      ...[
        'event-sink.vbs',
        'install-event-sink.vbs',
        'install.sh',
        'mailscout-responder.cjs',
        'mailscout-responder.sh',
      ].flatMap((name) => [`GET /responder/${name}`, `GET /responder/${name}.sha256`]),
      'POST /responder/tests/{token}',
      'POST /v1/discoveries',
      'GET /v1/discoveries/{id}',
      'GET /v1/config',
      'POST /v1/config/apply',
      'POST /v1/imports/columns',
      'POST /v1/imports',
      'GET /v1/imports/{id}',
      'POST /v1/imports/{id}/start',
      'DELETE /v1/imports/{id}',
      ...['status-pages', 'status-updates'].flatMap((path) => [
        ...['GET', 'POST'].map((method) => `${method} /v1/${path}`),
        ...['GET', 'PATCH', 'DELETE'].map((method) => `${method} /v1/${path}/{id}`),
      ]),
      'POST /v1/status-pages/{id}/renew-link',
      ...['GET /v1/backups', 'POST /v1/backups', 'GET /v1/backups/{name}'],
      ...['GET /v1/restores', 'POST /v1/restores/{id}/dismiss'],
      'GET /v1/branding',
      'PATCH /v1/branding',
      'GET /v1/probes/{id}/dns',
      ...['', '/{id}'].map((tail) => `GET /v1/server-windows${tail}`),
      ...['', '/{id}/extend', '/{id}/end'].map((tail) => `POST /v1/server-windows${tail}`),
      ...['GET', 'POST', 'DELETE'].map((method) => `${method} /v1/probes/{id}/drain`),
      ...['GET', 'PUT', 'DELETE'].map((method) => `${method} /v1/probes/{id}/mail`),
      ...['test', 'preview', 'accept'].map((action) => `POST /v1/probes/{id}/mail/${action}`),
      'GET /v1/reports',
      'GET /v1/reports/{id}',
      'POST /v1/reports/{id}/send-to-me',
      'GET /v1/probe-installer',
      'GET /v1/probe-summaries',
      'GET /v1/probes/{id}/summary',
      'GET /v1/probes/{id}/failing-monitors',
      'GET /v1/rollout',
      ...['GET', 'POST'].map((method) => `${method} /v1/probes/{id}/checks`),
      'GET /v1/sending-addresses',
      'POST /v1/rollout/tests',
      'GET /v1/api-keys',
      'GET /v1/api-keys/{id}',
      'GET /v1/audit-log',
      'GET /v1/contacts',
      'GET /v1/contacts/{id}',
      'GET /v1/customers',
      'GET /v1/customers/{id}',
      'GET /v1/escalation-policies',
      'GET /v1/escalation-policies/{id}',
      'GET /v1/reporters',
      'POST /v1/reporters',
      'GET /v1/reporters/{id}',
      'DELETE /v1/reporters/{id}',
      'GET /v1/reporters/{id}/history',
      'POST /v1/server-reports',
      'GET /v1/findings',
      'GET /v1/findings/{id}',
      'GET /v1/domains',
      'GET /v1/domain-summaries',
      'GET /v1/customer-summaries',
      'GET /v1/search',
      'GET /v1/domains/{id}',
      'GET /v1/domains/{id}/changes',
      'POST /v1/domains/{id}/check',
      'GET /v1/incidents/{id}/certificate-changes',
      'GET /v1/incidents/{id}/domain-changes',
      'POST /v1/findings/{id}/acknowledge',
      'POST /v1/findings/{id}/mute',
      'GET /v1/operator-access',
      'POST /v1/operator-access/{id}/limit',
      'POST /v1/findings/{id}/unmute',
      'GET /v1/schedules',
      'POST /v1/schedules',
      'GET /v1/schedules/{id}',
      'PATCH /v1/schedules/{id}',
      'DELETE /v1/schedules/{id}',
      'GET /v1/schedules/{id}/shifts',
      'POST /v1/schedules/{id}/overrides',
      'POST /v1/schedules/{id}/feed',
      'DELETE /v1/schedules/{id}/feed',
      'POST /v1/incidents/acknowledge',
      'GET /v1/incidents',
      'GET /v1/incidents/{id}',
      'GET /v1/incidents/{id}/account',
      'GET /v1/incidents/{id}/escalation',
      'GET /v1/incidents/{id}/events',
      'GET /v1/mail-systems',
      'GET /v1/mail-systems/{id}',
      'GET /v1/maintenance-windows',
      'GET /v1/maintenance-windows/{id}',
      'GET /v1/me',
      'GET /v1/metrics',
      'GET /v1/monitors',
      'GET /v1/monitors/counts',
      'GET /v1/monitors/{id}',
      'GET /v1/monitors/{id}/availability',
      'GET /v1/monitors/preview',
      'GET /v1/monitors/private-addresses',
      'GET /v1/monitors/{id}/same-login',
      'GET /v1/monitors/{id}/history',
      'GET /v1/monitors/{id}/legs',
      'GET /v1/monitors/{id}/failure-periods',
      'GET /v1/corrections',
      'POST /v1/corrections',
      'GET /v1/corrections/{id}',
      'DELETE /v1/corrections/{id}',
      'GET /v1/monitors/{id}/progress',
      'GET /v1/monitors/{id}/quorum',
      'GET /v1/monitors/{id}/responder',
      'GET /v1/monitors/{id}/forward',
      'GET /v1/monitors/{id}/forward/confirmations',
      'GET /v1/monitors/{id}/results',
      'GET /v1/pages',
      'GET /v1/pages/{id}',
      'GET /v1/probes',
      'GET /v1/probes/{id}',
      'GET /v1/service-levels',
      'GET /v1/service-levels/{id}',
      'GET /v1/service-levels/{id}/presets',
      'GET /v1/readiness',
      'GET /v1/settings',
      'PATCH /v1/settings',
      'GET /v1/sms-gateways',
      'POST /v1/test-messages',
      ...['', '/{id}'].map((tail) => `GET /v1/drills${tail}`),
      ...['', '/preview', '/{id}/acknowledge', '/{id}/stop'].map((tail) => `POST /v1/drills${tail}`),
      'GET /v1/sms-tests',
      'GET /v1/sms-tests/{id}',
      'GET /v1/stream',
      'DELETE /v1/api-keys/{id}',
      'DELETE /v1/contacts/{id}',
      'DELETE /v1/customers/{id}',
      'DELETE /v1/escalation-policies/{id}',
      'DELETE /v1/mail-systems/{id}',
      'DELETE /v1/maintenance-windows/{id}',
      'DELETE /v1/monitors/{id}',
      'DELETE /v1/probes/{id}',
      'DELETE /v1/service-levels/{id}',
      'PATCH /v1/api-keys/{id}',
      'PATCH /v1/contacts/{id}',
      'PATCH /v1/customers/{id}',
      'PATCH /v1/escalation-policies/{id}',
      'PATCH /v1/mail-systems/{id}',
      'PATCH /v1/maintenance-windows/{id}',
      'PATCH /v1/monitors/{id}',
      'PATCH /v1/probes/{id}',
      'PATCH /v1/service-levels/{id}',
      'POST /v1/api-keys',
      'POST /v1/contacts',
      'POST /v1/customers',
      'POST /v1/escalation-policies',
      'POST /v1/incidents/{id}/acknowledge',
      'POST /v1/incidents/{id}/resolve',
      'POST /v1/mail-systems',
      'POST /v1/maintenance-windows',
      'POST /v1/monitors',
      'GET /v1/monitors/{id}/time-changes',
      'POST /v1/monitors/{id}/test',
      'POST /v1/monitors/preset',
      'POST /v1/monitors/preview',
      'POST /v1/monitors/validation',
      ...['monitors', 'customers'].flatMap((what) => [
        `POST /v1/${what}/{id}/pause`,
        `POST /v1/${what}/{id}/resume`,
      ]),
      'POST /v1/probes',
      'POST /v1/probes/{id}/enrolment-token',
      'POST /v1/service-levels',
      'POST /v1/sms-tests',
      'POST /v1/sms-tests/{id}/answer',
    ].sort(),
  )
  expect((await api.as('')('GET', '/docs')).status).toBeLessThan(400)
})

test('a request that is not HTTP gets a problem response and is disconnected', async () => {
  await api.app.listen({ port: 0, host: '127.0.0.1' })
  const { port } = api.app.server.address() as { port: number }
  const answer = await new Promise<string>((resolve) => {
    let text = ''
    const socket = connect(port, '127.0.0.1', () => socket.write('EHLO x\r\n\r\n'))
    socket.on('data', (chunk) => {
      text += chunk
    })
    socket.on('close', () => resolve(text))
  })
  expect(answer).toMatch(/^HTTP\/1.1 400 .*application\/problem\+json/s)
})

test('a request that only has to be repeated is logged as a warning, and a fault as an error', async () => {
  const levels: string[] = []
  const logger = createLogger('test', 'warn', undefined, {
    write: (line) => void levels.push(JSON.parse(line).level),
  })
  const errors = [new MailscoutError('NOT_READY', 'This coordinator is shutting down'), new Error('a bug')]
  const own = await startTestApi({ logger, heavyWork: { run: () => Promise.reject(errors.shift()) } })
  onTestFinished(() => own.stop())
  expect((await own.operator('GET', '/v1/config')).status).toBe(503)
  expect((await own.operator('GET', '/v1/config')).status).toBe(500)
  expect(levels).toEqual(['warn', 'error'])
})
