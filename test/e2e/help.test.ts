/** From a problem in the dashboard to its section of the manual, in a real browser. */
import type { Browser, BrowserContext, Locator, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { pageTopics } from '../../coordinator/web/help/links.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium, noChromium } from '../support/browser/chromium.ts'
import { watchFaults } from '../support/browser/faults.ts'
import { checkEveryLook } from '../support/browser/page-checks.ts'
import { startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { addWarning } from '../support/samples/records.ts'
import { Scene } from '../support/samples/seeded-scene.ts'
import { variant } from '../support/variant.ts'

if (chromiumPath === undefined) console.warn(`skipped test/e2e/help.test.ts: ${noChromium}`)

describe.skipIf(chromiumPath === undefined)('help', () => {
  let browser: Browser
  let context: BrowserContext
  let api: TestApi
  let baseURL: string
  let customerKey: string
  const faults: string[] = []

  beforeAll(async () => {
    browser = await launchChromium(chromiumPath ?? '')
    api = await startTestApi({ webRoot: webDirectory })
    const scene = new Scene(api)
    await scene.addProbes(['ap', 'eu', 'us'])
    const { imap, roundTrip } = await scene.addCustomer('Example', 'example.com')
    await addWarning(api.admin, imap)
    await scene.fail(roundTrip)
    await api.admin`update incidents set cause = cause || '{"facts": {"code": "deferred"}}'`
    const key = { scope: 'read', customer_id: imap.customer_id }
    customerKey = (await api.operator('POST', '/v1/api-keys', key)).body.key
    baseURL = await api.app.listen({ host: '127.0.0.1', port: 0 })
  })
  afterEach(async () => {
    await context.close()
    expect(faults.splice(0)).toEqual([])
  })
  afterAll(async () => {
    await browser.close()
    await api.stop()
  })

  async function open(path: string): Promise<Page> {
    context = await browser.newContext({ baseURL })
    context.on('page', (page) => watchFaults(page, baseURL, (fault) => faults.push(fault)))
    const page = await context.newPage()
    await page.goto(path)
    return page
  }

  const link = (within: Page | Locator, name: string) =>
    within.getByRole('link', { name, exact: true }).first()

  /** The heading or table row that the new tab shows. */
  async function follow(clicked: Locator): Promise<string> {
    const [manual] = await Promise.all([context.waitForEvent('page'), clicked.click()])
    await manual.waitForLoadState()
    const shown = manual.url().includes('#')
      ? ':is(h2, h3, tr):is(:target, :has(:target))'
      : '#manual-page h1'
    const text = await manual.locator(shown).innerText()
    await manual.close()
    return text
  }

  test('is one click from the navigation, a page, a cause and a warning, also for a customer', async () => {
    const page = await open(`/#key=${customerKey}`)
    expect(await follow(link(page, 'Help'))).toBe('Mailscout manual')
    expect(await follow(link(page, 'Help with this page'))).toBe('Read the overview')
    expect(await follow(link(page, 'The server defers all mail.'))).toContain('mail deferred')
    await link(page, 'Who is next?').click()
    expect(await follow(link(page, 'More about this cause'))).toContain('mail deferred')
    await page.goto('/#/warnings')
    expect(await follow(link(page, 'What to do'))).toMatch(/mailbox/i)

    await page.keyboard.press('/')
    await page.keyboard.type('not watched')
    expect(await follow(page.getByRole('option', { name: 'Help NOT WATCHED' }))).toBe('NOT WATCHED')
    await page.keyboard.press('/')
    await page.keyboard.type('forgot password')
    const [manual] = await Promise.all([
      context.waitForEvent('page'),
      page.getByRole('option', { name: 'Search the manual' }).click(),
    ])
    await link(manual.locator('#manual-matches'), 'If you cannot sign in').waitFor()
  })

  variant('is one click from a readiness item and from each page of the settings', async () => {
    const page = await open(`/#key=${api.operatorKey}`)
    await page.locator('.ready > summary').click()
    const item = page.locator('.ready-item').first()
    await item.locator('summary').click()
    const title = await item.locator('summary strong').innerText()
    expect(await follow(link(item, 'More about this check'))).toBe(title)

    await page.goto('/#/settings')
    await page.getByText('SMS gateways').first().waitFor()
    const rows = await page.locator('main a[href^="#/settings/"]').all()
    const routes = await Promise.all(
      rows.map(async (row) => (await row.getAttribute('href'))?.slice(2) ?? ''),
    )
    expect(routes.length).toBeGreaterThan(10)
    expect(routes.filter((route) => !Object.hasOwn(pageTopics, route))).toEqual([])
  })

  test('shows the contents for an address that it does not have', async () => {
    const page = await open('/manual/')
    for (const path of ['/manual/docs/', '/manual/docs/guides/backups.html?from=/a/b', '/manual/README.md']) {
      await page.goto(path)
      expect(page.url()).toBe(`${baseURL}/manual/docs/README.html`)
    }
  })

  test('needs no sign-in, and has contents and a search', async () => {
    const page = await open('/manual')
    const contents = page.getByRole('navigation', { name: 'Contents' })
    await contents.getByText('Get alerts').click()
    await link(contents, 'SMS and phone calls').click()
    await link(page.getByRole('navigation', { name: 'On this page' }), 'Kannel').waitFor()
    expect(await checkEveryLook(page)).toEqual([])

    await page.route('**/passages.json', (route) => route.fulfill({ body: '<html>' }), { times: 1 })
    await page.keyboard.press('/')
    await page.keyboard.type('w')
    await page.getByText('The search could not be loaded').waitFor()
    await page.keyboard.type('hat does SMS cost?')
    await link(page.locator('#manual-matches'), 'What SMS cost').waitFor()
    await page.keyboard.press('Enter')
    await page.locator('h2:target', { hasText: 'What SMS cost' }).waitFor()
    const place = await page.evaluate('scrollY')
    expect(place).toBeGreaterThan(0)

    await page.keyboard.press('/')
    await page.keyboard.type('ports')
    await link(page.locator('#manual-matches'), 'Ports').waitFor()
    await page.keyboard.press('Escape')
    expect(await page.evaluate('scrollY')).toBe(place)
    await page.keyboard.type('ports')
    await link(page.locator('#manual-matches'), 'Ports').click()
    await page.waitForURL(/network/)
    await page.goBack()
    await link(page.locator('#manual-matches'), 'Ports').waitFor()

    await link(page, 'Dashboard').click()
    await page.getByRole('button', { name: 'Sign in' }).waitFor()
  })
})
