/** Onboarding and `apply` say how soon their monitors alert, from where, and whether more than once. */

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { type Json, startTestApi, type TestApi, testSetup } from '../../../support/coordinator/api.ts'
import { assignNext } from '../../../support/coordinator/queues.ts'
import { testSettings } from '../../../support/coordinator/settings.ts'
import { proveGateway } from '../../../support/notifications/proven-gateway.ts'
import { addWorkingProbes } from '../../../support/samples/working-probes.ts'

let api: TestApi
let count = 0
beforeAll(async () => {
  api = await startTestApi({ setup: testSetup({ returnDomains: ['probe.example'] }) })
  await addWorkingProbes(api.admin)
  await proveGateway(api)
})
afterAll(() => api.stop())

async function call(method: string, path: string, body?: object): Promise<Json> {
  const answer = await api.operator(method, `/v1/${path}`, body)
  expect(answer.status, answer.body?.detail).toBeLessThan(300)
  return answer.body
}
const methods = [{ kind: 'sms', address: '+61412345678' }]
const target = { address: 'scout@acme.example', host: 'mx.acme.example' }
const mail = { external_id: 'mail', name: 'Mail', kind: 'roundtrip', target }
const quick = { monitors: [{ ...mail, preset: 'quick' }] }
const steps = (...delays: number[]) => delays.map((after_s) => ({ after_s, contacts: ['ann'] }))

function customer(service_level = 'standard') {
  const name = `N-${++count}`
  const contacts = [{ external_id: 'ann', name: 'Ann', methods }]
  const request = { external_id: name, name, service_level, contacts, monitors: [mail] }
  return (more: object = {}) => call('POST', 'customers/onboard', { ...request, ...more })
}

test("the guide's request gets the guide's response and notes", async () => {
  const guide = readFileSync(new URL('../../../../docs/providers/billing.md', import.meta.url), 'utf8')
  const request = JSON.parse(/onboard".*?-d '(.*?)'/s.exec(guide)?.[1] ?? '')
  const [shown, ofDefaults] = [...guide.matchAll(/```json\n(.*?)```/gs)].map(([, text = '']) =>
    JSON.parse(text),
  )
  expect(await call('POST', 'customers/onboard', request)).toMatchObject(shown)
  expect((await customer()()).notes).toEqual(ofDefaults)
})

test.each(['standard', 'single'])('at the level %s, the figures come true, also for Quick', async (level) => {
  const onboard = customer(level)
  const first = await onboard()
  const [{ id, locations, detection_bound_s }] = first.monitors
  while (await assignNext(api.context));
  const monitor = await call('GET', `monitors/${id}`)
  expect(monitor).toMatchObject({ detection_bound_s, follow_up: false })
  expect(monitor.verdicts.map(({ region }: Json) => region).sort()).toEqual(locations)
  expect(await onboard()).toEqual({ ...first, created: false, changes: [] })

  const faster = await onboard(quick)
  const { detection_bound_s: quickS } = await call('GET', `monitors/${id}`)
  expect(faster).toMatchObject({ monitors: [{ detection_bound_s: quickS }], changes: [{ type: 'monitor' }] })
  expect(first.notes.join()).toContain(`would take up to ${Math.floor(quickS / 60)} min`)
  expect(faster.notes.join()).not.toContain('Quick')
  expect(await onboard(quick)).toEqual({ ...faster, changes: [] })
  expect((await onboard({ monitors: [{ ...mail, preset: 'classic' }] })).monitors).toEqual(first.monitors)
})

test('many requests with Quick can run at once, and a given interval wins', async () => {
  const onboard = customer('single')
  const monitors = [{ ...mail, preset: 'quick', period_s: 900 }]
  const [first] = await Promise.all(Array.from({ length: 20 }, () => onboard({ monitors })))
  expect(await call('GET', `monitors/${first.monitors[0].id}`)).toMatchObject({
    follow_up: true,
    period_s: 900,
  })
})

test.each([
  [{ steps: steps(0, 0) }, null, /second time/],
  [{ steps: steps(0, 600) }, null, /^$/],
  [{ repeat: 1 }, null, /^$/],
  [{ repeat_until_acknowledged: true }, null, /^$/],
  [{}, { after_s: 0, repeat: 0 }, /second time/],
  [{}, { after_s: 600, repeat: 0 }, /^$/],
  [null, { after_s: 0, repeat: 0 }, /second time/],
  [null, { after_s: 0, repeat: 1 }, /^$/],
  [null, null, /no escalation policy/],
])("with the policy %j and the team's %j, the notes match %s", async (escalation_policy, team, expected) => {
  const onboard = customer()
  const request = { ...quick, ...(escalation_policy ? { escalation_policy } : { contacts: [] }) }
  const { monitors } = await onboard(request)
  if (team !== null) {
    const owned = { customer_id: 'team', name: `Staff ${count}` }
    const contact = await call('POST', 'contacts', { ...owned, methods })
    const policy = {
      ...owned,
      repeat: team.repeat,
      steps: [{ after_s: team.after_s, contact_ids: [contact.id] }],
    }
    const { id } = await call('POST', 'escalation-policies', policy)
    await call('PATCH', `monitors/${monitors[0].id}`, { team_policy_id: id })
  }
  expect((await onboard(request)).notes.join()).toMatch(expected)
})

test.each([
  [['eu', 'us'], /2 of 3 .* take longer/],
  [['eu'], /1 of 3 .* cannot be confirmed/],
  [[], /no probe/],
])('with probes only in %j, a note says what follows', async (locations, note) => {
  onTestFinished(
    async () => void (await api.admin`update probes set last_seen_at = now() + interval '1 day'`),
  )
  await api.admin`update probes set last_seen_at = null where region <> all(${locations}::text[])`
  const { monitors, notes } = await customer()()
  expect(monitors).toMatchObject([{ vantages: 3, locations }])
  expect(notes.join()).toMatch(note)
})

test.each([
  { return_mail: false, relay: null, port_25: 'open' },
  { return_mail: true, relay: null, port_25: 'blocked' },
])('a note asks for an account for test messages if all probes have %j', async (abilities) => {
  onTestFinished(async () => void (await api.admin`update probes set health = null`))
  await api.admin`update probes set health = ${api.admin.json({ abilities })}`
  const imap = { external_id: 'imap', name: 'IMAP', kind: 'imap', target: { host: 'imap.acme.example' } }
  const { notes } = await customer()({ monitors: [mail, imap] })
  expect(notes.filter((note: string) => /probe|account/.test(note))).toEqual([
    'The monitor "Mail" cannot be tested until the operator sets up an account for test messages.',
  ])
})

test("apply says the same in a dry run, with a customer's key, and once for monitors that are alike", async () => {
  const { ask } = await api.customer('Filed')
  const { body: config } = await ask('GET', '/v1/config')
  config.customers[0].monitors = [...'ABCDEFG'].map((name) => ({ name, kind: 'roundtrip', target }))
  const { body: tried } = await ask('POST', '/v1/config/apply?dry_run=true', config)
  expect(tried.monitors[6]).toMatchObject({
    name: 'G',
    detection_bound_s: 1660,
    locations: ['ap', 'eu', 'us'],
  })
  expect(tried.notes).toEqual([
    expect.stringContaining('no escalation policy'),
    expect.stringMatching(/"E" and 2 more takes up to 27 min 40 s .*preset Quick.* 9 min\./),
  ])
  expect((await ask('POST', '/v1/config/apply', config)).body).toEqual({ ...tried, dry_run: false })
})

test('a note names the channels that are not set up', async () => {
  const bare = await startTestApi({ settings: testSettings({ gateways: [] }) })
  onTestFinished(() => bare.stop())
  const method = { kind: 'email', address: 'ann@other.example' }
  const contacts = [{ external_id: 'ann', name: 'Ann', methods: [...methods, method] }]
  const request = { external_id: 'a', name: 'A', service_level: 'standard', contacts, monitors: [mail] }
  const { body } = await bare.operator('POST', '/v1/customers/onboard', request)
  expect(body.notes.join()).toMatch(/alerts nobody, .* cannot alert by SMS or e-?mail until/i)
})

test('apply and onboarding say that a forward has no mailbox yet', async () => {
  const forward = { name: 'Forward', kind: 'forward', target: { address: 'ann@acme.example' } }
  const { notes } = await customer()({ monitors: [{ ...forward, external_id: 'forward' }] })
  expect(notes.join()).toContain('no forward mailbox yet')

  const { ask } = await api.customer('Forwarding')
  const { body: config } = await ask('GET', '/v1/config')
  config.customers[0].monitors = [forward]
  const { body: tried } = await ask('POST', '/v1/config/apply?dry_run=true', config)
  expect(tried.notes.join()).toContain('no forward mailbox yet: ask your provider')
})
