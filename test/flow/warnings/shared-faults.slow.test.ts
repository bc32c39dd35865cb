/** Which faults of several probes are one, as they begin and end at different times. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { beginSmall } from '../../support/clocked/causes.ts'
import { toCustomers } from '../../support/clocked/fleet.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [], publicUrl: 'https://scout.example' })
})
afterAll(() => host?.stop())

const begin = (regions?: string[], hasAccounts?: boolean) => beginSmall(host, regions, hasAccounts)

test('probes may return one after another, but those that stay behind are reported anew', async () => {
  const { story, texts, open, ...causes } = await begin(['eu', 'us', 'ap', 'sa', 'af'])
  causes.begin('link')
  await texts(3)
  // A program knows only the probes' own faults.
  for (const { id, kind } of await open())
    if (kind === 'probe') await story.ask('POST', `findings/${id}/acknowledge`, {})
  expect(await story.admin`select from incidents where put_off_at is null`).toHaveLength(0)
  causes.end(['eu'])
  await texts(2)
  causes.end(['us', 'ap'])
  expect(await texts(3)).toEqual([])
  expect(await texts(3)).toEqual([
    expect.stringMatching(/FAULT OVER All 5 probes. Was: lost the coordinator at 00:06 UTC. Code \w{4}$/),
    expect.stringContaining('FAULT 2 of 5 probes lost the coordinator at 00:06 UTC'),
  ])
  causes.end(['sa'])
  expect(await texts(8)).toEqual([
    expect.stringContaining('FAULT OVER 2 of 5 probes'),
    'operator: MAILSCOUT FAULT Probe af: It is offline',
  ])
})

variant(
  'a fault is sent again once it costs a quorum, and stays one if the inboxes follow the relays',
  async () => {
    const { texts, sides, ...causes } = await begin(['eu', 'us', 'ap', 'sa'], true)
    const failRelays = (regions: string[]) => {
      causes.begin('provider', regions)
      for (const side of sides.values()) side.health = { ...side.health, inbox_ok: true }
    }
    failRelays(['eu', 'us'])
    expect(await texts(10)).toEqual([expect.stringMatching(/FAULT 2 of 4 probes cannot use .* accounts$/)])
    failRelays(['ap', 'sa'])
    expect(await texts(22)).toEqual([expect.stringMatching(/FAULT All 4 probes cannot use .* Ack Code/)])
    causes.begin('provider')
    expect(await texts(6)).toEqual([])
  },
)

test('new probes get time to connect, and those that never do are not said to have lost anything', async () => {
  const { story, texts, ...causes } = await begin()
  causes.begin('link', ['us', 'ap'])
  await story.admin`update probes set enrolled_at = now(), last_seen_at = null, connected_at = null
    where region in ('us', 'ap')`
  const states = async () =>
    (await story.ask('GET', 'probes')).data.map(({ state }: { state: string }) => state).toSorted()
  expect(await states()).toEqual(['connected', 'pending', 'pending'])
  expect(await texts(1)).toEqual([])
  expect(await texts(7)).toContainEqual(expect.stringContaining('FAULT 2 of 3 probes have never connected'))
})

variant('a zone that fails and returns probe by probe is not blamed on the customers', async () => {
  const { alerts, ...causes } = await begin()
  const sent: string[] = []
  for (const change of [
    (region: string) => causes.begin('zone', [region]),
    (region: string) => causes.end([region]),
  ])
    for (const region of ['eu', 'us', 'ap']) {
      change(region)
      sent.push(...(await alerts(7)))
    }
  expect(toCustomers(sent)).toEqual([])
})

test('probes that fail at different times, or in different ways, share no fault', async () => {
  const { texts, ...causes } = await begin(['eu', 'us', 'ap', 'sa', 'af'])
  causes.begin('link', ['eu'])
  causes.begin('zone', ['ap'])
  await texts(3)
  causes.begin('link', ['us'])
  expect((await texts(7)).map((text) => text.split(': ')[1]).toSorted()).toEqual([
    'MAILSCOUT FAULT Inbox of ap',
    'MAILSCOUT FAULT Probe eu',
    'MAILSCOUT FAULT Probe us',
  ])
})
