/** `npm run pictures`: takes the screenshots in docs/images from a new demo. */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { demoDomains, findMonitor } from '../../../demo/setup.ts'
import { chromiumPath, launchChromium, noChromium } from '../../support/browser/chromium.ts'
import { drawn } from '../../support/browser/page-checks.ts'
import { checkout } from '../../support/checkout.ts'
import { readCommandLine } from '../../support/command-line.ts'
import { startDemo } from '../../support/coordinator/demo.ts'
import { openFolder } from '../../support/damage.ts'

readCommandLine('Usage: npm run pictures', {})

const width = 1280

async function save(page: Page, name: string, height: number): Promise<void> {
  await page.locator('.waiting').first().waitFor({ state: 'detached' })
  await page.setViewportSize({ width, height })
  await page.mouse.move(0, 0)
  await drawn(page)
  await page.screenshot({ path: join(checkout, `docs/images/${name}.png`), animations: 'disabled' })
}

if (chromiumPath === undefined) throw new Error(noChromium)
const folder = openFolder()
const stops: (() => unknown)[] = [() => rmSync(folder, { recursive: true })]
try {
  const demo = await startDemo(folder, (stop) => stops.push(stop))
  const browser = await launchChromium(chromiumPath)
  stops.push(() => browser.close())
  await demo.awaitSamples()
  const page = await browser.newPage({ viewport: { width, height: 900 }, locale: 'en-GB', timezoneId: 'UTC' })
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
  await save(page, 'look-back', 1135)

  await page.goto(`${demo.url}/#/`)
  await page.getByRole('link', { name: 'Add monitor' }).click()
  await page.getByRole('textbox').first().waitFor()
  await save(page, 'add-monitor', 560)

  await page.goto(`${demo.url}/#/probes`)
  await page.getByRole('link', { name: 'sydney' }).waitFor()
  await save(page, 'locations', 520)

  const day = (daysAgo: number) => isoTime(Date.now() - daysAgo * dayMs).slice(0, 10)
  await page.goto(`${demo.url}/v1/reports/${customer_id}?format=html&first_day=${day(30)}&last_day=${day(1)}`)
  await save(page, 'monthly-report', 1000)

  await page.goto(`${demo.url}/#/`)
  await page.getByRole('button', { name: 'Kill the spam filter' }).click()
  await page.locator('#demo-phone').getByText('content filter down').first().waitFor()
  await page.getByText('Alerted Night shift').waitFor()
  await save(page, 'dashboard', 1160)

  await page.getByRole('link', { name: 'Who is next?' }).click()
  const ladder = page.getByRole('region', { name: 'Escalation' })
  await ladder.getByText('Team lead').waitFor()
  await ladder.screenshot({ path: join(checkout, 'docs/images/ladder.png') })
  await page.evaluate('scrollTo(0, 0)')
  await save(page, 'incident', 1330)

  await page.goto(`${demo.url}/status/demo/`)
  await page.setViewportSize({ width, height: 780 })
  // Disabling its animations would skip to where the page marks itself as out of date.
  await page.screenshot({ path: join(checkout, 'docs/images/status-page.png') })
} finally {
  for (const stop of stops.reverse()) await stop()
}
