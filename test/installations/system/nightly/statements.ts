/**
 * What Mailscout says about real outages of Postfix, with Quick's default times. Each outage lasts a quarter
 * of an hour, so this runs only when named.
 */
import assert from 'node:assert/strict'
import { before, describe, type TestContext, test } from 'node:test'
import { formatDuration, minuteMs } from '../../../../common/durations.ts'
import { outageLength } from '../../../../coordinator/core/text/uptime.ts'
import type { Incident } from '../../../../coordinator/web/api/resources.ts'
import { incidentSpans } from '../../../../coordinator/web/charts/chart-data.ts'
import { incidentSpan } from '../../../../coordinator/web/text/incidents.ts'
import type { Api } from '../lab/api.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import type { MailHost } from '../lab/mail-host.ts'
import { fetchResponderConfig } from '../lab/mailscout.ts'
import { mustRunInside } from '../lab/processes.ts'
import { until } from '../lab/until.ts'
import { Watched } from '../lab/watched.ts'

const lab = useLab()
/** Those that end in 3 are tested from three locations. */
const names = [
  'stuck',
  'stuck3',
  'halted',
  'halted3',
  'defers',
  'defers3',
  'discarded',
  'alias',
  'primary',
  'backup',
] as const
type Name = (typeof names)[number]
const outageMs = 15 * minuteMs
/** Quick's nine minutes, and three for the mass-outage hold that so many faults start. */
const alertMsMax = 13 * minuteMs

async function postconf({ host }: MailHost, setting: string): Promise<void> {
  await mustRunInside(host, ['postconf', '-e', setting])
  await mustRunInside(host, ['postfix', 'reload'])
}

describe('statements about an outage', { concurrency: true, timeout: 35 * minuteMs }, () => {
  const hosts = new Map<Name, MailHost>()
  const hostOf = (name: Name) => hosts.get(name) ?? assert.fail(name)
  let api: Api
  let bundle = ''
  before(async () => {
    for (const name of names) hosts.set(name, await lab.addCustomer(name))
    const { domain } = hostOf('primary').mailDomain
    await lab.dns.add({ ...hostOf('backup').mailDomain, domain, priority: 20 })
    await postconf(hostOf('backup'), `relay_domains=${domain}`)
    const mailscout = await useMailscout()
    api = mailscout.api
    bundle = mailscout.parts.bundle
    const level = { name: 'quick', vantages: 3, quorum: 2, period_min_s: 60, mode: 'seed' }
    await api.post('/v1/service-levels', { ...level, channels: ['sms'], sms_per_day: 100 })
  })

  /** A customer with one monitor, after its first pass. `members`: more lines for its .forward. */
  async function watch(name: Name, members = '') {
    const on = hostOf(name)
    const { id: customer_id } = await api.post<{ id: string }>('/v1/customers', {
      name,
      service_level: 'quick',
    })
    const make = <T = { id: string }>(what: string, body: object) =>
      api.post<T>(`/v1/${what}`, { customer_id, ...body })
    const address = on.addUser('scout')
    const config = {
      ...(await fetchResponderConfig(api, customer_id)),
      addresses: [address],
      state_dir: on.home('scout'),
    }
    const file = on.writeFor('scout', 'responder.json', JSON.stringify(config), 0o644)
    on.setForward('scout', `${members}"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`)
    const phone = `+6140003000${names.indexOf(name)}`
    const contact = await make('contacts', { name, methods: [{ kind: 'sms', address: phone }] })
    const policy = await make('escalation-policies', {
      name,
      steps: [{ after_s: 0, contact_ids: [contact.id] }],
    })
    const vantages = name.endsWith('3') ? 3 : 1
    const settings = { name, kind: 'roundtrip', target: { address }, vantages, preset: 'quick' }
    const { id } = await make('monitors', { ...settings, escalation_policy_id: policy.id })
    const watched = new Watched({ api, sms: lab.sms, id, user: name, address, on, phones: [phone] })
    await watched.awaitDecision('up', 90_000)
    return { watched, on, customer_id, make, vantages }
  }

  /** `isTurnedAway`: the server takes no mail, so each attempt is evidence. */
  async function compare(
    t: TestContext,
    name: Name,
    begin: (on: MailHost) => Promise<() => unknown>,
    { isTurnedAway = false } = {},
  ) {
    const { watched, on, customer_id, make, vantages } = await watch(name)
    const monitors = [{ monitor_id: watched.id, name }]
    const page = await make<{ json_url: string }>('status-pages', { title: name, monitors, published: true })
    // Uptime counts from the end of the first test, so the outage follows a second one.
    const passes = async (sinceMs = 0) =>
      (await watched.results()).filter((one) => one.outcome === 'ok' && Date.parse(one.started_at) >= sinceMs)
        .length
    await watched.until('the first passes', minuteMs, async () => (await passes()) >= vantages)
    // An earlier test may pass meanwhile, and the outage would then catch the requested one under way.
    const askedMs = Date.now()
    await api.post(`/v1/monitors/${watched.id}/test`, {})
    await watched.until('another pass', minuteMs, async () => (await passes(askedMs)) >= vantages)
    const beganMs = Date.now()
    const repair = await begin(on)
    await until('its time', () => Date.now() >= beganMs + outageMs, { withinMs: 2 * outageMs })
    const endedMs = Date.now()
    await repair()
    const repairedMs = Date.now()
    const [down, up] = await watched.awaitSms(2, alertMsMax)

    const [incident, ...others] = await api.list<Incident>(`/v1/incidents?monitor_id=${watched.id}`)
    assert.ok(incident?.outage && others.length === 0)
    const { started_at, latest_start_at, earliest_end_at, ended_at, duration_s } = incident.outage
    const lengthMs = Math.round(Number(duration_s) * 1000)
    const header = incidentSpan(incident, Date.now())
    t.diagnostic(`really ${outageLength(endedMs - beganMs)}: ${down?.text} | ${up?.text} | ${header}`)
    const account = await api.get<{ text: string }>(`/v1/incidents/${incident.id}/account`)
    t.diagnostic(account.text.replaceAll('\n\n', ' | '))
    const [earliestStartMs = 0, latestStartMs = 0, earliestEndMs = 0, latestEndMs = 0] = [
      started_at,
      latest_start_at,
      earliest_end_at,
      ended_at,
    ].map((time) => Date.parse(time ?? ''))
    assert.ok(earliestStartMs <= beganMs && beganMs <= latestStartMs, 'the real start lies within its range')
    // The repair takes a moment, in which an attempt may still fail.
    assert.ok(earliestEndMs <= repairedMs && endedMs <= latestEndMs, 'the real end lies within its range')
    const shortestMs = earliestEndMs - latestStartMs
    assert.ok(
      account.text.includes(`at least ${formatDuration(shortestMs)} and at most ${outageLength(lengthMs)}`),
    )
    const gapMs = latestStartMs - earliestStartMs
    t.diagnostic(`the range is ${outageLength(lengthMs - shortestMs)} wide, the gap ${outageLength(gapMs)}`)
    if (isTurnedAway) assert.ok(lengthMs - shortestMs <= gapMs + 2 * minuteMs, 'the range is narrow')
    // If the tests that end it have all waited in the queue, SLOW comes first, and it has no duration.
    for (const text of up?.text.startsWith('SLOW') ? [header] : [up?.text, header])
      assert.ok(text?.includes(`at most ${outageLength(lengthMs)}`), text)
    const shaded = incidentSpans([incident], 0, Date.now()).map(({ fromS, toS }) =>
      Math.round((toS - fromS) * 1000),
    )
    assert.deepEqual(shaded, [lengthMs])
    type Listed = { incidents: { started_at: string; ended_at: string }[] }
    const day = (ms: number) => new Date(ms).toISOString().slice(0, 10)
    const report = await api.get<Listed & { merged_down_s: number }>(
      `/v1/reports/${customer_id}?first_day=${day(beganMs - outageMs)}`,
      // The first report starts a worker process, which takes many seconds on cores that other cases share.
      { timeoutMs: minuteMs },
    )
    const status = await api.get<Listed>(new URL(page.json_url).pathname)
    for (const { incidents } of [report, status])
      assert.deepEqual(
        incidents.map((one) => [one.started_at, one.ended_at]),
        [[started_at, ended_at]],
      )
    assert.equal(report.merged_down_s, duration_s)
  }

  for (const name of ['stuck', 'stuck3'] as const)
    test(`${name}: a queue is stuck, and then flushed`, (t) =>
      compare(t, name, async (on) => {
        await postconf(on, 'defer_transports=local')
        return async () => {
          await postconf(on, 'defer_transports=')
          await on.flush()
        }
      }))

  async function stop(on: MailHost) {
    await on.stop()
    return () => on.start()
  }
  for (const name of ['halted', 'halted3'] as const)
    test(`${name}: the server is stopped`, (t) => compare(t, name, stop, { isTurnedAway: true }))

  async function defer(on: MailHost) {
    on.refuse('451 4.3.0 Temporary lookup failure')
    return () => on.accept()
  }
  for (const name of ['defers', 'defers3'] as const)
    test(`${name}: the server defers mail`, (t) => compare(t, name, defer, { isTurnedAway: true }))

  test('mail is discarded', (t) =>
    compare(t, 'discarded', async (on) => {
      on.discard()
      return () => on.accept()
    }))

  test('a bounce for another member of an alias is quoted only if the message does not arrive', async () => {
    const { watched, on } = await watch('alias', 'gone@customer.test, ')
    await watched.until('the bounce', minuteMs, () => /sender non-delivery notification/.test(on.log()))
    assert.deepEqual([...new Set((await watched.results()).map(({ outcome }) => outcome))], ['ok'])
    on.setForward('scout', 'gone@customer.test')
    const [sms] = await watched.awaitSms(1, alertMsMax)
    assert.match(sms?.text ?? '', /copy for gone@customer\.test bounced/)
  })

  test('an alert names the preferred MX and the backup that has the mail', async () => {
    const { watched, on } = await watch('primary')
    await on.stop()
    await watched.awaitSms(1, alertMsMax)
    const [incident] = await api.list<Incident>(`/v1/incidents?monitor_id=${watched.id}`)
    assert.match(
      incident?.cause.text ?? '',
      /^connection refused by \S*primary\S*; backup \S*backup\S*: mail acc/,
    )
    assert.equal(incident?.diagnosis?.step, 'mx')
  })

  test("a server with only IPv6 is not blamed for the probe's lack of it", async () => {
    const { id: customer_id } = await api.post<{ id: string }>('/v1/customers', {
      name: 'v6',
      service_level: 'quick',
    })
    // Nobody has this address, and the lab has no IPv6. One for documentation would be a forbidden target.
    const target = { host: '2fff::25', port: 143, tls: 'none' }
    const { id } = await api.post<{ id: string }>('/v1/monitors', {
      customer_id,
      name: 'v6',
      kind: 'imap',
      target,
      vantages: 1,
    })
    type Result = { outcome: string; detail: { reason_code?: string } }
    const first = async () => (await api.list<Result>(`/v1/monitors/${id}/results`))[0]
    const { outcome, detail } = await until('a result', first, { withinMs: minuteMs, everyMs: 1000 })
    assert.deepEqual([outcome, detail.reason_code], ['not_run', 'no_own_route'])
  })
})
