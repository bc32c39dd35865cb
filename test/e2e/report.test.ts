/** From the dashboard to a report and its files, in a real browser on the real API. */

import type axe from 'axe-core'
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { loadAxe } from '../support/browser/page-checks.ts'
import { startTestApi } from '../support/coordinator/api.ts'
import { addKnownMonth, expected, month } from '../support/samples/known-month.ts'

test.skipIf(chromiumPath === undefined)(
  'a report is opened from the table of customers, and printed',
  async () => {
    const [api, browser] = await Promise.all([
      startTestApi({ webRoot: webDirectory }),
      launchChromium(chromiumPath ?? ''),
    ])
    onTestFinished(async () => {
      await Promise.all([browser.close(), api.stop()])
    })
    await addKnownMonth(api, 'Acme')
    await api.customer('Other')
    await api.admin`update service_levels set uptime_target_percent = 99.999`
    const context = await browser.newContext({ viewport: { width: 390, height: 800 } })
    const dashboard = await context.newPage()
    const isFit = async (page = dashboard) => {
      await loadAxe(page)
      const violations = await page.evaluate<axe.Result[]>('axe.run().then((found) => found.violations)')
      expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([])
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
    }
    const uptime = `${(Math.floor(expected.uptime * 10_000) / 100).toFixed(2)} %`

    await dashboard.goto(`${await api.app.listen({ host: '127.0.0.1', port: 0 })}/#key=${api.operatorKey}`)
    await dashboard.getByRole('button', { name: 'Menu' }).click()
    await dashboard.getByRole('link', { name: 'Monthly reports' }).click()
    await dashboard.getByLabel('Period').selectOption(month)
    await dashboard.getByRole('row', { name: `Acme Uptime ${uptime}` }).waitFor()
    await isFit()
    const cell = await dashboard.getByRole('cell', { name: `${uptime} Target` }).boundingBox()
    const visible = await dashboard.getByRole('table', { name: 'All customers' }).boundingBox()
    const rightOf = (box: typeof cell) => (box === null ? Number.NaN : box.x + box.width)
    expect(rightOf(cell)).toBeLessThanOrEqual(rightOf(visible))
    await dashboard.getByRole('link', { name: 'Acme' }).click()
    const [file] = await Promise.all([
      dashboard.waitForEvent('download'),
      dashboard.getByRole('link', { name: 'Incidents as CSV' }).click(),
    ])
    expect(file.suggestedFilename()).toBe(`incidents-${month}.csv`)

    const [report] = await Promise.all([
      context.waitForEvent('page'),
      dashboard.getByRole('link', { name: 'Open the report' }).click(),
    ])
    await report.getByRole('region', { name: 'Summary' }).getByText(uptime).waitFor()
    await isFit(report)
    const pages = (await report.pdf({ format: 'A4' })).toString('latin1').match(/\/Type \/Page\b/g)
    expect(pages).toHaveLength(2)
  },
)
