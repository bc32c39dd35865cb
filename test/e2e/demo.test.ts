/** The demo as a new user meets it. The domains' buttons are pressed together. */

import { rmSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { isoTime, minuteMs } from '../../common/durations.ts'
import { tryPort } from '../../demo/free-port.ts'
import { findMonitor } from '../../demo/setup.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { type Demo, startDemo } from '../support/coordinator/demo.ts'
import { openFolder } from '../support/damage.ts'
import { patienceMs } from '../support/patience.ts'
import { isThorough } from '../support/thorough.ts'
import { lacksTools, testApiExamples } from './api-examples.ts'

type List<T> = { data: T[] }

describe.skipIf(chromiumPath === undefined)('the demo', () => {
  const stops: (() => unknown)[] = []
  let demo: Demo
  let page: Page
  const press = (name: string) => page.getByRole('button', { name }).click()
  const message = (text: RegExp) => page.locator('#demo-phone > li').filter({ hasText: text }).first()
  const row = (name: string) => page.locator('.monitor-table tr').filter({ hasText: name })
  const awaitAllUp = () => page.getByRole('heading', { name: 'All 9 monitors are up' }).waitFor()

  async function barHeightAt(width: number) {
    await page.setViewportSize({ width, height: 720 })
    return (await page.locator('#demo').boundingBox())?.height
  }

  beforeAll(async () => {
    const folder = openFolder()
    stops.push(() => rmSync(folder, { recursive: true }))
    demo = await startDemo(folder, (stop) => stops.push(stop))
    const browser = await launchChromium(chromiumPath ?? '')
    stops.push(() => browser.close())
    page = await browser.newPage()
    await page.goto(demo.dashboard)
    await demo.awaitSamples()
    await page.getByRole('button', { name: 'Stop the server' }).waitFor()
  })
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await page.locator('body').textContent())
  })
  afterAll(async () => {
    for (const stop of stops.reverse()) await stop()
  })

  test('opens on five domains with a labelled past, a warning, reports and a status page', async () => {
    await awaitAllUp()
    await row('shop.example delivery')
      .getByText(/^99\.\d+\s%([\d.]+\s% lost)?$/)
      .waitFor()
    await row('clinic.example delivery').getByText('1 warning').waitFor()
    expect(await page.locator('#demo').innerText()).toContain('sample data')
    expect(await page.getByText('Alerts are not being sent').isVisible()).toBe(false)
    expect(await checkPage(page)).toEqual([])
    const incidents = await demo.api.get<List<{ cause: { text: string } }>>(
      `/v1/incidents?to=${isoTime(Date.now() - 60 * minuteMs)}`,
    )
    expect(incidents.data.map(({ cause }) => cause.text)).toEqual(
      Array(3).fill(expect.stringMatching(/^sample data/)),
    )
    expect(await demo.api.get('/v1/report-domains')).toMatchObject({ data: [{ name: 'clinic.example' }] })
    const statusPage = () => fetch(`${demo.url}/status/demo/`).then((response) => response.text())
    await expect.poll(statusPage).toMatch(/sample data[\s\S]*hotel\.example/)
  })

  test('tests every step of its main domain, whose replies pass DKIM', async () => {
    const { id, customer_id } = (await findMonitor(demo.api, 'shop.example')) ?? {}
    await page.goto(`${demo.url}/#/domains/${customer_id}/shop.example`)
    await expect.poll(() => page.locator('.path-state').allTextContents()).toEqual(Array(8).fill('Passed'))
    await page.goBack()
    const summary = expect.arrayContaining([{ check: 'message_dkim', status: 'good' }])
    await expect
      .poll(() => demo.api.get(`/v1/domains?monitor_id=${id}`))
      .toMatchObject({ data: [{ summary }] })
  })

  test('its probes pass the checks of their page', async () => {
    const path = `/v1/probes/${(await demo.api.get<List<{ id: string }>>('/v1/probes')).data[0]?.id}/checks`
    await demo.api.post(path, {})
    await expect.poll(() => demo.api.get(path)).toMatchObject({ status: 'ready' })
  })

  test('breaks nothing without a sign-in, for a viewer, or from another site', async () => {
    const post = async (headers: Record<string, string>) =>
      (await fetch(`${demo.url}/demo/faults/stopped/break`, { method: 'POST', headers })).status
    const cookie = (await page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join('; ')
    const customer_id = (await findMonitor(demo.api))?.customer_id
    const viewer = await demo.api.post<{ key: string }>('/v1/api-keys', {
      name: 'V',
      scope: 'read',
      customer_id,
    })
    expect(await post({})).toBe(401)
    expect(await post({ authorization: `Bearer ${viewer.key}` })).toBe(401)
    expect(await post({ cookie, origin: 'http://other.example' })).toBe(403)
    expect(await (await fetch(`${demo.url}/demo/bar`)).text()).not.toContain('<button')
  })

  test("lets a probe of the user's own connect", async () => {
    const socket = new WebSocket(`${demo.url.replace('http', 'ws')}/probe`)
    await new Promise((resolve, reject) => socket.on('open', resolve).on('error', reject))
    socket.terminate()
  })

  /** Returns the new tab, which then shows the drill's result. */
  async function acknowledgeDrill(drillUrl: string): Promise<Page> {
    const link = message(/Team lead.*TEST alert for Demo customer mail/s).getByRole('link')
    const [tab] = await Promise.all([page.waitForEvent('popup'), link.click()])
    await tab.getByRole('button', { name: 'Acknowledge' }).click()
    await tab.getByText('You acknowledged this').waitFor()
    await tab.goto(drillUrl)
    await tab.getByRole('heading', { name: /^Team lead acknowledged after [^,]+$/ }).waitFor()
    expect(await tab.locator('.ladder-recipient').allTextContents()).toEqual([
      expect.stringMatching(/^Night shift by SMS Sent.*No answer$/),
      expect.stringMatching(/^Team lead by SMS Delivered.*Answered/),
    ])
    expect(await checkPage(tab)).toEqual([])
    return tab
  }

  async function drillFromPolicy(tab: Page): Promise<void> {
    const main = tab.locator('main')
    await main.getByText('View policy').click()
    await main.getByRole('row', { name: /Team lead acknowledged/ }).waitFor()
    expect(await checkPage(tab)).toEqual([])
    await main.getByRole('link', { name: 'Run a drill' }).click()
    await main.getByText('Up to 2 SMS.').waitFor()
    expect(await main.locator('.ladder li').allTextContents()).toEqual([
      expect.stringMatching(/Step 1, at once.*Night shift by SMS/),
      expect.stringMatching(/Step 2, after 45\ss.*Team lead by SMS/),
    ])
    expect(await checkPage(tab)).toEqual([])
    const previewUrl = tab.url()
    await main.getByRole('button', { name: 'Start the drill' }).click()
    await main.getByText('Nobody has acknowledged yet.').waitFor()
    await tab.goto(previewUrl)
    await main.getByText('Open the running drill').click()
    await main.getByRole('button', { name: 'Stop' }).click()
    await main.getByRole('heading', { name: /^Stopped after/ }).waitFor()
    await tab.close()
  }

  test('during a drill, each outage has its alert, or none, and its recovery', {
    timeout: 12 * minuteMs,
  }, async () => {
    await press('Run a drill')
    await page.getByText('Nobody has acknowledged yet.').waitFor()
    const drillUrl = page.url()
    await page.goBack()
    for (const name of ['Kill the spam filter', 'Stop the server', 'Cut off one location']) await press(name)
    await message(/Night shift.*DOWN Demo customer mail.*connection refused/s).waitFor()
    // Who is woken next is one click from the overview, and follows the escalation live.
    await page.locator('.incident', { hasText: 'Demo customer mail' }).getByText('Who is next?').click()
    const rung = (hasText: RegExp) => page.locator('.ladder li', { hasText })
    await rung(/Next: Step 2, in \d+\ss.*Team lead by SMS/).waitFor()
    await expect.poll(async () => (await rung(/Step 2/).boundingBox())?.y).toBeLessThan(660)
    await rung(/Step 1.*Night shift by SMS Sent/).waitFor()
    expect(await checkPage(page)).toEqual([])
    // The drills use the wait for the second step, which ending them must not stop.
    await drillFromPolicy(await acknowledgeDrill(drillUrl))
    await rung(/Step 2.*Team lead by SMS Sent/).waitFor()
    await page.goBack()
    await message(/Team lead.*DOWN Demo customer mail/s).waitFor()
    const stuck = message(/DOWN shop\.example[^:]*: queue stuck, content filter down/)
    await stuck.getByRole('button', { name: 'Acknowledge' }).click()
    await stuck.getByText('Acknowledged', { exact: true }).waitFor()
    await page
      .getByText(/stuck in the queue on mail\.shop\.example/)
      .first()
      .waitFor()
    await row('shop.example SMTP').getByText('Up').waitFor()
    await row('hotel.example delivery').getByText('Partial').waitFor()
    expect(await barHeightAt(390)).toBeLessThan(290)
    expect(await barHeightAt(1280)).toBeLessThan(230)
    expect(await checkPage(page)).toEqual([])

    for (const name of ['Restart the filter', 'Start the server', 'Reconnect the region']) await press(name)
    await message(/(UP|SLOW) shop\.example/).waitFor()
    await message(/UP Demo customer mail/).waitFor()
    await awaitAllUp()
    const sent = await demo.api.get<List<{ text: string }>>('/v1/pages')
    expect(sent.data.filter(({ text }) => /hotel|school|clinic/.test(text))).toEqual([])
  })

  if (isThorough)
    test('lost mail gives a warning and no alert', { timeout: 12 * minuteMs }, async () => {
      await press('Lose some mail')
      await message(/WARNING school\.example.*accepted, then lost/).waitFor({ timeout: 3 * patienceMs })
      await row('school.example delivery').getByText('1 warning').waitFor()
      await press('Stop losing mail')
      // The warning clears after a number of arrivals, which take minutes at the demo's interval.
      const lossy = await findMonitor(demo.api, 'school.example')
      await demo.api.patch(`/v1/service-levels/${await levelId()}`, { period_min_s: 1 })
      await demo.api.patch(`/v1/monitors/${lossy?.id}`, { period_s: 2, open_period_s: 2 })
      await message(/CLEARED school\.example/).waitFor({ timeout: 3 * patienceMs })
      const sent = await demo.api.get<List<{ text: string }>>('/v1/pages')
      expect(sent.data.filter(({ text }) => /hotel|school|clinic/.test(text))).toEqual([])
    })

  test('stops a probe, and starts it again', async () => {
    await press('Stop a probe')
    await page.getByRole('button', { name: 'Start the probe virginia' }).waitFor()
    // The port of its inbox is free.
    await tryPort(demo.ports.us, '127.0.0.1')
    const stoppedMs = Date.now()
    await press('Start the probe')
    await expect.poll(() => regionsSeenSince(stoppedMs)).toContain('virginia')
  })

  describe.skipIf(lacksTools)('the API examples', () => testApiExamples(() => demo))

  const regionsSeenSince = async (ms: number) =>
    (await demo.api.get<List<{ region: string; last_seen_at: string }>>('/v1/probes')).data
      .filter(({ last_seen_at }) => Date.parse(last_seen_at) > ms)
      .map(({ region }) => region)

  const levelId = async () =>
    (await demo.api.get<List<{ id: string; name: string }>>('/v1/service-levels')).data.find(
      ({ name }) => name === 'demo',
    )?.id
})
