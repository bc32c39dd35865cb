/** Labels, suspension and concurrent edits in the dashboard. SCREENSHOTS names a folder for pictures. */
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { type Json, startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { variant } from '../support/variant.ts'

let api: TestApi
let browser: Browser
let base: string
let acme: Json

async function open(key: string, hash: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 390, height: 780 } })
  await page.request.post(`${base}/session`, { data: { key } })
  await page.goto(`${base}/${hash}`)
  return page
}

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true })
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const get = async (path: string) => (await api.operator('GET', `/v1/${path}`)).body
const sms = (address: string) => ({ kind: 'sms', address })

async function see(page: Page, text: string): Promise<void> {
  await page.getByText(text).first().waitFor()
  const folder = process.env.SCREENSHOTS
  expect(await checkPage(page, folder && join(folder, text.replace(/\W+/g, '-')))).toEqual([])
}

async function onboard(name: string, server: string) {
  const { body } = await api.operator('POST', '/v1/customers/onboard', {
    external_id: `C-${name}`,
    name,
    service_level: 'standard',
    labels: { server },
    contacts: [{ external_id: 'admin', name: 'Ann', methods: [sms('+61412345678')] }],
    monitors: [
      { external_id: 'mail', name: `${name} mail`, kind: 'smtp', target: { host: 'mx.acme.example' } },
    ],
  })
  return body
}

describe.skipIf(chromiumPath === undefined)('a hosting company', () => {
  beforeAll(async () => {
    api = await startTestApi({ webRoot: webDirectory })
    acme = await onboard('Acme', 'mx7')
    await onboard('Globex', 'mx8')
    base = await api.app.listen({ port: 0, host: '127.0.0.1' })
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(async () => {
    await browser?.close()
    await api?.stop()
  })

  variant('filters customers and monitors by label, and edits labels', async () => {
    const page = await open(api.operatorKey, '#/customers')
    await field(page, 'Label').fill('server=MX7')
    await page.getByRole('link', { name: 'Globex' }).waitFor({ state: 'detached' })
    await page.getByRole('link', { name: 'Acme', exact: true }).click()
    await see(page, 'ID C-Acme')
    await page.getByRole('link', { name: 'server=mx7' }).click()
    await see(page, '1 of 2')
    await page.goto(`${base}/#/monitors/${acme.monitors[0].id}/settings`)
    await field(page, 'Labels').fill('rack=7, Owner = Lee, Ann')
    await see(page, 'External ID')
    await press(page, 'Save')
    await expect
      .poll(async () => (await get(`monitors/${acme.monitors[0].id}`)).labels)
      .toEqual({ rack: '7', owner: 'Lee, Ann' })
  })

  test("a form keeps somebody else's change, and shows it if both changed the same field", async () => {
    const path = `contacts/${acme.contacts[0].id}`
    const page = await open(api.operatorKey, `#/${path}`)
    await field(page, 'Name').fill('Ann Lee')
    await page.locator('[name="methods.0.address"]').fill('+61412000001')
    await api.operator('PATCH', `/v1/${path}`, { methods: [sms('+61412345678'), sms('+61412000002')] })
    await press(page, 'Save')
    await see(page, 'someone else has changed “Destinations”')
    expect(await page.locator('[name="methods.1.address"]').inputValue()).toBe('+61412000002')
    await api.operator('PATCH', `/v1/${path}`, { external_id: 'other' })
    await press(page, 'Save')
    await expect
      .poll(() => get(path))
      .toMatchObject({ name: 'Ann Lee', external_id: 'other', methods: [{}, {}] })
  })

  test('suspends a customer, who sees the notice and can change nothing', async () => {
    const { id } = acme.customer
    const page = await open(api.operatorKey, `#/customers/${id}`)
    await press(page, 'Suspend')
    await field(page, 'Notice (optional)').fill(
      `Invoice 114 is overdue. https://pay.example/${'7'.repeat(70)}`,
    )
    await press(page, 'Suspend now')
    await see(page, 'Lift suspension')
    const { body } = await api.operator('POST', '/v1/api-keys', { scope: 'customer', customer_id: id })
    const theirs = await open(body.key, `#/monitors/${acme.monitors[0].id}`)
    await see(theirs, 'until the suspension is lifted')
    expect(await theirs.getByLabel('Suspension').textContent()).toContain('Invoice 114 is overdue.')
    expect(await theirs.getByRole('button', { name: /Resume|pause|Test now/i }).count()).toBe(0)
    await press(page, 'Lift suspension')
    await press(page, 'Lift suspension now')
    await expect.poll(async () => (await get(`monitors/${acme.monitors[0].id}`)).pause).toBeNull()
  })
})
