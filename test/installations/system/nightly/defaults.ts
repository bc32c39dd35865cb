/**
 * One host with the wizard's defaults and real timings: what must alert, and what must not. Each scenario has
 * its own installation and mail server. They take 15 minutes side by side, so this runs only when named.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, describe, type TestContext, test } from 'node:test'
import { minuteMs } from '../../../../common/durations.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { useLab } from '../lab/current.ts'
import { Database } from '../lab/database.ts'
import { anna, type EmptyServe, startEmptyServe, type Wish } from '../lab/empty-serve.ts'
import { fakeClock } from '../lab/fake-clock.ts'
import { addMailProvider, type MailProvider } from '../lab/mail-provider.ts'
import { until, untilJustBefore } from '../lab/until.ts'

const lab = useLab()
const names = ['restart', 'relayed', 'cached', 'twice', 'first', 'second', 'clock', 'skew'] as const
type Name = (typeof names)[number]
const alertMsMax = 3 * minuteMs

describe("one host with the wizard's defaults", { concurrency: true, timeout: 24 * minuteMs }, () => {
  const servers = new Map<Name, MailProvider>()
  const serverOf = (name: Name) => servers.get(name) ?? assert.fail(name)
  const hostOf = (name: Name) => lab.host(`at-${name}`)
  let withMail: Wish
  before(async () => {
    for (const name of names) {
      servers.set(name, await addMailProvider(lab, name, { anna: anna.password }))
      const domain = `${name}.probe.test`
      await lab.dns.add({ domain, exchanger: domain, host: lab.network.addHost({ name: `at-${name}` }) })
    }
    await addMailProvider(lab, 'outside', { probe: 'app-password' })
    const responder = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
    withMail = { also: ['roundtrip', 'two_way'], responder }
  })

  const direct = (name: Name) => ({
    MAILSCOUT_RETURN_ADDRESS: `rt@${name}.probe.test`,
    MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
  })

  async function serve(t: TestContext, name: Name, settings?: Record<string, string>): Promise<EmptyServe> {
    const served = await startEmptyServe(lab, hostOf(name), settings)
    t.after(async () => {
      for (const text of served.texts()) t.diagnostic(text)
      await served.program.stop(30_000)
    })
    return served
  }

  /** Returns the time of the slowest monitor's next scheduled test. The others share its schedule. */
  async function awaitScheduledTests(served: EmptyServe): Promise<number> {
    const [slowest] = (await served.monitors()).toSorted((a, b) => b.period_s - a.period_s)
    assert.ok(slowest)
    const sinceMs = Date.now()
    const slotMs = async () =>
      (await served.results(slowest.id))
        .map(({ slot_at }) => Date.parse(slot_at ?? ''))
        .find((atMs) => atMs > sinceMs)
    const withinMs = slowest.period_s * 1000 + minuteMs
    return await until('a scheduled test', slotMs, { withinMs, everyMs: 1000 })
  }

  test('a restart of a minute alerts nobody', async (t) => {
    const server = serverOf('restart')
    const served = await serve(t, 'restart', direct('restart'))
    await served.runWizard(server, withMail)
    const testedMs = await awaitScheduledTests(served)
    // The second one also meets the test messages.
    for (const [minute, service] of [
      [2, server.dovecot],
      [5, server],
    ] as const) {
      await untilJustBefore(testedMs + minute * minuteMs)
      await service.stop()
      await served.noDown(minuteMs)
      await service.start()
    }
    await served.noDown(2.5 * minuteMs)
    await served.awaitAllUp()
    for (const { id, kind, name } of await served.monitors()) {
      const hasFailed = (await served.results(id)).some(({ outcome }) => outcome === 'unreachable')
      if (kind === 'imap' || kind === 'smtp') assert.ok(hasFailed, `a restart met ${name}`)
    }
    assert.deepEqual(await served.incidents(), [])
  })

  async function loseUplink(served: EmptyServe, name: Name): Promise<void> {
    await served.runWizard(serverOf(name), withMail)
    // So late that the test messages of minute 5 reach their short timeout without an uplink.
    await untilJustBefore((await awaitScheduledTests(served)) + 3.25 * minuteMs)
    const reconnect = lab.network.faults.isolate(hostOf(name))
    await served.noDown(5 * minuteMs)
    reconnect()
    await served.noDown(minuteMs)
    await served.awaitAllUp(4 * minuteMs)
    assert.deepEqual(served.texts(/DOWN/), [])
    assert.notDeepEqual(served.texts(/our probe has no DNS or uplink/), [])
    assert.deepEqual(new Set((await served.incidents()).map(({ kind }) => kind)), new Set(['unconfirmed']))
    for (const { id, name } of await served.monitors()) {
      const { down_max_s } = await served.api.get<{ down_max_s: number }>(`/v1/monitors/${id}/availability`)
      assert.equal(down_max_s, 0, name)
    }
  }

  test('five minutes without uplink send no DOWN, with a relay and a remote resolver', async (t) => {
    const account = 'probe%40outside.test:app-password@mail.outside.test'
    const settings = { MAILSCOUT_RELAY: `smtp://${account}`, MAILSCOUT_INBOX: `imaps://${account}/INBOX` }
    await loseUplink(await serve(t, 'relayed', settings), 'relayed')
  })

  test("nor while a resolver on the host still knows the server's public address", async (t) => {
    const { host, domain, hostname } = serverOf('cached')
    const options = [
      '--keep-in-foreground --conf-file=/dev/null --pid-file --user=root --log-facility=- --no-hosts',
      `--local=/${domain}/ --mx-host=${domain},${hostname}`,
      `--host-record=${hostname},${lab.network.addPublicAddress(host)}`,
    ]
    const command = ['/usr/sbin/dnsmasq', ...options.join(' ').split(' ')]
    await lab.programs.start({ name: 'cache', at: hostOf('cached'), command }).awaitLog(/started, version/)
    await loseUplink(await serve(t, 'cached', { ...direct('cached'), MAILSCOUT_DNS: '127.0.0.1' }), 'cached')
  })

  test('two outages in a row each give DOWN and UP', async (t) => {
    const server = serverOf('twice')
    const served = await serve(t, 'twice')
    await served.runWizard(server)
    for (const count of [1, 2]) {
      await server.stop()
      const stoppedMs = performance.now()
      await served.awaitText(/^DOWN/, served.texts(/^DOWN/).length + 1, alertMsMax)
      t.diagnostic(`DOWN ${count} after ${Math.round((performance.now() - stoppedMs) / 1000)} s`)
      await server.start()
      await served.awaitText(/^UP/, served.texts(/^UP/).length + 1, alertMsMax)
      await served.awaitAllUp()
    }
    assert.deepEqual(served.texts(/UNSTABLE/), [])
  })

  test('two servers that fall silent together are both DOWN', async (t) => {
    const served = await serve(t, 'first')
    const both = [serverOf('first'), serverOf('second')]
    for (const server of both) await served.runWizard(server)
    for (const { host } of both) lab.network.faults.isolate(host)
    await Promise.all(
      both.map(({ domain }) => served.awaitText(new RegExp(`^DOWN.*${domain}`), 1, alertMsMax)),
    )
    assert.deepEqual(served.texts(/UNCONFIRMED|MAYBE/), [])
  })

  /** The other services need a valid certificate, and an hour ago the lab's did not exist. */
  async function watchPort25(served: EmptyServe, { domain, hostname }: MailProvider): Promise<void> {
    await served.add(domain, [{ kind: 'smtp', target: { host: hostname } }])
    await served.awaitAllUp()
    await awaitScheduledTests(served)
  }

  test('alerts go on after every clock but that of the database is set back', async (t) => {
    const server = serverOf('skew')
    const clock = fakeClock(join(lab.directory, 'skew-offset'))
    const served = await serve(t, 'skew', clock.environment)
    await watchPort25(served, server)
    clock.setBack(150)
    await server.stop()
    await served.awaitText(/^DOWN/, 1, alertMsMax)
    clock.setBack(3600)
    await server.start()
    await served.awaitText(/^UP/, 1, alertMsMax)
  })

  test('alerts go on after the clock is set back: while up, while down, and across a restart', async (t) => {
    const server = serverOf('clock')
    const clock = fakeClock(join(lab.directory, 'clock-offset'))
    // The embedded PostgreSQL gets none of our environment, so it would keep the real time.
    const database = new Database(
      lab.programs,
      hostOf('clock'),
      join(lab.directory, 'clock-postgres'),
      clock.environment,
    )
    await database.start()
    await database.prepare()
    const served = await serve(t, 'clock', { ...clock.environment, DATABASE_URL: database.url })
    await watchPort25(served, server)

    clock.setBack(150)
    await server.stop()
    await served.awaitText(/^DOWN/, 1, alertMsMax)
    clock.setBack(3600)
    await server.start()
    assert.doesNotMatch(await served.awaitText(/^UP/, 1, alertMsMax), /after 1 h/)
    await served.awaitAllUp()

    await served.program.stop(30_000)
    clock.setBack(3600)
    await served.program.start().awaitLog(/Mailscout is running/, minuteMs)
    await server.stop()
    await served.awaitText(/^DOWN/, 2, alertMsMax)
  })
})
