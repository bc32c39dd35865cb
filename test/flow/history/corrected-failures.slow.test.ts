/** Corrections of incidents that a whole coordinator has recorded, with their runs of failed tests. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { beginRecord } from '../../support/clocked/record.ts'
import type { Story } from '../../support/clocked/story.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

const correct = (story: Story, { id }: { id: string }, counts_as: string) =>
  story.ask('POST', 'corrections', { incident_id: id, counts_as, reason: 'The log says so' })

test('an unconfirmed outage becomes a confirmed one, or none', async () => {
  const { story, server, read } = await beginRecord(host, ['eu', 'us'])
  for (const probe of story.probes.slice(1)) probe.isOnline = false
  await story.pass(10, 5)
  server.isUp = false
  await story.pass(14, 2)
  server.isUp = true
  await story.pass(6, 2)
  const { down_s } = (await read()).report
  const [incident] = (await story.ask('GET', 'incidents')).data
  await correct(story, incident, 'outage')
  const real = await read()
  expect(real.report).toMatchObject({ outages: 1, down_s, unconfirmed_failing_s: 0, corrections_total: 1 })
  expect(real.report.incidents).toMatchObject([{ confirmed: true, down_s, is_upper_bound: true }])
  expect(real.status.incidents).toMatchObject([{ title: 'Outage: Mail' }])
  await correct(story, incident, 'none')
  const none = await read()
  expect(none.report).toMatchObject({ uptime: 1, brief_failures: 0, incidents: [], corrections_total: 1 })
  expect(none.status).toMatchObject({ incidents: [], monitors: [{ uptime: 1 }] })
})

test('a closed incident and its successor are each corrected for their own time', async () => {
  const { story, server, read, close } = await beginRecord(host, ['eu', 'us'])
  server.isUp = false
  await story.pass(16, 2)
  await close()
  await story.pass(8)
  server.isUp = true
  await story.pass(3)
  const whole = (await read()).report.down_s
  const [second, first] = (await story.ask('GET', 'incidents')).data
  const partsS = []
  for (const [real, none] of [
    [first, second],
    [second, first],
  ]) {
    await correct(story, real, 'outage')
    await correct(story, none, 'none')
    const { report } = await read()
    expect(report).toMatchObject({ brief_failures: 0, incidents: [{ id: real.id, down_s: report.down_s }] })
    partsS.push(report.down_s)
  }
  expect(Math.max(...partsS)).toBeLessThan(whole)
  expect(partsS[0] + partsS[1]).toSatisfy((sumS: number) => Math.abs(sumS - whole) <= 300)
  await correct(story, second, 'none')
  expect((await read()).report).toMatchObject({ uptime: 1, corrections_total: 2 })
})

test('brief failures are listed, and can be corrected as a period', async () => {
  const { story, server, id, read } = await beginRecord(host, ['eu'], { period_s: 60 })
  server.isUp = false
  await story.pass(1)
  server.isUp = true
  await story.pass(3)
  const periods = async () => (await story.ask('GET', `monitors/${id}/failure-periods`)).data
  const [{ from, to, ...counts }] = await periods()
  expect(counts).toEqual({ lost_messages: 0, brief_failures: 1 })
  const period = { monitor_id: id, from, to, reason: 'Our own firewall' }
  await story.ask('POST', 'corrections', { ...period, counts_as: 'outage' })
  expect((await read()).report).toMatchObject({ outages: 1, brief_failures: 0, down_s: 120 })
  const none = await story.ask('POST', 'corrections', { ...period, counts_as: 'none' })
  expect([(await read()).report, await periods()]).toMatchObject([{ uptime: 1, corrections_total: 1 }, []])
  await story.ask('DELETE', `corrections/${none.id}`)
  expect((await read()).report).toMatchObject({ brief_failures: 1, down_s: 120 })
})

test('an incident that was no outage keeps its public update, and its account says so', async () => {
  const { story, server, read } = await beginRecord(host, ['eu'])
  server.isUp = false
  await story.pass(10, 2)
  const [incident] = (await story.ask('GET', 'incidents')).data
  const [page] = (await story.ask('GET', 'status-pages')).data
  await story.ask('POST', 'status-updates', {
    status_page_id: page.id,
    incident_id: incident.id,
    state: 'investigating',
    text: 'We look',
  })
  server.isUp = true
  await story.pass(4, 2)
  await correct(story, incident, 'none')
  expect((await read()).status.incidents).toMatchObject([{ kind: 'notice', updates: [{ text: 'We look' }] }])
  const account = await story.ask('GET', `incidents/${incident.id}/account?for=customer`)
  expect(account.text).toContain('The operator has marked this as no outage: “The log says so”')
})
