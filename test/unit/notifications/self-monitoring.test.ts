/** What the operator and a heartbeat service receive when the coordinator itself has a problem. */

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type ErrorCode, MailscoutError } from '../../../common/errors.ts'
import { silentLogger } from '../../../common/log.ts'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { type Problem, stalledWorker } from '../../../coordinator/core/operations/self-monitoring.ts'
import { GatewayReach } from '../../../coordinator/process/self-monitoring/gateway-reach.ts'
import { heartbeatTo } from '../../../coordinator/process/self-monitoring/heartbeat-url.ts'
import { startWatchdog } from '../../../coordinator/process/self-monitoring/watchdog.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

/** Records every text, and then fails with `error` if that is set. */
function fakeGateway(name = 'first') {
  const gateway = {
    name,
    kind: 'test',
    given: [] as string[],
    error: null as ErrorCode | null,
    async send({ text }: { text: string }) {
      gateway.given.push(text)
      if (gateway.error !== null) throw new MailscoutError(gateway.error, 'on purpose')
      return {}
    },
  }
  return gateway
}

function machine(gateways: Gateway[]) {
  const runtime = new FakeRuntime()
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-watchdog-'))
  // The outage file may still be being written.
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 5 }))
  const options = {
    runtime,
    settings: testSettings({ gateways, operatorPhone: '+61400000001' }),
    logger: silentLogger,
    reach: new GatewayReach(runtime),
    host: 'mon1',
    outageFile: join(folder, 'outage.json'),
  }
  type Kind = Exclude<Problem['kind'], 'stalled'>
  const problem = (kind: Kind): Problem => ({ kind, since_ms: runtime.monotonicMs() })
  /** Simulates a new process. */
  const start = () => {
    let present: Problem | null = null
    const watchdog = startWatchdog(options, () => present)
    return {
      async spend(seconds: number, kind: Kind | null) {
        present = kind && problem(kind)
        await runtime.advanceAsync(seconds * 1000)
      },
      die: (kind: Kind) => watchdog.stopWith(problem(kind)),
    }
  }
  return { runtime, start }
}

const down = (cause: string) => `MAILSCOUT DOWN mon1 since 12:00 UTC 23 Nov: ${cause}. It cannot send alerts`
const keywords = (texts: string[]) => texts.map((text) => /^.*?(DOWN|UP)/.exec(text)?.[0])

describe('alerts about the coordinator itself', () => {
  test('are sent once after 60 s without a usable database, and once on recovery', async () => {
    const gateway = fakeGateway()
    const process = machine([gateway]).start()
    await process.spend(59, 'disk_full')
    expect(gateway.given).toEqual([])
    await process.spend(240, 'disk_full')
    await process.spend(120, null)
    expect(gateway.given).toEqual([
      down('its database disk is full'),
      'MAILSCOUT UP mon1 since 12:05 UTC 23 Nov, after 5 min: it can send alerts again',
    ])
  })

  test('are not sent for short outages, but once for a database that works only briefly', async () => {
    const gateway = fakeGateway()
    const process = machine([gateway]).start()
    const alternate = async (healthyS: number) => {
      for (let round = 0; round < 4; round++) {
        await process.spend(45, 'unavailable')
        await process.spend(healthyS, null)
      }
    }
    await alternate(20)
    expect(gateway.given).toEqual([])
    await alternate(3)
    expect(keywords(gateway.given)).toEqual(['MAILSCOUT DOWN'])
  })

  test('an alert that no gateway accepted is retried until one does', async () => {
    const gateway = fakeGateway()
    const process = machine([gateway]).start()
    gateway.error = 'GATEWAY_UNAVAILABLE'
    await process.spend(100, 'unavailable')
    gateway.error = null
    await process.spend(200, 'unavailable')
    expect(gateway.given).toEqual(Array(3).fill(down('its database is unavailable')))
  })

  test('after a gateway that gave no answer, the next one sends it as a repeat', async () => {
    const first = fakeGateway()
    const second = fakeGateway('second')
    first.error = 'GATEWAY_OUTCOME_UNKNOWN'
    await machine([first, second]).start().spend(300, 'read_only')
    expect(keywords([...first.given, ...second.given])).toEqual(['MAILSCOUT DOWN', '(repeat) MAILSCOUT DOWN'])
  })

  test('an alert that may have arrived is followed by its recovery', async () => {
    const gateway = fakeGateway()
    const process = machine([gateway]).start()
    gateway.error = 'GATEWAY_OUTCOME_UNKNOWN'
    await process.spend(65, 'unavailable')
    gateway.error = null
    await process.spend(60, null)
    expect(keywords(gateway.given)).toEqual(['MAILSCOUT DOWN', '(repeat) MAILSCOUT DOWN', 'MAILSCOUT UP'])
  })

  test('a process that exits with its embedded database alerts at once, and restarts do not repeat it', async () => {
    const gateway = fakeGateway()
    const { start, runtime } = machine([gateway])
    await start().die('database_stopped')
    runtime.advance(120_000)
    await start().die('not_started')
    expect(gateway.given).toEqual([down('its embedded database has stopped')])
    await start().spend(15, null)
    expect(gateway.given.slice(1)).toEqual([expect.stringMatching(/^MAILSCOUT UP .* after 2 min/)])
  })

  test('repeated start-up failures alert once, after a minute', async () => {
    const gateway = fakeGateway()
    const { start, runtime } = machine([gateway])
    const sent: number[] = []
    for (let round = 0; round < 5; round++) {
      await start().die('not_started')
      sent.push(gateway.given.length)
      runtime.advance(25_000)
    }
    expect(sent).toEqual([0, 0, 0, 1, 1])
  })

  test('a start that succeeds long after one that failed alerts nobody', async () => {
    const gateway = fakeGateway()
    const { start, runtime } = machine([gateway])
    await start().die('not_started')
    runtime.advance(600_000)
    const process = start()
    await process.spend(5, 'not_started')
    await process.spend(60, null)
    expect(gateway.given).toEqual([])
  })

  test("a worker's stall is timed from its last progress", () => {
    const progress = { evaluation: 1_000, SMS: 29_000 }
    expect(stalledWorker(progress, 30_000)).toBeNull()
    expect(stalledWorker(progress, 31_000)).toEqual({
      kind: 'stalled',
      worker: 'evaluation',
      since_ms: 1_000,
    })
  })
})

describe('the heartbeat', () => {
  async function service(answer: RequestListener) {
    const requests: string[] = []
    const server = createServer((request, response) => {
      requests.push(`${request.method} ${request.url}`)
      answer(request, response)
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close())
    const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/ping/s3cret`)
    const runtime = new FakeRuntime()
    const log = [] as string[]
    const logger = pino({ base: null, timestamp: false }, { write: (line) => void log.push(line) })
    const settings = { heartbeat: { url: url.href, isGuarded: false }, network: directNetwork }
    return {
      settings,
      server,
      requests,
      runtime,
      log,
      beat: heartbeatTo(settings, runtime, logger),
    }
  }

  test('goes to a changed URL at once, but not to a stored one whose address is not allowed', async () => {
    const { requests, settings, log, beat } = await service((_request, response) => response.end())
    await beat()
    settings.heartbeat.url += '-2'
    await beat()
    settings.heartbeat = { url: `${settings.heartbeat.url}-3`, isGuarded: true }
    await beat()
    expect(requests).toEqual(['GET /ping/s3cret', 'GET /ping/s3cret-2'])
    expect(log).toEqual([expect.stringContaining('its address is not allowed')])
  })

  test('is one request a minute', async () => {
    const { requests, runtime, log, beat } = await service((_request, response) => response.end())
    for (let second = 0; second < 150; second++) {
      await beat()
      runtime.advance(1_000)
    }
    expect([requests, log]).toEqual([Array(3).fill('GET /ping/s3cret'), []])
  })

  test('follows no redirect, and logs nothing of the URL', async () => {
    const { requests, log, beat } = await service((_request, response) =>
      response.writeHead(302, { location: '/s3cret/moved' }).end('s3cret'),
    )
    await beat()
    expect(requests).toHaveLength(1)
    expect(log).toEqual([expect.stringContaining('status 302; redirects are not followed')])
    expect(log.join()).not.toMatch(/s3cret|127\.0\.0\.1/)
  })

  test('gives up on a service that does not answer', async () => {
    const { server, runtime, log, beat } = await service(() => {})
    const beating = beat()
    await once(server, 'request')
    runtime.advance(10_000)
    await beating
    expect(log).toEqual([expect.stringContaining('timed out')])
    expect(log.join()).not.toMatch(/s3cret|127\.0\.0\.1/)
  })

  test.each([
    ['GATEWAY_UNAVAILABLE', 'GATEWAY_OUTCOME_UNKNOWN', false],
    ['GATEWAY_UNAVAILABLE', null, true],
    ['GATEWAY_REFUSED', 'GATEWAY_REFUSED', true],
  ] as const)('after gateways have answered %s and %s, it continues: %s', async (one, other, goesOn) => {
    const fakes = [one, other].map((error, index) => Object.assign(fakeGateway(`no-${index}`), { error }))
    const runtime = new FakeRuntime()
    const reach = new GatewayReach(runtime)
    const gateways = fakes.map((fake) => reach.watch(fake))
    await Promise.allSettled(gateways.map((gateway) => gateway.send({ to: '+1', text: '', reference: '' })))
    expect(reach.isAnyReachable(gateways)).toBe(goesOn)
    runtime.advance(120_000)
    expect(reach.isAnyReachable(gateways)).toBe(true)
  })
})
