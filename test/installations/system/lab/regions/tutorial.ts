/** The steps of docs/start/three-regions.md, with ordinary mistakes on the way. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { Probe } from '../../../../../coordinator/contract/fleet/probes.ts'
import { chromiumPath, noChromium } from '../../../../support/browser/chromium.ts'
import { isThorough } from '../../../../support/thorough.ts'
import type { Monitor } from '../api.ts'
import { useLab } from '../current.ts'
import { until } from '../until.ts'
import { centerName, labNetwork, type Parts, password, startWorld, type World } from './world.ts'

type Options = Parts & {
  /** The responder is installed before the probes' domains are named, and then once more. */
  namesDomainsLate: boolean
  /** The probes' version after the upgrade. */
  version: string
  /** The monitor's settings, where they are not the defaults. */
  timings: object
  withinMs: number
}

const phone = '+61491570156'
/** A mistake must be named on the probe's page within this time. */
const namedMs = 120_000

export function followTutorial({ namesDomainsLate, version, timings, withinMs, ...parts }: Options): void {
  const lab = useLab()
  const patiently = { withinMs, everyMs: 1000 }
  let world: World
  let monitorId: string
  let hasFailed = false

  /** Each step builds on the previous one, so the rest do not run after a failure. */
  const step = (name: string, work: (world: World) => Promise<void>) =>
    test(name, async () => {
      assert.ok(!hasFailed, 'an earlier step has failed')
      await work(world).catch(async (error: unknown) => {
        hasFailed = true
        await world.anna.page.screenshot({ path: join(lab.directory, 'failure.png'), fullPage: true })
        throw new Error(await world.anna.page.getByRole('main').innerText(), { cause: error })
      })
    })

  /** For what the tutorial starts with, and to observe. Probes are set up only in the dashboard. */
  async function api<T = { id: string }>(path: string, body?: object, method = 'POST'): Promise<T> {
    const init = body && {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }
    return await world.anna.page.evaluate<T>(`fetch('/v1/${path}', ${JSON.stringify(init)})
      .then(async (answer) => answer.ok ? answer.json() : Promise.reject(new Error(await answer.text())))`)
  }
  const probes = async () => (await api<{ data: Probe[] }>('probes')).data
  const passing = (count: number) =>
    until(
      `${count} locations to pass`,
      async () =>
        (await api<Monitor>(`monitors/${monitorId}`)).verdicts.filter(({ verdict }) => verdict === 'pass')
          .length === count,
      patiently,
    )
  const heading = (name: string) =>
    world.anna.page.getByRole('heading', { name, exact: true }).waitFor({ timeout: namedMs })
  const texts = () => lab.sms.received(phone).map(({ text }) => text)

  /** Nothing shows that the responder was installed again, so the page asks first. */
  const saveButton = namesDomainsLate ? 'Test and save anyway' : 'Test and save'
  const saveNewAddress = () => world.anna.press(...new Set(['Test and save', saveButton]))

  async function addProbe(name: 'east' | 'west'): Promise<void> {
    const { anna, remotes } = world
    await anna.fill({ Name: name, Location: name })
    await anna.press('Add probe')
    await anna.fill({ 'Private networks (optional)': labNetwork })
    await anna.see(labNetwork)
    await anna.look(`${name}-command`)
    remotes[name].fail('command -v node')
    assert.match(remotes[name].run(await anna.copy('command')), /^ok +probe: is running/m)
    await heading('Ready for service checks')
  }

  describe('from one host to three regions', { skip: chromiumPath === undefined && noChromium }, () => {
    before(async () => {
      world = await startWorld(lab, chromiumPath ?? '', parts)
    })
    after(() => world?.stop())

    step(
      'one host tests a round trip, whose responder knows the future domains',
      async ({ anna, own, center }) => {
        await anna.page.goto(center.signInLink)
        await anna.press('Sign in')
        await anna.fill({
          'Private networks to monitor (optional)': labNetwork,
        })
        await anna.press('Continue')
        await api('settings', { sms_gateways: [{ name: 'lab', kind: 'http', url: lab.sms.url }] }, 'PATCH')
        const server = { host: 'mail.first.test' }
        await api(
          'settings/mail-account',
          { address: 'probe@first.test', password, smtp: server, imap: server },
          'PUT',
        )
        await until('the account to be used', async () => (await probes())[0]?.abilities?.relay, patiently)
        const customer_id = (await api<{ data: { id: string }[] }>('customers')).data[0]?.id
        const contact = await api('contacts', {
          customer_id,
          name: 'Anna',
          methods: [{ kind: 'sms', address: phone }],
        })
        const steps = [{ after_s: 0, contact_ids: [contact.id] }]
        const policy = await api('escalation-policies', { customer_id, name: 'Anna', repeat: 0, steps })
        const monitor = { name: 'own.test', kind: 'roundtrip', target: { address: 'scout@own.test' } }
        monitorId = (
          await api('monitors', { customer_id, escalation_policy_id: policy.id, ...monitor, ...timings })
        ).id

        await anna.page.goto(`/#/monitors/${monitorId}/install`)
        if (namesDomainsLate) {
          await own.installResponder(anna)
          await anna.press('Copy install')
          await passing(1)
          await anna.page.goto(`/#/monitors/${monitorId}`)
          await anna.press('Setup')
          await anna.open('Installation steps')
        }
        await anna.open('Adding locations later?')
        await anna.fill({ 'Domains for probes': 'Probe.test, second.test' })
        await anna.look('future-domains')
        await anna.press('Add to the command')
        await anna.see(/--return-domains \S*probe\.test/)
        await own.installResponder(anna)
        await anna.press('Copy install')
        await passing(1)
      },
    )

    step('with port 25 open, a probe gets its own inbox once its MX exists', async ({ anna, hosts }) => {
      await api('settings', { public_url: null }, 'PATCH')
      await anna.page.reload()
      await anna.see('Live')
      await anna.press('Probes', 'Add probe')
      await heading('Where can the probe reach Mailscout?')
      assert.equal(await anna.field('Public URL').inputValue(), `https://${centerName}`)
      await anna.look('public-url')
      await anna.press('Save and continue')
      await addProbe('east')
      await anna.see('so give it its own inbox')
      await anna.see(`east.probe.test A ${hosts.east.address}`)
      await saveNewAddress()
      await anna.see('Publish an MX record for east.probe.test', namedMs)
      await anna.look('east-missing-mx')
      await lab.dns.add({ host: hosts.east, domain: 'east.probe.test', exchanger: 'east.probe.test' })
      await anna.press(saveButton)
      await heading('Ready')
      await anna.look('east-ready')
    })

    step('with port 25 blocked, a probe gets an account once its password is right', async ({ anna }) => {
      await anna.press('Add another probe')
      await addProbe('west')
      await anna.see('Its port 25 is blocked')
      const servers = { 'SMTP server': 'mail.second.test', 'IMAP server': 'mail.second.test' }
      await anna.fill({ 'E-mail address': 'probe@second.test', Password: 'wrong', ...servers })
      await saveNewAddress()
      await anna.see('Check the user name and the password', namedMs)
      await anna.look('west-wrong-password')
      await anna.fill({ Password: password })
      await anna.press(saveButton)
      await heading('Ready')
    })

    if (isThorough)
      step('a password that the provider has changed is named, and corrected', async ({ anna, second }) => {
        await anna.press('Probes', 'west')
        second.dovecot.setPassword('probe', 'another password')
        await anna.press('Run the checks')
        await heading('Faulty')
        await anna.see(/Relay mail\.second\.test: .*535/)
        await anna.open('checks')
        await anna.look('west-not-ready')
        await anna.tab('Test messages')
        await anna.press('Change')
        await anna.fill({ Password: 'another password' })
        await anna.press('Test and save')
        await anna.see('The settings are saved.', namedMs)
        await anna.tab('Health')
        await anna.see(/^Ready$/, namedMs)
      })

    step('the monitor gets a quorum by itself', async ({ anna, hosts }) => {
      await passing(3)
      assert.equal((await api<{ quorum: number }>(`monitors/${monitorId}`)).quorum, 2)
      await anna.page.goto(`/#/monitors/${monitorId}`)
      await anna.press('Setup')
      assert.ok((await anna.copy('IP addresses')).includes(hosts.west.address))
      await anna.look('allowlist')
      assert.deepEqual(anna.faults, [])
    })

    step('both probes survive a reboot and an upgrade', async ({ anna, remotes, center }) => {
      for (const machine of Object.values(remotes)) await machine.reboot()
      for (const machine of Object.values(remotes)) await machine.until('mailscout doctor probe')
      await center.upgrade()
      await anna.page.reload()
      for (const [name, machine] of Object.entries(remotes)) {
        await anna.press('Probes', name)
        await anna.tab('Host and upgrade')
        machine.run(await anna.copy('upgrade command'))
        await anna.page.reload()
        await anna.tab('Health')
        await anna.see(/^Ready$/, namedMs)
      }
      assert.deepEqual(
        (await probes()).map((probe) => [probe.return_address, probe.state, probe.version]),
        ['probe@second.test', 'rt@east.probe.test', 'probe@first.test'].map((one) => [
          one,
          'connected',
          version,
        ]),
      )
      await passing(3)
      assert.deepEqual(
        texts().filter((text) => text.includes('DOWN')),
        [],
      )
    })

    step('an outage gives DOWN by quorum', async ({ anna, own }) => {
      await own.stop()
      await anna.page.goto(`/#/monitors/${monitorId}`)
      await anna.press('Test now')
      const alert = await until(
        'the alert',
        async () => texts().find((text) => text.includes('DOWN')),
        patiently,
      )
      assert.match(alert, /^DOWN own\.test.* [23] of 3/)
      await anna.look('outage')
      await own.start()
      await until('the UP', async () => texts().find((text) => text.startsWith('UP')), patiently)
    })
  })
}
