/** The safety net tells the operator of outages that a bug keeps silent. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { begin } from './story.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

test.each([
  ['judge', 'status up, first_return'],
  ['escalate', 'status down, opened'],
])('with the queue %s disabled, the operator hears of the outage', async (queue, reason) => {
  const { story, server, statedMinutes, pass } = await begin(host)
  story.work.disabled.add(queue)
  server.isUp = false
  expect(statedMinutes).toBeGreaterThan(5)
  expect(statedMinutes).toBeLessThan(10)
  expect(await pass(25)).toEqual([])
  expect(await pass(60)).toEqual([
    expect.stringContaining(
      `35 operator: MAILSCOUT FAULT Acme: IMAP 0: No alert after 30 min without a pass (refused: * BYE disk full). Last decision: ${reason}.`,
    ),
  ])
  const { items } = await story.ask('GET', 'readiness')
  expect(items.find(({ id }: Json) => id === 'silent_monitors')).toMatchObject({ status: 'failing' })
  story.work.disabled.clear()
  expect(await story.pass(20, 5)).toEqual([
    expect.stringContaining('Acme: DOWN IMAP 0'),
    expect.stringContaining('operator: MAILSCOUT FAULT OVER Acme: IMAP 0'),
  ])
})

test('a monitor that stays pending after its first pass is watched too', async () => {
  const story = await Story.begin(host, ['eu'])
  story.work.disabled.add('judge')
  await story.onboard('Acme', [{ name: 'IMAP', target: { host: 'mail.example' }, vantages: 1 }])
  await story.pass(5, 5)
  story.serverOf('mail.example').isUp = false
  expect(await story.pass(25, 5)).toEqual([])
  expect(await story.pass(5, 5)).toEqual([expect.stringContaining('status pending')])
})

test('a monitor that shows as up without results is reported', async () => {
  const { story, pass } = await begin(host)
  story.work.disabled.add('judge')
  for (const probe of story.probes) probe.isOnline = false
  expect(await pass(40)).toEqual([expect.stringContaining('30 min without a pass (no results)')])
})
