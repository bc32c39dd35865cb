/** Serves the dashboard's files and an API with fixed data on one loopback port, without a coordinator. */

import { createReadStream, existsSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join, normalize } from 'node:path'
import { securityHeaders } from '../../coordinator/api/security-headers.ts'
import { figuresOf } from '../../coordinator/core/history/percentiles.ts'
import { evaluateReadiness } from '../../coordinator/core/readiness/readiness.ts'
import type { Incident, Monitor } from '../../coordinator/web/api/resources.ts'
import { type MonitorQuery, searchMonitors } from '../../coordinator/web/state/select.ts'
import { countsOf } from './dashboard-counts.ts'
import {
  type DashboardData,
  type DashboardScene,
  fixtureId,
  sceneData,
  sceneStartMs,
} from './dashboard-data.ts'

export type DashboardFixture = {
  url: string
  key: string
  data: DashboardData
  /** The requests received, such as `GET /v1/me`. */
  requests: string[]
  /** Sends an event to every open stream. */
  emit(kind: string, resource: object): void
  /** Drops every open stream. While `refuse` is set, new ones get a 503. */
  dropStreams(refuse: boolean): void
  close(): Promise<void>
}

const types: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
}
const key = 'ms_fixture_key'

export async function startDashboardFixture(
  scene: DashboardScene,
  webRoot: string,
  port = 0,
): Promise<DashboardFixture> {
  const data = sceneData(scene, sceneStartMs)
  const streams = new Set<ServerResponse>()
  const requests: string[] = []
  const startedMs = performance.now()
  let refusing = false
  let signedIn = false

  const emit = (kind: string, resource: object) => {
    for (const stream of streams) stream.write(`event: ${kind}\ndata: ${JSON.stringify(resource)}\n\n`)
  }
  const openStream = (request: IncomingMessage, response: ServerResponse) => {
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' })
    response.write(': fixture\n\n')
    streams.add(response)
    request.on('close', () => streams.delete(response))
  }

  const server = createServer((request, response) => {
    const url = new URL(request.url ?? '/', 'http://fixture')
    response.setHeader('date', new Date(sceneStartMs + performance.now() - startedMs).toUTCString())
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value)
    if (url.pathname === '/session') {
      if (request.method !== 'GET') signedIn = request.headers.authorization === `Bearer ${key}`
      const me = signedIn ? data.me : null
      const entrance = ok({ me, public_url: url.origin, phones_ring: true, has_sms_gateway: true })
      send(response, request.method === 'POST' && !signedIn ? unknownKey : entrance)
      return
    }
    if (!url.pathname.startsWith('/v1/')) {
      sendFile(response, webRoot, url.pathname)
      return
    }
    requests.push(`${request.method} ${url.pathname}${url.search}`)
    if (!signedIn) send(response, unknownKey)
    else if (url.pathname !== '/v1/stream') send(response, answer(data, request.method ?? 'GET', url, emit))
    else if (refusing)
      send(
        response,
        problem(503, 'DATABASE_UNAVAILABLE', 'The database is unavailable: retry in a few seconds'),
      )
    else openStream(request, response)
  })
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    key,
    data,
    requests,
    emit,
    dropStreams(refuse) {
      refusing = refuse
      for (const stream of streams) stream.destroy()
    },
    close() {
      server.closeAllConnections()
      return new Promise((resolve) => server.close(() => resolve()))
    },
  }
}

function sendFile(response: ServerResponse, webRoot: string, path: string): void {
  const file = join(webRoot, normalize(path === '/' ? '/index.html' : path))
  if (!file.startsWith(webRoot) || !existsSync(file)) {
    response.writeHead(404).end()
    return
  }
  response.writeHead(200, { 'content-type': types[extname(file)] ?? 'application/octet-stream' })
  createReadStream(file).pipe(response)
}

type Answer = { status: number; body: object }

function send(response: ServerResponse, { status, body }: Answer): void {
  response.writeHead(status, {
    'content-type': status < 400 ? 'application/json' : 'application/problem+json',
  })
  response.end(JSON.stringify(body))
}

const ok = (body: object): Answer => ({ status: 200, body })

const problem = (status: number, code: string, detail: string): Answer => ({
  status,
  body: { type: `urn:mailscout:problem:${code}`, title: code, status, code, detail },
})

const unknownKey = problem(
  401,
  'UNAUTHENTICATED',
  'This API key is not known here; check it or ask your operator for a new one',
)
const unknownId = problem(404, 'NOT_FOUND', 'There is nothing with this id that your key may see')

function list(url: URL, items: readonly object[]): Answer {
  const limit = Number(url.searchParams.get('limit') ?? 50)
  const from = Number(url.searchParams.get('cursor') ?? 0)
  const next = from + limit < items.length ? String(from + limit) : null
  return ok({ data: items.slice(from, from + limit), next_cursor: next })
}

type Emit = (kind: string, resource: object) => void

function answer(data: DashboardData, method: string, url: URL, emit: Emit): Answer {
  const [collection = '', id, under] = url.pathname.slice('/v1/'.length).split('/')
  if (collection === 'readiness') return ok(evaluateReadiness(data.readiness))
  if (method === 'POST') return act(data, `${collection}/${under ?? ''}`, id ?? '', emit)
  const wanted = (name: string) => url.searchParams.get(name)
  if (url.pathname === '/v1/monitors/counts') return ok(countsOf(data.monitors, data.incidents, sceneStartMs))
  const isAsked = ({ monitor_id, resolved_at }: Incident) =>
    (wanted('monitor_id') ?? monitor_id) === monitor_id && (wanted('open') !== 'true' || resolved_at === null)
  const collections: Record<string, readonly { id: string }[]> = {
    monitors: findMonitors(data, wanted('search'), wanted('standing')),
    incidents: data.incidents.filter(isAsked),
    pages: data.pages.filter(
      ({ incident_id }) => wanted('incident_id') === null || incident_id === wanted('incident_id'),
    ),
    probes: data.probes,
    contacts: data.contacts,
    'escalation-policies': data.policies,
    'sms-tests': data.smsTests,
    'maintenance-windows': data.windows.filter(
      ({ monitor_ids }) => monitor_ids?.includes(wanted('monitor_id') ?? '') ?? true,
    ),
  }
  if (collection === 'mail-systems')
    return ok({ id, monitors: data.monitors.filter(({ mail_system_id }) => mail_system_id === id) })
  const items = collections[collection] ?? []
  if (id === undefined) return list(url, items)
  const item = items.find((candidate) => candidate.id === id)
  if (item === undefined) return unknownId
  if (under === undefined) return ok(item)
  if (under === 'availability') return ok(data.availability)
  if (under === 'history')
    return ok({
      ...data.availability,
      ...figuresOf([]),
      step_s: 60,
      regions: [],
      steps: [],
      gaps: [],
      untested: [],
    })
  if (under === 'events') return list(url, data.events[id] ?? [])
  if (under === 'legs') return ok(data.legs[id] ?? noLegs(id))
  if (under === 'responder') return ok(responderGuide(wanted('system') ?? 'postfix'))
  const since = wanted('since') ?? ''
  return list(url, (data.results[id] ?? []).filter((result) => result.started_at >= since).reverse())
}

/** Worst first, as the dashboard asks for them. */
function findMonitors(
  { monitors, incidents }: DashboardData,
  search: string | null,
  status: string | null,
): Monitor[] {
  const known = {
    monitors: new Map(monitors.map((one) => [one.id, one])),
    incidents: new Map(incidents.map((one) => [one.id, one])),
  }
  return searchMonitors(
    known,
    { search: search ?? '', standing: status as MonitorQuery['standing'] },
    sceneStartMs,
  )
}

function act(data: DashboardData, action: string, id: string, emit: Emit): Answer {
  if (action === 'monitors/test')
    return {
      status: 202,
      body: { jobs: data.probes.map(({ id: probeId }) => ({ id: probeId, probe_id: probeId })) },
    }
  if (action.startsWith('sms-tests/')) return testSms(data, id)
  const incident = data.incidents.find((candidate) => candidate.id === id)
  if (incident === undefined) return unknownId
  const now = new Date(sceneStartMs + 20_000).toISOString()
  if (action === 'incidents/acknowledge')
    Object.assign(incident, { acknowledged_at: now, acknowledged_by: 'operator' })
  if (action === 'incidents/resolve') {
    Object.assign(incident, { resolved_at: now })
    const monitor = data.monitors.find((candidate) => candidate.id === incident.monitor_id)
    if (monitor !== undefined)
      emit(
        'monitor',
        Object.assign(monitor, { decision: 'up', decision_reason: 'resolved_by_hand', incident_id: null }),
      )
  }
  emit('incident', incident)
  return ok(incident)
}

/** The gateway accepts the SMS, and its recipient confirms that it arrived. */
function testSms({ smsTests, readiness }: DashboardData, id: string): Answer {
  const attempts = [
    { gateway: 'kannel', outcome: 'accepted', said: 'kannel answered 202: 0: Accepted for delivery' },
  ]
  const [known] = smsTests
  const test = known ?? {
    ...{ id: fixtureId(5, 1), address: '+61412345678', state: 'accepted' as const, attempts },
    ...{
      created_at: new Date(sceneStartMs).toISOString(),
      arrived: null,
      answered_at: null,
      customer_id: null,
    },
  }
  if (id !== '') test.arrived = true
  if (known === undefined) smsTests.push(test)
  readiness.operator_tests = [{ ...test, created_ms: sceneStartMs }]
  return ok(test)
}

const noLegs = (monitor_id: string) => ({
  monitor_id,
  state: 'unknown',
  offset_ms: null,
  error_ms: null,
  error_assumed: false,
  since: null,
  step_ms: null,
  runs: 0,
  notice: null,
  data: [],
})

const responderGuide = (system: string) => ({
  system,
  config: {
    root_keys: ['MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE'],
    return_domains: ['probe.example'],
  },
  install:
    'curl -fsSLO https://mailscout.example/responder/install.sh\n' +
    'sh install.sh --from https://mailscout.example/responder --address scout@acme.example\n',
  files: [
    {
      path: '/etc/mailscout/responder.json',
      mode: '0644',
      content: `${JSON.stringify({ root_keys: ['MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE'], return_domains: ['probe.example'] }, null, 2)}\n`,
    },
    {
      path: '/home/scout/.forward',
      mode: '0644',
      content: '"|/usr/local/bin/mailscout-responder || exit 75"\n',
    },
  ],
  steps: [
    'Install Node.js 18 or later on the mail server; nothing else is needed.',
    'Run the commands under "install" there, as root.',
    'Press "Test now": the first returned mail ends the state "pending".',
  ],
})
