/** From the installed package to three locations, following the README: one command, then the browser. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { chromiumPath, noChromium } from '../../../support/browser/chromium.ts'
import { settingsIn } from '../../../support/probe/install-command.ts'
import { noNtfy, ntfyPath } from '../../../support/servers/ntfy.ts'
import { isThorough } from '../../../support/thorough.ts'
import type { Monitor, Result } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { monitorHost, type OneHostWorld, passwords, startOneHostWorld } from '../lab/one-host.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const skip = chromiumPath === undefined ? noChromium : ntfyPath === undefined && noNtfy
const patiently = { withinMs: 120_000, everyMs: 500 }

const names = {
  submission: 'Submission mail.own.test',
  imap: 'IMAP mail.own.test',
  roundTrip: 'Round trip own.test',
  delivery: 'Mail to and from anna@own.test',
}
/** Short timings in the same order as the defaults: a service check fails long before a message times out. */
const serviceTimes = {
  Interval: '5 s',
  Timeout: '4 s',
  'Latency threshold': '3 s',
  'Interval during an incident': '5 s',
}
const mailTimes = {
  Interval: '25 s',
  Timeout: '14 s',
  'Latency threshold': '8 s',
  'Interval during an incident': '25 s',
}

describe('one host without port 25', { skip }, () => {
  let world: OneHostWorld
  before(async () => {
    world = await startOneHostWorld(lab, { chromium: chromiumPath ?? '', ntfy: ntfyPath ?? '' })
  })
  after(() => world?.stop())

  let hasFailed = false
  /** Each step builds on the previous one, so the rest do not run after a failure. */
  const step = (name: string, work: () => Promise<void>) =>
    test(name, async () => {
      assert.ok(!hasFailed, 'an earlier step has failed')
      await work().catch(async (error: unknown) => {
        hasFailed = true
        await world.anna.page.screenshot({ path: join(lab.directory, 'failure.png'), fullPage: true })
        throw new Error(`${name}; pushed: ${await titles(/./)}`, { cause: error })
      })
    })

  /** Only to observe: every change is made in the dashboard. */
  const list = <T>(path: string) =>
    world.anna.page.evaluate<T[]>(
      `fetch('/v1/${path}').then((answer) => answer.json()).then(({ data }) => data)`,
    )
  const monitors = () => list<Monitor & { vantages: number; quorum: number }>('monitors')
  const monitor = async (name: string) =>
    (await monitors()).find((one) => one.name === name) ?? assert.fail(name)
  const results = async (name: string) =>
    list<Result & { detail: { relay?: string } }>(`monitors/${(await monitor(name)).id}/results?limit=200`)
  const allAre = (decision: string, wanted = Object.values(names)) =>
    until(
      `${wanted.join(', ')} to be ${decision}`,
      async () =>
        (await monitors()).filter((one) => wanted.includes(one.name) && one.decision === decision).length ===
        wanted.length,
      patiently,
    )
  const titles = async (pattern: RegExp) =>
    (await world.pushes()).map(({ title }) => title).filter((title) => pattern.test(title))

  /** What install.sh would do, which cannot run on a lab host: it writes below /usr/local. */
  function installResponder(config: object): void {
    const { own, responder } = world
    const file = own.writeFor(
      'scout',
      'responder.json',
      JSON.stringify({ ...config, state_dir: own.home('scout') }),
      0o644,
    )
    own.setForward('scout', `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${responder}"`)
  }
  let responderConfig: object

  step('one command and three fields give service checks that pass', async () => {
    const { anna } = world
    const serve = world.run(world.rented, 'mailscout serve')
    const [link] = await serve.awaitLog(/http:\/\/localhost:8080\S+/)
    await anna.page.goto(link.replace('localhost', monitorHost))
    await anna.press('Sign in')
    // The lab has only private addresses.
    await anna.fill({ 'Private networks to monitor (optional)': '10.77.0.0/16' })
    await anna.look('first-run')
    await anna.press('Continue')
    await anna.see('Domain or address')
    await anna.press('General', 'Edit Private networks')
    await anna.fill({ 'Addresses or networks': world.pushAddress })
    await anna.press('Save')
    await anna.see(world.pushAddress)

    await anna.press('Overview', 'Add monitor')
    await anna.fill({ 'Domain or address': 'anna@own.test' })
    await anna.press('Find services')
    await anna.see('port 25 seems to be blocked')
    await anna.field('DNS of own.test').uncheck()
    await anna.open('Also test a login')
    await anna.fill({ Password: passwords.anna })
    await anna.look('proposals')
    await anna.press('Next', 'Next')
    await anna.field('No delivery test').check()
    await anna.press('Next')
    await anna.fill({ 'Topic URL': world.topicUrl })
    await anna.press('Create monitors')
    await anna.see('All first tests passed')
    assert.deepEqual((await monitors()).map(({ name }) => name).sort(), [names.imap, names.submission])
  })

  step('with an outside account, a round trip and both directions of a mailbox pass', async () => {
    const { anna, own } = world
    own.addUser('scout')
    await anna.press('General', 'Edit Account for test messages')
    const servers = { 'SMTP server': 'mail.provider.test', 'IMAP server': 'mail.provider.test' }
    await anna.fill({ 'E-mail address': 'probe@provider.test', Password: 'wrong', ...servers })
    await anna.press('Test and save')
    await anna.see('The test failed, and nothing was saved.')
    await anna.fill({ Password: passwords.probe })
    await anna.press('Test and save')
    await anna.see('The account works and is saved.', 60_000)
    await anna.look('mail-account')

    const chooseDelivery = async (method: string) => {
      await anna.press('Overview', 'Add monitor')
      await anna.fill({ 'Domain or address': 'anna@own.test' })
      await anna.press('Find services')
      await anna.field('DNS of own.test').uncheck({ timeout: 60_000 })
      await anna.press('Next', 'Next')
      await anna.field(method).check()
      await anna.press('Next')
    }
    await chooseDelivery('Mailbox check')
    await anna.field('Also send a message from this mailbox').check()
    await anna.fill({ Password: passwords.anna })
    await anna.look('mailbox-login')
    await anna.press('Next', 'Create monitors')
    await anna.see('All first tests passed', 60_000)
    await chooseDelivery('Responder')
    await anna.press('Next', 'Create monitors')
    await anna.open('What the command does')
    responderConfig = JSON.parse(await anna.copy('/etc/mailscout/responder.json'))
    installResponder(responderConfig)
    await anna.look('first-tests')
    await anna.press('Copy install')
    await anna.see('All first tests passed')

    for (const [role, name] of Object.entries(names)) {
      await anna.page.goto(`/#/monitors/${(await monitor(name)).id}`)
      await anna.press('Edit monitor')
      const times = role === 'imap' || role === 'submission' ? serviceTimes : mailTimes
      await anna.pick('Custom')
      await anna.fill({ ...times, 'Re-test delay': '2 s', 'Alert delay after a rejection': '3 s' })
      await anna.press('Save')
      await anna.see('Uptime, 30 d')
    }
    await allAre('up')
    await anna.press('Tests')
    await anna.see('Test messages go through mail.provider.test')
    await anna.look('mailbox-monitor')
    const passed = async (name: string) => (await results(name)).find(({ outcome }) => outcome === 'ok')
    assert.equal((await passed(names.roundTrip))?.detail.relay, 'mail.provider.test')
    assert.equal((await passed(names.delivery))?.stages.at(-1)?.name, 'outgoing')
    await anna.press('Overview')
    await anna.look('overview')
    assert.deepEqual(anna.faults, [])
  })

  if (isThorough)
    step('stopping the relay gives no DOWN', async () => {
      const { anna, provider } = world
      await provider.stop()
      const notRun = async (name: string) =>
        (await results(name)).filter(({ outcome }) => outcome === 'not_run').length
      await until(
        'two tests of each kind not to run',
        async () => Math.min(await notRun(names.roundTrip), await notRun(names.delivery)) >= 2,
        patiently,
      )
      await anna.press('Probes')
      await anna.look('relay-down')
      await provider.start()
      await until(
        'the round trip to pass again',
        async () => (await results(names.roundTrip))[0]?.outcome === 'ok',
        patiently,
      )
      await allAre('up')
      assert.deepEqual(await titles(/DOWN/), [])
    })

  if (isThorough)
    step("stopping the customer's Postfix gives a DOWN and an update, and starting it one UP", async () => {
      const { anna, own, provider } = world
      await own.stop()
      await allAre('down', [names.submission, names.roundTrip, names.delivery])
      // Later failures are reported in one update, two minutes after the first alert.
      const withinRateLimit = { withinMs: 150_000, everyMs: 5000 }
      const downs = async () => (await world.pushes()).filter(({ title }) => title.startsWith('DOWN'))
      const update = await until('the update', async () => (await downs())[1], withinRateLimit)
      assert.match(update.message, /Round trip/i)
      assert.doesNotMatch((await downs())[0]?.message ?? '', /Customer/)
      await anna.press('Overview')
      await anna.look('outage')
      await own.start()
      await provider.flush()
      await allAre('up')
      await until('the UP', async () => (await titles(/^UP/)).length > 0, patiently)
    })

  if (isThorough)
    step(
      'two more probes do not outvote the first, and then make a quorum that keeps the history',
      async () => {
        const { anna, remotes } = world
        const oldest = (await results(names.roundTrip)).at(-1)?.id
        for (const { host, domain } of remotes) {
          await anna.press('Probes', 'Add probe')
          await anna.fill({ Name: host.name, Location: host.name })
          await anna.press('Add probe')
          const settings = Object.entries({
            ...settingsIn(await anna.copy('command')),
            MAILSCOUT_RETURN_ADDRESS: `rt@${domain}`,
            MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
            MAILSCOUT_ALLOW_TARGETS: '10.77.0.0/16',
          })
          world.run(host, `${settings.map((setting) => setting.join('=')).join(' ')} mailscout probe`)
          await anna.see('Fixed on the host.', 60_000)
        }
        await anna.see('Responders to update')
        const fromNew = async (outcome: string) =>
          new Set(
            (await results(names.roundTrip))
              .filter((one) => one.outcome === outcome && one.region !== 'local')
              .map(({ region }) => region),
          ).size === 2
        await until('both new locations to lose a message', () => fromNew('timeout'), patiently)
        await anna.look('new-locations')
        assert.equal((await monitor(names.roundTrip)).decision, 'up')

        installResponder({ ...responderConfig, ...JSON.parse(`{${await anna.copy('responder setting')}}`) })
        await anna.press('Overview', names.roundTrip, 'Test now')
        await until(
          'all monitors to pass from three locations',
          async () =>
            (await monitors()).every(
              ({ quorum, verdicts }) =>
                quorum === 2 && verdicts.filter(({ verdict }) => verdict === 'pass').length === 3,
            ),
          patiently,
        )
        assert.ok((await results(names.roundTrip)).some(({ id }) => id === oldest))
        await anna.press('Overview')
        await anna.look('three-locations')
        // The relay may have been stopped long enough for a fault.
        const alerts = (await world.pushes()).flatMap(({ title }) =>
          title.includes(': Relay of') ? [] : title,
        )
        assert.deepEqual(
          alerts.map((title) => title.split(':')[0]),
          ['DOWN', 'DOWN', 'UP'],
          alerts.join('\n'),
        )
        assert.deepEqual(anna.faults, [])
      },
    )

  if (isThorough)
    step("another probe finds a probe's incoming port 25 closed, and open again", async () => {
      const { anna, remotes } = world
      const { host } = remotes[0] ?? assert.fail()
      const open = lab.network.faults.dropPort(host, 25)
      await anna.press('Probes', host.name, 'Run the checks')
      await anna.see('west gets no connection to its incoming port 25', 120_000)
      open()
      await anna.press('Run the checks')
      await anna.see(/^Ready$/, 120_000)
    })
})
