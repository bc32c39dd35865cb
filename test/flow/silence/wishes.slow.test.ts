/** A monitor's settings follow its probes, its service level and its sending limits, without a click. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { wishNames } from '../../../coordinator/core/monitors/settings/wish.ts'
import { withRelay } from '../../support/clocked/fleet.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import type { Json } from '../../support/coordinator/api.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

const quick = (name = 'acme') => ({
  name,
  kind: 'roundtrip',
  preset: 'quick',
  period_s: undefined,
  target: { address: `scout@${name}.example` },
})
const imap = { name: 'acme', period_s: undefined, target: { host: 'acme.example' } }

async function begin(regions: string[], monitor: object = quick(), service_level = 'standard') {
  const story = await Story.begin(host, regions)
  const onboarded = await story.onboard('Acme', [monitor], { service_level })
  const path = `monitors/${onboarded.monitors[0].id}`
  await story.pass(1)
  return {
    story,
    onboarded,
    path,
    server: story.serverOf('acme.example'),
    shown: () => story.ask('GET', path),
    alerts: async (minutes: number) =>
      (await story.pass(minutes, 2)).flatMap((sms) => /Acme: ((?:MAYBE )?DOWN|UP)/.exec(sms)?.[1] ?? []),
    item: async (id: string) =>
      (await story.ask('GET', 'readiness')).items.find((one: Json) => one.id === id),
    reasons: async () =>
      (await story.ask('GET', `${path}/time-changes`)).data.map(({ reason }: Json) => reason),
  }
}

test('with one probe, a standard customer gets DOWN, and the time for one location', async () => {
  const { onboarded, server, alerts } = await begin(['eu'])
  server.isUp = false
  expect(await alerts(30)).toEqual(['DOWN'])
  expect(onboarded.monitors).toMatchObject([{ vantages: 1, detection_bound_s: 510 }])
})

test('with one probe, a re-test confirms even if several locations and Fast are set', async () => {
  const { story, server } = await begin(['eu'], { ...imap, vantages: 3, mode: 'fast' }, 'premium')
  server.isUp = false
  await story.pass(6)
  const [{ tests }] = await story.admin<[{ tests: number }]>`
    select count(*) as tests from results
    where outcome <> 'ok' and started_at < (select down_at from incidents)`
  expect(tests).toBeGreaterThan(1)
})

describe('two probes are added before the responder knows them', () => {
  async function add() {
    const scene = await begin(['eu'])
    scene.server.allows = ['eu']
    for (const region of ['us', 'ap']) await scene.story.addProbe(region)
    await scene.story.pass(5)
    return scene
  }

  test('readiness names the monitor, and an outage still gives DOWN', async () => {
    const { story, server, item, alerts, shown } = await add()
    expect((await item('return_domains')).concerns?.first).toMatchObject([{ name: 'acme' }])
    await story.pass(8, 2)
    expect(await item('return_domains')).toMatchObject({ status: 'warning' })
    const { notes } = await story.onboard('Acme', [quick()], { service_level: 'standard' })
    expect(notes.join()).toContain('not tested from ap, us. The responder does not reply')
    expect(await shown()).toMatchObject({ decision: 'up', quorum: 1 })
    server.isUp = false
    expect(await alerts(30)).toEqual(['DOWN'])
  })

  test('after its update they join, with the same mail a day and no lost mail', async () => {
    const { story, server, shown, alerts, item, reasons, path } = await add()
    server.allows = undefined
    expect(await story.pass(40, 2)).toEqual([])
    expect(await shown()).toMatchObject({ vantages: 3, quorum: 2, messages_per_day: { sent: 288 } })
    expect(await story.admin`select from missing_messages where status <> 'excluded'`).toHaveLength(0)
    expect([await reasons(), (await item('return_domains')).status]).toEqual([['locations'], 'ok'])
    expect(await story.ask('GET', `${path}/history`)).toMatchObject({ failed: 0 })
    server.isUp = false
    expect(await alerts(30)).toEqual(['DOWN'])
    expect(await story.admin`select quorum from incidents`).toMatchObject([{ quorum: { needed: 2 } }])
  })
})

test('a spare that the firewall drops gives no DOWN when the usual probe cannot test', async () => {
  const { story, server, alerts, item } = await begin(['eu'], { ...imap, vantages: 1 })
  server.allows = ['eu']
  await story.addProbe('us')
  await story.pass(6, 2)
  Object.assign(story.probes[0] ?? {}, { trouble: 'abstains' })
  expect(await alerts(30)).toEqual([])
  expect((await item('new_locations')).concerns.first).toMatchObject([{ name: 'acme' }])
})

test.each([
  ['has passed while all was well', 2, 'DOWN'],
  ['has never passed', 0, 'MAYBE DOWN'],
])('a spare that %s takes over in an outage', async (_, minutes, alert) => {
  const { story, server, alerts } = await begin(['eu'], { ...imap, vantages: 1 })
  await story.addProbe('us')
  await story.pass(minutes)
  Object.assign(story.probes[0] ?? {}, { isOnline: false })
  server.isUp = false
  expect(await alerts(30)).toEqual([alert])
})

test('an outage just after the only host was replaced gives MAYBE DOWN', async () => {
  const { story, server, alerts } = await begin(['eu'])
  server.isUp = false
  await story.admin`update probes set host_since = now()`
  expect(await alerts(40)).toEqual(['MAYBE DOWN'])
})

test('probes that a monitor has never let in give it no quorum when its own is retired', async () => {
  const { story, server, shown } = await begin(['eu'], imap)
  server.allows = ['eu']
  for (const region of ['us', 'ap']) await story.addProbe(region)
  await story.pass(2)
  await story.ask('DELETE', `probes/${story.probes.shift()?.id}`)
  server.allows = ['us']
  await story.pass(30, 2)
  expect(await shown()).toMatchObject({ decision: 'up', vantages: 1, quorum: 1 })
})

test('the quorum stays while a probe is offline, and falls only while it is out of service or retired', async () => {
  const { story, shown } = await begin(['eu', 'us'], imap)
  const us = `probes/${story.probes[1]?.id}`
  const quorumAfter = async (change: () => unknown) => {
    await change()
    await story.pass(4, 2)
    return (await shown()).quorum
  }
  const setOnline = (isOnline: boolean) => () => Object.assign(story.probes[1] ?? {}, { isOnline })
  expect(await quorumAfter(setOnline(false))).toBe(2)
  await quorumAfter(setOnline(true))
  expect(await quorumAfter(() => story.ask('PATCH', us, { region: 'eu' }))).toBe(2)
  await story.ask('PATCH', us, { region: 'us' })
  expect(await story.ask('GET', `${us}/drain`)).toMatchObject({
    lowering_quorum: 1,
    losing_quorum: { count: 0 },
  })
  expect(await quorumAfter(() => story.ask('POST', `${us}/drain`, { duration_s: '1h' }))).toBe(1)
  expect(await quorumAfter(() => story.ask('DELETE', `${us}/drain`))).toBe(2)
  expect(await quorumAfter(() => story.ask('DELETE', us))).toBe(1)
})

test('settings that were read before probes joined stay derived when they are sent back', async () => {
  const { story, path, shown } = await begin(['eu'])
  const read = await shown()
  const echo = Object.fromEntries(wishNames.map((name) => [name, read[name]]))
  for (const region of ['us', 'ap']) {
    await story.addProbe(region)
    await story.pass(2)
  }
  expect(await story.ask('PATCH', path, { ...echo, timeout_s: 900 })).toMatchObject({
    vantages: 3,
    period_s: 900,
    set_fields: ['preset', 'timeout_s'],
  })
  expect(await story.ask('PATCH', path, { period_s: 300 })).toMatchObject({ period_s: 300 })
})

test('a probe that fills a set location is tried at once', async () => {
  const { story, shown } = await begin(['eu'], { ...quick(), preset: 'classic', vantages: 2 })
  await story.addProbe('us')
  await story.pass(2)
  expect((await shown()).verdicts).toMatchObject([{ verdict: 'pass' }, { verdict: 'pass' }])
})

test('monitors follow their level although another level has its old limits', async () => {
  const { story, shown } = await begin(['eu'])
  const { data } = await story.ask('GET', 'service-levels')
  const { id, vantages, quorum, period_min_s, mode, channels } = data.find(
    ({ name }: Json) => name === 'standard',
  )
  await story.ask('POST', 'service-levels', {
    name: 'twin',
    vantages,
    quorum,
    period_min_s,
    mode,
    channels,
    sms_per_day: 1,
  })
  await story.ask('PATCH', `service-levels/${id}`, { period_min_s: 600 })
  await story.pass(2)
  expect((await shown()).period_s).toBe(600)
  await story.ask('PATCH', `service-levels/${id}`, { period_min_s })
})

test('a level that changes during an incident applies after it, and a set value returns with its limit', async () => {
  const { story, server, shown, path, reasons } = await begin(['eu'], { ...imap, period_s: 360 })
  const { data } = await story.ask('GET', 'service-levels')
  const level = `service-levels/${data.find(({ name }: Json) => name === 'standard').id}`
  server.isUp = false
  await story.pass(12, 2)
  await story.ask('PATCH', level, { period_min_s: 900 })
  await story.pass(4, 2)
  await story.ask('PATCH', path, { name: 'renamed', target: { host: 'acme.example', verify_tls: false } })
  expect(await shown()).toMatchObject({ decision: 'down', period_s: 360 })
  server.isUp = true
  await story.pass(14, 2)
  expect(await shown()).toMatchObject({ decision: 'up', period_s: 900, set_fields: ['period_s'] })
  await story.ask('PATCH', level, { period_min_s: 300 })
  await story.pass(2)
  expect([(await shown()).period_s, await reasons()]).toEqual([360, ['service_level', 'service_level']])
})

describe('a Gmail account', () => {
  async function addGmailProbe(story: Story, region: string) {
    const probe = await story.addProbe(region)
    probe.own = { health: () => withRelay('smtp.gmail.com'), ending: () => undefined }
    await story.admin`update probes set return_address = 'spare@gmail.com' where id = ${probe.id}`
    await story.pass(1)
  }
  const monitorsOf = async (story: Story): Promise<Json[]> => (await story.ask('GET', 'monitors')).data
  const periodsOf = async (story: Story) => (await monitorsOf(story)).map(({ period_s }) => period_s)

  test('is shared evenly by three domains, the operator is warned, and deleting gives the time back', async () => {
    const story = await Story.begin(host, [])
    story.work.isReportingFaults = true
    await addGmailProbe(story, 'eu')
    let notes: string[] = []
    for (const name of ['a', 'b', 'c']) {
      notes = (await story.onboard(name, [quick(name)], { service_level: 'single' })).notes
      await story.pass(1)
    }
    expect(await periodsOf(story)).toEqual([600, 600, 600])
    expect(notes.join()).toContain('and slows other monitors to an interval of 10 min')
    expect((await story.pass(8)).join()).toMatch(/operator: MAILSCOUT FAULT.*slows 3 monitors/)
    for (const { id } of (await monitorsOf(story)).slice(1)) await story.ask('DELETE', `monitors/${id}`)
    await story.pass(1)
    expect(await periodsOf(story)).toEqual([300])
  })

  test('of an added probe joins only the monitors that it can carry, and slows none', async () => {
    const story = await Story.begin(host, ['eu'])
    await story.onboard('Acme', ['a', 'b', 'c', 'd', 'e'].map(quick), { service_level: 'standard' })
    await story.pass(1)
    await addGmailProbe(story, 'us')
    await story.pass(20, 2)
    const monitors = await monitorsOf(story)
    expect(monitors.map(({ vantages, period_s }) => `${vantages} ${period_s}`).toSorted()).toEqual([
      ...Array(2).fill('1 300'),
      ...Array(3).fill('2 600'),
    ])
    expect(monitors.find(({ vantages }) => vantages === 1).warnings).toMatchObject([{ code: 'not_joined' }])
  })
})
