/** A status page against a static Fastify response of the same size, and its load on the database. */
import { chmodSync } from 'node:fs'
import { connect as connectTcp } from 'node:net'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, sleep } from '../../../common/runtime.ts'
import { refreshMs } from '../../../coordinator/features/status-pages/api/copies.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { createApi } from '../../../demo/api.ts'
import { until } from '../../installations/system/lab/until.ts'
import { adminSession } from '../../support/database/address.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { patienceMs } from '../../support/patience.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { addStatusStory } from '../../support/samples/status-story.ts'
import { startMeasured } from './coordinator.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

const runs = sized(5, 1)
const runMs = sized(2000, 100)
const connections = 32
const pagePath = '/status/acme/'
/** Two refreshes, and three rounds of most background workers. */
const countedMs = sized(2 * refreshMs, 1000)

type Target = { port: number; path: (n: number) => string }

/**
 * Sends the next request as soon as a response is complete. Parses little, so the server is the bottleneck.
 */
async function requestsPerSecond({ port, path }: Target, durationMs: number): Promise<number> {
  const endMs = runtime.monotonicMs() + durationMs
  let answers = 0
  const visitor = () =>
    new Promise<void>((done, fail) => {
      const socket = connectTcp(port, '127.0.0.1').on('error', fail).on('close', done)
      const ask = () =>
        socket.write(`GET ${path(answers)} HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept-Encoding: gzip\r\n\r\n`)
      let missing = 0
      socket.on('data', (bytes: Buffer) => {
        if (missing === 0) {
          const headLength = bytes.indexOf('\r\n\r\n') + 4
          missing =
            headLength + Number(/content-length: (\d+)/.exec(bytes.toString('latin1', 0, headLength))?.[1])
        }
        missing -= bytes.length
        if (missing > 0) return
        answers += 1
        if (runtime.monotonicMs() < endMs) ask()
        else socket.end()
      })
      ask()
    })
  await Promise.all(Array.from({ length: connections }, visitor))
  return answers / (durationMs / 1000)
}

/** The page answers 503 if the worker process that renders it is slow to start. */
function firstCopy(port: number): Promise<Response> {
  const visit = async () => {
    const answer = await fetch(`http://127.0.0.1:${port}${pagePath}`)
    if (!answer.ok) throw new Error(`the page answers ${answer.status}`)
    return answer
  }
  return until('the status page', visit, { withinMs: patienceMs, everyMs: 1000 })
}

async function compareRates(port: number): Promise<Row> {
  const bytes = (await firstCopy(port)).headers.get('content-length')
  const fastify = await startMeasured('test/tools/bench/inside/static-page.ts', 'listening')
  const ourRates: number[] = []
  const floorRates: number[] = []
  // The first round warms both up.
  for (let run = 0; run <= runs; run++) {
    ourRates.push(await requestsPerSecond({ port, path: () => pagePath }, runMs))
    floorRates.push(await requestsPerSecond({ port: fastify.port, path: () => `/${bytes}` }, runMs))
  }
  await fastify.stop()
  const ours = median(ourRates.slice(1))
  const floor = median(floorRates.slice(1))
  const goal = `half of a static Fastify response of ${bytes} bytes`
  return {
    row: 'status-page',
    ours,
    floor,
    ratio: ours / floor,
    goal,
    met: ours >= floor / 2,
    unit: 'requests/s',
    runs,
  }
}

/** Counts all of the coordinator's statements, including background work. */
async function compareLoads(port: number, relay: DatabaseRelay): Promise<Row> {
  const before = relay.statements
  for (let ms = 0; ms < countedMs; ms += 1000)
    await Promise.all([
      fetch(`http://127.0.0.1:${port}${pagePath}`).then((answer) => answer.text()),
      sleep(runtime, 1000),
    ])
  const floor = relay.statements - before
  const path = (n: number) => (n % 2 === 0 ? pagePath : `/status/unknown-${n}/`)
  const rate = Math.round(await requestsPerSecond({ port, path }, countedMs))
  const ours = relay.statements - before - floor
  return {
    row: 'status-page-database',
    ours,
    floor,
    ratio: ours / floor,
    met: ours <= 1.2 * floor,
    runs: 1,
    goal: `at ${rate} requests/s, half of them for unknown pages, at most 1.2 times the load at 1 request/s`,
    unit: `statements in ${countedMs / 1000} s`,
  }
}

export async function benchStatusPage(): Promise<Row[]> {
  const directory = temporaryDirectory()
  chmodSync(directory.path, 0o755)
  const postgres = await startEmbeddedPostgres({ dataDir: directory.path, logger, runtime })
  const relay = await DatabaseRelay.before(postgres.connection, null)
  const admin = connect(postgres.connection, adminSession)
  const coordinator = await startMeasured('coordinator/main.ts', 'coordinator ready', {
    DATABASE_URL: relay.url,
  })
  try {
    const { post } = createApi(`http://127.0.0.1:${coordinator.port}`, coordinator.key, patienceMs)
    const { id } = await post<{ id: string }>('/v1/customers', { name: 'Acme', service_level: 'standard' })
    await addStatusStory(admin, post, id, { slug: 'acme', published: true })
    return [await compareRates(coordinator.port), await compareLoads(coordinator.port, relay)]
  } finally {
    await coordinator.stop()
    await admin.end()
    relay.close()
    await postgres.stop()
    directory.remove()
  }
}
