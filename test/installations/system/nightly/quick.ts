/**
 * The Quick preset with real timings, and Postfix with its default retry times, directly and through a relay.
 * It takes 17 minutes, so it runs only when named.
 */
import assert from 'node:assert/strict'
import { after, before, describe, type TestContext, test } from 'node:test'
import { minuteMs } from '../../../../common/durations.ts'
import type { Api, Result } from '../lab/api.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import type { MailHost } from '../lab/mail-host.ts'
import { fetchResponderConfig } from '../lab/mailscout.ts'
import { mustRunInside } from '../lab/processes.ts'
import { startRelayedInstallation } from '../lab/relayed-installation.ts'
import { never, until } from '../lab/until.ts'
import { Watched } from '../lab/watched.ts'

const lab = useLab()
const names = ['lose', 'lose3', 'stop', 'defer', 'rlose', 'rstop', 'rdefer'] as const
type Name = (typeof names)[number]
type Installation = { api: Api; customer_id: string; config: object }

async function useDefaultRetries({ host }: MailHost): Promise<void> {
  const times = ['queue_run_delay', 'minimal_backoff_time', 'maximal_backoff_time', 'transport_retry_time']
  await mustRunInside(host, ['postconf', '-X', ...times, 'smtp_connect_timeout'])
  await mustRunInside(host, ['postfix', 'reload'])
}

async function withCustomer(api: Api): Promise<Installation> {
  const level = {
    name: 'quick',
    vantages: 3,
    quorum: 2,
    period_min_s: 60,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 100,
  }
  await api.post('/v1/service-levels', level)
  const { id } = await api.post<{ id: string }>('/v1/customers', { name: 'Quick', service_level: level.name })
  return { api, customer_id: id, config: await fetchResponderConfig(api, id) }
}

describe('Quick', { concurrency: true, timeout: 30 * minuteMs }, () => {
  const hosts = new Map<Name, MailHost>()
  let direct: Installation | undefined
  let relayed: Installation | undefined
  let bundle = ''
  let stop = async (): Promise<unknown> => undefined
  before(async () => {
    for (const name of names) hosts.set(name, await lab.addCustomer(name))
    const second = await startRelayedInstallation(lab)
    const mailscout = await useMailscout()
    await Promise.all([second.provider, ...hosts.values()].map(useDefaultRetries))
    direct = await withCustomer(mailscout.api)
    relayed = await withCustomer(second.api)
    bundle = mailscout.parts.bundle
    stop = second.stop
  })
  after(() => stop())

  /** Resolves after a scheduled test, with the time of the next. */
  async function watch(name: Name, vantages: number) {
    const on = hosts.get(name)
    const installation = name.startsWith('r') ? relayed : direct
    assert.ok(on && installation)
    const { api, customer_id, config } = installation
    const address = on.addUser('scout')
    const file = on.writeFor(
      'scout',
      'responder.json',
      JSON.stringify({ ...config, addresses: [address], state_dir: on.home('scout') }),
      0o644,
    )
    on.setForward('scout', `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`)
    const make = (what: string, body: object) =>
      api.post<{ id: string; period_s: number }>(`/v1/${what}`, {
        customer_id,
        name,
        ...body,
      })
    const phone = `+6140002000${names.indexOf(name)}`
    const contact = await make('contacts', { methods: [{ kind: 'sms', address: phone }] })
    const policy = await make('escalation-policies', { steps: [{ after_s: 0, contact_ids: [contact.id] }] })
    const settings = { kind: 'roundtrip', target: { address }, vantages, preset: 'quick' }
    const { id, period_s } = await make('monitors', {
      ...settings,
      escalation_policy_id: policy.id,
    })
    const watched = new Watched({ api, sms: lab.sms, id, user: name, address, on, phones: [phone] })
    const passes = async () => (await watched.results()).filter(({ outcome }) => outcome === 'ok').length
    await watched.until('the first passes', 90_000, async () => (await passes()) >= vantages)
    const stepMs = (period_s * 1000) / vantages
    const isScheduled = ({ cause }: Result) => cause === 'slot'
    const known = await watched.results()
    const { slot_at } = await watched.awaitResult('a scheduled test', known, stepMs + minuteMs, isScheduled)
    return { watched, on, slotMs: Date.parse(slot_at ?? '') + stepMs }
  }

  const untilTime = (atMs: number) => until('its time', () => Date.now() >= atMs, { withinMs: 15 * minuteMs })

  for (const [name, locations, minutes] of [
    ['lose', 1, 9],
    ['lose3', 3, 9],
    ['rlose', 1, 12],
  ] as const)
    test(`${name}: discarding mail just after a test alerts within ${minutes} minutes`, async (t) => {
      const { watched, on } = await watch(name, locations)
      const { detection_bound_s } = await watched.monitor()
      assert.ok(detection_bound_s <= minutes * 60, `it states ${detection_bound_s} s`)
      on.discard()
      const beganMs = Date.now()
      const [sms] = await watched.awaitSms(1, detection_bound_s * 1000)
      t.diagnostic(
        `after ${Math.round((Date.now() - beganMs) / 1000)} s of ${detection_bound_s}: ${sms?.text}`,
      )
      assert.match(
        sms?.text ?? '',
        name === 'rlose' ? /^DOWN .* not back in 6 min/ : /^DOWN .* not back in 3 min/,
      )
    })

  async function restart(t: TestContext, name: Name, interrupt: (on: MailHost) => Promise<() => unknown>) {
    const { watched, on, slotMs } = await watch(name, 1)
    await untilTime(slotMs - 5000)
    const resume = await interrupt(on)
    await untilTime(slotMs + 55_000)
    await resume()
    const isFirst = ({ cause, started_at }: Result) =>
      cause === 'slot' && Date.parse(started_at) > slotMs - 2000 && Date.parse(started_at) < slotMs + 10_000
    const first = await watched.awaitResult('the interrupted test to end', [], 11 * minuteMs, isFirst)
    await never(
      'an alert',
      () => watched.sms().length > 0,
      Math.max(30_000, slotMs + 5 * minuteMs - Date.now()),
    )
    const told = (await watched.results()).map(
      ({ cause, outcome, rtt_ms }) => `${cause} ${outcome} ${Math.round(Number(rtt_ms) / 1000)} s`,
    )
    t.diagnostic(told.join(', '))
    assert.ok(first.rtt_ms === null || first.rtt_ms > 55_000, 'the restart met the test')
    assert.deepEqual(await watched.incidents(), [])
  }

  for (const name of ['stop', 'rstop'] as const)
    test(`${name}: stopping Postfix for a minute alerts nobody`, (t) =>
      restart(t, name, async (on) => {
        await on.stop()
        return () => on.start()
      }))

  for (const name of ['defer', 'rdefer'] as const)
    test(`${name}: a minute in which Postfix accepts mail and cannot deliver it alerts nobody`, (t) =>
      restart(t, name, async (on) => {
        const forward = on.forwardOf('scout')
        on.setForward('scout', '"|exit 75"')
        return () => on.setForward('scout', forward)
      }))
})
