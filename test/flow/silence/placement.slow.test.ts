/** A monitor keeps a location that can test it, until another has shown that it can. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

const imap = { kind: 'imap', target: { host: 'mail.example' } }
const roundTrip = { kind: 'roundtrip', target: { address: 'scout@mail.example' }, timeout_s: 120, slow_s: 60 }

/** Only the probe in `eu` may test the monitors, and the others are added afterwards. */
async function begin(others: string[], monitors: object[] = [imap], settings: object = {}) {
  const story = await Story.begin(host, ['eu'])
  const server = Object.assign(story.serverOf('mail.example'), { allows: ['eu'] })
  const named = monitors.map((one, index) => ({ name: `M${index}`, vantages: 1, ...one, ...settings }))
  const onboarded = await story.onboard('Acme', named)
  await story.pass(1)
  for (const region of others) await story.addProbe(region)
  const [eu] = story.probes
  if (eu === undefined) throw new Error('there is no probe')
  const path = `probes/${eu.id}/drain`
  return {
    story,
    server,
    eu,
    monitorPath: `monitors/${onboarded.monitors[0].id}`,
    drain: (duration_s = '2h') => story.ask('POST', path, { duration_s }),
    preview: () => story.ask('GET', path),
    placed: async () => {
      const rows = await story.admin`
        select region from assignments a join probes p on p.id = probe_id where last_slot is null order by 1`
      return rows.map(({ region }) => region)
    },
  }
}

variant(
  'monitors that no other probe can test stay, the drain says so, and a later outage alerts',
  async () => {
    const { story, server, drain, preview, placed } = await begin(['us'], [imap, roundTrip])
    expect(await preview()).toMatchObject({ moving: 2, untested: 2, staying: 0 })
    await drain('10m')
    expect(await story.pass(4)).toEqual([])
    expect(await preview()).toMatchObject({
      moving: 0,
      staying: 2,
      failing_elsewhere: 2,
      losing_quorum: { count: 2, data: [{ locations: 0 }, { locations: 0 }] },
    })
    expect(await story.pass(30, 2)).toEqual([])
    expect(await placed()).toEqual(['eu', 'eu'])
    expect(await story.admin`select from probe_failures`).toHaveLength(0)
    server.isUp = false
    expect((await story.pass(8))[0]).toContain('Acme: DOWN M')
  },
)

test.each(['us', 'ap', 'sa'])('the monitor moves to the one probe that can test it: %s', async (region) => {
  const { story, server, drain, preview, placed } = await begin(['us', 'ap', 'sa'])
  server.allows.push(region)
  await drain()
  expect(await story.pass(2)).toEqual([])
  expect(await placed()).toEqual([region])
  expect(await preview()).toMatchObject({ moving: 0, staying: 0, losing_quorum: { count: 0 } })
})

test('a probe that is allowed during the drain is tried again', async () => {
  const { story, server, drain, placed } = await begin(['us'])
  await drain()
  await story.pass(2)
  server.allows.push('us')
  await story.pass(16, 2)
  expect(await placed()).toEqual(['us'])
})

test('a probe that is known to fail does not stand in, so it causes no false alert', async () => {
  const { story, eu, drain } = await begin(['us'])
  await drain()
  await story.pass(2)
  eu.isOnline = false
  expect(await story.pass(20, 2)).toEqual([expect.stringContaining('operator: UNCONFIRMED M0')])
})

test('a drain during an outage moves the monitor after the recovery', async () => {
  const { story, server, drain, placed } = await begin(['us'])
  Object.assign(server, { allows: undefined, isUp: false })
  await story.pass(8, 2)
  await drain()
  await story.pass(2)
  expect(await placed()).toEqual(['eu'])
  server.isUp = true
  await story.pass(16, 2)
  expect(await placed()).toEqual(['us'])
})

test('the monitor returns to a probe that was offline, if its stand-in cannot test it', async () => {
  const { story, eu, monitorPath, placed } = await begin(['us'])
  eu.isOnline = false
  await story.pass(10, 2)
  expect(await placed()).toEqual(['us'])
  eu.isOnline = true
  await story.pass(12, 2)
  expect(await placed()).toEqual(['eu'])
  expect(await story.ask('GET', monitorPath)).toMatchObject({ decision: 'up' })
})

test('after a pause, the monitor goes back to the probe that could test it', async () => {
  const { story, monitorPath, placed } = await begin(['us', 'ap', 'sa', 'af', 'me'])
  await story.ask('POST', `${monitorPath}/pause`, {})
  await story.pass(2)
  await story.ask('POST', `${monitorPath}/resume`, {})
  expect(await story.pass(1)).toEqual([])
  expect(await placed()).toEqual(['eu'])
})

test.each(['eu', 'us', 'ap'])('with fewer locations, the one that passes stays: %s', async (region) => {
  const story = await Story.begin(host, ['eu', 'us', 'ap'])
  story.serverOf('mail.example').allows = [region]
  const { monitors } = await story.onboard('Acme', [{ name: 'M0', ...imap, vantages: 3 }])
  await story.pass(1)
  await story.ask('PATCH', `monitors/${monitors[0].id}`, { vantages: 1, quorum: 1, mode: 'seed' })
  await story.pass(1)
  expect((await story.ask('GET', `monitors/${monitors[0].id}`)).verdicts).toMatchObject([{ region }])
})

test('a probe whose port 25 seems blocked keeps the in-house server that only it can reach', async () => {
  const { story, eu, monitorPath, placed } = await begin(['us'], [roundTrip])
  const abilities = { return_mail: true, relay: null, relay_problem: null, port_25: 'blocked' }
  await story.admin`update probes set health = health || ${story.admin.json({ abilities })} where id = ${eu.id}`
  await story.ask('PATCH', monitorPath, { period_s: 600 })
  expect(await story.pass(30, 2)).toEqual([])
  expect(await placed()).toEqual(['eu'])
})
