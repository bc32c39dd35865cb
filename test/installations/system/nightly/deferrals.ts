/**
 * Deferred and late mail with real timings, sent directly and through a relay: a dead filter must alert, and
 * greylisting or a restart must not. Each scenario has its own installation and mail server. They take about
 * 15 minutes side by side, so this runs only when named.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, describe, type TestContext, test } from 'node:test'
import { minuteMs, secondMs } from '../../../../common/durations.ts'
import { firstSlotFrom, type Rate, slotStartMs } from '../../../../common/timetable.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import type { Decision } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { Database } from '../lab/database.ts'
import { anna, startEmptyServe } from '../lab/empty-serve.ts'
import { addMailProvider, type MailProvider } from '../lab/mail-provider.ts'
import type { Host } from '../lab/network.ts'
import { startPostgrey } from '../lab/postgrey.ts'
import { startRspamdWithoutScanner, withoutScannerResponse } from '../lab/rspamd.ts'
import { ownInbox } from '../lab/start.ts'
import { until, untilJustBefore } from '../lab/until.ts'

const lab = useLab()
const direct = ['filter', 'grey', 'check'] as const
const relayed = ['filter2', 'grey2', 'restart', 'stopped'] as const
type Name = (typeof direct | typeof relayed)[number]
type Site = { server: MailProvider; host: Host; database: Database; settings: Record<string, string> }

const password = 'app-password'
const alertMsMax = 13 * minuteMs
/** What is left of that time after the first test that meets a fault. */
const verdictMsMax = alertMsMax - 5 * minuteMs

describe('deferred and late mail with the defaults', { concurrency: true, timeout: 26 * minuteMs }, () => {
  const sites = new Map<Name, Site>()
  const siteOf = (name: Name) => sites.get(name) ?? assert.fail(name)
  let relay: MailProvider
  let responder: string
  before(async () => {
    relay = await addMailProvider(lab, 'outside', Object.fromEntries(relayed.map((name) => [name, password])))
    await relay.useDefaultWaits()
    for (const name of direct) sites.set(name, await addSite(name, ownInbox(`${name}.probe.test`)))
    for (const name of relayed) {
      const account = `${name}%40${relay.domain}:${password}@${relay.hostname}`
      const settings = { MAILSCOUT_RELAY: `smtp://${account}`, MAILSCOUT_INBOX: `imaps://${account}/INBOX` }
      sites.set(name, await addSite(name, settings))
    }
    responder = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
  })

  const assertRelayMet = ({ server }: Site, response: string) =>
    assert.match(relay.log(), new RegExp(`to=<scout@${server.domain}>.*status=deferred.*${response}`))

  test('a filter that defers all mail gives DOWN, with its response', async (t) => {
    const site = siteOf('filter')
    const fault = await cause(t, site, responder, await startRspamdWithoutScanner(lab, site.server))
    await t.test('the monitor is soon no longer up', async () => {
      await fault.awaitStatus((status) => status !== 'up', fault.testedMs + 1.5 * minuteMs)
    })
    assert.ok(site.server.log().includes(withoutScannerResponse.slice(4)))
    assert.match((await fault.awaitDown(fault.testedMs + verdictMsMax)).text, /Cannot validate the message/)
    assert.deepEqual(fault.served.texts(/blocked|UNCONFIRMED|MAYBE/), [])
  })

  test('also through a relay and without port 25, within the stated time', async (t) => {
    const site = siteOf('filter2')
    lab.network.faults.dropOutbound(site.host, 25)
    const fault = await cause(t, site, responder, await startRspamdWithoutScanner(lab, site.server))
    const { at } = await fault.awaitDown(fault.testedMs + verdictMsMax)
    assertRelayMet(site, withoutScannerResponse)
    assert.ok(fault.statedMs <= alertMsMax, 'the stated time is short enough')
    assert.ok(Date.parse(at) <= fault.startedMs + fault.statedMs, 'the stated time is kept')
  })

  test('switching on postgrey alerts nobody', async (t) => {
    const site = siteOf('grey')
    const fault = await cause(t, site, responder, await startPostgrey(lab, site.server))
    await fault.awaitRecovery(fault.testedMs + verdictMsMax)
    assert.match(site.server.log(), /reject: RCPT .*Greylisted.*to=<scout@/)
    await fault.assertNoAlert()
  })

  test('nor through a relay, which retries only after minutes', async (t) => {
    const site = siteOf('grey2')
    const fault = await cause(t, site, responder, await startPostgrey(lab, site.server))
    await fault.awaitRecovery(fault.testedMs + 7.5 * minuteMs)
    assertRelayMet(site, 'Greylisted')
    await fault.assertNoAlert()
  })

  test('nor with an SMTP check that names a recipient', async () => {
    const site = siteOf('check')
    const { domain } = site.server
    const switchOn = await startPostgrey(lab, site.server)
    const served = await serve(site)
    await served.add(domain, [{ kind: 'smtp', target: { address: `anna@${domain}` } }])
    await served.awaitAllUp()
    await switchOn()
    await served.noDown(6 * minuteMs)
    await served.awaitAllUp()
    const [monitor] = await served.monitors()
    const results = await served.results(monitor?.id ?? '')
    assert.ok(results.some(({ detail }) => detail.server_words?.includes('Greylisted')))
    assert.deepEqual(await served.incidents(), [])
  })

  test('through a relay, a restart of two minutes alerts nobody', async (t) => {
    const site = siteOf('restart')
    const fault = await cause(t, site, responder, () => site.server.stop())
    await fault.served.noDown(fault.startedMs + 2 * minuteMs - Date.now())
    await site.server.start()
    await fault.awaitRecovery(fault.testedMs + verdictMsMax)
    assertRelayMet(site, 'Connection refused')
    await fault.served.noDown(fault.testedMs + verdictMsMax - Date.now())
  })

  test('through a relay, a server that stays stopped is DOWN early, because its MX shows that', async (t) => {
    const site = siteOf('stopped')
    const fault = await cause(t, site, responder, () => site.server.stop())
    await fault.awaitDown(fault.testedMs + 4 * minuteMs)
    assertRelayMet(site, 'Connection refused')
  })
})

async function addSite(name: Name, settings: Site['settings']): Promise<Site> {
  const server = await addMailProvider(lab, name, { anna: anna.password })
  const host = lab.network.addHost({ name: `at-${name}` })
  const domain = `${name}.probe.test`
  await lab.dns.add({ domain, exchanger: domain, host })
  const database = new Database(lab.programs, host, join(lab.directory, `${name}-postgres`))
  await database.start()
  await database.prepare()
  return { server, host, database, settings }
}

/** It runs until the lab ends, so that a test's last hook can still ask it. */
const serve = ({ host, database, settings }: Site) =>
  startEmptyServe(lab, host, { ...settings, DATABASE_URL: database.url })

/** The API shows the timetable only by its results, and waiting for one would take five minutes more. */
async function nextScheduledTestMs({ database }: Site, fromMs: number): Promise<number> {
  const query = `select row_to_json(rate) from (
    select epoch_ms, phase_ms, plan->'period_s' as period_s
    from assignments order by generation desc limit 1) rate`
  const rate: Rate = JSON.parse(await database.query(query, 'mailscout'))
  return slotStartMs(rate, firstSlotFrom(rate, fromMs))
}

/** Sets up a round trip alone, lets it pass, and starts the fault just before the next scheduled test. */
async function cause(t: TestContext, site: Site, responder: string, startFault: () => Promise<void>) {
  const served = await serve(site)
  await served.runWizard(site.server, { only: ['roundtrip'], responder })
  const monitor = async () => (await served.monitors())[0] ?? assert.fail('no monitor')
  const testedMs = await nextScheduledTestMs(site, Date.now() + 10 * secondMs)
  await untilJustBefore(testedMs - 3 * secondMs)
  const { id, detection_bound_s, decision: statusBefore } = await monitor()
  const startedMs = Date.now()
  await startFault()

  const statuses: [atMs: number, status: Decision][] = [[startedMs, statusBefore]]
  const watch = <T>(
    what: string,
    find: (status: Decision) => Promise<T | false> | T | false,
    byMs: number,
  ) => {
    const look = async () => {
      const { decision } = await monitor()
      if (decision !== statuses.at(-1)?.[1]) statuses.push([Date.now(), decision])
      return await find(decision)
    }
    return until(what, look, { withinMs: byMs - Date.now(), everyMs: 1000 })
  }
  t.after(async () => {
    const tests = (await served.results(id)).map(
      ({ started_at, cause, outcome, detail }) =>
        [Date.parse(started_at), `${cause} test: ${outcome} ${detail.server_words ?? ''}`] as const,
    )
    const texts = served.received().map(({ at, text }) => [Date.parse(at), `SMS: ${text}`] as const)
    const events = [
      [startedMs, `fault; stated: ${detection_bound_s} s`] as const,
      ...tests,
      ...statuses,
      ...texts,
    ]
    for (const [atMs, what] of events.toSorted(([a], [b]) => a - b))
      t.diagnostic(`${Math.round((atMs - testedMs) / secondMs)} s: ${what}`)
  })
  const hasPassed = async () =>
    (await served.results(id)).some(({ returned_at }) => Date.parse(returned_at ?? '') > testedMs)

  return {
    served,
    startedMs,
    /** When the first test that meets the fault is due. */
    testedMs,
    statedMs: detection_bound_s * secondMs,
    awaitStatus: (isWanted: (status: Decision) => boolean, byMs: number) =>
      watch('the status', isWanted, byMs),
    awaitDown: (byMs: number) =>
      watch('DOWN', () => served.received().find(({ text }) => text.startsWith('DOWN')) ?? false, byMs),
    awaitRecovery: (byMs: number) =>
      watch('a pass', async (status) => ['up', 'slow'].includes(status) && (await hasPassed()), byMs),
    async assertNoAlert(): Promise<void> {
      await served.noDown(testedMs + verdictMsMax - Date.now())
      assert.deepEqual(await served.incidents(), [])
    },
  }
}
