/** After a monitor has moved to another server, nothing that concerned the old one holds back its alerts. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

async function begin(settings: object = {}) {
  const story = await Story.begin(host, ['eu', 'us'])
  const monitor = { name: 'IMAP', target: { host: 'old.example' }, vantages: 2, period_s: 60, ...settings }
  const { monitors } = await story.onboard('Acme', [monitor])
  await story.pass(2)
  const path = `monitors/${monitors[0].id}`
  return {
    story,
    path,
    old: story.serverOf('old.example'),
    next: story.serverOf('new.example'),
    move: () => story.ask('PATCH', path, { target: { host: 'new.example' } }),
  }
}

test.each(['an edit', 'DNS'])("the old server's window ends with a move by %s", async (how) => {
  const { story, old, next, move } = await begin()
  await story.ask('POST', 'server-windows', { server: old.address, duration_s: '24h' })
  if (how === 'DNS') story.dns.set('old.example', next)
  else await move()
  await story.pass(1)
  next.isUp = false
  expect(await story.pass(8)).toEqual([expect.stringContaining('Acme: DOWN IMAP')])
})

test('the window holds while tests fail at another server because of the maintenance', async () => {
  const { story, old, next } = await begin()
  await story.ask('POST', 'server-windows', { server: old.address, duration_s: '24h' })
  story.dns.set('old.example', Object.assign(next, { isUp: false }))
  expect(await story.pass(30, 2)).toEqual([])
})

test('a window that opens after the move does not select the monitor by its old tests', async () => {
  const { story, old, move } = await begin({ period_s: 3600 })
  await move()
  await expect(
    story.ask('POST', 'server-windows', { server: old.address, duration_s: '1h' }),
  ).rejects.toThrow('must match a monitor')
})

test('outages of the old server do not make the new one flap', async () => {
  const { story, old, next, move } = await begin()
  const outage = async (server: typeof old) => {
    server.isUp = false
    const told = await story.pass(4)
    server.isUp = true
    return [...told, ...(await story.pass(2))].map((line) => line.split(' ')[2])
  }
  await outage(old)
  await outage(old)
  await move()
  await story.pass(1)
  expect(await outage(next)).toEqual(['DOWN', 'UP'])
})

test("the old server's reply times and extra tests are forgotten", async () => {
  const target = (domain: string) => ({ target: { address: `scout@${domain}` } })
  const { story, path } = await begin({ kind: 'roundtrip', ...target('old.example') })
  await story.admin`update monitors set overdue_s = 240`
  await story.admin`
    insert into loss_states (customer_id, monitor_id, extra_tests)
    select customer_id, id, '{"left": 2, "asked_ms": [1]}' from monitors`
  await story.ask('PATCH', path, target('new.example'))
  expect(await story.admin`select overdue_s, extra_tests from monitors, loss_states`).toEqual([
    { overdue_s: 30, extra_tests: { left: 0, asked_ms: [] } },
  ])
})
