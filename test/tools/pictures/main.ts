/** `npm run pictures`: takes the screenshots in docs/images from a new demo. */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { demoDomains, findMonitor } from '../../../demo/setup.ts'
import { chromiumPath, launchChromium, noChromium } from '../../support/browser/chromium.ts'
import { readCommandLine } from '../../support/command-line.ts'
import { startDemo } from '../../support/coordinator/demo.ts'
import { openFolder } from '../../support/damage.ts'
import { patienceMs } from '../../support/patience.ts'
import { takeAddMonitor } from './add-monitor.ts'
import { openPage, pathOf, save, width } from './save.ts'

readCommandLine('Usage: npm run pictures', {})

/** Only the README's picture shows the demo's bar. The others show what an installation looks like. */
const showBar = (page: Page, isShown: boolean) =>
  page.evaluate(`document.getElementById('demo').style.display = '${isShown ? '' : 'none'}'`)

if (chromiumPath === undefined) throw new Error(noChromium)
const folder = openFolder()
const stops: (() => unknown)[] = [() => rmSync(folder, { recursive: true })]
try {
  const browser = await launchChromium(chromiumPath)
  stops.push(() => browser.close())
  await takeAddMonitor(browser, join(folder, 'serve'))

  const demo = await startDemo(join(folder, 'demo'), (stop) => stops.push(stop))
  await demo.awaitSamples()
  const page = await openPage(browser)
  await page.goto(demo.dashboard)
  await page.getByText('1 warning').waitFor()
  const { id, customer_id } = (await findMonitor(demo.api, demoDomains.stuck)) ?? {}
  // Until the bars of recent tests are full.
  const results = () =>
    demo.api.get<{ data: { started_at: string }[] }>(`/v1/monitors/${id}/results?limit=39`)
  while ((await results()).data.some(({ started_at }) => Date.parse(started_at) < Date.now() - 300_000))
    await page.waitForTimeout(2000)

  await page.goto(`${demo.url}/#/monitors/${id}`)
  await page.getByLabel('30 d', { exact: true }).press('Space')
  await page.locator('.legend.history').waitFor()
  await showBar(page, false)
  await save(page, 'look-back', 1000)

  const day = (daysAgo: number) => isoTime(Date.now() - daysAgo * dayMs).slice(0, 10)
  await page.goto(`${demo.url}/v1/reports/${customer_id}?format=html&first_day=${day(30)}&last_day=${day(1)}`)
  await save(page, 'monthly-report', 1000)

  await page.goto(`${demo.url}/#/`)
  await page.getByRole('button', { name: 'Kill the spam filter' }).click()
  await page.locator('#demo-phone').getByText('content filter down').first().waitFor()
  await page.getByText('Alerted Night shift').waitFor()
  await save(page, 'dashboard', 1160)

  await page.getByRole('link', { name: 'Who is next?' }).click()
  await page.getByRole('region', { name: 'Escalation' }).getByText('Team lead').waitFor()
  await showBar(page, false)
  await page.evaluate('scrollTo(0, 0)')
  await save(page, 'incident', 1200)

  await showBar(page, true)
  await page.getByRole('button', { name: 'Stop a probe' }).click()
  await showBar(page, false)
  await page.goto(`${demo.url}/#/probes`)
  await page.getByRole('main').getByText('Offline').first().waitFor({ timeout: patienceMs })
  await save(page, 'locations', 520)

  const { data: statusPages } = await demo.api.get<{ data: { id: string }[] }>('/v1/status-pages')
  await demo.api.patch(`/v1/status-pages/${statusPages[0]?.id}`, { title: 'E-mail status' })
  await page.goto(`${demo.url}/status/demo/`)
  await page.setViewportSize({ width, height: 780 })
  // Disabling its animations would skip to where the page marks itself as out of date.
  await page.screenshot({ path: pathOf('status-page') })
} finally {
  for (const stop of stops.reverse()) await stop()
}
