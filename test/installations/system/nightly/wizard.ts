/**
 * From an empty `serve` on a host without port 25 to a green round trip: by responder, with one command, and
 * by forward, with neither a shell nor the domain's password.
 *
 *   laptop (Chromium) ─► monitor (mailscout serve) ─ 587, 993 ─► outside.test ◄─ 25 ─► acme.test, hosted.test
 */
import assert from 'node:assert/strict'
import { join, resolve } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { chromiumPath, noChromium } from '../../../support/browser/chromium.ts'
import { Person } from '../../../support/browser/person.ts'
import { seeQuestion } from '../../../support/browser/wizard.ts'
import { ensureBuilt } from '../../../support/built.ts'
import type { Incident, Result } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { launchOnLaptop } from '../lab/laptop.ts'
import { addMailProvider } from '../lab/mail-provider.ts'
import { startOwnServer } from '../lab/own-server.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const root = resolve(import.meta.dirname, '../../../..')
const monitorHost = 'monitor.wizard.test'
const password = 'an app password'

const cleanUps: (() => unknown)[] = []

async function startWorld() {
  ensureBuilt()
  const outside = await addMailProvider(lab, 'outside', { probe: password })
  const hosted = await addMailProvider(lab, 'hosted', { anna: 'not known here' })
  const server = await startOwnServer(lab)
  cleanUps.push(server.stop)
  const host = lab.network.addHost({ name: 'wizard' })
  await lab.dns.add({ host, domain: monitorHost, exchanger: monitorHost })
  cleanUps.push(lab.network.faults.dropPort(host, 25))
  cleanUps.push(lab.network.faults.dropOutbound(host, 25))
  const serve = lab.programs.start({
    name: 'serve-wizard',
    at: host,
    command: [process.execPath, join(root, 'bin/cli.ts'), 'serve'],
    env: {
      DATA_DIR: join(lab.directory, 'wizard-data'),
      // The lab's authority stands for the public ones.
      NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
      MAILSCOUT_NTP: 'off',
    },
  })
  cleanUps.push(() => serve.stop())
  const [link] = await serve.awaitLog(/#link=\S+/)
  const browser = await launchOnLaptop(lab, 'desk', chromiumPath ?? '')
  cleanUps.push(() => browser.close())
  return {
    server,
    outside,
    hosted,
    link,
    anna: await Person.at(browser, 8080, process.env.SCREENSHOTS, monitorHost),
  }
}

const skip = chromiumPath === undefined && noChromium

describe('the wizard on one host without port 25', { skip }, () => {
  let world: Awaited<ReturnType<typeof startWorld>>
  before(async () => {
    world = await startWorld()
  })
  after(async () => {
    for (const cleanUp of cleanUps) await cleanUp()
  })

  const list = <T>(path: string) =>
    world.anna.page.evaluate<T[]>(
      `fetch('/v1/${path}').then((answer) => answer.json()).then(({ data }) => data)`,
    )

  /** The lab has only private addresses. */
  async function findServers(domain: string): Promise<void> {
    const { anna } = world
    await anna.fill({ 'Domain or address': domain })
    await anna.press('Find services')
    await anna.see('a server at a private address', 60_000)
    await anna.look(`${domain}-private`)
    await anna.press('Allow and search again')
    await anna.see('Checks DNS only, because port 25 seems to be blocked', 60_000)
    await seeQuestion(anna, /^Which servers/, `${domain}-servers`)
    await anna.press('Next')
  }

  test('a round trip by responder is green after one command', async (context) => {
    const { server, link, anna } = world
    await anna.page.goto(`/${link}`)
    await anna.press('Sign in')
    await anna.fill({ 'Private networks to monitor (optional)': world.outside.host.address })
    await anna.press('Continue')
    await seeQuestion(anna, /^Which domain/, 'domain')
    await findServers('acme.test')
    await seeQuestion(anna, /^What runs the mail/, 'stack')
    await anna.choose('Mail system', 'A server that is configured by hand')
    await anna.press('Next')
    await anna.see('it needs a spare mail account')
    await seeQuestion(anna, /^How should delivery/, 'delivery')
    assert.ok(await anna.field('Responder').isChecked())
    await anna.press('Next')

    await seeQuestion(anna, /^Which account/, 'account')
    await anna.fill({ 'E-mail address': 'probe@outside.test' })
    await anna.press('Next')
    await anna.fill({ Password: 'mistyped' })
    assert.equal(await anna.field('IMAP server').inputValue(), 'mail.outside.test')
    await seeQuestion(anna, /^Which account/, 'account-login')
    await anna.press('Test and save')
    await anna.see('The test failed, and nothing was saved.')
    await anna.look('wrong-password')
    await anna.fill({ Password: password })
    await anna.press('Test and save')
    await anna.see('messages a day', 60_000)
    await seeQuestion(anna, /^Which address/, 'address')
    await anna.press('Next')
    await seeQuestion(anna, /^Who is alerted/, 'alerts')
    assert.match(await anna.field('Topic URL').inputValue(), /^https:\/\/ntfy.sh\/mailscout-[0-9a-f]{20}$/)
    await anna.fill({ 'Topic URL': `http://${monitorHost}/mail-alerts` })
    await anna.press('Create monitors')
    await anna.isRefused('Allow 10.77.')
    await anna.page.getByRole('button', { name: /^Allow/ }).press('Enter')

    // The first test message is rejected, because its address does not exist yet.
    await anna.see('User unknown', 60_000)
    assert.match(anna.page.url(), /system=postfix/)
    await seeQuestion(anna, 'Install the responder', 'command')
    await anna.press('Copy install')
    const command = await anna.copy('install')
    assert.doesNotMatch(command, /\n/)
    const pastedMs = performance.now()
    const { status, output } = await server.paste(command, 90_000)
    assert.equal(status, 0, output)
    await anna.see('All first tests passed')
    context.diagnostic(`green ${((performance.now() - pastedMs) / 1000).toFixed(0)} s after the paste`)
    await seeQuestion(anna, 'All first tests passed', 'green')

    const href = await anna.page.getByRole('link', { name: 'Round trip acme.test' }).getAttribute('href')
    const results = await list<Result & { detail: { relay?: string } }>(`${href?.slice(2)}/results`)
    assert.equal(results.find(({ outcome }) => outcome === 'ok')?.detail.relay, 'mail.outside.test')
    assert.ok(results.length <= 6, server.mailLog())
    await anna.press('Next: test the alert')
    await seeQuestion(anna, /^Does an alert reach you/, 'finish-alert')
    await anna.press('Next')
    await seeQuestion(anna, /^Which password/, 'finish-password')
    await anna.press('Skip')
    await seeQuestion(anna, /^Who watches/, 'finish-heartbeat')
    await anna.press('Do without')
    await seeQuestion(anna, 'The setup is complete', 'finish')
    await anna.press('Go to overview')
    assert.deepEqual(anna.faults.splice(0), [])
  })

  test('a round trip by forward is green after one forwarding rule', async () => {
    const { anna, hosted } = world
    await anna.press('Add monitor')
    await findServers('hosted.test')
    await anna.choose('Mail system', 'cPanel')
    await anna.press('Next')
    assert.ok(await anna.field('Forward').isChecked())
    await anna.field('No delivery test').check()
    await anna.see('Nobody is then alerted if mail is rejected')
    await seeQuestion(anna, /^How should delivery/, 'no-delivery')
    await anna.field('Forward').check()
    await anna.press('Next', 'Next', 'Create monitors')
    await anna.see('In cPanel, open Email > Forwarders')
    await seeQuestion(anna, 'Set up the forward', 'forward')
    const address = await anna.copy('address')
    assert.match(address, /^probe\+[0-9a-f]{15}@outside\.test$/)

    hosted.addUser('scout', address)
    await anna.press('Copy address')
    await anna.see('All first tests passed', 180_000)
    await anna.press('Forward hosted.test', 'Setup')
    await anna.see(address)
    await anna.look('forward-setup')
    await anna.press('General', 'Edit Forward mailbox')
    await anna.see('Forwards go to the account for test messages')
    await anna.look('forward-mailbox')
    assert.deepEqual(anna.faults.splice(0), [])
  })

  test('domains whose records are deleted are DOWN, and one that moves is not', async () => {
    const { anna, hosted, outside } = world
    const at = ({ hostname, host }: typeof hosted, domain: string) => ({ domain, exchanger: hostname, host })
    const domains = ['gone.test', 'lost.test', 'moved.test']
    await lab.dns.add(...domains.map((domain) => at(hosted, domain)))
    await lab.dns.add({ domain: 'other.test', exchanger: 'lost.test', host: hosted.host })
    for (const domain of domains) {
      await anna.press('Overview', 'Add monitor')
      await anna.fill({ 'Domain or address': domain })
      await anna.press('Find services')
      await anna.see('Checks DNS only', 60_000)
      await anna.press('Next', 'Next')
      await anna.field('No delivery test').check()
      await anna.press('Next', 'Create monitors')
      await anna.see('All first tests passed')
    }
    await lab.dns.remove(...domains)
    await lab.dns.add(at(outside, 'moved.test'))
    const incidents = () => list<Incident & { monitor_name: string }>('incidents')
    await until('two incidents', async () => (await incidents()).length >= 2, {
      withinMs: 300_000,
      everyMs: 2000,
    })
    assert.deepEqual((await incidents()).map(({ kind, monitor_name }) => `${kind} ${monitor_name}`).sort(), [
      'down DNS of gone.test',
      'down DNS of lost.test',
    ])
    await anna.press('Overview')
    await anna.look('deleted-records')
    assert.deepEqual(anna.faults, [])
  })
})
