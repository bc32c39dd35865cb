/** The built dashboard in a real browser, on the real API and database. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { hourMs, isoTime } from '../../common/durations.ts'
import { responderSystems } from '../../coordinator/contract/monitors/responder.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium, noChromium } from '../support/browser/chromium.ts'
import { watchFaults } from '../support/browser/faults.ts'
import { checkEveryLook, tooWide } from '../support/browser/page-checks.ts'
import { startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { testSettings } from '../support/coordinator/settings.ts'
import { addCustomers, addMonitors } from '../support/samples/large-installation.ts'
import { addWarning, unpackResults } from '../support/samples/records.ts'
import { failures, Scene } from '../support/samples/seeded-scene.ts'
import { variant } from '../support/variant.ts'

if (chromiumPath === undefined) console.warn(`skipped test/e2e/dashboard.test.ts: ${noChromium}`)

describe.skipIf(chromiumPath === undefined)('the dashboard', () => {
  let browser: Browser
  let page: Page
  let api: TestApi
  let scene: Scene
  let own: Awaited<ReturnType<Scene['addCustomer']>>
  let faults: string[]

  beforeAll(async () => {
    browser = await launchChromium(chromiumPath ?? '')
  })
  beforeEach(async () => {
    api = await startTestApi({
      webRoot: webDirectory,
      settings: testSettings({ operatorPhone: '+61491570157' }),
    })
    scene = new Scene(api)
    await scene.addProbes(['ap', 'eu', 'us'])
    own = await scene.addCustomer('Example', 'example.com')
    const baseURL = await api.app.listen({ host: '127.0.0.1', port: 0 })
    page = await browser.newPage({ baseURL, timezoneId: 'UTC' })
    faults = []
    // Tests cut connections on purpose.
    watchFaults(page, baseURL, (fault) => fault.includes('net::ERR') || faults.push(fault))
  })
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await page.locator('body').innerText())
    await page.close()
    await api.stop()
    expect(faults).toEqual([])
  })
  afterAll(async () => {
    await browser.close()
  })

  const see = (text: string | RegExp) => page.getByText(text).filter({ visible: true }).first().waitFor()
  const gone = (text: string | RegExp) => page.getByText(text).first().waitFor({ state: 'detached' })
  const headline = (name: string) => page.getByRole('heading', { level: 1, name }).waitFor()
  const press = (name: string) => page.getByRole('button', { name }).first().click()
  const follow = (name: string) => page.getByRole('link', { name, exact: true }).last().click()
  const path = () => expect.poll(async () => (await page.locator('.path-step').allTextContents()).join(', '))

  async function open(hash?: string): Promise<void> {
    await page.goto(`/#key=${api.operatorKey}`)
    await see(/^Live$/)
    if (hash !== undefined) await page.goto(`/#/${hash}`)
  }

  async function whileDisconnected(act: () => Promise<void>): Promise<void> {
    await page.route('**/v1/stream', (route) => route.abort())
    api.app.server.closeAllConnections()
    await see('Not live.')
    await act()
    await page.unrouteAll()
    await gone('Not live.')
  }

  it('takes the key out of the URL, and gets uptime and recent tests with the list', async () => {
    await open()
    expect(new URL(page.url()).hash).toBe('#/')
    const asked: string[] = []
    page.on('request', (request) => asked.push(request.url()))
    await page.reload()
    await headline('All 3 monitors are up')
    expect(await page.locator('td.of-uptime').allInnerTexts()).toEqual(Array(3).fill('100\u00a0%'))
    expect(await page.getByRole('img', { name: 'Last 30 tests, none failed' }).count()).toBe(3)
    expect((await page.getByRole('row').last().boundingBox())?.height).toBeLessThan(48)
    expect(asked.filter((url) => /monitors(?!\/counts)/.test(url))).toHaveLength(1)
  })

  variant('retries a read that got no answer, as its message says', async () => {
    await open()
    const audit = /\/v1\/audit-log/
    await page.route(audit, (route) => route.abort())
    await page.goto('/#/audit-log')
    await see('this page retries automatically')
    await page.unroute(audit)
    await page.getByRole('main').getByRole('rowheader').first().waitFor()
  })

  it('shows live that mail is stuck, where, and who knows', async () => {
    await open()
    await path().toContain('MX Passed')
    await scene.fail(own.roundTrip)
    await headline('1 monitor has been down since')
    await path().toMatch(/^DNS Passed, MX Fails here, Queue Not reached, .*IMAP Passed, Submission Passed$/)
    await see('452 4.3.1 Insufficient system storage')
    await see('Alerted Night shift by SMS.')
    await see('Too little data')
    await page.getByRole('img', { name: 'Last 30 tests, 3 failed' }).waitFor()
    await page.getByRole('log').getByText('Incident K1QX').waitFor({ state: 'attached' })
    expect(await page.title()).toBe('✕ 1 down · Mailscout')
    expect(await checkEveryLook(page)).toEqual([])
    await press('Acknowledge')
    await see(/Acknowledged .* by /)
    await follow('Incident K1QX')
    await see('Incident opened')
    await page.getByText(/^Notifications \(/).click()
    await see('DOWN K1QX since')
  })

  variant(
    "opens an incident with its account, of which the customer's version is copied and printed alone",
    async () => {
      const id = await scene.fail(own.roundTrip)
      await open(`incidents/${id}`)
      await see(/^E-mail for \S+ has been down for /)
      await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
      await page.getByText('For the customer').click()
      await page.getByRole('button', { name: 'Copy the account' }).click()
      await see('Copied')
      const copied = String(await page.evaluate('navigator.clipboard.readText()'))
      expect(copied).toMatch(/^Incident K1QX: .*\n\nE-mail for .*\n\nCause: .*\n\n.*Night shift/)
      await page.emulateMedia({ media: 'print' })
      const words = (text: string) => text.replaceAll(/\s+/g, ' ').trim()
      expect(words(await page.locator('body').innerText())).toBe(words(copied))
      await page.emulateMedia({ media: 'screen' })
    },
  )

  it('leads an incident with its diagnosis, which arrives live', async () => {
    await open(`incidents/${await scene.fail(own.roundTrip, failures.lost)}`)
    await path().toContain('Queue May be here')
    await scene.reportStuck(own.roundTrip)
    await see(
      'Incoming mail is stuck in the queue on mx1 (214 messages): 127.0.0.1:10024 refuses connections.',
    )
    await path().toContain('MX Passed, Queue Fails here, Mailbox Not reached')
    await see('Still works: IMAP, SMTP.')
    await see('-e 4F1A2B7C -e fatal: /var/log/mail.log')
    expect(await checkEveryLook(page)).toEqual([])
    await press('Test now')
    await see('Test started.')
  })

  variant('leads from an unknown test address to the responder, until a test has passed', async () => {
    await scene.fail(own.roundTrip, failures.unknown)
    await open(`monitors/${own.roundTrip.id}`)
    await path().toContain('Relay Passed, DNS Passed, MX Fails here, Queue Not reached')
    await see('The test address has vanished. Other mail may work.')
    await api.admin`update monitor_states set incident_id = null`
    await scene.setStatus(own.roundTrip, 'pending')
    await see('The test address does not exist yet.')
    expect(await checkEveryLook(page)).toEqual([])
    await page.locator('.path-response').getByRole('link', { name: 'Install the responder' }).click()
    await page.getByRole('heading', { name: 'Install the responder' }).waitFor()
  })

  it('closes an incident manually only after confirmation', async () => {
    await scene.fail(own.roundTrip, failures.lost)
    await open()
    await path().toContain('MX Passed, Queue May be here, Mailbox May be here, Responder May be here')
    await press('Close incident')
    await press('Leave it open')
    expect(await api.admin`select from incidents where resolved_at is null`).toHaveLength(1)
    await press('Close incident')
    await press('Close incident now')
    await headline('All 3 monitors are up')
    await page.getByRole('article').waitFor({ state: 'detached' })
  })

  it('shows "not live" when the stream drops, and reloads when it reconnects', async () => {
    await open()
    await whileDisconnected(async () => {
      await headline('Last known status: All 3 monitors are up')
      await scene.setStatus(own.imap, 'partial')
    })
    await headline('1 monitor is reachable from some locations only')
  })

  it('fits a monitor on two screens during an outage, and charts it with keyboard navigation', async () => {
    await scene.fail(own.roundTrip)
    await page.setViewportSize({ width: 390, height: 750 })
    await open(`monitors/${own.roundTrip.id}`)
    await see('93 tests from 3 locations in the last 6 hours, 3 failed.')
    expect(await page.evaluate<number>('document.documentElement.scrollHeight')).toBeLessThan(1500)
    expect(await checkEveryLook(page)).toEqual([])
    await page.getByRole('application').press('End')
    await page.getByRole('status').getByText('deferred').first().waitFor()
    await page.getByText('1 h', { exact: true }).click()
    await see('in the last hour, 3 failed.')
    await press('Test now')
    await see('Test started.')
  })

  variant('has the tests, the people alerted and the responder behind tabs', async () => {
    await unpackResults(api.admin)
    await api.admin`update full_results set stamp_at = stamp_at + interval '94 s', detail = detail || '{"clock_error_ms": 2}'`
    await open(`monitors/${own.roundTrip.id}?tab=tests`)
    await see("Your server's clock is 94 s ahead.")
    await page.locator('.tabs').getByRole('link', { name: 'Alerts' }).press('Enter')
    await see('SMS +61491570156')
    await see('never tested')
    await follow('Setup')
    await page.getByText('Installation steps').click()
    await see('Run this as root')
    await page.getByText('What the command does').click()
    await see('.forward')
    const offered = await page.evaluate<string[]>(
      '[...document.querySelectorAll(".guide option")].map((one) => one.value)',
    )
    expect(offered.toSorted()).toEqual(responderSystems.toSorted())
  })

  variant('shows an outage in maintenance without alarm', async () => {
    const { id, customer_id } = own.roundTrip
    const times = { starts_at: isoTime(Date.now()), ends_at: isoTime(Date.now() + hourMs) }
    await scene.send('POST', '/maintenance-windows', {
      customer_id,
      name: 'Disks',
      monitor_ids: [id],
      ...times,
    })
    await scene.fail(own.roundTrip)
    await open()
    await headline('1 monitor is down during maintenance')
    await page.getByRole('article').getByText('Maintenance until').waitFor()
    expect(await page.title()).toBe('Mailscout')
    await page.goto(`/#/monitors/${id}?tab=alerts`)
    await see('now, until')
  })

  variant('describes a service check in its own terms, and links to the path of its domain', async () => {
    await scene.fail(own.imap, failures.expired)
    await open(`monitors/${own.imap.id}`)
    await see('Response time')
    await see('mail.example.com:993')
    await follow('example.com')
    await path().toContain('Reply Passed, IMAP Fails here')
    await see('The certificate has expired')
    await follow('Submission')
    await headline('Submission mail.example.com')
  })

  variant('warns that nobody would be alerted, and shows a warning until it clears', async () => {
    const { id, customer_id } = own.imap
    await open()
    await scene.send('PATCH', `/monitors/${id}`, { escalation_policy_id: null })
    await see('No alerts')
    await page.goto('/#/warnings')
    await see('No warnings found.')
    const warning = { id: await addWarning(api.admin, own.imap), customer_id }
    await scene.announce('finding', warning)
    await press('Mute')
    await see('muted by')
    await follow(own.imap.name)
    await see('No alerts: no escalation policy.')
    await see('Unmute')
    await api.admin`update findings set closed_at = now(), close_reason = 'cleared'`
    await scene.announce('finding', warning)
    await gone('Unmute')
  })

  it('has one row of navigation on a phone, with every page in its menu', async () => {
    await page.setViewportSize({ width: 390, height: 750 })
    await open('contacts/new')
    await expect
      .poll(() => page.getByRole('navigation').locator('[aria-current]').allInnerTexts())
      .toEqual(['Alerts'])
    expect((await page.getByRole('navigation').boundingBox())?.height).toBeLessThan(64)
    await press('Menu')
    expect(await page.getByRole('link', { name: /Customers|Service levels|On-call team/ }).count()).toBe(0)
    await follow('More features')
    await follow('Service levels')
    await headline('Service levels')
  })

  variant('lists Customers as soon as a second one is added by API', async () => {
    await open()
    const entry = page.getByRole('link', { name: 'Customers', exact: true })
    expect(await entry.count()).toBe(0)
    const { ask } = await api.customer('Second')
    await ask('POST', '/v1/monitors', { name: 'IMAP', kind: 'imap', target: { host: 'imap.second.example' } })
    await entry.waitFor()
  })

  variant('counts all monitors but loads only a few, and finds the others by search', async () => {
    const size = { monitors: 1997, customers: 1, resultsPerLocation: 0, pastIncidents: 0 }
    await addCustomers(api.admin, size)
    await addMonitors(api.admin, size, Date.now())
    await api.admin`analyze`
    await scene.fail(own.roundTrip)
    await open()
    await see('The other 1,999 are up')
    await path().toContain('IMAP Passed')
    expect(await page.locator('tbody .of-name').first().innerText()).toBe(own.roundTrip.name)
    await press('Show 50 more (1,950 left)')
    await see('(1,900 left)')
    await whileDisconnected(async () => {
      expect(await page.title()).toBe('✕ 1 down, not live · Mailscout')
      await page.getByRole('searchbox').fill(' Scout@MAIL1777.example. ')
      await see(/Searched only the 10\d of 2,000 monitors already loaded./)
    })
    await follow('Mail system 1777')
    await headline('Mail system 1777')
    await page.goto(`/#/monitors/${own.imap.customer_id}`)
    await page.getByRole('alert').waitFor()
    expect(faults.splice(0)).toEqual([expect.stringMatching(/^404 /)])
  })

  variant('tests a gateway from the readiness list, and never says "Ready" under an incident', async () => {
    await open()
    await page.locator('.ready > summary').press('Enter')
    await page.locator('.ready-item > summary', { hasText: 'SMS gateways' }).press('Enter')
    await press('Send test SMS to kannel')
    await see('Accepted for +61491570157')
    await press('Yes, it arrived')
    await page.locator('.ready-item', { hasText: 'SMS gateways' }).waitFor({ state: 'detached' })
    const { contact_id } = (await api.admin`select contact_id from contact_methods`)[0] ?? {}
    const { id } = await scene.send('POST', '/sms-tests', { contact_id, address: '+61491570156' })
    await scene.send('POST', `/sms-tests/${id}/answer`, { arrived: true })
    await scene.send('PATCH', '/settings', { dead_host_alert_declined: true })
    await page.reload()
    await see(/^Ready/)
    await scene.fail(own.imap)
    await gone(/^Ready/)
  })

  variant('fits any width, even with long names and while not live', async () => {
    const { roundTrip } = await scene.addCustomer('W'.repeat(90), `${'w'.repeat(60)}.example`)
    await scene.fail(roundTrip)
    await open()
    await see('Fails here')
    await whileDisconnected(async () => {
      for (const width of [320, 390, 768, 1024, 1920]) {
        await page.setViewportSize({ width, height: 900 })
        expect([width, await tooWide(page)]).toEqual([width, []])
      }
    })
  })
})
