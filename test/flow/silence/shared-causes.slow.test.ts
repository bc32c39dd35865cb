/** One cause with several victims: the customers' is alerted, and ours is not. No reference server. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { beginFleet, toCustomers, withRelay } from '../../support/clocked/fleet.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import type { Ending } from '../../support/clocked/probes.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [] })
})
afterAll(() => host?.stop())

const three = ['eu', 'us', 'ap']
const names = ['acme', 'bolt', 'cora', 'dune']
const allDown = names.map((name) => `${name} DOWN`)
const answer = (outcome: Ending['outcome'], server_words: string): Ending => ({
  outcome,
  detail: { stage: 'rcpt', server_words },
})
const full = answer('deferred', '452 4.3.1 Insufficient system storage')

async function begin(regions: string[], address?: string) {
  const fleet = await beginFleet(host, regions)
  for (const name of names) await fleet.watch(name, regions.length, address)
  await fleet.story.pass(5, 5)
  return fleet
}

test.each([[three], [['eu']]])('one server with all domains is full, seen from %j', async (regions) => {
  const { fail, alerts } = await begin(regions, '192.0.2.25')
  fail(names, full)
  expect(await alerts(8)).toEqual(allDown)
})

const rejected = answer('blocked', '554 5.7.1 Service unavailable')

variant('its rejections by policy do not look like a blocklisted probe', async () => {
  const { fail, alerts } = await begin(three, '192.0.2.25')
  fail(names, rejected)
  expect(toCustomers(await alerts(12)).filter((one) => !one.endsWith('WARNING'))).toEqual(allDown)
})

test('where every location is rejected, the API shows the votes that made it DOWN', async () => {
  const { story, watch, fail } = await beginFleet(host, three)
  const monitor = await watch('acme', 3)
  await story.pass(5, 5)
  fail(['acme'], rejected)
  await story.pass(12)
  const verdicts = Array(3).fill({ verdict: 'fail', reason: 'failed' })
  expect(await monitor()).toMatchObject({ decision: 'down', verdicts, working_vantages: 3 })
})

test('several servers share a filter, and independent locations get the same answer', async () => {
  const { fail, alerts } = await begin(three)
  fail(names, answer('deferred', '451 4.3.0 Error: queue file write error'))
  expect(await alerts(9)).toEqual(allDown)
})

variant("a host that intercepts the only probe's port 25 causes no DOWN", async () => {
  const { sides, alerts } = await begin(['eu'])
  for (const side of sides.values()) side.ending = () => answer('refused', '550 5.0.0 Use our smart host')
  expect(await alerts(14)).not.toContainEqual(expect.stringMatching(/^\w+ DOWN$/))
})

test('the zone of all return domains vanishes, and a healthy server cannot verify the sender', async () => {
  const { story, watch, sides, alerts } = await beginFleet(host, three)
  const monitor = await watch('acme', 3)
  await story.pass(5, 5)
  for (const side of sides.values()) {
    side.health = { return_domain_missing_s: 30 }
    side.ending = () => answer('refused', '550 Sender verify failed')
  }
  expect(toCustomers(await alerts(30))).toEqual([])
  expect(await monitor()).toMatchObject({
    decision: 'unconfirmed',
    verdicts: Array(3).fill({ reason: 'probe_broken' }),
  })
})

test("the only customer's provider, which has one probe's account, stops taking mail", async () => {
  const { story, watch, join, alerts } = await beginFleet(host, [])
  const [direct, relayed] = [await join('eu'), await join('us', withRelay('smtp.provider.test'))]
  await watch('acme', 2)
  await story.pass(10, 5)
  const peers = [{ probe_id: relayed.probe.id, mx: 'silent', for_s: 60 } as const]
  direct.health = { peer_checks: { port_25: 'stopped', inbox: 'stopped', peers } }
  direct.ending = () => ({
    outcome: 'unreachable',
    detail: { stage: 'connect', network_ok: true, peer_check: 'stopped' },
  })
  relayed.health = withRelay('smtp.provider.test', 'It did not accept the message')
  relayed.ending = () => ({ outcome: 'not_run', detail: { stage: 'relay_accept' } })
  // The last location's peer has stopped, so the operator hears first.
  expect(await alerts(20)).toContain('operator UNCONFIRMED')
  expect(toCustomers(await alerts(10))).toEqual(['acme MAYBE DOWN'])
  const probes = await story.admin`select impairments from probes where id = ${direct.probe.id}`
  expect(probes).toMatchObject([{ impairments: [] }])
})

test('the zone vanishes while no coordinator runs, and the results arrive 20 minutes late', async () => {
  const { story, watch, sides, alerts } = await beginFleet(host, three)
  await watch('acme', 3)
  await story.pass(5, 5)
  story.isRunning = false
  for (const side of sides.values()) side.ending = () => answer('refused', '550 Sender verify failed')
  await story.pass(20, 2)
  for (const side of sides.values()) side.health = { return_domain_missing_s: 1200 }
  story.isRunning = true
  expect(toCustomers(await alerts(5))).toEqual([])
})
