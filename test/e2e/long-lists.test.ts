/** Menus and panels in a real browser, with more entries than the dashboard loads at once. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { dayMs, hourMs, isoTime } from '../../common/durations.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium, noChromium } from '../support/browser/chromium.ts'
import { type Json, startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { addCustomers, addMonitors } from '../support/samples/large-installation.ts'
import { variant } from '../support/variant.ts'

if (chromiumPath === undefined) console.warn(`skipped test/e2e/long-lists.test.ts: ${noChromium}`)

describe.skipIf(chromiumPath === undefined)('long lists', () => {
  let browser: Browser
  let page: Page
  let api: TestApi
  /** The oldest of its kind, and so the first to be left out. */
  let customer: Json
  let monitor: Json

  beforeAll(async () => {
    browser = await launchChromium(chromiumPath ?? '')
    api = await startTestApi({ webRoot: webDirectory })
    const size = { monitors: 510, customers: 5010, resultsPerLocation: 0, pastIncidents: 0 }
    await addCustomers(api.admin, size)
    await addMonitors(api.admin, { ...size, customers: 1 }, Date.now())
    customer = (
      await api.admin`update customers set name = 'Oldest' where name = 'Customer 1' returning id`
    )[0]
    monitor = (
      await api.admin`update monitors set name = 'Veteran' where name = 'Mail system 1' returning id`
    )[0]
    await api.admin`analyze`
    page = await browser.newPage({ baseURL: await api.app.listen({ host: '127.0.0.1', port: 0 }) })
    await page.goto(`/#key=${api.operatorKey}`)
    await see(/^Live$/)
  })
  afterAll(async () => {
    await browser?.close()
    await api?.stop()
  })

  const see = (text: string | RegExp) => page.getByText(text).filter({ visible: true }).first().waitFor()
  const menu = () => page.getByLabel('Customer', { exact: true })
  const addWindow = async (name: string, startMs: number, monitor_ids: string[] | null = null) => {
    const times = { starts_at: isoTime(startMs), ends_at: isoTime(startMs + hourMs) }
    const window = { customer_id: customer.id, name, monitor_ids, ...times }
    return (await api.operator('POST', '/v1/maintenance-windows', window)).body
  }

  it.each(['incidents', 'contacts/new'])(
    '%s says that customers are missing, and finds them',
    async (hash) => {
      await page.goto(`/#/${hash}`)
      await see('Only the newest 5,000 are listed')
      await page.getByLabel('Find more customers').fill('oldest')
      await menu().selectOption({ label: 'Oldest' })
      expect(page.url()).toContain(`customer=${customer.id}`)
    },
  )

  it('does not show a choice that is not listed as no choice', async () => {
    await page.goto(`/#/warnings?customer=${customer.id}`)
    await expect.poll(() => menu().inputValue()).toBe(customer.id)
  })

  it('adds an older monitor to a maintenance window, and keeps one that is not listed', async () => {
    const [second] = await api.admin`select id from monitors where name = 'Mail system 2'`
    const { id } = await addWindow('Move', Date.now() + dayMs, [second?.id])
    await page.goto(`/#/maintenance-windows/${id}`)
    expect(await page.getByLabel('Not listed').isChecked()).toBe(true)
    await page.getByLabel('Find more monitors').fill('veteran')
    await page.getByLabel('Veteran').check()
    await page.getByRole('button', { name: 'Save' }).click()
    const stored = async () => (await api.operator('GET', `/v1/maintenance-windows/${id}`)).body.monitor_ids
    await expect.poll(stored).toEqual([second?.id, monitor.id])
  })

  variant("shows a monitor's next maintenance, however many windows were added after it", async () => {
    await addWindow('Tonight', Date.now() + hourMs)
    for (let week = 1; week <= 21; week++) await addWindow(`Week ${week}`, Date.now() + week * 7 * dayMs)
    await page.goto(`/#/monitors/${monitor.id}`)
    await page.locator('.tabs').getByRole('link', { name: 'Alerts', exact: true }).click()
    await see('Week 21')
    expect(await page.getByRole('link', { name: 'Tonight' }).count()).toBe(1)
  })

  it('says why no further entry can be added', async () => {
    const methods = Array.from({ length: 10 }, (_, n) => ({ kind: 'sms', address: `+6149157000${n}` }))
    const contact = { customer_id: customer.id, name: 'Everybody', methods }
    await page.goto(`/#/contacts/${(await api.operator('POST', '/v1/contacts', contact)).body.id}`)
    await see('There can be no more than 10.')
  })
})
