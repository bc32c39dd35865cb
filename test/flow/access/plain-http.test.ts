/** What a peer at a public address gets from the plain port. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os, { type NetworkInterfaceInfo, tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { FastifyInstance, InjectOptions } from 'fastify'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { createLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { createSignInLink } from '../../../coordinator/manage/access/sign-in-links.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'

const stranger = '203.0.113.9'
const webRoot = mkdtempSync(join(tmpdir(), 'mailscout-web-'))
const interfaces = vi.spyOn(os, 'networkInterfaces').mockReturnValue({})
const routes: { method: string; url: string }[] = []
const log: string[] = []
let api: TestApi
let nowMs = 0

function collectRoutes(message: unknown): void {
  const { fastify } = message as { fastify: FastifyInstance }
  fastify.addHook('onRoute', ({ method, url }) => {
    for (const one of [method].flat()) routes.push({ method: one, url })
  })
}

beforeAll(async () => {
  syncBuiltinESMExports()
  mkdirSync(join(webRoot, 'manual'))
  writeFileSync(join(webRoot, 'index.html'), 'the dashboard')
  writeFileSync(join(webRoot, 'manual/manual.css'), 'the style')
  const { singleSignOn, trustedProxies, allowHttpFrom } = readCoordinatorConfig({
    PUBLIC_URL: 'http://scout.example.net',
    MAILSCOUT_OIDC_ISSUER: 'http://127.0.0.1:1',
    MAILSCOUT_OIDC_CLIENT_ID: 'mailscout',
    MAILSCOUT_OIDC_ROLES: 'group:admins=operator',
    MAILSCOUT_TRUSTED_PROXIES: '198.51.100.7',
    MAILSCOUT_ALLOW_HTTP_FROM: '198.51.100.128/25',
  })
  subscribe('fastify.initialization', collectRoutes)
  api = await startTestApi({
    singleSignOn,
    trustedProxies,
    allowHttpFrom,
    webRoot,
    runtime: { ...systemRuntime, monotonicMs: () => nowMs },
    logger: createLogger('coordinator', 'warn', undefined, { write: (line) => void log.push(line) }),
  })
  unsubscribe('fastify.initialization', collectRoutes)
})
afterAll(async () => {
  interfaces.mockRestore()
  syncBuiltinESMExports()
  await api?.stop()
  rmSync(webRoot, { recursive: true })
})

const from = (remoteAddress: string, request: InjectOptions) => api.app.inject({ ...request, remoteAddress })
const withKey = (more = {}) => ({
  url: '/v1/me',
  headers: { authorization: `Bearer ${api.operatorKey}`, ...more },
})

test('every route is refused, also with a valid key, except those that monitoring needs', async () => {
  const open = new Set<string>()
  for (const { method, url } of routes.filter(({ method }) => method !== 'HEAD')) {
    const request = { ...withKey(), method: method as 'GET', url: url.replaceAll(/:\w+|\*/g, 'x') }
    // As a stream, because an event stream that was let through would never end.
    const response = await from(stranger, { ...request, payloadAsStream: true })
    if (response.statusCode !== 403 || !(await text(response.stream())).includes('"HTTPS_REQUIRED"'))
      open.add(url.replace(/^(\/probe|\/responder)\/[\w.-]+$/, '$1/FILE'))
  }
  expect(routes.length).toBeGreaterThan(200)
  // A route belongs here only if it takes neither a session nor an API key.
  expect([...open].sort()).toEqual([
    '/a/*',
    '/a/:token',
    '/calendar/:file',
    '/healthz',
    '/manual',
    '/manual/*',
    '/probe/FILE',
    '/r/*',
    '/r/:id/:token',
    '/r/:id/:token/key',
    '/r/:token',
    '/readyz',
    '/responder/FILE',
    '/responder/tests/:token',
    '/v1/server-reports',
  ])
})

test.each([
  ['/manual/manual.css', 200],
  // A probe whose proxy drops the upgrade is told so, and not that it lacks a right.
  ['/probe', 404],
  ['/responder/misspelt.sh', 404],
  ['/%761/me', 403],
  ['/index.html', 403],
  ['/probe/..%2findex.html', 404],
  ['/manual/..%2findex.html', 302],
])('%s answers %i, and never with the dashboard', async (url, status) => {
  const { statusCode, body } = await from(stranger, { url })
  expect([statusCode, body.includes('the dashboard')]).toEqual([status, false])
})

test('a status page is served below /status and on its own host', async () => {
  const { id, ask } = await api.customer('Acme')
  const monitor = { name: 'SMTP', kind: 'smtp', target: { host: 'mx.acme.example' } }
  const monitors = [{ monitor_id: (await ask('POST', '/v1/monitors', monitor)).body.id, name: 'Mail' }]
  const page = { customer_id: id, title: 'Acme mail', slug: 'acme', host: 'status.acme.example' }
  const created = await api.operator('POST', '/v1/status-pages', { ...page, monitors, published: true })
  expect(created.body).toMatchObject(page)
  for (const request of [{ url: '/status/acme/' }, { url: '/', headers: { host: page.host } }])
    await expect.poll(async () => (await from(stranger, request)).body).toContain(page.title)
})

test('a browser gets a page that loads nothing, and an API client the same remedies', async () => {
  const page = await from(stranger, { url: '/', headers: { accept: 'text/html,*/*;q=0.8' } })
  expect(page.statusCode).toBe(403)
  expect(page.headers).toMatchObject({
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'no-store',
    'content-security-policy': expect.stringContaining("default-src 'none'"),
  })
  const { detail } = (await from(stranger, withKey())).json()
  for (const told of [page.body, detail])
    for (const remedy of [
      'ssh -L',
      'HTTPS',
      'MAILSCOUT_TRUSTED_PROXIES',
      'MAILSCOUT_ALLOW_HTTP_FROM',
      stranger,
    ])
      expect(told).toContain(remedy)
})

test('a refusal is no failed sign-in and keeps the link, whose session is then refused too', async () => {
  const link = await api.database.system.begin((sql) => createSignInLink(sql, systemRuntime))
  const signIn = (peer: string, payload: object) =>
    from(peer, { method: 'POST', url: '/session', headers: { origin: 'http://localhost:80' }, payload })
  for (const payload of [{ link }, { key: 'wrong-key-'.repeat(4) }])
    expect((await signIn(stranger, payload)).json().code).toBe('HTTPS_REQUIRED')
  expect(log.join()).not.toContain('sign-in failed')

  const [cookie] = (await signIn('127.0.0.1', { link })).cookies
  const request = { url: '/v1/me', headers: { cookie: `${cookie?.name}=${cookie?.value}` } }
  expect((await from('127.0.0.1', request)).statusCode).toBe(200)
  expect((await from(stranger, request)).json().code).toBe('HTTPS_REQUIRED')
})

test.each([
  [stranger, '127.0.0.1', 403],
  ['127.0.0.1', stranger, 200],
  ['198.51.100.7', stranger, 200],
  ['198.51.100.200', stranger, 200],
])('the peer %s decides, and not its header for %s', async (peer, client, status) => {
  const headers = { 'x-forwarded-for': client, 'x-forwarded-proto': 'https', host: 'localhost' }
  expect((await from(peer, withKey(headers))).statusCode).toBe(status)
})

test("a link counts for as long as it is among the host's interfaces", async () => {
  const statusWith = async (...cidrs: string[]) => {
    interfaces.mockReturnValue({ eth0: cidrs.map((cidr) => ({ cidr }) as NetworkInterfaceInfo) })
    nowMs += 1000
    return (await from('2001:db8:1::9', withKey())).statusCode
  }
  expect([await statusWith(), await statusWith('2001:db8:1::2/64'), await statusWith()]).toEqual([
    403, 200, 403,
  ])
})
