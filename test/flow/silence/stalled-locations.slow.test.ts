/** A connected location without usable results hands over to a spare. No reference server. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { beginFleet, type Side, toCustomers, withRelay } from '../../support/clocked/fleet.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [] })
})
afterAll(() => host?.stop())

const stopped = {
  outcome: 'unreachable',
  detail: { stage: 'connect', network_ok: true, peer_check: 'passed' },
} as const

const troubles = {
  'an expired password': (side: Side) => {
    side.health = withRelay('smtp.provider.test', 'It did not accept the login')
    side.ending = () => ({ outcome: 'not_run', detail: { stage: 'relay_login' } })
  },
  'a dead resolver': (side: Side) => {
    side.ending = () => ({ outcome: 'not_run', detail: { stage: 'own_network' } })
  },
}

/** The monitor is at `eu`, and with two locations also at `us`. `ap` is idle. */
async function begin(vantages: number) {
  const fleet = await beginFleet(host, vantages === 2 ? ['us'] : [])
  const eu = await fleet.join('eu', withRelay('smtp.provider.test'))
  const monitor = await fleet.watch('acme', vantages)
  await fleet.story.pass(5, 5)
  const spare = await fleet.join('ap')
  const placed = async () => (await monitor()).verdicts.map(({ region }: { region: string }) => region).join()
  const testsAt = async ({ probe }: Side) =>
    (await fleet.story.admin`select from results where probe_id = ${probe.id}`).length
  return { ...fleet, eu, spare, monitor, placed, testsAt }
}

test.each([
  ['an expired password', 1, 'ap'],
  ['an expired password', 2, 'ap,us'],
  ['a dead resolver', 1, 'ap'],
] as const)(
  'after %s, a monitor with %i locations moves, and a later outage alerts',
  async (trouble, vantages, regions) => {
    const { eu, alerts, placed, fail } = await begin(vantages)
    troubles[trouble](eu)
    expect(toCustomers(await alerts(12))).toEqual([])
    expect(await placed()).toBe(regions)
    fail(['acme'], stopped)
    expect(toCustomers(await alerts(8))).toEqual(['acme DOWN'])
  },
)

test('a spare that has passed while all was well takes over during an outage, and confirms it', async () => {
  const { story, eu, alerts, placed, fail } = await begin(1)
  await story.pass(1)
  troubles['an expired password'](eu)
  fail(['acme'], stopped)
  expect(toCustomers(await alerts(14))).toEqual(['acme DOWN'])
  expect(await placed()).toBe('ap')
})

variant("a spare behind the customer's firewall is tried less and less often", async () => {
  const { story, spare, alerts, placed, testsAt } = await begin(2)
  Object.assign(story.serverOf('acme.example'), { allows: ['eu', 'us'], failure: stopped })
  expect(await alerts(30)).toEqual([])
  const before = await testsAt(spare)
  await story.pass(30, 5)
  expect([await placed(), before, (await testsAt(spare)) - before]).toEqual(['eu,us', 5, 2])
})

test('a spare that shares the cause gets no trial', async () => {
  const { story, eu, spare, placed, testsAt } = await begin(1)
  for (const side of [eu, spare]) troubles['an expired password'](side)
  await story.pass(4, 2)
  const before = await testsAt(spare)
  await story.pass(20, 2)
  expect([await placed(), await testsAt(spare)]).toEqual(['eu', before])
})

variant('a relay that has lost its monitors is still tried, which shows its repair', async () => {
  const { story, eu, testsAt } = await begin(1)
  troubles['an expired password'](eu)
  await story.pass(15)
  const before = await testsAt(eu)
  await story.pass(30)
  expect((await testsAt(eu)) - before).toBe(2)
})

variant('that relay borrows a monitor if its own are paused', async () => {
  const { story, eu, monitor, watch, testsAt } = await begin(1)
  troubles['an expired password'](eu)
  await story.pass(15, 3)
  await story.ask('POST', `monitors/${(await monitor()).id}/pause`, {})
  await watch('bolt', 1)
  const before = await testsAt(eu)
  await story.pass(16)
  expect((await testsAt(eu)) - before).toBe(1)
})

test('a monitor that has never passed leaves a probe without a resolver', async () => {
  const { story, join, watch } = await beginFleet(host, [])
  troubles['a dead resolver'](await join('eu'))
  const monitor = await watch('acme', 1)
  await join('ap')
  await story.pass(15, 3)
  expect(await monitor()).toMatchObject({ decision: 'up', verdicts: [{ region: 'ap' }] })
})

test('a forward mailbox that only one location cannot read moves the monitor', async () => {
  const { story, eu, placed } = await begin(1)
  eu.ending = () => ({ outcome: 'not_run', detail: { stage: 'forward_mailbox' } })
  await story.pass(16, 2)
  expect(await placed()).toBe('ap')
})
