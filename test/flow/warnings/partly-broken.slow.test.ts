/** Monitors that do not work as they should, and yet have no outage to alert. */

import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { isoTime, minuteMs } from '../../../common/durations.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { restartForwards } from '../../../coordinator/flow/monitors/restart.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

async function begin({ count = 1, regions = ['eu'], policy = {}, settings = {} } = {}) {
  const story = await Story.begin(host, regions)
  story.serverOf('dead.example').isUp = false
  story.serverOf('gone.example').isUp = false
  const monitors = Array.from({ length: count }, (_, index) => ({
    name: `Mail ${index}`,
    target: { host: 'mail.example' },
    vantages: regions.length,
    // A step of this clock is too long to wait for a re-test.
    retest_wait_s: 30,
    ...(regions.length > 1 && { mode: 'hedged' }),
    ...settings,
  }))
  const onboarded = await story.onboard('Acme', monitors)
  await story.ask('PATCH', `escalation-policies/${onboarded.escalation_policy_id}`, { name: 'P', ...policy })
  await story.pass(5, 5)
  const pathOf = (index = 0) => `monitors/${onboarded.monitors[index].id}`
  return {
    story,
    pathOf,
    policyId: onboarded.escalation_policy_id,
    customer_id: onboarded.customer.id,
    server: story.serverOf('mail.example'),
    move: (to: string, index = 0) => story.ask('PATCH', pathOf(index), { target: { host: to } }),
    warnings: async (): Promise<Json[]> => (await story.ask('GET', 'findings?state=open')).data,
  }
}

const sms = (...texts: string[]) => texts.map((text) => expect.stringContaining(`Acme: ${text}`))
const allChannels = { warnings: 'all_channels' }

test('a working monitor that is pointed at a dead server warns by SMS, until it passes', async () => {
  const { story, move, warnings } = await begin()
  await move('dead.example')
  expect(await story.pass(5, 5)).toEqual([])
  expect(await story.pass(15, 5)).toEqual(
    sms('WARNING Mail 0 (dead.example): no pass since an edit, so no alerts. Cause: no connection'),
  )
  expect(await warnings()).toMatchObject([
    { kind: 'failing_since_edit', urgency: 'high', text: expect.stringContaining('to dead.example') },
  ])
  await move('gone.example')
  expect(await story.pass(30, 15)).toEqual([])
  await move('mail.example')
  expect(await story.pass(10, 5)).toEqual(
    sms('CLEARED Mail 0 (mail.example): resolved. Was: no pass since an edit'),
  )
})

test('a mailbox check whose searches stay unfinished warns, until a test counts', async () => {
  const mailbox = { protocol: 'imap', host: 'mail.example', auth: { user: 'scout', password: 'secret' } }
  const settings = { kind: 'mailbox', target: { address: 'scout@mail.example', mailbox }, period_s: 600 }
  const { story, server, warnings } = await begin({ settings })
  server.failure = { outcome: 'not_run', detail: { reason_code: 'search_unfinished' } }
  server.isUp = false
  await story.step(10)
  expect(await warnings()).toEqual([])
  expect(await story.pass(50, 10)).toEqual(
    expect.arrayContaining(sms('WARNING Mail 0 (mail.example): mail missing, mailbox not searchable')),
  )
  server.isUp = true
  await story.step(10)
  expect(await warnings()).toEqual([])
})

test('a new monitor that never passes gets a warning after a day, and no SMS', async () => {
  const settings = { target: { host: 'dead.example' } }
  const { story, warnings } = await begin({ settings, policy: allChannels })
  await story.step(23 * 60)
  expect(await warnings()).toEqual([])
  expect(await story.pass(120, 60)).toEqual([])
  expect(await warnings()).toMatchObject([{ kind: 'never_passed', urgency: 'normal' }])
  story.serverOf('dead.example').isUp = true
  await story.step(5)
  expect(await warnings()).toEqual([])
})

variant(
  'one location that keeps failing is named after an hour, and an outage does not clear that',
  async () => {
    const { story, server, warnings } = await begin({ regions: ['eu', 'us'], policy: allChannels })
    server.allows = ['eu']
    expect(await story.pass(60, 15)).toEqual([])
    expect(await story.pass(30, 15)).toEqual(sms('WARNING Mail 0 (mail.example): tests fail only from us'))
    expect(await warnings()).toMatchObject([{ kind: 'location_failing', regions: ['us'] }])
    server.isUp = false
    expect(await story.pass(10, 5)).toEqual(sms('DOWN'))
    Object.assign(server, { isUp: true, allows: undefined })
    expect(await story.pass(10, 5)).toEqual(expect.arrayContaining(sms('UP', 'CLEARED')))
  },
)

test('the end of an unconfirmed incident says so if one location keeps failing', async () => {
  const { story, server } = await begin({ regions: ['eu', 'us'] })
  await story.drainAndStopProbes()
  await story.pass(20, 10)
  server.allows = ['eu']
  for (const probe of story.probes) probe.isOnline = true
  const ends = (await story.pass(10, 5)).filter((line) => line.includes('CONFIRMED OK'))
  expect(ends).toEqual([expect.stringContaining('no outage, but tests still fail from us')])
})

test('the time after an edit starts again after a pause, and maintenance delays the message', async () => {
  const { story, move, pathOf, customer_id, warnings } = await begin()
  await move('dead.example')
  await story.ask('POST', `${pathOf()}/pause`, {})
  await story.step(60)
  await story.ask('POST', `${pathOf()}/resume`, {})
  await story.step(5)
  expect(await warnings()).toEqual([])
  const period = { starts_at: isoTime(host.now.wallMs), ends_at: isoTime(host.now.wallMs + 40 * minuteMs) }
  await story.ask('POST', 'maintenance-windows', { customer_id, name: 'Move', ...period })
  expect(await story.pass(30, 15)).toEqual([])
  expect(await story.pass(30, 15)).toEqual(sms('WARNING Mail 0'))
})

test('warnings that open together are one message, logged for each, with one end', async () => {
  const { story, move, warnings } = await begin({ count: 4 })
  for (const index of [0, 1, 2, 3]) await move('dead.example', index)
  const mute = async (name: string) => {
    const { id } = (await warnings()).find((one) => one.name === name)
    await story.ask('POST', `findings/${id}/mute`, {})
  }
  await story.step(15)
  await mute('Mail 3')
  story.gateway = 'away'
  await story.step(1)
  await mute('Mail 0')
  story.gateway = 'works'
  expect(await story.pass(1)).toEqual(sms('WARNING Mail 0 (dead.example) and 2 more: no pass since an edit'))
  expect(await story.admin`select from pages where kind = 'warning' and state = 'accepted'`).toHaveLength(3)
  for (const index of [0, 1]) await move('mail.example', index)
  expect(await story.pass(5, 5)).toEqual([])
  await move('mail.example', 2)
  expect(await story.pass(5, 5)).toEqual(sms('CLEARED Mail 0 (dead.example) and 2 more'))
})

variant('of warnings that open together, only one escalates', async () => {
  const { story, move } = await begin({ count: 3, policy: { escalate_warnings: true, warnings: 'none' } })
  for (const index of [0, 1, 2]) await move('dead.example', index)
  const escalated = await story.pass(15, 15)
  expect(escalated).toEqual([expect.stringMatching(/WARNING Mail \d \(dead\.example\): /)])
  expect(await story.pass(1)).toEqual([
    expect.stringMatching(/WARNING Mail \d \(dead\.example\) and 1 more: /),
  ])

  // Its repair does not pass the escalation on to one that the summary has reported.
  const first = Number(/Mail (\d)/.exec(escalated.join())?.[1])
  await move('mail.example', first)
  expect(await story.pass(15, 5)).toEqual(sms(`CLEARED Mail ${first}`))
  for (const index of [0, 1, 2]) await move('mail.example', index)
  expect(await story.pass(10, 5)).toEqual([
    expect.stringMatching(/CLEARED Mail \d \(dead\.example\) and 1 more: /),
  ])
})

test('a summary waits while the daily allowance of SMS is used up', async () => {
  const { story, move } = await begin()
  await story.admin`update service_levels set sms_per_day = 0`
  await move('dead.example')
  expect(await story.pass(30, 15)).toEqual([expect.stringContaining('operator: MAILSCOUT FAULT')])
  await story.admin`update service_levels set sms_per_day = 1`
  expect(await story.pass(60, 60)).toEqual(sms('WARNING Mail 0'))
})

test('a new forward mailbox gives one message, whatever the intervals', async () => {
  const { story, pathOf } = await begin({ count: 2 })
  await story.ask('PATCH', pathOf(), { period_s: 3600 })
  // These probes read no mailbox.
  story.work.disabled.add('assign')
  story.serverOf('mail.example').isUp = false
  await story.admin`update monitors set kind = 'forward', target = '{"address": "scout@mail.example"}'`
  await inTransaction(host.api.context, restartForwards)
  expect(await story.pass(20, 10)).toEqual(
    sms('WARNING Mail 0 (mail.example) and 1 more: no alerts, our forward mailbox changed'),
  )
})

test('conditions of several kinds that are older than the upgrade give one message', async () => {
  const { story, server, move } = await begin({ count: 2, regions: ['eu', 'us'], policy: allChannels })
  story.work.disabled.add('findings')
  server.allows = ['eu']
  await move('dead.example', 1)
  await story.step(5)
  await story.step(60)
  await story.admin`delete from finding_reviews`
  await story.admin`alter table monitor_states drop column failing_locations`
  await story.admin`alter table pending_spans drop column is_restart`
  const migration = new URL('../../../coordinator/store/migrations/0108-partly-broken.sql', import.meta.url)
  await story.admin.unsafe(await readFile(migration, 'utf8'))
  story.work.disabled.clear()
  const sent = (await story.pass(10, 5)).filter((line) => line.includes('WARNING'))
  expect(sent).toEqual(sms('WARNING Mail 1 (dead.example) and 1 more'))
})

test('a location that keeps failing without a self-check is named too, with that doubt', async () => {
  const { story, server, warnings } = await begin({ regions: ['eu', 'us', 'ap'] })
  for (const probe of story.probes) {
    const batchOf = probe.batchOf.bind(probe)
    probe.batchOf = (results) => ({ ...batchOf(results), controls: [] })
  }
  server.allows = ['eu', 'ap']
  await story.pass(80, 10)
  expect(await warnings()).toMatchObject([
    { regions: ['us'], text: expect.stringContaining('No self-check') },
  ])
})

test.each([{}, { escalate_warnings: true }])(
  'rejections that each re-test hides are sent once per server, with the policy %j',
  async (policy) => {
    const settings = { kind: 'roundtrip', target: { address: 'scout@mail.example' }, period_s: 600 }
    const { story, server, warnings } = await begin({ count: 2, settings, policy })
    server.failure = { outcome: 'refused', detail: { stage: 'rcpt', server_words: '550 No such user' } }
    const sent = []
    for (const isUp of [false, true, false, true, false, true, true]) {
      server.isUp = isUp
      sent.push(...(await story.pass(10, 10)))
    }
    expect(await warnings()).toMatchObject([{ kind: 'mail_rejected' }, { kind: 'mail_rejected' }])
    expect(sent).toEqual([
      expect.stringMatching(/WARNING Mail \d \(mail\.example\): 3 of .* "550 No such user"/),
    ])
  },
)

variant.each<[string, string[], (begun: Awaited<ReturnType<typeof begin>>) => Promise<unknown>]>([
  [
    'a new number',
    ['Bob: WARNING'],
    async ({ story }) => {
      const [{ id }] = (await story.ask('GET', 'contacts')).data
      await story.ask('PATCH', `contacts/${id}`, { methods: story.contact('Bob').methods })
    },
  ],
  [
    'a policy without warnings',
    [],
    ({ story, policyId }) => story.ask('PATCH', `escalation-policies/${policyId}`, { warnings: 'none' }),
  ],
  [
    'an acknowledgement',
    [],
    async ({ story, warnings }) => story.ask('POST', `findings/${(await warnings())[0].id}/acknowledge`, {}),
  ],
  [
    'a policy that is removed and given back',
    ['Acme: WARNING'],
    async ({ story, pathOf, policyId }) => {
      await story.ask('PATCH', pathOf(), { escalation_policy_id: null })
      expect(await story.pass(2, 2)).toEqual([])
      await story.ask('PATCH', pathOf(), { escalation_policy_id: policyId })
    },
  ],
])('a warning that waits for its summary follows %s', async (_, texts, change) => {
  const begun = await begin()
  await begun.move('dead.example')
  await begun.story.step(15)
  await change(begun)
  expect(await begun.story.pass(2, 2)).toEqual(texts.map((text) => expect.stringContaining(text)))
})

test('a good edit just before the coordinator stops gets its time after the return', async () => {
  const { story, move, warnings } = await begin()
  await move('new.example')
  for (const probe of story.probes) probe.isOnline = false
  story.isRunning = false
  await story.step(30)
  story.isRunning = true
  await story.step(2)
  expect(await warnings()).toEqual([])
  await story.step(10)
  expect(await warnings()).toMatchObject([{ kind: 'failing_since_edit' }])
})
