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
