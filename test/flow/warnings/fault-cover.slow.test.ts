/** When a fault stands for the operator's UNCONFIRMED and BLIND, and when it does not. */

import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { readOperatorNotification } from '../../../coordinator/store/incidents/unconfirmed.ts'
import { beginSmall } from '../../support/clocked/causes.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { startChatProviders } from '../../support/notifications/chat-providers.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [], publicUrl: 'https://scout.example' })
})
afterAll(() => host?.stop())

const begin = (regions?: string[], hasAccounts?: boolean) => beginSmall(host, regions, hasAccounts)

const fault = 'operator MAILSCOUT FAULT'
const over = 'operator MAILSCOUT FAULT OVER'
const blind = 'operator BLIND'
const uncovered = [blind, ...Array(4).fill('operator UNCONFIRMED')]

variant(
  'programs get the events of each probe and monitor, and the API ties them to their cause',
  async () => {
    const providers = await startChatProviders()
    const { story, alerts, open, shared, ...causes } = await begin()
    onTestFinished(async () => {
      await story.ask('PATCH', 'settings', { operator_destinations: [] })
      await providers.close()
    })
    await story.ask('PATCH', 'settings', { operator_destinations: [providers.methods.webhook] })
    causes.begin('link')
    expect(await alerts(8)).toEqual([fault])
    const { id, text } = await shared()
    expect(text).toMatch(
      /^All 3 probes lost the coordinator at 00:06 UTC. This affects ap, eu and us. 10 monitors/,
    )
    expect((await open()).filter(({ part_of }) => part_of === id).map(({ kind }) => kind)).toEqual(
      Array(3).fill('probe'),
    )
    expect(await story.admin`select from pages where state = 'pending'`).toHaveLength(0)
    const { items } = await story.ask('GET', 'readiness')
    expect(items.find((one: Json) => one.id === 'offline_probes').finding).toMatch(/^All 3 probes lost/)
    causes.end()
    expect(await alerts(7)).toEqual([over])
    const events = Map.groupBy(providers.of('webhook'), ({ body }) => body.type)
    expect(Object.fromEntries([...events].map(([type, all]) => [type, all.length]))).toEqual({
      'installation.fault': 3,
      'incident.unconfirmed': 4,
      'installation.monitoring_outage': 1,
      'installation.fault_over': 3,
      'incident.resolved': 4,
      'installation.monitoring_resumed': 1,
    })
  },
)

test('a muted fault covers nothing, and sends no end', async () => {
  const { story, alerts, shared, ...causes } = await begin()
  causes.begin('link')
  expect(await alerts(8)).toEqual([fault])
  const [incident] = await story.admin`select id from incidents`
  expect((await story.ask('GET', `incidents/${incident?.id}/account`)).text).toContain(
    'a fault in the monitoring',
  )
  await story.ask('POST', `findings/${(await shared()).id}/mute`, {})
  expect(await alerts(2)).toEqual([blind])
  causes.end()
  expect(await alerts(7)).toEqual(['operator BLIND OVER'])
})

test('a destination whose fault was not delivered gets what it would have covered', async () => {
  const { story, alerts, ...causes } = await begin()
  causes.begin('link')
  expect(await alerts(8)).toEqual([fault])
  // This decides whether customers wait for the operator.
  expect(await readOperatorNotification(story.admin)).toMatchObject({ state: 'accepted' })
  await story.admin`update pages set delivery = 'failed' where kind = 'fault'`
  expect(await readOperatorNotification(story.admin)).toMatchObject({ state: 'failed' })
  expect(await alerts(2)).toEqual([blind])
})

variant('a phone that was called about the monitors is not called again while they recover', async () => {
  const { story, ...causes } = await begin()
  const own = [{ kind: 'voice', address: '+61400000099' }]
  await story.ask('PATCH', 'settings', { operator_destinations: own })
  onTestFinished(async () => void (await story.ask('PATCH', 'settings', { operator_destinations: [] })))
  const calls = () =>
    story.admin`select from pages where channel = 'voice' and kind in ('unconfirmed', 'blind')`
  causes.begin('link')
  await story.pass(18)
  expect(await calls()).toHaveLength(5)
  causes.end()
  await story.pass(8)
  expect(await calls()).toHaveLength(5)
})

test('a fault that is still in its delay leaves when the first UNCONFIRMED would have', async () => {
  const { story, texts, ...causes } = await begin()
  // Reviews this far apart see the problem, but never for long enough to end its delay.
  story.work.isReportingFaults = false
  causes.begin('zone')
  expect(await texts(5)).toEqual([])
  expect(await story.admin`select from incidents`).toHaveLength(0)
  expect(await texts(1)).toEqual([expect.stringContaining('MAILSCOUT FAULT All 3 probes lost their DNS')])
  expect(await story.admin`select from incidents`).toHaveLength(2)
})

test.each(firstInGate(1, ['link', 'API']))(
  'acknowledging it by %s does so for present and later incidents',
  async (way) => {
    const { story, texts, shared, ...causes } = await begin()
    causes.begin('zone')
    const [sms = ''] = await texts(7)
    const count = async () =>
      (await story.admin`select count(*)::int as all, count(put_off_at)::int as postponed from incidents`)[0]
    expect(await count()).toEqual({ all: 2, postponed: 0 })
    if (way === 'API') await story.ask('POST', `findings/${(await shared()).id}/acknowledge`, {})
    else {
      const url = new URL(/https:\S+/.exec(sms)?.[0] ?? '').pathname
      expect((await host.api.app.inject({ url })).body).toContain('Check that zone and its registration.')
      const headers = { 'content-type': 'application/x-www-form-urlencoded' }
      await host.api.app.inject({ method: 'POST', url, headers, payload: 'answer=have' })
      expect((await host.api.app.inject({ url })).body).toContain('Acknowledged at 00:13 UTC')
    }
    expect(await count()).toEqual({ all: 2, postponed: 2 })
    expect(await texts(10)).toEqual([])
    expect(await count()).toEqual({ all: 6, postponed: 6 })
  },
)

test('a monitor that it does not explain is reported, and the safety net accepts it for no other', async () => {
  const { story, texts, alerts, sides, ...causes } = await begin()
  causes.begin('zone')
  expect(await alerts(16)).toEqual([fault])
  const [unexplained, silent] = ['imap.acme4.example', 'imap.bolt4.example'].map((name) =>
    story.serverOf(name),
  )
  const skip = (chosen: unknown[]) => {
    for (const side of sides.values()) {
      const before = side.ending
      side.ending = (server) =>
        chosen.includes(server) ? { outcome: 'not_run', detail: {} } : before?.(server)
    }
  }
  skip([unexplained])
  expect(await texts(6)).toEqual([expect.stringMatching(/^operator: UNCONFIRMED acme: acme4/)])
  story.work.disabled.add('judge')
  skip([silent])
  expect(await texts(30)).toEqual([expect.stringMatching(/^operator: MAILSCOUT FAULT bolt: bolt4: No alert/)])
})

test('customers still get NOT WATCHED', async () => {
  const { story, alerts, ...causes } = await begin()
  causes.begin('link')
  expect(await alerts(8)).toEqual([fault])
  await story.pass(52, 4)
  expect(await alerts(5)).toEqual(['acme NOT WATCHED', 'bolt NOT WATCHED'])
})

variant('monitors that stay without a status after the fault are reported then', async () => {
  const { story, texts, sides, ...causes } = await begin()
  causes.begin('link')
  await texts(18)
  causes.end()
  // Their incidents opened last, so they had only the BLIND.
  const stuck = ['acme1.example', 'bolt1.example'].map((name) => story.serverOf(name))
  for (const side of sides.values())
    side.ending = (server) => (stuck.includes(server) ? { outcome: 'not_run', detail: {} } : undefined)
  expect((await texts(13)).map((text) => text.replace(/(?<=\d)( \(|: ).*/, '')).toSorted()).toEqual([
    expect.stringContaining('MAILSCOUT FAULT OVER All 3 probes'),
    'operator: UNCONFIRMED acme: acme1',
    'operator: UNCONFIRMED bolt: bolt1',
  ])
})

variant(
  'a fault that was sent as harmless does not cover what follows when the others are retired',
  async () => {
    const { story, alerts, ...causes } = await begin()
    causes.begin('link', ['eu'])
    expect(await alerts(8)).toEqual([fault])
    for (const { id } of story.probes.slice(1)) await story.ask('DELETE', `probes/${id}`)
    for (const probe of story.probes) probe.isOnline = false
    expect(await alerts(14)).toEqual(uncovered)
  },
)

variant('nor does a fault that was sent long before the monitors lost their status', async () => {
  const { story, alerts, ...causes } = await begin(['eu', 'us'])
  causes.begin('link', ['eu'])
  expect(await alerts(2)).toEqual([fault])
  await story.admin`update pages set created_at = created_at - interval '2 hours'`
  await story.ask('DELETE', `probes/${story.probes[1]?.id}`)
  causes.begin('link')
  expect(await alerts(14)).toEqual(uncovered)
})

test('a destination that is added after the acknowledgement gets the fault, and maintenance sends nothing', async () => {
  const { story, alerts, shared, ...causes } = await begin()
  onTestFinished(async () => void (await story.ask('PATCH', 'settings', { operator_destinations: [] })))
  causes.begin('link')
  await alerts(4)
  await story.ask('POST', `findings/${(await shared()).id}/acknowledge`, {})
  await story.ask('PATCH', 'settings', { operator_destinations: story.contact('relief').methods })
  expect(await alerts(1)).toEqual(['relief MAILSCOUT FAULT'])
  await story.admin`update escalations set held = true`
  story.work.disabled.add('escalate')
  await story.ask('POST', `findings/${(await shared()).id}/mute`, {})
  expect(await alerts(2)).toEqual([])
})

test('a message whose cover cannot be read is sent', async () => {
  const { story, alerts, ...causes } = await begin()
  causes.begin('link')
  expect(await alerts(4)).toEqual([fault])
  await story.admin`update incidents set covered_by = array[id]`
  // Explaining them anew stores the fault in place of that id.
  await story.admin`alter table incidents add constraint broken check (covered_by = array[id]) not valid`
  onTestFinished(async () => void (await story.admin`alter table incidents drop constraint broken`))
  story.work.disabled.add('escalate').add('judge')
  expect(new Set(await alerts(1))).toEqual(new Set(['operator UNCONFIRMED']))
})

variant("the forward mailbox's fault covers its monitors, and its repair blames no probe", async () => {
  const { story, alerts, ...causes } = await begin()
  await story.admin`update monitors set kind = 'forward' where kind = 'roundtrip'`
  causes.begin('forward_mailbox')
  expect(await alerts(18)).toEqual([fault])
  causes.end()
  expect(await alerts(8)).toEqual([over])
})

variant('monitors that maintenance has hidden are one BLIND when their cover ends', async () => {
  const { story, alerts, shared, ...causes } = await begin()
  causes.begin('link')
  expect(await alerts(18)).toEqual([fault])
  await story.admin`update fleet set blind_spell = null`
  await story.ask('POST', `findings/${(await shared()).id}/mute`, {})
  expect(await alerts(2)).toEqual([blind])
})
