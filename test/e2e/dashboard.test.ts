/** The built dashboard in a real browser, under the coordinator's own security headers, on fixed data. */

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { buildWeb } from '../../bin/build-web.ts'
import { responderSystems } from '../../coordinator/contract/monitors/responder.ts'
import { chromiumPath, launchChromium, noChromium } from '../support/chromium.ts'
import { type DashboardScene, fixtureId } from '../support/dashboard-data.ts'
import { type DashboardFixture, startDashboardFixture } from '../support/dashboard-fixture.ts'

if (chromiumPath === undefined) console.warn(`skipped test/e2e/dashboard.test.ts: ${noChromium}`)

describe.skipIf(chromiumPath === undefined)('the dashboard', () => {
  let webRoot = ''
  let browser: Browser | undefined
  /** Shared by all tests, because a browser's first page takes four times as long to open as the next. */
  let page: Page
  let fixture: DashboardFixture | undefined
  /** Page errors, and requests to other origins. */
  let faults: string[] = []

  beforeAll(async () => {
    webRoot = await mkdtemp(join(tmpdir(), 'mailscout-web-'))
    await buildWeb(webRoot)
    browser = await launchChromium(chromiumPath ?? '')
    page = await browser.newPage({ timezoneId: 'UTC' })
    page.on('pageerror', (error) => faults.push(`error: ${error.message}`))
    page.on('console', (message) => {
      if (message.type() === 'error' && !message.text().startsWith('Failed to load resource'))
        faults.push(message.text())
    })
    page.on('request', (request) => {
      if (!request.url().startsWith(`${fixture?.url}/`)) faults.push(`asked elsewhere: ${request.url()}`)
    })
  })
  afterEach(async () => {
    await page.goto('about:blank')
    await fixture?.close()
  })
  afterAll(async () => {
    await browser?.close()
    await rm(webRoot, { recursive: true, force: true })
  })

  /** Opens the sign-in page or, given a key, the overview once it is live. */
  async function open(
    scene: DashboardScene,
    options: { signedIn?: boolean; width?: number; hash?: string } = {},
  ) {
    const started = await startDashboardFixture(scene, webRoot)
    fixture = started
    faults = []
    await page.setViewportSize({ width: options.width ?? 1280, height: 900 })
    await page.goto(options.signedIn === false ? `${started.url}/` : `${started.url}/#key=${started.key}`)
    if (options.signedIn === false) return { page, fixture: started }
    await page.getByText('Live', { exact: true }).waitFor()
    if (options.hash !== undefined) await page.goto(`${started.url}/${options.hash}`)
    return { page, fixture: started }
  }

  const headline = (page: Page, text: string) => page.getByRole('heading', { level: 1, name: text }).waitFor()

  it('asks for a key, explains why a wrong one fails, and accepts the right one', async () => {
    const { page, fixture } = await open('well', { signedIn: false })
    await page.getByLabel('API key').fill('wrong')
    await page.getByRole('button', { name: 'Sign in' }).click()
    await page.getByText('This API key is not known here').waitFor()
    await page.getByLabel('API key').fill(fixture.key)
    await page.keyboard.press('Enter')
    await headline(page, 'All 3 monitors are up')
    await page.getByRole('button', { name: 'Sign out' }).click()
    await page.getByLabel('API key').waitFor()
    expect(faults).toEqual([])
  })

  it('reads a key from the URL and removes it from the URL', async () => {
    const { page, fixture } = await open('well')
    await headline(page, 'All 3 monitors are up')
    expect(page.url()).toBe(`${fixture.url}/#/`)
    await page.reload()
    await headline(page, 'All 3 monitors are up')
    expect(faults).toEqual([])
  })

  it('shows an outage with its incident and the SMS, and acknowledges it', async () => {
    const { page, fixture } = await open('incident')
    await headline(page, '1 monitor has been down since 03:02 UTC (24 min)')
    const incident = page.getByRole('article')
    await incident.getByText('Mail accepted, not back in 10 min.').waitFor()
    await page.getByText('DOWN Head office mail since 03:02 UTC').first().waitFor()
    expect(await page.title()).toBe('✕ 1 down · Mailscout')
    await incident.getByRole('button', { name: 'Acknowledge' }).click()
    await incident.getByText('Acknowledged 03:26 UTC by operator').waitFor()
    expect(await incident.getByRole('button', { name: 'Acknowledge' }).count()).toBe(0)
    expect(fixture.requests.some((request) => /^POST .*\/acknowledge$/.test(request))).toBe(true)
    expect(faults).toEqual([])
  })

  it('resolves manually only after confirmation', async () => {
    const { page, fixture } = await open('incident')
    await page.getByRole('button', { name: 'Resolve' }).click()
    await page.getByRole('button', { name: 'Leave it open' }).click()
    expect(fixture.requests.some((request) => request.endsWith('/resolve'))).toBe(false)
    await page.getByRole('button', { name: 'Resolve' }).click()
    await page.getByRole('button', { name: 'Resolve now' }).click()
    await headline(page, '1 monitor is slow')
    expect(await page.getByRole('article').count()).toBe(0)
    expect(faults).toEqual([])
  })

  it('updates on stream events, and announces them to a screen reader', async () => {
    const { page, fixture } = await open('well')
    const [monitor] = fixture.data.monitors
    fixture.emit('monitor', Object.assign(monitor ?? {}, { decision: 'suspected' }))
    await headline(page, '1 monitor is suspected')
    const incident = { ...fixture.data.incidents[0], id: 'new', code: 'W2W2', resolved_at: null }
    fixture.emit('incident', incident)
    await page.getByRole('log').getByText('Incident W2W2').waitFor({ state: 'attached' })
    expect(faults).toEqual([])
  })

  it('shows "not live" when the stream drops, and reloads when it reconnects', async () => {
    const { page, fixture } = await open('well')
    fixture.dropStreams(true)
    await page.getByText('Not live.').waitFor()
    await headline(page, 'Last known status: All 3 monitors are up')
    for (const monitor of fixture.data.monitors) monitor.decision = 'partial'
    fixture.dropStreams(false)
    await headline(page, 'All 3 monitors are reachable from some locations only')
    await page.getByText('Live', { exact: true }).waitFor()
    expect(await page.getByText('Not live.').count()).toBe(0)
    expect(faults).toEqual([])
  })

  it('charts the round trips of a monitor, with keyboard navigation', async () => {
    const { page, fixture } = await open('incident', {
      hash: '#/monitors/01936a00-0002-7000-8000-000000000001',
    })
    await page.getByText('210 tests from 3 locations in the last 6 hours, 8 failed.').waitFor()
    await page.getByRole('application').focus()
    await page.keyboard.press('End')
    await page.getByRole('status').getByText('03:15:00 UTC').waitFor()
    await page.getByRole('status').getByText('no reply').waitFor()
    await page.getByText('Linear').click()
    await page.getByText('1 h', { exact: true }).click()
    await page.getByText('30 tests from 3 locations in the last hour, 8 failed.').waitFor()
    await page.getByRole('button', { name: 'Test now' }).click()
    await page.getByText('Testing from all locations').waitFor()
    await page.getByText('Installation steps').click()
    await page.getByText('/home/scout/.forward').first().waitFor()
    expect(fixture.requests).toContain(
      'GET /v1/monitors/01936a00-0002-7000-8000-000000000001/responder?system=postfix',
    )
    const options = await page.locator('.guide option').all()
    const offered = await Promise.all(
      options.map((option) => option.evaluate((element) => Reflect.get(element, 'value'))),
    )
    expect(offered.toSorted()).toEqual(responderSystems.toSorted())
    expect(faults).toEqual([])
  })

  it('warns that a server’s clock is wrong, and shows delivery and return times only on request', async () => {
    const { page, fixture } = await open('well', { hash: '#/monitors/01936a00-0002-7000-8000-000000000002' })
    await page.getByText("Your server's clock is 94 s ahead.").waitFor()
    await page.getByText('94 s ahead, ± 612 ms').waitFor()
    const panel = page.getByRole('region', { name: 'Delivery and return times' })
    expect(await panel.getByText('return', { exact: true }).count()).toBe(0)
    await page.getByText('Show recent messages').click()
    await panel.getByText('return', { exact: true }).first().waitFor()
    await page.getByText('times cannot be separated').first().waitFor()
    expect(fixture.requests).toContain('GET /v1/monitors/01936a00-0002-7000-8000-000000000002/legs?limit=12')
    expect(faults).toEqual([])
  })

  it('shows the stage at which a message failed', async () => {
    const { page } = await open('incident')
    const way = page.getByRole('article').getByRole('list', { name: 'Stages' })
    expect(await way.getByRole('listitem').allTextContents()).toEqual([
      'DNS: passed',
      'connection: passed',
      'server: passed',
      'mailbox: may have failed here',
      'responder: may have failed here',
      'reply: not reached',
    ])
    await page.getByRole('article').getByText('accepted, but no reply.').waitFor()
    expect(faults).toEqual([])
  })

  it('shows an outage in maintenance without alarm, and until when alerts are suppressed', async () => {
    const { page, fixture } = await open('maintenance')
    await headline(page, '1 monitor is slow')
    await page.getByText('1 up, 1 in maintenance').waitFor()
    expect(await page.title()).toBe('Mailscout')
    await page.getByRole('article').getByText('Maintenance until 04:00 UTC').waitFor()
    await page.getByRole('link', { name: 'Head office mail' }).last().click()
    await page.getByText('99.87–99.92 % uptime in the last 30 days, 2 outages').waitFor()
    await page.getByText('now, until 04:00 UTC').waitFor()
    await page.getByText('Every Saturday and Sunday at 22:00 for 2 h, Australia/Sydney').waitFor()
    const [monitor] = fixture.data.monitors
    fixture.emit('monitor', Object.assign(monitor ?? {}, { maintenance: null }))
    await page.getByText('Maintenance until').first().waitFor({ state: 'detached' })
    await expect.poll(() => page.title()).toBe('✕ 1 down · Mailscout')
    expect(faults).toEqual([])
  })

  it('describes a service check without round-trip wording', async () => {
    const { page } = await open('services', { hash: '#/monitors/01936a00-0002-7000-8000-000000000001' })
    await page.getByRole('heading', { name: 'Response time' }).waitFor()
    await page.getByText('mail.example.com:993').first().waitFor()
    await page
      .getByText('The certificate of the server expired on 23 Nov 2026 (mail.example.com)')
      .first()
      .waitFor()
    expect(await page.getByText(/mail (comes|came|is) back|not back|\brepl(y|ies)\b/i).count()).toBe(0)
    expect(faults).toEqual([])
  })

  it('links from one monitor of a mail system to the others', async () => {
    const { page } = await open('services', { hash: '#/monitors/01936a00-0002-7000-8000-000000000001' })
    const system = page.getByRole('navigation', { name: 'Monitors in Example mail' })
    expect(await system.getByRole('link', { name: 'Mailboxes Down' }).getAttribute('aria-current')).toBe(
      'page',
    )
    await system.getByRole('link', { name: 'Old scanners' }).click()
    await headline(page, 'Old scanners')
    expect(faults).toEqual([])
  })

  it('shows that tests pass again while the recovery notification is pending, and when it is due', async () => {
    const { page } = await open('recovering')
    await headline(page, '1 monitor has been recovering since 03:16 UTC (10 min)')
    expect(await page.title()).toBe('Mailscout')
    const incident = page.getByRole('article')
    const waits =
      'Mail has been working since 03:16 UTC. The incident resolves at 03:46 UTC if tests keep passing.'
    await incident.getByText(waits).first().waitFor()
    expect(await incident.getByText('no reply').count()).toBe(0)
    await incident.getByRole('button', { name: 'Resolve' }).click()
    await page.getByRole('dialog').getByText(waits).waitFor()
    expect(faults).toEqual([])
  })

  it('warns in advance that nobody would be alerted', async () => {
    const { page, fixture } = await open('well')
    const [monitor] = fixture.data.monitors
    fixture.emit('monitor', Object.assign(monitor ?? {}, { escalation_policy_id: null }))
    await page.getByText('No alerts: no escalation policy').waitFor()
    await page.getByRole('link', { name: 'Head office mail' }).click()
    await page.getByRole('note').getByText('No alerts: no escalation policy.').waitFor()
    await page.getByText('With one, the maximum time to alert is').waitFor()
    expect(faults).toEqual([])
  })

  it.each([
    ['#/', 'Monitors', 'Overview'],
    ['#/monitors', 'Monitors', 'Overview'],
    ['#/contacts/new', 'Alerting', 'Contacts'],
    ['#/incidents/01936a00-0003-7000-8000-000000000001', 'Incidents', 'Incidents'],
    ['#/service-levels', 'Customers', 'Service levels'],
    ['#/probes', 'Settings', 'Probes'],
  ])('marks the current tab and page for %s', async (hash, ...marked) => {
    const { page } = await open('incident', { hash, width: 390 })
    await expect.poll(() => page.locator('.sections [aria-current]').allInnerTexts()).toEqual(marked)
  })

  it('shows a warning as it opens and clears, and mutes it', async () => {
    const { page, fixture } = await open('well', { hash: '#/warnings' })
    await page.getByText('No warnings found.').waitFor()
    const warning = {
      ...{ id: 'w1', monitor_id: '01936a00-0002-7000-8000-000000000001', monitor_name: 'Acme mail' },
      ...{ kind: 'near_limit', text: 'the mailbox is 83 % full', state: 'open', muted: false },
      ...{ since: '2026-11-23T09:00:00Z', unobserved_since: null, close_reason: null, muted_by: null },
    }
    fixture.emit('finding', warning)
    const muted = { ...warning, muted: true, muted_by: 'Ann' }
    await page.route('**/v1/findings/w1/mute', (route) => route.fulfill({ json: muted }), { times: 1 })
    await page.getByRole('button', { name: 'Mute' }).click()
    await page.getByText('muted by Ann').waitFor()
    await page.getByRole('link', { name: 'Acme mail' }).click()
    await page.getByRole('list', { name: 'Warnings' }).getByRole('button', { name: 'Unmute' }).waitFor()
    fixture.emit('finding', { ...muted, state: 'closed', close_reason: 'cleared' })
    await page.getByText('The mailbox is 83 % full').waitFor({ state: 'detached' })
    expect(faults).toEqual([])
  })

  it('shows the timeline of an incident', async () => {
    const { page } = await open('incident', { hash: '#/incidents/01936a00-0003-7000-8000-000000000001' })
    await page.getByText('Incident opened').waitFor()
    await page.getByText('SMS accepted by kannel').waitFor()
    expect(faults).toEqual([])
  })

  it('counts all monitors but loads only a few, and finds the others by search', async () => {
    const { page, fixture } = await open('thousands')
    await headline(page, '1 monitor has been down since 18 Nov 03:26 UTC (5 d)')
    await page.getByText('The other 1,999 are up').waitFor()
    expect(
      new Set(fixture.requests.filter((request) => !/results|history|availability/.test(request))).size,
    ).toBe(8)
    const rows = page.locator('.monitor-table').getByRole('rowheader')
    expect(await rows.count()).toBe(50)
    expect(await rows.first().innerText()).toBe('Mail system 1')
    await page.getByRole('button', { name: 'Show 50 more (1,950 left)' }).click()
    await page.getByRole('button', { name: '(1,900 left)' }).waitFor()
    await page.getByRole('searchbox').fill(' Scout@MAIL1777.example. ')
    await page.getByText('1 of 2,000').waitFor()
    await page.getByRole('link', { name: 'Mail system 1777' }).click()
    await headline(page, 'Mail system 1777')
    await page.goto(`${fixture.url}/#/monitors/${fixtureId(2, 1888)}`)
    await headline(page, 'Mail system 1888')
    await page.goto(`${fixture.url}/#/monitors/${fixtureId(2, 9999)}`)
    await page.getByText('There is nothing with this id that your key may see').waitFor()
    expect(faults).toEqual([])
  })

  it('searches only loaded monitors while not live, and says that the results are partial', async () => {
    const { page, fixture } = await open('thousands')
    fixture.dropStreams(true)
    await page.getByText('Not live.').waitFor()
    expect(await page.title()).toBe('✕ 1 down, not live · Mailscout')
    await page.getByRole('searchbox').fill('mail1777')
    await page.getByText('Searched only the 50 of 2,000 monitors already loaded.').waitFor()
    fixture.dropStreams(false)
    await page.getByRole('link', { name: 'Mail system 1777' }).waitFor()
    expect(faults).toEqual([])
  })

  it('tells a new operator what to do', async () => {
    const { page } = await open('empty')
    await headline(page, 'No monitors yet')
    await page.getByRole('link', { name: 'Add probe' }).waitFor()
    await page.getByRole('heading', { name: 'Not ready: 4 problems could prevent alerts' }).waitFor()
    // Use the keyboard, which must work for the whole page.
    await page.locator('summary', { hasText: 'Independent probes' }).focus()
    await page.keyboard.press('Enter')
    await page.getByText('MAILSCOUT_COORDINATORS=ws://localhost:8080/probe').waitFor()
    expect(faults).toEqual([])
  })

  it('sends a test SMS, shows the gateway’s response, and is ready once the SMS has arrived', async () => {
    const { page, fixture } = await open('well')
    await page.getByText('Ready to send alerts').waitFor()
    fixture.data.readiness = { ...fixture.data.readiness, operator_tests: [] }
    await page.reload()
    await page.getByRole('heading', { name: 'Ready, with 2 warnings' }).waitFor()
    await page.locator('summary', { hasText: 'SMS gateways' }).click()
    await page.getByRole('button', { name: 'Send test SMS to kannel' }).click()
    await page.getByText('Accepted for +61412345678. kannel answered 202: 0: Accepted for delivery').waitFor()
    await page
      .getByRole('group', { name: 'Did the SMS arrive?' })
      .first()
      .getByRole('button', { name: 'Yes' })
      .click()
    await page.getByText('Ready to send alerts').waitFor()
    expect(faults).toEqual([])
  })

  it('shows who is alerted for a monitor, and whether an SMS has ever reached them', async () => {
    const { page } = await open('well', { hash: '#/monitors/01936a00-0002-7000-8000-000000000001' })
    const panel = page.getByRole('region', { name: 'Who is alerted' })
    await panel.getByRole('link', { name: 'Night shift' }).waitFor()
    await panel.getByText('SMS +61400000000').waitFor()
    await panel.getByText('never tested').waitFor()
    expect(faults).toEqual([])
  })

  it.each([320, 390, 768, 1920])(
    'fits %i px, even with long names and eight locations, and while not live',
    async (width) => {
      const { page, fixture } = await open('crowd', { width })
      const wide = () => page.evaluate<number>('document.documentElement.scrollWidth')
      await headline(page, '1 monitor has been unconfirmed')
      expect(await wide()).toBeLessThanOrEqual(width)
      fixture.dropStreams(true)
      await page.getByText('Reconnecting').waitFor()
      expect(await wide()).toBeLessThanOrEqual(width)
      expect(faults).toEqual([])
    },
  )
})
