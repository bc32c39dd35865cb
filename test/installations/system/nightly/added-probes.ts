/**
 * A provider starts with one probe and the billing guide's request, and adds two probes later. All timings
 * are the defaults. It takes 20 to 30 minutes, so it runs only when named.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { dayMs, minuteMs } from '../../../../common/durations.ts'
import type { Monitor } from '../../../../coordinator/contract/monitors/monitors.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { useLab } from '../lab/current.ts'
import { addProbe, ownInbox, startCenter } from '../lab/start.ts'
import { never } from '../lab/until.ts'
import { responderState, Watched } from '../lab/watched.ts'

const lab = useLab()
const [ann, bob] = ['+61491570156', '+61491570157']

const guidesRequest = (address: string) => ({
  external_id: 'C-1042',
  name: 'Acme',
  service_level: 'standard',
  contacts: [
    { external_id: 'admin', name: 'Ann', methods: [{ kind: 'sms', address: ann }] },
    { external_id: 'deputy', name: 'Bob', methods: [{ kind: 'sms', address: bob }] },
  ],
  escalation_policy: {
    steps: [
      { after_s: 0, contacts: ['admin'] },
      { after_s: 600, contacts: ['deputy'] },
    ],
  },
  monitors: [{ external_id: 'mail', name: 'Mail', kind: 'roundtrip', preset: 'quick', target: { address } }],
})

test('a monitor follows from one probe to three', { timeout: 48 * minuteMs }, async (t) => {
  const on = await lab.addCustomer('acme')
  const sa = lab.network.addHost({ name: 'sa' })
  await lab.dns.add({ domain: 'sa.probe.test', exchanger: 'mx.sa.probe.test', host: sa })
  const env = { DATABASE_URL: lab.database.url }
  const center = await startCenter(lab, 'coordinator', { name: 'center', at: lab.host('coordinator'), env })
  const { api } = center
  const add = (name: string) =>
    addProbe(lab, center, { name, at: lab.host(name), env: ownInbox(`${name}.probe.test`) })
  await add('eu')

  const address = on.addUser('scout')
  type Onboarded = { customer: { id: string }; monitors: { id: string }[] }
  const { customer, monitors } = await api.post<Onboarded>('/v1/customers/onboard', guidesRequest(address))
  const id = monitors[0]?.id ?? assert.fail('no monitor')
  const watched = new Watched({ api, sms: lab.sms, id, user: 'scout', address, on, phones: [ann] })
  const shown = () => api.get<Monitor>(`/v1/monitors/${id}`)
  const bundle = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
  async function installResponder(): Promise<void> {
    const { config } = await api.get<{ config: object }>(`/v1/monitors/${id}/responder`)
    const text = JSON.stringify({ ...config, state_dir: responderState(on, 'scout') })
    const file = on.writeFor('scout', 'responder.json', text, 0o644)
    on.setForward('scout', `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`)
  }
  async function outage(): Promise<string> {
    const { detection_bound_s } = await shown()
    const known = watched.sms().length
    await on.stop()
    const beganMs = Date.now()
    const text = (await watched.awaitSms(known + 1, detection_bound_s * 1000)).at(-1)?.text ?? ''
    t.diagnostic(`after ${Math.round((Date.now() - beganMs) / 1000)} s of ${detection_bound_s}: ${text}`)
    await on.start()
    await watched.awaitSms(known + 2, 6 * minuteMs)
    return text
  }

  await installResponder()
  await watched.awaitUp(6 * minuteMs, 1)
  const before = await shown()
  assert.match(await outage(), /^DOWN/)

  for (const name of ['us', 'sa']) await add(name)
  await never('an SMS', () => watched.sms().length > 2, 5 * minuteMs)
  const ignored = watched.journal().filter(({ reason }) => reason !== undefined)
  assert.ok(ignored.length >= 2, 'the responder has ignored both probes')
  await installResponder()
  const updatedMs = Date.now()
  await watched.until('three locations', 15 * minuteMs, async () => (await shown()).vantages === 3)
  t.diagnostic(`joined ${Math.round((Date.now() - updatedMs) / 1000)} s after the responder's update`)
  const after = await shown()
  assert.deepEqual([after.quorum, after.messages_per_day], [2, before.messages_per_day])
  assert.match(await outage(), /^DOWN.* [23] of 3/)

  const yesterday = new Date(Date.now() - dayMs).toISOString().slice(0, 10)
  const report = await api.get<{ lost_messages: number }>(`/v1/reports/${customer.id}?first_day=${yesterday}`)
  assert.equal(report.lost_messages, 0)
  t.diagnostic(`messages a day: ${JSON.stringify(after.messages_per_day)}`)
  assert.deepEqual(
    (await watched.incidents()).map(({ kind }) => kind),
    ['down', 'down'],
  )
})
