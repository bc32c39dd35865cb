/** A route check over real sockets: each mail server of a domain gets its own message, with no fallback. */
import { describe, expect, it } from 'vitest'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { MailResolver } from '../../../common/smtp/mx.ts'
import { RouteTest } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { sortRecords } from '../../../probe/link/batch.ts'
import { createRouteCheck } from '../../../probe/runner/find-routes.ts'
import { createRunner } from '../../../probe/runner/runner.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { noPassword } from '../../support/probe/probe-parts.ts'

const checkRoute = checker(RouteTest, 'RESULT_MALFORMED')
const fault = (code: string) => Promise.reject(Object.assign(new Error(code), { code }))
const servers: Record<string, string> = {
  'mx1.customer.example': '127.0.0.2',
  'mx2.customer.example': '127.0.0.3',
}
/** Two mail servers. The second also has an IPv6 address on which nothing listens. */
const zone: MailResolver = {
  resolveMx: async () => [
    { exchange: 'mx1.customer.example', priority: 10 },
    { exchange: 'mx2.customer.example', priority: 20 },
  ],
  resolve4: async (host) => (servers[host] === undefined ? fault('ENOTFOUND') : [servers[host]]),
  resolve6: async (host) => (host === 'mx2.customer.example' ? ['2001:db8::3'] : fault('ENODATA')),
}

/** A probe and the customer's two mail servers, which share a port. */
async function world() {
  const probe = loopbackProbe()
  const first = await probe.mailServer({ host: '127.0.0.2' })
  const second = await probe.mailServer({ host: '127.0.0.3', port: first.port })
  const policy = createAddressPolicy(['127.0.0.0/8', '2001:db8::/32'])
  const options = {
    config: { dnsServers: ['127.0.0.1:1'], ntpServers: [], allowTargets: [] },
    assignments: {
      current: () => ({ assignments: [], references: [], validUntilMs: Number.MAX_SAFE_INTEGER }),
      onChange: () => () => {},
    },
    runner: createRunner({
      runtime: probe.runtime,
      identity: probe.identity,
      resolver: zone,
      policy,
      passwordOf: noPassword,
    }),
    findRoutes: createRouteCheck({
      runtime: probe.runtime,
      resolver: zone,
      hasWayTo: async (address) => !address.includes(':'),
    }),
  }
  let machinery = await probe.start(options)
  return {
    first,
    second,
    spooled: probe.spooled,
    findRoutes: (timeout_s = 600) =>
      machinery.startJob({
        id: uuidOf(77),
        cause: 'routes',
        plan: testPlan({
          target: { address: 'scout@customer.example', port: first.port },
          timeout_s,
          slow_s: timeout_s / 2,
        }),
      }),
    /** Waits for the tests of all three routes, or of `count` of them, and returns them by route. */
    told: async (count = 3) => {
      while (probe.spooled().length < count) await probe.nextRecord()
      const tests = probe.spooled().map(({ json }) => checkRoute(JSON.parse(json)))
      return Object.fromEntries(
        tests.map((each) => [`${each.route.mx.split('.')[0]} ${each.route.family}`, each]),
      )
    },
    restart: async () => {
      await probe.stop()
      machinery = await probe.start(options)
    },
  }
}

describe('a route check of two mail servers', () => {
  it('reports that the backup rejects what the first accepts; an address family that the probe lacks is inconclusive', async () => {
    const { first, second, findRoutes, told, spooled } = await world()
    second.mode = 'refuse'
    findRoutes()
    const routes = await told()
    expect(routes['mx1 ipv4']).toMatchObject({
      outcome: 'ok',
      job_id: uuidOf(77),
      detail: { mx: 'mx1.customer.example', address: '127.0.0.2' },
    })
    expect(routes['mx2 ipv4']).toMatchObject({
      outcome: 'refused',
      rtt_ms: null,
      detail: { mx: 'mx2.customer.example' },
    })
    expect(routes['mx2 ipv4']?.detail.server_words).toContain('no such user here')
    expect(routes['mx2 ipv6']).toMatchObject({
      outcome: 'not_run',
      detail: { reason: 'This probe has no outbound IPv6 connectivity.' },
    })
    expect([first.taken.length, second.taken.length]).toEqual([1, 0])
    const { body, malformed } = sortRecords(spooled())
    expect([body.routes?.length, body.results, malformed]).toEqual([3, [], []])
  })

  it('does not fall back to another server: a stopped one is unreachable', async () => {
    const { first, second, findRoutes, told } = await world()
    await second.close()
    findRoutes(60)
    expect((await told())['mx2 ipv4']).toMatchObject({
      outcome: 'unreachable',
      detail: { address: '127.0.0.3' },
    })
    expect(first.taken).toHaveLength(1)
  })

  it('retries as a mail server does, within the deadline', async () => {
    const { second, findRoutes, told } = await world()
    second.mode = 'defer once'
    findRoutes()
    expect((await told())['mx2 ipv4']).toMatchObject({ outcome: 'ok', detail: { attempts: 2 } })
  })

  it('reports a lost message once, with no overdue record, re-test, self-check or late reply', async () => {
    const { second, findRoutes, told, spooled } = await world()
    second.mode = 'hold'
    findRoutes(60)
    expect((await told())['mx2 ipv4']).toMatchObject({ outcome: 'timeout', returned_at: null })
    await second.release(0)
    expect(spooled().map(({ kind }) => kind)).toEqual(['route', 'route', 'route'])
  })

  it('continues after a restart of the probe while a message is in flight', async () => {
    const { second, findRoutes, told, restart } = await world()
    second.mode = 'hold'
    findRoutes()
    await told(2)
    await expect.poll(() => second.taken).not.toHaveLength(0)
    await restart()
    await second.release(0)
    expect((await told())['mx2 ipv4']).toMatchObject({ outcome: 'ok' })
    expect(second.taken).toHaveLength(1)
  })
})
