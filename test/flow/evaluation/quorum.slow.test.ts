/** What the API says about the votes must be what evaluation then does. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { alertText, awaitedText, progressText } from '../../../coordinator/web/text/quorum.ts'
import { type Host, startHost, startMs } from '../../support/clocked/host.ts'
import { beginWithRegions } from '../../support/clocked/regions.ts'
import type { Json } from '../../support/coordinator/api.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

async function begin(settings?: object) {
  const begun = await beginWithRegions(host, settings)
  const { story, path } = begun
  return {
    ...begun,
    confirmation: async (): Promise<Json> => (await story.ask('GET', `${path}/quorum`)).confirmation,
    incident: async (): Promise<Json> => (await story.ask('GET', 'incidents')).data[0],
  }
}

const minuteOf = (time: string) => (Date.parse(time) - startMs) / minuteMs
const kindsOf = ({ awaited }: Json) => awaited.map(({ kind }: Json) => kind)

test('when all have failed once, the re-test is awaited, and the incident keeps who saw what', async () => {
  const { story, server, passUntil, confirmation, incident, path } = await begin()
  expect(await confirmation()).toBeNull()
  server.isUp = false
  await passUntil('suspected')
  const { votes, awaited, alerts_at } = await confirmation()
  const [first] = votes
  expect(votes).toMatchObject([
    { first: true, reason: 'retest_awaited' },
    { verdict: 'fail' },
    { verdict: 'fail' },
  ])
  expect(awaited).toMatchObject([{ kind: 'retest', regions: [first.region] }])

  await passUntil('down')
  expect(story.delivered).toMatchObject([{ minute: minuteOf(awaited[0].due_at) }])
  expect(story.minute).toBeLessThanOrEqual(minuteOf(alerts_at))
  expect(await confirmation()).toBeNull()
  const { quorum } = await incident()
  expect(quorum).toMatchObject({ failing: 3, passing: 0, locations: 3, needed: 2 })
  expect(quorum.votes[0]).toMatchObject({
    region: first.region,
    failed_at: first.failed_at,
    retest_failed_at: awaited[0].due_at,
  })

  server.failure = { outcome: 'tls', detail: {} }
  await story.ask('PATCH', path, { quorum: 3 })
  await story.pass(6, 3)
  server.isUp = true
  await passUntil('up')
  expect((await incident()).quorum).toEqual(quorum)
})

test('every list names the region that is cut off, until it passes again', async () => {
  const { story, server, passUntil, confirmation, monitor } = await begin({
    kind: 'roundtrip',
    target: { address: 'scout@mail.example' },
    timeout_s: 60,
    slow_s: 30,
  })
  server.allows = ['Frankfurt', 'Oregon']
  await passUntil('suspected')
  expect(kindsOf(await confirmation())).toEqual(['more_failures'])
  await passUntil('partial')
  expect(await confirmation()).toMatchObject({
    failing: 1,
    passing: 2,
    awaited: [{ kind: 'more_failures', regions: server.allows }],
    alerts_at: null,
  })
  const named = { failing_regions: ['Sydney'] }
  expect(await monitor()).toMatchObject(named)
  expect((await story.ask('GET', 'domain-summaries')).data).toMatchObject([named])
  expect((await story.ask('GET', 'monitors/counts')).standings).toMatchObject([
    { standing: 'partial', failing_regions: [{ region: 'Sydney', monitors: 1 }] },
  ])
  server.allows = undefined
  await passUntil('up')
  expect(await monitor()).toMatchObject({ failing_regions: [] })
})

test('a region that was cut off before the outage is not said to have seen it first', async () => {
  const { story, server, passUntil, incident, monitor } = await begin()
  server.allows = ['Frankfurt', 'Oregon']
  await passUntil('partial')
  await story.pass(3)
  server.isUp = false
  await passUntil('down')
  expect((await incident()).quorum.votes).toMatchObject([
    { region: 'Sydney', failed_before: true },
    { failed_before: false },
    { failed_before: false },
  ])
  expect(await monitor()).toMatchObject({ failing_regions: [] })
})

test('a result is awaited from a silent location, but not from one that is offline', async () => {
  const { story, server, passUntil, confirmation, path } = await begin({ period_s: 1200 })
  const [, oregon, sydney] = story.probes
  Object.assign(sydney ?? {}, { isOnline: false })
  await story.pass(6, 3)
  Object.assign(oregon ?? {}, { trouble: 'mute' })
  server.isUp = false
  await story.ask('POST', `${path}/test`)
  await passUntil('suspected')
  expect(await confirmation()).toMatchObject({
    votes: [{ region: 'Frankfurt' }, { offline: false }, { offline: true, verdict: 'no_data' }],
    awaited: expect.arrayContaining([{ kind: 'result', regions: ['Oregon'], due_at: null }]),
  })
})

test('the last location cannot confirm, and the votes are recorded once another returns', async () => {
  const { story, server, passUntil, confirmation, incident } = await begin()
  for (const probe of story.probes.slice(1)) probe.isOnline = false
  await story.pass(6, 3)
  server.isUp = false
  await passUntil('unconfirmed')
  expect(kindsOf(await confirmation())).toContain('more_locations')
  expect((await incident()).quorum).toBeNull()
  Object.assign(story.probes[1] ?? {}, { isOnline: true })
  await passUntil('down')
  expect((await incident()).quorum).toMatchObject({ failing: 2, needed: 2 })
})

test('probes in one network count once, and a customer sees the same votes as the operator', async () => {
  const { story, server, passUntil, confirmation, customer, path } = await begin()
  server.isUp = false
  await passUntil('suspected')
  await story.admin`update probes set asn = 64500 where region <> 'Sydney'`
  const seen = await confirmation()
  expect(seen.locations).toBe(2)
  expect(new Set(seen.votes.map(({ location }: Json) => location))).toEqual(new Set([1, 2]))
  const { key } = await story.ask('POST', 'api-keys', {
    name: 'Acme',
    scope: 'read',
    customer_id: customer.id,
  })
  expect((await host.api.as(key)('GET', `/v1/${path}/quorum`)).body.confirmation).toEqual(seen)
})

test('a hard failure alerts when it has lasted as long as was said', async () => {
  const { story, server, passUntil, confirmation } = await begin({ mode: 'hedged', hard_confirm_s: 240 })
  Object.assign(server, { isUp: false, failure: { outcome: 'refused', detail: {} } })
  await passUntil('suspected')
  const { awaited } = await confirmation()
  expect(awaited).toMatchObject([{ kind: 'lasting_failure' }])
  await passUntil('down')
  expect(story.minute).toBe(minuteOf(awaited[0].due_at))
})

test('"Test now" does not postpone the re-test that was announced', async () => {
  const { story, server, passUntil, confirmation, path } = await begin({ period_s: 1200 })
  server.isUp = false
  await story.ask('POST', `${path}/test`)
  await passUntil('suspected')
  const { awaited } = await confirmation()
  await story.ask('POST', `${path}/test`)
  await story.step(1)
  expect((await confirmation()).awaited).toEqual(awaited)
  await passUntil('down')
  expect(story.minute).toBe(minuteOf(awaited[0].due_at))
})

test('the re-test of a failed login is due when the password may be tried again', async () => {
  const { story, server, passUntil, confirmation } = await begin({ hard_confirm_s: 300 })
  Object.assign(server, { isUp: false, failure: { outcome: 'auth', detail: {} } })
  await passUntil('suspected')
  const { awaited } = await confirmation()
  expect(awaited).toMatchObject([{ kind: 'retest' }])
  expect(Math.floor(minuteOf(awaited[0].due_at))).toBe(story.minute + 5)
})

test('MAYBE DOWN is not announced while a probe of the last location passes', async () => {
  const { story, server, confirmation } = await begin()
  await story.admin`update probes set asn = 64500 where region <> 'Oregon'`
  Object.assign(story.probes[1] ?? {}, { isOnline: false })
  server.allows = ['Frankfurt']
  await story.pass(2)
  expect(kindsOf(await confirmation())).toEqual(['more_failures'])
  expect((await story.pass(6, 2)).join()).not.toMatch(/MAYBE DOWN|UNCONFIRMED/)
})

test('UNCONFIRMED is announced if an offline location could decide', async () => {
  const { story, server, passUntil, confirmation, monitor } = await begin()
  Object.assign(story.probes[1] ?? {}, { isOnline: false })
  server.allows = ['Frankfurt']
  await story.pass(2)
  const said = await confirmation()
  expect(alertText(said, await monitor(), host.now.wallMs)).toContain('UNCONFIRMED')
  await passUntil('unconfirmed')
  expect(story.delivered).toMatchObject([{ to: 'operator', minute: Math.ceil(minuteOf(said.votes_due_at)) }])
})

test('a failure without a self-check stays in the count, and is not new each time', async () => {
  const { story, confirmation } = await begin()
  for (const probe of story.probes.slice(1)) probe.trouble = 'fails'
  await story.pass(4)
  const said = await confirmation()
  expect(progressText(said)).toBe('2 of 3 locations failed; 2 needed')
  expect(said.votes.filter(({ failed_before }: Json) => failed_before)).toHaveLength(2)
  expect(awaitedText(said, host.now.wallMs)).toContain('without a passed self-check does not count')
})

test('a quorum that is outvoted is explained, and has no time for an alert', async () => {
  const { story, server, passUntil, confirmation, path } = await begin()
  for (const region of ['Lima', 'Tokyo']) await story.addProbe(region)
  await story.admin`update service_levels set vantages = 5`
  await story.ask('PATCH', path, { vantages: 5 })
  await story.pass(6, 3)
  server.allows = ['Frankfurt', 'Oregon', 'Sydney']
  await passUntil('suspected')
  const said = await confirmation()
  expect.soft(said.alerts_at).toBeNull()
  expect(awaitedText(said, host.now.wallMs)).toContain('more locations must fail than pass')
})

test('no alert is announced that has no gateway to leave by', async () => {
  const { server, passUntil, confirmation, monitor } = await begin()
  server.isUp = false
  await passUntil('suspected')
  const lacking = { ...(await monitor()), detection_bound_lacks: ['gateway'] }
  expect(alertText(await confirmation(), lacking, host.now.wallMs)).toMatch(/^No alerts/)
})
