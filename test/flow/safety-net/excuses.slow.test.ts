/** The safety net accepts silence that was chosen, and no other excuse. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { isoTime, minuteMs } from '../../../common/durations.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { awaitResponders } from '../../../coordinator/flow/monitors/restart.ts'
import { type Host, startHost, startMs } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'
import { type Begun, begin } from './story.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

variant(
  'many monitors make one message, a later one gets its own, and a restart changes nothing',
  async () => {
    const { story, server, pass } = await begin(host, 12)
    await story.onboard('Bolt', [{ name: 'IMAP late', target: { host: 'late.example' }, vantages: 2 }])
    await pass(5)
    story.work.disabled.add('escalate')
    server.isUp = false
    expect(await pass(40)).toEqual([expect.stringMatching(/Acme: IMAP \d+ and 11 others/)])
    story.isRunning = false
    await pass(5)
    story.isRunning = true
    story.serverOf('late.example').isUp = false
    expect(await pass(40)).toEqual([expect.stringContaining('FAULT Bolt: IMAP late')])
  },
)

const acknowledge = async ({ story }: Begun, verb = 'acknowledge') =>
  story.ask('POST', `incidents/${(await story.ask('GET', 'incidents')).data[0].id}/${verb}`, {})
const setDelay = async ({ story, ids }: Begun, after_s: number) => {
  const path = `escalation-policies/${ids.policy}`
  await story.ask('PATCH', path, { steps: [{ ...(await story.ask('GET', path)).steps[0], after_s }] })
}
const nothing = async () => {}

/** Each begins at minute 20 and ends at minute 60. */
const chosen: Record<string, [(begun: Begun) => Promise<unknown>, (begun: Begun) => Promise<unknown>]> = {
  'a pause': [
    ({ story, path }) => story.ask('POST', `${path}/pause`, {}),
    ({ story, path }) => story.ask('POST', `${path}/resume`, {}),
  ],
  'an acknowledgement, up to a manual resolution': [acknowledge, (begun) => acknowledge(begun, 'resolve')],
  "a first step's delay": [(begun) => setDelay(begun, 7200), (begun) => setDelay(begun, 0)],
  'no policy': [
    ({ story, path }) => story.ask('PATCH', path, { escalation_policy_id: null }),
    ({ story, path, ids }) => story.ask('PATCH', path, { escalation_policy_id: ids.policy }),
  ],
  'a window': [
    ({ story, ids: { customer_id } }) => {
      const [starts_at, ends_at] = [20, 60].map((minute) => isoTime(startMs + minute * minuteMs))
      return story.ask('POST', 'maintenance-windows', { customer_id, name: 'Work', starts_at, ends_at })
    },
    nothing,
  ],
  "the server's window": [
    ({ story, server }) => story.ask('POST', 'server-windows', { server: server.address, duration_s: '40m' }),
    nothing,
  ],
  'downtime of the coordinators': [
    async ({ story }) => Object.assign(story, { isRunning: false }),
    async ({ story }) => Object.assign(story, { isRunning: true }),
  ],
}

test.each(firstInGate(2, Object.entries(chosen)))(
  '%s is fine, and the time counts from its end',
  async (_, [start, end]) => {
    const begun = await begin(host)
    const { story, server, pass } = begun
    story.work.disabled.add('escalate')
    server.isUp = false
    await pass(15)
    await start(begun)
    expect(await pass(40)).toEqual([])
    await end(begun)
    expect(await pass(20)).toEqual([])
    expect(await pass(15)).toHaveLength(1)
  },
)

test('a window for the old server is no excuse', async () => {
  const { story, server, pass } = await begin(host)
  await story.ask('POST', 'server-windows', { server: server.address, duration_s: '24h' })
  story.work.disabled.add('server windows')
  const next = story.serverOf('next.example')
  story.dns.set('mail.example', next)
  await pass(5)
  next.isUp = false
  expect(await pass(40)).toEqual([expect.stringContaining('page_suppressed_by_maintenance')])
})

test('a malformed window is no excuse, and does not stop the net', async () => {
  const { story, server, ids, pass } = await begin(host)
  story.work.disabled.add('escalate')
  await story.admin`
    insert into maintenance_windows (customer_id, id, name, schedule)
    values (${ids.customer_id}, gen_random_uuid(), 'Odd', '{"kind": "weekly"}')`
  server.isUp = false
  expect(await pass(70)).toHaveLength(1)
})

test('greylisting gets its 18 minutes', async () => {
  const { story, server, pass } = await begin(host)
  story.work.disabled.add('judge')
  const detail = { stage: 'rcpt', server_words: '450 4.7.1 Greylisted' }
  Object.assign(server, { isUp: false, failure: { outcome: 'deferred', detail } })
  expect(await pass(40)).toEqual([])
  expect(await pass(30)).toHaveLength(1)
})

variant('one pass during a reported outage needs no further message', async () => {
  const { story, server, pass } = await begin(host)
  server.isUp = false
  await pass(15)
  Object.assign(server, { isUp: true, allows: ['eu'] })
  await pass(5)
  server.isUp = false
  expect(await story.pass(70, 5)).toEqual([])
})

variant('an outage that begins under an old UNCONFIRMED is reported after an hour', async () => {
  const { story, server, pass } = await begin(host)
  await story.drainAndStopProbes()
  expect((await story.pass(90, 5)).join()).toMatch(/operator: UNCONFIRMED.*Acme: NOT WATCHED/)
  story.work.disabled.add('judge')
  for (const probe of story.probes) probe.isOnline = true
  await story.pass(5, 5)
  server.isUp = false
  expect(await pass(60)).toEqual([])
  expect(await pass(10)).toEqual([expect.stringContaining('status unconfirmed')])
})

test('an alert that no gateway has taken is no message', async () => {
  const { story, server } = await begin(host)
  story.gateway = 'away'
  server.isUp = false
  await story.pass(70, 5)
  expect((await story.ask('GET', 'findings?about=everything')).data).toContainEqual(
    expect.objectContaining({ kind: 'silence' }),
  )
})

test.each<[string, number, (begun: Begun) => unknown]>(
  firstInGate(1, [
    [
      'UNCONFIRMED',
      1,
      ({ server }) => Object.assign(server, { failure: { outcome: 'not_run', detail: {} } }),
    ],
    ['BLIND', 6, ({ server }) => Object.assign(server, { failure: { outcome: 'not_run', detail: {} } })],
    ['NOT REACHED', 1, ({ story }) => story.admin`delete from contact_methods`],
    [
      'RELAY CAP',
      1,
      ({ server }) => {
        const detail = { reason_code: 'relay_cap', relay_per_hour: 10 }
        Object.assign(server, { failure: { outcome: 'not_run', detail } })
      },
    ],
  ]),
)('%s counts as a message', async (keyword, count, arrange) => {
  const begun = await begin(host, count)
  await arrange(begun)
  begun.server.isUp = false
  const told = (await begun.story.pass(55, 5)).join('\n')
  expect(told).toContain(`operator: ${keyword}`)
  // Or NOT WATCHED would tell the customer after an hour.
  begun.story.work.disabled.add('escalate')
  expect([told.includes('MAILSCOUT FAULT'), await begun.pass(30)]).toEqual([false, []])
})

variant('a BLIND from before the last pass is no message', async () => {
  const { story, server, pass } = await begin(host, 6)
  await story.drainAndStopProbes()
  expect((await story.pass(20, 5)).join()).toContain('operator: BLIND')
  story.work.disabled.add('judge').add('escalate')
  Object.assign(story.probes[0] ?? {}, { isOnline: true })
  await pass(10)
  server.isUp = false
  expect(await pass(35)).toEqual([expect.stringMatching(/IMAP \d and 1 other: .*BYE disk full/)])
})

variant('a monitor that was pointed at a dead server is watched, whatever was sent before', async () => {
  const { story, server, path, pass } = await begin(host)
  server.isUp = false
  expect((await story.pass(15, 5)).join()).toContain('Acme: DOWN')
  story.work.disabled.add('findings').add('escalate')
  story.serverOf('dead.example').isUp = false
  await story.ask('PATCH', path, { target: { host: 'dead.example' } })
  expect(await pass(25)).toEqual([])
  expect(await pass(10)).toEqual([expect.stringContaining('status pending')])
})

test.each([
  [{}, 'Acme: WARNING'],
  [{ warnings: 'none' }, null],
  [{ severe_warnings_by_sms: false }, 'operator: MAILSCOUT FAULT'],
])('monitors that fail after an edit, with the policy %j: %s', async (settings, message) => {
  const { story, ids } = await begin(host, 2)
  await story.ask('PATCH', `escalation-policies/${ids.policy}`, settings)
  story.serverOf('dead.example').isUp = false
  for (const { id } of (await story.ask('GET', 'monitors')).data)
    await story.ask('PATCH', `monitors/${id}`, { target: { host: 'dead.example' } })
  expect(await story.pass(40, 5)).toEqual(message === null ? [] : [expect.stringContaining(message)])
})

test("a customer's policy without warnings does not choose silence for the team", async () => {
  const { story, ids, path, pass } = await begin(host)
  const { external_id: _, ...bob } = story.contact('Bob')
  const contact = await story.ask('POST', 'contacts', { customer_id: teamId, ...bob })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const team = await story.ask('POST', 'escalation-policies', { customer_id: teamId, name: 'Team', steps })
  await story.ask('PATCH', `escalation-policies/${ids.policy}`, { warnings: 'none' })
  story.serverOf('dead.example').isUp = false
  await story.ask('PATCH', path, { target: { host: 'dead.example' }, team_policy_id: team.id })
  expect(await pass(40)).toHaveLength(1)
})

test("one message about a new root key stands for all of a customer's round trips", async () => {
  const story = await Story.begin(host, ['eu'])
  const roundTrip = { kind: 'roundtrip', vantages: 1, timeout_s: 120, slow_s: 60 }
  const names = ['one', 'two']
  await story.onboard(
    'Acme',
    names.map((name) => ({ ...roundTrip, name, target: { address: `${name}@mail.example` } })),
  )
  await story.pass(5, 5)
  story.serverOf('mail.example').isUp = false
  await inTransaction(host.api.context, (tx) => awaitResponders(tx, createKeyPair().x))
  expect(await story.pass(45, 5)).toEqual([expect.stringMatching(/Acme: WARNING .*root key/)])
})

test('a monitor that has never passed is not watched', async () => {
  const { story, pass } = await begin(host)
  story.serverOf('dead.example').isUp = false
  await story.onboard('Bolt', [{ name: 'IMAP new', target: { host: 'dead.example' }, vantages: 2 }])
  expect(await pass(40)).toEqual([])
})

test.each<[string, (begun: Begun) => void]>([
  [
    'stop',
    ({ story }) => {
      for (const probe of story.probes) probe.isOnline = false
    },
  ],
  [
    'do not count',
    ({ server }) => Object.assign(server, { isUp: false, failure: { outcome: 'not_run', detail: {} } }),
  ],
])('tests that %s have the same limit, and the status does not matter', async (_, arrange) => {
  const begun = await begin(host)
  begun.story.work.disabled.add('judge')
  await begun.story.admin`update monitor_states set decision = 'suspected'`
  arrange(begun)
  expect(await begun.pass(25)).toEqual([])
  expect(await begun.pass(5)).toEqual([expect.stringContaining('status suspected')])
})

test('a first step without a destination adds the delay of the second', async () => {
  const { story, server, ids, pass } = await begin(host)
  const path = `escalation-policies/${ids.policy}`
  const { external_id: _, ...bob } = story.contact('Bob')
  const { id } = await story.ask('POST', 'contacts', { customer_id: ids.customer_id, ...bob })
  const [first] = (await story.ask('GET', path)).steps
  await story.ask('PATCH', path, { steps: [first, { after_s: 1200, contact_ids: [id] }] })
  await story.admin`delete from contact_methods where contact_id <> ${id}`
  story.work.disabled.add('escalate')
  server.isUp = false
  expect(await pass(45)).toEqual([])
  expect(await pass(5)).toHaveLength(1)
})
