/**
 * "Add monitors" for a provider and its customers, on the real API with stored discovery reports. Set
 * SCREENSHOTS to a folder to save the pages.
 */

import { X509Certificate } from 'node:crypto'
import type { Browser, Locator, Route } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import { systemRuntime, uuidv7 } from '../../common/runtime.ts'
import type { DiscoveredService } from '../../common/wire/discovery.ts'
import {
  insertDiscovery,
  readDiscoveriesToSend,
  saveDiscoveryResult,
} from '../../coordinator/store/monitors/discoveries.ts'
import { selfSigned } from '../../probe/inbox/self-signed.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { seeQuestion } from '../support/browser/wizard.ts'
import { type Json, startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { addAssignment, addProbe, addResult } from '../support/samples/records.ts'
import { variant } from '../support/variant.ts'

const ports = { mx: 25, submission: 465, imap: 993 }
const server = (role: keyof typeof ports, host: string, more = {}): DiscoveredService => ({
  role,
  host,
  port: ports[role],
  tls: role === 'mx' ? 'opportunistic' : 'implicit',
  sources: ['srv'],
  state: 'ok',
  ms: 40,
  ...more,
})
const atGoogle = [server('mx', 'smtp.google.com'), server('imap', 'imap.gmail.com')]
const exim = server('mx', 'mail.acme.example', { greeting: '220 mail.acme.example ESMTP Exim 4.96' })

describe.skipIf(chromiumPath === undefined)('the wizard', () => {
  let browser: Browser
  let api: TestApi
  let probe: Awaited<ReturnType<typeof addProbe>>
  let acme: Awaited<ReturnType<TestApi['customer']>>
  let ann: Person

  beforeAll(async () => {
    browser = await launchChromium(chromiumPath ?? '')
  })
  beforeEach(async () => {
    api = await startTestApi({ webRoot: webDirectory })
    probe = await addProbe(api.admin, 'eu')
    acme = await api.customer('Acme')
    const { port } = new URL(await api.app.listen({ host: '127.0.0.1', port: 0 }))
    ann = await Person.at(browser, Number(port), process.env.SCREENSHOTS)
  })
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await ann.page.locator('body').innerText())
    const faults = [...ann.faults]
    await ann.page.close()
    await api.stop()
    expect(faults).toEqual([])
  })
  afterAll(async () => {
    await browser.close()
  })

  type Found = { services: DiscoveredService[]; private_addresses?: string[] }

  async function open(key: string, subject: string, found: Found): Promise<void> {
    const id = uuidv7(systemRuntime)
    await insertDiscovery(api.admin, { id, customer_id: acme.id, probe_id: probe.id, subject })
    await saveDiscoveryResult(api.admin, probe.id, { id, private_addresses: [], notes: [], ...found })
    await ann.page.goto(`/#key=${key}`)
    await ann.see(/^Live$/)
    await ann.page.goto(`/#/monitors/new/choose?discovery=${id}`)
    await ann.see('should be checked?')
  }

  const ticked = () => ann.page.locator('.proposals label:has(:checked)').allInnerTexts()

  /** Returns the monitors by kind. */
  async function create(): Promise<Record<string, Json>> {
    await ann.choose('Send alerts to', 'No one (dashboard only)')
    await ann.press('Create monitors')
    await ann.see('Next: test the alert')
    const { data } = (await acme.ask('GET', '/v1/monitors')).body
    return Object.fromEntries(data.map((monitor: Json) => [monitor.kind, monitor]))
  }

  async function openInstallation(key = acme.key): Promise<Json> {
    await open(key, 'acme.example', { services: [exim] })
    expect(await ticked()).toEqual(['Mail servers of acme.example'])
    await ann.press('Next')
    await ann.choose('Mail system', 'A server that is configured by hand')
    await ann.press('Next', 'Next', 'Next')
    const { roundtrip } = await create()
    await addAssignment(api.admin, roundtrip, probe.id)
    await ann.see('Run this as root')
    return roundtrip
  }

  test('gives one line for the software that was seen, for one address or every domain', async () => {
    await openInstallation()
    expect(await ann.page.getByRole('combobox', { name: 'Mail server software' }).inputValue()).toBe('exim')
    expect(await ann.copy('install')).toMatch(/^sh -c .* install.sh .* --address scout@acme.example .*\d$/)
    expect(await ann.page.locator('main').innerText()).not.toMatch(/Test now|\.forward|responder-setup/)
    await ann.field('Answer scout@ at every domain on this server').check()
    await ann.open('Use the Debian package instead')
    await ann.see('mailscout-responder-setup --local-part scout')
    expect(await ann.copy('install')).not.toContain('--address')
    await ann.open('What the command does')
    await ann.look('wizard-every-domain')
    await ann.choose('Mail server software', 'Sendmail')
    await ann.see('mailscout-responder-setup --address scout@acme.example')
  })

  variant('adds the reporter to the command, and leaves no unused ones behind', async () => {
    await openInstallation(api.operatorKey)
    const box = ann.field('Add the reporter, so that alerts say where mail is stuck')
    const owners = async () =>
      (await api.operator('GET', '/v1/reporters')).body.data.map((one: Json) => one.customer_id)
    await box.click()
    await ann.see(/--reporter 'https:\/\/mailscout.example\/v1\/server-reports#msr_/)
    expect(await owners()).toEqual([acme.id])
    await ann.field('Answer scout@ at every domain on this server').check()
    await expect.poll(owners).toEqual([null])
    await ann.see(/--local-part.*--reporter/)
    const command = await ann.copy('install')
    await ann.page.reload()
    await ann.see(/--local-part.*--reporter/)
    expect(await ann.copy('install')).toBe(command)
    await box.click()
    await expect.poll(owners).toEqual([])
    await expect.poll(() => ann.copy('install')).not.toContain('--reporter')
  })

  variant(
    'requests a test a minute while the responder is missing, and stops after half an hour',
    async () => {
      const { page } = ann
      await page.clock.install()
      let requests = 0
      // The API's own limit runs on the real clock.
      await page.route('**/v1/monitors/*/test', (route) => {
        requests += 1
        return route.fulfill({ status: 202, json: { jobs: [] } })
      })
      await openInstallation()
      const isRepeating = () => page.getByText('usually within a minute').isVisible()
      const testedAfter = async (time: string) => {
        const before = requests
        await page.clock.fastForward(time)
        await expect.poll(() => requests).toBeGreaterThan(before)
      }
      while (await isRepeating()) await testedAfter('01:00')
      expect(requests).toBeGreaterThan(20)
      expect(requests).toBeLessThanOrEqual(30)
      await ann.press('Copy install')
      await testedAfter('00:15')
    },
  )

  variant(
    'does not repeat tests at a server that blocks the probe, until the command is copied',
    async () => {
      await ann.page.clock.install()
      const roundTrip = await openInstallation()
      await addResult(api.admin, roundTrip, probe, { outcome: 'blocked', startedMs: Date.now() })
      const jobs = () => api.admin`select from jobs where monitor_id = ${roundTrip.id}`
      const looked = ann.page.waitForResponse(/\/results\?limit=1$/)
      await ann.page.clock.fastForward('01:00')
      await looked
      await ann.press('Copy install')
      await ann.page.clock.fastForward('00:15')
      await expect.poll(jobs).toHaveLength(1)
    },
  )

  variant(
    'keeps the command on the page, and one request under way, while the coordinator fails',
    async () => {
      await openInstallation()
      const held: Route[] = []
      await ann.page.clock.install()
      await ann.page.route('**/progress', (route) => void held.push(route))
      await expect.poll(() => held.length).toBeGreaterThan(0)
      await ann.page.clock.runFor(9000)
      expect(held).toHaveLength(1)
      await held[0]?.fulfill({ status: 503, json: {} })
      await ann.page.route('**/responder?*', (route) => route.fulfill({ status: 503, json: {} }))
      await ann.choose('Mail server software', 'Postfix')
      await ann.see('This may be out of date')
      expect(await ann.copy('install')).toContain('install.sh')
      expect(ann.faults.splice(0).join()).toContain('503')
    },
  )

  test('recommends a forward at Google without asking, and asks for its mailbox', async () => {
    await open(api.operatorKey, 'acme.example', { services: atGoogle })
    expect(await ticked()).toEqual(['Mail servers of acme.example', 'IMAP imap.gmail.com'])
    await ann.press('Next')
    expect(await ann.field('Forward').isChecked()).toBe(true)
    await ann.press('Next')
    await seeQuestion(ann, /^Which mailbox should get the forwarded tests/, 'wizard-forward-mailbox')
    await ann.page.goBack()
    await ann.see('How should delivery be tested?')
    await ann.page.reload()
    await ann.see('How should delivery be tested?')
  })

  test('works by keyboard alone, refuses an answer where it is given, and ends with the truth', async () => {
    const { page } = ann
    const { keyboard } = page
    const isAt = (title: string) => page.locator('h2:focus', { hasText: title }).waitFor()
    async function tabTo(target: Locator): Promise<void> {
      await target.waitFor()
      for (let tabs = 0; (await target.and(page.locator(':focus')).count()) === 0; tabs++) {
        expect(tabs).toBeLessThan(30)
        await keyboard.press('Tab')
      }
    }
    async function enterOn(name: string, title: string): Promise<void> {
      await tabTo(page.locator('main :is(a, button)', { hasText: name }))
      await keyboard.press('Enter')
      await isAt(title)
    }
    async function retype(label: string, text: string): Promise<void> {
      await tabTo(ann.field(label))
      await keyboard.press('ControlOrMeta+a')
      await keyboard.type(`${text}\n`)
    }
    await open(acme.key, 'acme.example', { services: [exim] })
    await isAt('should be checked?')
    await enterOn('Next', 'What runs the mail')
    await tabTo(ann.field('Mail system'))
    await keyboard.press('ArrowDown')
    await enterOn('Next', 'How should delivery')
    await tabTo(ann.field('Responder'))
    await keyboard.press('Enter')
    await isAt('Which address')
    await retype('Test address', 'scout @acme.example')
    await ann.isRefused('Test address must be')
    expect(await page.locator(':focus').getAttribute('aria-invalid')).toBe('true')
    await ann.look('wizard-refused')
    await retype('Test address', 'watch@acme.example')
    await isAt('Who is alerted')
    await page.route('**/v1/mail-systems', (route) => route.fulfill({ status: 409, json: {} }), { times: 1 })
    await retype('Contact name', 'Ann')
    await ann.see('Phone number must not be empty')
    await page.reload()
    await retype('Phone number', '+61491570157')
    await ann.isRefused('try again')
    expect(await page.locator(':focus').innerText()).toBe('Create monitors')
    await page.reload()
    await isAt('Who is alerted')
    await enterOn('Create monitors', 'first tests')
    const listed = async (path: string) => (await acme.ask('GET', `/v1/${path}`)).body.data
    expect(await listed('contacts')).toMatchObject([{ name: 'Ann' }])
    expect(await listed('escalation-policies')).toHaveLength(1)
    expect((await listed('monitors')).map(({ target }: Json) => target.address)).toContain(
      'watch@acme.example',
    )
    await enterOn('Next: test the alert', 'Does an alert reach you?')
    await enterOn('Next', 'Nothing is monitored yet')
    expect(await page.getByRole('list', { name: 'New monitors' }).locator('> li').count()).toBe(2)
    await ann.look('wizard-unfinished')
    await tabTo(page.getByRole('link', { name: 'Install the responder' }))
    await api.admin`update monitor_states set decision = 'up'`
    await page.reload()
    await isAt('The setup is complete')
  })

  variant('asks who watches Mailscout until the operator has declined', async () => {
    const target = { address: 'scout@acme.example' }
    const { body } = await acme.ask('POST', '/v1/monitors', { name: 'Mail', kind: 'roundtrip', target })
    const finish = `/#/monitors/${body.id}/finish?alert=skipped`
    await ann.page.goto(`/#key=${api.operatorKey}`)
    await ann.see(/^Live$/)
    await ann.page.goto(finish)
    await seeQuestion(ann, 'Who watches Mailscout?', 'finish-heartbeat')
    await ann.press('Do without')
    await ann.see('Go to overview')
    await ann.page.goto(finish)
    await ann.page.reload()
    await ann.see('Go to overview')
    expect((await api.operator('GET', '/v1/settings')).body.dead_host_alert_declined).toBe(true)
  })

  variant('proposes a test address that no monitor uses', async () => {
    await acme.ask('POST', '/v1/monitors', {
      name: 'Forward',
      kind: 'forward',
      target: { address: 'scout@acme.example' },
    })
    await open(acme.key, 'acme.example', { services: [exim] })
    await ann.press('Next', 'Next')
    await ann.field('Responder').check()
    await ann.press('Next')
    expect(await ann.field('Test address').inputValue()).toBe('scout2@acme.example')
  })

  variant('asks for the address and password of a mailbox check at Google', async () => {
    await open(api.operatorKey, 'acme.example', { services: atGoogle })
    await ann.press('Next')
    await ann.field('Mailbox check').check()
    await ann.press('Next')
    await seeQuestion(ann, /^Which mailbox gets/, 'wizard-google')
    await ann.press('Next')
    await ann.see('Enter the mailbox address')
    await ann.fill({ 'Mailbox address': 'watch@acme.example', 'App password': 'hunter2' })
    await ann.press('Next')
    expect(await ann.page.evaluate('JSON.stringify([sessionStorage, localStorage])')).not.toContain('hunter2')
    await ann.page.reload()
    await ann.see('Enter it again')
    await ann.fill({ 'App password': 'hunter2' })
    await ann.press('Next')
    expect((await create()).mailbox.target).toMatchObject({
      address: 'watch@acme.example',
      mailbox: { host: 'imap.gmail.com', auth: { user: 'watch@acme.example' } },
    })
  })

  variant('asks for the application at Microsoft 365', async () => {
    const services = [
      server('mx', 'acme.mail.protection.outlook.com'),
      server('imap', 'outlook.office365.com'),
    ]
    await open(api.operatorKey, 'ann@acme.example', { services })
    await ann.press('Next')
    await ann.field('Mailbox check').check()
    await ann.press('Next')
    await seeQuestion(ann, /^Which mailbox gets/, 'wizard-microsoft')
    await ann.press('Next')
    await ann.see('Enter the Microsoft 365 application')
    await ann.fill({ 'Client ID': 'scout', 'Client secret': 'secret' })
    await ann.press('Next')
    expect((await create()).mailbox.target.mailbox.auth).toMatchObject({
      user: 'ann@acme.example',
      oauth: { tenant: 'acme.example', client_id: 'scout' },
    })
  })

  variant('takes a private CA for a server that is not trusted, after refusing other text', async () => {
    const reason = 'The certificate of the server is self-signed.'
    const imap = server('imap', 'mail.acme.example', { state: 'untrusted', reason })
    await open(acme.key, 'acme.example', { services: [exim, imap] })
    await ann.open('Other servers (2, of which 1 failed the check)')
    await ann.field('IMAP mail.acme.example').check()
    await ann.fill({ 'Private CA (optional)': 'ca.pem' })
    await ann.look('wizard-ca')
    await ann.press('Next')
    await ann.isRefused('Private CA must be a complete certificate')
    await ann.fill({ 'Private CA (optional)': selfSigned(imap.host, systemRuntime).cert })
    await ann.press('Next', 'Next', 'Next')
    const { target } = (await create()).imap
    expect(target.ca).toContain('BEGIN CERTIFICATE')
    expect(target.verify_tls).not.toBe(false)
  })

  test('shows an untrusted certificate, and goes on once the user trusts it', async () => {
    const { cert: pem } = selfSigned('snakeoil', systemRuntime)
    const { fingerprint256: sha256 } = new X509Certificate(pem)
    const certificate = {
      subject: 'snakeoil',
      issuer: 'snakeoil',
      valid_until: 2e12,
      sha256,
      names_host: true,
      pem,
    }
    const reason = 'The certificate of the server is self-signed.'
    const imap = server('imap', 'mail.acme.example', { state: 'untrusted', reason, certificate })
    await open(acme.key, 'acme.example', { services: [exim, imap] })
    await ann.open('Other servers (2, of which 1 failed the check)')
    await ann.field('IMAP mail.acme.example').check()
    await ann.see(sha256)
    await ann.press('Next')
    await ann.see('Trust the certificate of mail.acme.example')
    await ann.look('wizard-certificate')
    await ann.field('Trust this certificate').check()
    await ann.press('Next', 'Next', 'Next')
    const { target } = (await create()).imap
    expect(target).toEqual({ host: imap.host, port: 993, tls: 'implicit', ca: pem })
  })

  variant("tells a customer's user what only the operator can set up, and creates the rest", async () => {
    const abilities = { return_mail: false, relay: null, relay_problem: null, port_25: 'unknown' }
    await api.admin`update probes set health = ${api.admin.json({ abilities })}`
    await open(acme.key, 'acme.example', { services: [exim], private_addresses: ['10.0.0.5'] })
    await ann.see('Ask the operator to allow it.')
    await ann.press('Next')
    await ann.see('Ask the operator to set up test messages.')
    expect(await ann.field('Responder').isDisabled()).toBe(true)
    await seeQuestion(ann, /^How should delivery/, 'wizard-customer')
    await ann.press('Next')
    expect(Object.keys(await create())).toEqual(['smtp'])
  })

  variant(
    'a domain with only a fixed host reads "Not tested" for DNS, until one click watches it',
    async () => {
      const target = { host: 'mx.hosting.example' }
      const monitors = [{ name: 'MX', kind: 'smtp', target }]
      await acme.ask('POST', '/v1/mail-systems', { name: 'acme.example', monitors })
      await api.admin`update monitor_states set decision = 'up'`
      await ann.page.goto(`/#key=${acme.key}`)
      await ann.press('acme.example')
      await ann.see('DNS Not tested')
      await ann.look('fixed-host')
      await ann.press('Watch the domain')
      const asked = () => readDiscoveriesToSend(api.admin, probe.id)
      const [{ id = '' } = {}] = await vi.waitUntil(() => asked().then((all) => all.length > 0 && all))
      await saveDiscoveryResult(api.admin, probe.id, {
        id,
        private_addresses: [],
        notes: [],
        services: [exim],
      })
      await ann.see('Mail servers of acme.example')
      await ann.see('DNS No result')
    },
  )

  variant('outgoing mail gets a budget that follows the service until it is changed', async () => {
    await open(acme.key, 'acme.example', { services: atGoogle })
    await ann.page.goto(`/#/monitors/new/address?kind=outgoing&customer=${acme.id}`)
    await ann.fill({ Name: 'Invoices', Sender: 'app@acme.example', Host: 'smtp.postmarkapp.com' })
    await ann.see('Sends 1 message a day, 31 a month.')
    await ann.fill({ 'Daily budget': '50' })
    await ann.see(/That can stop your real mail/)
    await ann.fill({ Host: 'smtp-relay.brevo.com' })
    await ann.see(/at most 50 a day.*Brevo/)
    await ann.look('outgoing-budget')
    await ann.press('Next')
    await ann.page.waitForURL(/woken/)
    expect(await api.admin`select daily_budget, period_s from monitors`).toEqual([
      { daily_budget: 50, period_s: 3960 },
    ])
  })
})
