/** A provider with 60 customers, eight of them down. SCREENSHOTS names a folder for pictures. */
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { hourMs, isoTime } from '../../common/durations.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { upload } from '../support/coordinator/aggregate-reports.ts'
import { type Json, startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { dmarcXml, sendersOf } from '../support/samples/aggregate-reports.ts'
import { addHosted, type Seen, setChecks } from '../support/samples/provider.ts'
import { addIncident, addProbe, addWarning } from '../support/samples/records.ts'
import { firstInGate } from '../support/thorough.ts'
import { variant } from '../support/variant.ts'

let api: TestApi
let browser: Browser
let base: string
const customers = new Map<string, Json>()
const names = ['Alder', 'Birch', 'Cedar', 'Elm', 'Fir', 'Hazel', 'Larch', 'Maple', 'Oak', 'Pine'].flatMap(
  (tree) => ['Books', 'Dental', 'Farms', 'Legal', 'Motors', 'Travel'].map((trade) => `${tree} ${trade}`),
)
const down = names.filter((_, index) => index % 7 === 6)
const domainOf = (name: string) => `${name.toLowerCase().replace(' ', '-')}.example`
const problems: Record<string, Seen> = {
  'Oak Legal': { message_dkim: 'dkim_bad_signature' },
  'Elm Legal': { dmarc: 'absent' },
  'Fir Books': { blocklist: 'listed' },
}

async function open(hash: string, key = api.operatorKey): Promise<Page> {
  const page = await browser.newPage({ reducedMotion: 'reduce' })
  onTestFinished(() => page.close())
  await page.request.post(`${base}/session`, { data: { key } })
  await page.goto(`${base}/${hash}`)
  await page.getByRole('heading', { level: 1 }).waitFor()
  return page
}

const see = (page: Page, text: string | RegExp) =>
  page.getByText(text).filter({ visible: true }).first().waitFor()
const heading = (page: Page, name: string) => page.getByRole('heading', { level: 1, name }).waitFor()
const rowsOf = (page: Page, name: string) => page.getByRole('table', { name }).locator('tbody tr')

async function look(page: Page, name: string): Promise<void> {
  const folder = process.env.SCREENSHOTS
  expect(await checkPage(page, folder && join(folder, `provider-${name}`))).toEqual([])
}

/** Three actions: open the search, type, and choose. */
const ways = {
  async mouse(page: Page, text: string, choice: RegExp): Promise<void> {
    await page.getByRole('button', { name: /^Search/ }).click()
    await page.keyboard.type(text)
    await page.getByRole('option', { name: choice }).click()
  },
  async keyboard(page: Page, text: string, choice: RegExp): Promise<void> {
    await page.keyboard.press('/')
    await page.keyboard.type(text)
    await page.locator('[role=listbox][aria-busy=false]').waitFor()
    const position = (await page.getByRole('option').allTextContents()).findIndex((one) => choice.test(one))
    expect([0, 1, 2]).toContain(position)
    for (let step = 0; step < position; step++) await page.keyboard.press('ArrowDown')
    await page.keyboard.press('Enter')
  },
}

describe.skipIf(chromiumPath === undefined)('a provider', () => {
  beforeAll(async () => {
    api = await startTestApi({ webRoot: webDirectory })
    const probe = await addProbe(api.admin, 'eu')
    for (const name of names) {
      const { customer, monitors } = await addHosted(api, name, domainOf(name))
      customers.set(name, customer)
      await setChecks(api.admin, domainOf(name), problems[name])
      const own = monitors.map(({ id }: Json) => ({ id, customer_id: customer.id }))
      if (name in problems) await addWarning(api.admin, own[0])
      for (const [index, monitor] of down.includes(name) ? own.entries() : [])
        await addIncident(api.admin, monitor, probe.id, `K${down.indexOf(name) + 2}Q${'XY'[index]}`)
    }
    await api.admin`update incidents set server = '192.0.2.25', server_name = 'mx7.hoster.example'`
    await api.admin`update customers set created_at = now() - interval '100 days'`
    await api.admin`update monitors set created_at = now() - interval '100 days'`
    const { server, invoicer } = sendersOf('oak-legal.example')
    const report = dmarcXml([server(400), invoicer(7, 'fail')], { domain: 'oak-legal.example' })
    await upload(api.operator, report, `?customer_id=${customers.get('Oak Legal').id}`)
    await upload(api.operator, dmarcXml([server(1)], { domain: 'elm-legal.example' }))
    await api.admin`update report_domains set pass_rate = 0.982, are_trends_current = true`
    base = await api.app.listen({ port: 0, host: '127.0.0.1' })
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(async () => {
    await browser?.close()
    await api?.stop()
  })

  test.each(firstInGate(1, Object.entries(ways)))(
    'by %s, each task takes three actions from any page',
    async (_, find) => {
      const page = await open('#/audit-log')
      await find(page, 'customers', /^Page Customers/)
      await rowsOf(page, 'Customers').last().waitFor()
      const rows = await rowsOf(page, 'Customers').allInnerTexts()
      expect(
        rows.slice(0, 9).map((row) => /\bDown\b/.test(row) && down.find((name) => row.includes(name))),
      ).toEqual([...down, false])
      await find(page, 'oak-legal', /^Customer Oak Legal/)
      await heading(page, 'Oak Legal')
      await find(page, 'oak-legal', /^Domain oak-legal.example/)
      await page.getByRole('link', { name: /SPF Works DKIM Problem DMARC Works/ }).waitFor()
      const opened = page.context().waitForEvent('page')
      await find(page, 'oak-legal', /^Report Monthly report, \w+ \d{4} Oak Legal/)
      await see(await opened, 'Oak Legal')
    },
  )

  variant('Enter waits for the matches, Ctrl-K works in a field, and a slash there is text', async () => {
    const page = await open('#/incidents')
    await page.getByLabel('Monitor or code').pressSequentially('a/b')
    await page.keyboard.press('Control+k')
    await page.keyboard.type('oak')
    await see(page, 'There are more matches')
    await look(page, 'search')
    await page.keyboard.press('Escape')
    await page.locator('dialog').waitFor({ state: 'detached' })
    expect(await page.getByLabel('Monitor or code').inputValue()).toBe('a/b')
    await page.keyboard.press('Control+k')
    await page.keyboard.type('k2qx\n')
    await see(page, 'Incident opened')
  })

  test('the lists of customers and domains put problems first, sort and filter', async () => {
    const page = await open('#/customers')
    await expect.poll(() => rowsOf(page, 'Customers').last().innerText()).toMatch(/Pine Travel[^…]+$/)
    await look(page, 'customers')
    await page.getByRole('button', { name: 'Warnings' }).press('Enter')
    await expect.poll(() => rowsOf(page, 'Customers').first().innerText()).toContain('Elm Legal')
    await page.goto(`${base}/#/domains`)
    await page.getByRole('combobox', { name: 'Status' }).selectOption({ label: 'With a problem' })
    await expect.poll(() => rowsOf(page, 'Domains').count()).toBe(11)
    await see(page, /98.2.* passed/)
    await look(page, 'domains')
    await page.getByRole('link', { name: 'DMARC and TLS reports' }).click()
    await see(page, 'Monitored by Elm Legal.')
    await look(page, 'report-domains')
  })

  test("a customer's page leads to its domain, its tabs and its edit form", async () => {
    const page = await open(`#/customers/${customers.get(down[0] ?? '').id}`)
    await see(page, '2 monitors at mx7.hoster.example')
    await see(page, 'it@birch-books.example')
    await look(page, 'customer')
    await page.getByRole('link', { name: 'Edit', exact: true }).click()
    await page.getByLabel('Customer name').waitFor()
    await page.getByRole('link', { name: 'Cancel' }).click()
    await page.getByRole('link', { name: 'birch-books.example', exact: true }).click()
    await see(page, 'Mail path')
    await look(page, 'domain-status')
    await page.getByRole('link', { name: 'History' }).click()
    await see(page, 'No record has changed.')
    await look(page, 'domain-history')
  })

  variant('links by id or name lead to the page of the domain', async () => {
    const { id } = customers.get('Oak Legal')
    const first = async (path: string) =>
      (await api.operator('GET', `/v1/${path}?customer_id=${id}`)).body.data[0].id
    for (const [hash, text, name] of [
      [`#/domains/${await first('domains')}?tab=dns`, 'To fix', 'domain-dns'],
      [`#/dmarc/${await first('report-domains')}?days=7`, 'would have rejected', 'domain-senders'],
      [`#/domains/${id}/oak-legal.example`, 'Mail path', 'domain-up'],
    ] as const) {
      const page = await open(hash)
      await see(page, text)
      await heading(page, 'oak-legal.example')
      await look(page, name)
    }
  })

  test('a customer finds only its own things, and no page of the operator', async () => {
    const customer_id = customers.get('Oak Legal').id
    const { body } = await api.operator('POST', '/v1/api-keys', { scope: 'read', customer_id })
    const page = await open('#/', body.key)
    await page.keyboard.press('/')
    await page.keyboard.type('e')
    await see(page, 'oak-legal.example')
    await page.locator('[role=listbox][aria-busy=false]').waitFor()
    expect((await page.getByRole('option').allInnerTexts()).join()).not.toMatch(
      /Customer|Locations|Alder|Elm/,
    )
  })

  variant('a request that fails is repeated, and what was shown and typed stays', async () => {
    const page = await open('#/')
    let failures = 0
    await page.route('**/v1/customer-summaries*', (route) =>
      failures++ < 1 ? route.abort() : route.fallback(),
    )
    await page.goto(`${base}/#/customers?search=oak`)
    await see(page, 'Oak Travel')
    await page.goto(`${base}/#/domains/${customers.get('Oak Legal').id}/oak-legal.example?tab=dns`)
    await see(page, 'To fix')
    await page.route('**/v1/domains/*', (route) => route.abort())
    await see(page, 'This may be out of date.')
    await see(page, 'To fix')
  })

  variant('one outage stays one during maintenance, on every page', async () => {
    const page = await open('#/incidents')
    await see(page, '16 monitors of 8 customers at mx7.hoster.example')
    expect(await rowsOf(page, 'Open').count()).toBe(1)
    await page.getByRole('link', { name: 'Incidents 16 open' }).waitFor()
    await look(page, 'incidents')
    const times = { starts_at: isoTime(Date.now() - hourMs), ends_at: isoTime(Date.now() + hourMs) }
    for (const name of down)
      await api.operator('POST', '/v1/maintenance-windows', {
        customer_id: customers.get(name).id,
        name: 'Disks',
        ...times,
      })
    const later = await open('#/')
    await heading(later, '16 monitors are down during maintenance')
    expect(await later.locator('article.incident').count()).toBe(1)
    await look(later, 'maintenance-overview')
    await later.goto(`${base}/#/server-windows`)
    await see(later, 'Whole servers')
    await see(later, 'Disks')
    await look(later, 'maintenance')
  })

  test('reports open on this month if all customers are new', async () => {
    await api.admin`update customers set created_at = now()`
    const page = await open('#/reports')
    await see(page, 'Pine Travel')
    expect(await page.getByLabel('Period').locator('option:checked').innerText()).toContain('so far')
  })
})
