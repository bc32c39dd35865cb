/** A lost probe opens no incidents, and hides no outage. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { takeHealth } from '../../../coordinator/flow/fleet/health.ts'
import { noteClock } from '../../../coordinator/store/fleet/probe-link.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { healthy } from '../../support/probe/probe-parts.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

/** Monitors at two locations, of which `us` has just stopped. */
async function begin(count: number) {
  const story = await Story.begin(host, ['eu', 'us'])
  await story.admin`update probes set name = region || '-1'`
  const monitors = Array.from({ length: count }, (_, index) => ({
    name: `M${index}`,
    target: { host: `mail.domain${index}.example` },
    vantages: 2,
    quorum: 2,
  }))
  const onboarded = await story.onboard('Acme', monitors)
  await story.pass(6)
  const [eu, us] = story.probes
  if (eu === undefined || us === undefined) throw new Error('there are too few probes')
  us.isOnline = false
  const shown = () => story.ask('GET', `monitors/${onboarded.monitors[0].id}`)
  return { story, eu, us, shown, server: story.serverOf('mail.domain0.example') }
}

const toCustomer = (messages: string[]) => messages.filter((message) => message.includes(' Acme: '))

test('six monitors at two locations; one probe stops, and later a server', async () => {
  const { story, server, shown } = await begin(6)
  expect((await story.pass(20)).filter((message) => !message.includes('FAULT Probe us-1'))).toEqual([])
  expect((await story.ask('GET', 'incidents')).data).toEqual([])
  expect(await shown()).toMatchObject({ decision: 'up', vantages: 2, working_vantages: 1 })

  server.isUp = false
  expect(toCustomer(await story.pass(7))).toEqual([expect.stringContaining('MAYBE DOWN M0')])
  expect((await story.ask('GET', 'incidents')).data).toMatchObject([
    { kind: 'unconfirmed', cause: { text: expect.stringMatching(/; no results from probe us-1$/) } },
  ])

  server.isUp = true
  expect(toCustomer(await story.pass(5)).at(-1)).toContain(': UP M0')
  expect(await shown()).toMatchObject({ decision: 'up', incident_id: null })
})

test('a probe that returns during the outage confirms it', async () => {
  const { story, server, us, shown } = await begin(1)
  server.isUp = false
  await story.pass(8)
  us.isOnline = true
  await story.pass(5)
  expect(await shown()).toMatchObject({ decision: 'down', working_vantages: 2 })
  expect((await story.ask('GET', 'incidents')).data).toMatchObject([
    { kind: 'down', cause: { text: expect.not.stringContaining('probe') } },
  ])
})

test('a monitor that nobody can test names its probes, and is up once one of them is back', async () => {
  const { story, eu, shown } = await begin(1)
  eu.isOnline = false
  expect(await story.pass(10)).toEqual([expect.stringContaining('FAULT Both probes lost the coordinator')])
  const [incident] = (await story.ask('GET', 'incidents')).data
  expect(incident.cause.text).toContain('no results from probes eu-1, us-1')
  eu.isOnline = true
  await story.pass(5)
  expect(await shown()).toMatchObject({ decision: 'up', working_vantages: 1 })
})

test('an incident that 0.6 kept open beside a passing location ends', async () => {
  const { story, eu, shown } = await begin(1)
  eu.isOnline = false
  await story.pass(10)
  await story.admin`
    update incidents set vantages = '[]', cause = ${story.admin.json({
      outcome: 'no_data',
      place: null,
      text: 'no results from any probe',
      facts: { code: 'no_results' },
    })}`
  eu.isOnline = true
  story.isRunning = false
  await story.pass(11)
  story.isRunning = true
  expect(toCustomer(await story.pass(1))).toEqual([])
  expect(await shown()).toMatchObject({ decision: 'up', incident_id: null })
})

test('the last probe alerts even if a proxy makes it reconnect every half minute', async () => {
  const { story, eu, server } = await begin(1)
  await story.pass(10)
  server.isUp = false
  const messages: string[] = []
  for (let count = 0; count < 16; count++) {
    await story.admin`update probes set connected_at = now() where id = ${eu.id}`
    messages.push(...(await story.pass(0.5, 0.5)))
  }
  expect(toCustomer(messages)).toEqual([expect.stringContaining('MAYBE DOWN M0')])
})

variant('one server that rejects a probe is no fault of that probe', async () => {
  const { story, us, server } = await begin(2)
  us.isOnline = true
  server.allows = ['eu']
  server.failure = { outcome: 'blocked', detail: { server_words: '554 5.7.1 blocked' } }
  expect((await story.pass(20)).join()).not.toContain('FAULT')
})

test('a snapshot with an old clock that tries to connect does not disable the original', async () => {
  const { story, us } = await begin(1)
  us.isOnline = true
  await noteClock(story.admin, us.id, 86_400_000)
  await takeHealth(story.admin, us.id, healthy)
  await story.pass(4)
  expect((await story.ask('GET', `probes/${us.id}`)).impairments).toEqual([])
})
