/** `mailscout status` for Nagios and Checkmk, and the same states in the metrics for Zabbix. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runStatus } from '../../../bin/operate/status.ts'
import { hourMs, isoTime, minuteMs } from '../../../common/durations.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addAssignment, addIncident, addProbe, addResult, addWarning } from '../../support/samples/records.ts'

let api: TestApi
let environment: Record<string, string>
const monitors: Record<string, Json> = {}
const states = { up: 0, warned: 1, down: 2, planned: 0, stale: 3, paused: 3, new: 3 }

beforeAll(async () => {
  api = await startTestApi()
  const probe = await addProbe(api.admin, 'eu')
  const { ask } = await api.customer('Acme "A|B" (Köln)')
  const other = await api.customer('Other')
  await other.ask('POST', '/v1/monitors', {
    name: 'up',
    kind: 'roundtrip',
    target: { address: 'x@up.example' },
  })
  for (const name of Object.keys(states)) {
    const domain = ['up', 'paused'].includes(name) ? 'up.example' : 'acme.example'
    const settings = {
      name,
      external_id: `id-${name}`,
      kind: 'roundtrip',
      target: { address: `${name}@${domain}` },
    }
    const monitor = (await ask('POST', '/v1/monitors', settings)).body
    monitors[name] = monitor
    if (name === 'new') continue
    await addAssignment(api.admin, monitor, probe.id)
    const startedMs = Date.now() - (name === 'stale' ? 2 * hourMs : minuteMs)
    await addResult(api.admin, monitor, probe, { outcome: 'ok', startedMs, rttMs: 1250 })
    await api.admin`update monitor_states set decision = 'up' where monitor_id = ${monitor.id}`
  }
  await addWarning(api.admin, monitors.warned)
  await addIncident(api.admin, monitors.down, probe.id, 'K7QX')
  await addIncident(api.admin, monitors.planned, probe.id, 'W2W2')
  const times = { starts_at: isoTime(Date.now() - hourMs), ends_at: isoTime(Date.now() + hourMs) }
  await ask('POST', '/v1/maintenance-windows', { name: 'x', monitor_ids: [monitors.planned.id], ...times })
  await ask('POST', `/v1/monitors/${monitors.paused.id}/pause`, {})
  environment = {
    MAILSCOUT_URL: await api.app.listen({ host: '127.0.0.1', port: 0 }),
    MAILSCOUT_KEY: (await ask('POST', '/v1/api-keys', { scope: 'read' })).body.key,
  }
})
afterAll(() => api.stop())

const status = (words: string[], changes = {}) =>
  runStatus(['status', ...words], { ...environment, ...changes })

test('an outage counts from its earliest start, as on the dashboard, and not from its confirmation', async () => {
  expect((await status([])).text).toMatch(/K7QX down for 3\d min/)
})

test.each([
  ['up', /^OK - up: up \| time=1\.250s;120;600;0 failing_locations=0;;;0;1$/],
  ['warned', /^WARNING - warned: up, but .*9 messages/],
  ['down', /^CRITICAL - down: down: mail accepted, not back in 10 min \| /],
  ['planned', /^OK - planned: down, in maintenance/],
  ['stale', /^UNKNOWN - stale: stale: last test .* ago; it was up \| time=U;/],
  ['paused', /^UNKNOWN - paused: paused/],
  ['new', /^UNKNOWN - new: no test has passed yet/],
] as const)("a customer's read-only key gets the verdict on the monitor %s", async (name, text) => {
  const expected = { code: states[name], text: expect.stringMatching(text) }
  for (const typed of [` ${name.toUpperCase()}`, `id-${name}`, monitors[name].id])
    expect(await status(['--nagios', '--monitor', typed])).toMatchObject(expected)
  const { body } = await api.as(environment.MAILSCOUT_KEY ?? '')('GET', '/v1/metrics')
  expect(body).toMatch(
    new RegExp(`^mailscout_monitor_state\\{.*"${monitors[name].id}"\\} ${states[name]}$`, 'm'),
  )
})

test('a warning that no probe observes counts too, unless it is muted', async () => {
  const id = await addWarning(api.admin, monitors.up)
  await api.admin`
    update findings set kind = 'responder_outdated', facts = '{"root_key": "K", "servers": []}'
    where id = ${id}`
  const verdict = () => status(['--nagios', '--monitor', 'id-up'])
  expect(await verdict()).toMatchObject({ code: 1, text: expect.stringContaining('root key was replaced') })
  await api.operator('POST', `/v1/findings/${id}/mute`, {})
  expect(await verdict()).toMatchObject({ code: 0 })
})

test('a domain or customer has the state of its worst monitor, and a paused one does not count', async () => {
  expect(await status(['--nagios', '--domain', 'UP.example'])).toMatchObject({
    code: 0,
    text: 'OK - UP.example: 1 of 1 monitor OK | ok=1;;;0;1 warning=0;;;0;1 critical=0;;;0;1 unknown=0;;;0;1',
  })
  const { code, text } = await status(['--nagios', '--customer', 'Acme "A|B" (Köln)'], {
    MAILSCOUT_KEY: api.operatorKey,
  })
  expect([code, text.split('|').length]).toEqual([2, 2])
  expect(text).toMatch(
    /^CRITICAL - .*: 2 of 6 monitors OK\. down: down: .*\nCRITICAL down.*\nWARNING warned.*\nUNKNOWN/,
  )
})

test('whatever keeps it from a verdict is UNKNOWN, and the other formats exit as before', async () => {
  const unreachable = { MAILSCOUT_URL: 'http://127.0.0.1:1' }
  for (const [words, changes, why] of [
    [[], unreachable, 'no response from'],
    [[], { MAILSCOUT_KEY: 'msk_wrong' }, 'key'],
    [[], { MAILSCOUT_KEY: '' }, 'MAILSCOUT_KEY'],
    [['--json'], {}, 'Unknown option'],
    [['--monitor', 'gone'], {}, 'there is no monitor'],
    [['--customer', 'Other'], {}, 'there is no customer'],
    [['--monitor', 'up'], { MAILSCOUT_KEY: api.operatorKey }, 'several monitors'],
  ] as const) {
    const text = (start: string) => expect.stringMatching(new RegExp(`^${start} .*${why}`))
    expect(await status(['--nagios', ...words], changes)).toMatchObject({ code: 3, text: text('UNKNOWN -') })
    expect(await status(['--checkmk', ...words], changes)).toEqual({ code: 0, text: text('3 "Mailscout" -') })
  }
  expect(await status(['--nagios', '--domain', 'nobody.example'])).toMatchObject({ code: 3 })
  const codes = await Promise.all([status([]), status([], unreachable), status(['--domain', 'x'])])
  expect(codes.map(({ code }) => code)).toEqual([2, 1, 64])
})

/** Checkmk's "Local checks": status, quoted name, metrics joined by | or a dash, and text, with single spaces. */
const metric = String.raw`\w+=[\d.]+(;[\d.]*){0,4}`
const localCheck = new RegExp(String.raw`^([0-3]) "([^"|()]+)" (-|${metric}(\|${metric})*) \S[^\\]*$`)

test('Checkmk gets one well-formed line for the coordinator and for each monitor, under a unique name', async () => {
  const twin = {
    customer_id: monitors.up.customer_id,
    name: 'up',
    kind: 'imap',
    target: { host: 'imap.up.example' },
  }
  const { id } = (await api.operator('POST', '/v1/monitors', twin)).body
  const { code, text } = await status(['--checkmk'])
  expect(code).toBe(0)
  expect(text.split('\n').map((line) => localCheck.exec(line)?.slice(1, 3).join(' ') ?? line)).toEqual([
    '0 Mailscout',
    ...Object.entries(states).map(([name, state]) => `${state} Mailscout Acme A B Köln ${name}`),
    `3 Mailscout Acme A B Köln up ${id.slice(-6)}`,
  ])
})
