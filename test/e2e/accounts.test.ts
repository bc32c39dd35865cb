/** Accounts in a phone-sized browser, on the real API. SCREENSHOTS names a folder for pictures. */

import { join } from 'node:path'
import type axe from 'axe-core'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../common/runtime.ts'
import { createSignInLink } from '../../coordinator/manage/access/sign-in-links.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { loadAxe } from '../support/browser/page-checks.ts'
import { startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { codeAt, password } from '../support/coordinator/people.ts'
import { logoOf } from '../support/samples/logos.ts'
import { variant } from '../support/variant.ts'

let api: TestApi
let browser: Browser
let base: string
let own: Awaited<ReturnType<TestApi['customer']>>

async function open(hash: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 390, height: 780 } })
  await page.goto(`${base}/${hash}`)
  return page
}

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true })
const press = (page: Page, name: string) =>
  page.getByRole('main').getByRole('button', { name, exact: true }).click()
const follow = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name }).click()
const signedIn = (page: Page) => page.getByRole('navigation').first().waitFor()

async function submit(page: Page, values: Record<string, string>, button: string): Promise<void> {
  for (const [label, value] of Object.entries(values))
    await page.getByRole('textbox', { name: label, exact: true }).fill(value)
  await press(page, button)
}

/** Waits for the text, then checks the page's words, width and accessibility. */
async function see(page: Page, text: string): Promise<void> {
  await page.getByRole('main').getByText(text).first().waitFor()
  await expect.poll(() => page.locator('main .waiting').count()).toBe(0)
  const folder = process.env.SCREENSHOTS
  if (folder)
    await page.screenshot({ path: join(folder, `${text.replace(/\W+/g, '-')}.png`), fullPage: true })
  // Only a role that covers future customers speaks of them.
  const words = (await page.getByRole('main').textContent())?.replaceAll('all customers', '')
  expect(words).not.toMatch(/customer|operator|coordinator|service level|quorum/i)
  expect(await page.evaluate('document.documentElement.scrollWidth'), text).toBe(390)
  await loadAxe(page)
  const { violations } = await page.evaluate<axe.AxeResults>('axe.run("main")')
  expect(
    violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`),
    text,
  ).toEqual([])
}

/** Returns the recovery codes. */
async function enrol(page: Page): Promise<string[]> {
  await submit(page, { 'Your password': password }, 'Continue')
  await see(page, 'Scan this')
  await submit(page, { Code: codeAt(await field(page, 'setup key').innerText(), Date.now()) }, 'Confirm')
  await see(page, 'Save these recovery codes')
  const codes = await field(page, 'recovery codes').innerText()
  await press(page, 'I have saved them')
  return codes.split('\n')
}

describe.skipIf(chromiumPath === undefined)('a lone administrator', () => {
  beforeAll(async () => {
    api = await startTestApi({ webRoot: webDirectory })
    own = await api.customer('Own mail')
    base = await api.app.listen({ port: 0, host: '127.0.0.1' })
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(async () => {
    await browser?.close()
    await api?.stop()
  })

  test('can use a link that a scanner has opened, but only once', async () => {
    const link = `#link=${await createSignInLink(api.database.system, systemRuntime)}`
    const scanner = await open(link)
    await see(scanner, 'The link works once')
    const page = await open(link)
    await press(page, 'Sign in')
    await signedIn(page)
    expect(page.url()).not.toContain('link=')
    await press(scanner, 'Sign in')
    await see(scanner, 'has been used or has expired')
    await follow(scanner, 'Sign in another way')
    await field(scanner, 'Password').waitFor()
  })

  test('sets a password and a second factor, and signs in on a phone', async () => {
    const page = await open(`#link=${await createSignInLink(api.database.system, systemRuntime)}`)
    await press(page, 'Sign in')
    await signedIn(page)
    await page.goto(`${base}/#/account`)
    await submit(page, { 'E-mail address': 'Ann@example.com', Password: 'short' }, 'Set password')
    await see(page, 'Password must have at least')
    const before = await page.getByRole('main').elementHandle()
    await submit(page, { Password: password }, 'Set password')
    await press(page, 'Set up')
    const [Code = ''] = await enrol(page)
    expect(await before?.isVisible(), 'the page was kept').toBe(true)

    const phone = await open('#/account')
    await submit(phone, { 'E-mail address': 'ann@example.com ', Password: 'wrong' }, 'Sign in')
    await see(phone, 'the password is wrong')
    await submit(phone, { Password: password }, 'Sign in')
    await see(phone, 'Enter your code')
    await submit(phone, { Code }, 'Sign in')
    await see(phone, 'Recovery codes left: 9')
    await press(phone, 'End session')
    await see(page, 'Your session has ended')
    await press(phone, 'Change password')
    await submit(phone, { 'Current password': password, 'New password': 'Password@123' }, 'Change password')
    await see(phone, 'New password is too close to a common password')
    expect(await field(phone, 'New password').getAttribute('aria-invalid')).toBe('true')
    await submit(
      phone,
      { 'Current password': password, 'New password': 'quite another one' },
      'Change password',
    )
    await see(phone, 'Password changed')
  })

  variant('resets a forgotten password with a link from the host, which the audit log shows', async () => {
    const page = await open(`#link=${await createSignInLink(api.database.system, systemRuntime)}`)
    await press(page, 'Sign in')
    await signedIn(page)
    await page.goto(`${base}/#/account`)
    await submit(page, { 'E-mail address': 'ann@example.com', Password: password }, 'Set password')
    await see(page, 'Change password')
    await page.goto(`${base}/#/audit-log`)
    await expect.poll(() => page.getByRole('main').textContent()).toContain('reset the account of person')
  })

  variant('requires a second factor, invites a colleague, and removes them', async () => {
    const create = async (path: string, body: object) => (await own.ask('POST', `/v1/${path}`, body)).body.id
    const methods = [{ kind: 'sms', address: '+61412345678' }]
    const contact_ids = [await create('contacts', { name: 'Ben', methods })]
    const cleo = await create('contacts', { name: 'Cleo', methods })
    const policy = await create('escalation-policies', {
      name: 'Nights',
      steps: [{ after_s: 0, contact_ids }],
    })

    const page = await open('#/people')
    await press(page, 'Use an API key')
    await submit(page, { 'API key': api.operatorKey }, 'Sign in')
    await press(page, 'Require')
    await press(page, 'Require now')
    await follow(page, 'Invite a person')
    await field(page, 'Role').selectOption({ label: 'Administrator (all customers)' })
    await field(page, 'Contact').selectOption({ label: 'Ben' })
    await see(page, 'You get a link')
    await submit(page, { Name: 'Ben Ray', 'E-mail address': 'ben@example.com' }, 'Create invitation')
    await see(page, 'Send this link')

    const { hash } = new URL(await field(page, 'link').innerText())
    const ben = await open(hash)
    await see(ben, 'Choose your password')
    await submit(ben, { Password: password }, 'Set password and sign in')
    await enrol(ben)
    await signedIn(ben)
    await ben.request.post(`${base}/v1/api-keys`, {
      data: { scope: 'operator', name: 'Deploy script' },
      headers: { origin: base },
    })

    await follow(page, 'Done')
    await see(page, 'Required for everybody')
    await follow(page, 'Ben Ray')
    await see(page, 'Forgotten password')
    await follow(page, 'Remove…')
    await field(page, 'Deploy script').check()
    await field(page, 'Replacement').waitFor()
    await press(page, 'Remove now')
    await see(page, 'Replacement is needed for Nights')
    await field(page, 'Replacement').selectOption({ label: 'Cleo' })
    await press(page, 'Remove now')
    await see(page, 'New API keys')
    expect((await own.ask('GET', `/v1/escalation-policies/${policy}`)).body.steps[0].contact_ids).toEqual([
      cleo,
    ])
    await ben.getByText('Your session has ended').waitFor()
    await ben.goto(`${base}/${hash}`)
    await see(ben, 'This link has been used')
  })

  variant('is told the command to get in, until a name and logo make it a provider', async () => {
    const alone = await startTestApi({ webRoot: webDirectory })
    onTestFinished(() => alone.stop())
    const url = await alone.app.listen({ port: 0, host: '127.0.0.1' })
    const page = await browser.newPage({ viewport: { width: 390, height: 780 } })
    await page.goto(url)
    await see(page, 'mailscout sign-in')

    await alone.operator('PATCH', '/v1/branding', { name: 'Northwind IT', logo: logoOf(1200, 100) })
    await page.reload()
    await see(page, 'Ask your administrator or Northwind IT')
    expect(await page.getByRole('main').textContent()).not.toMatch(/mailscout/i)
    const help = await page.getByRole('link', { name: 'If you run this service' }).getAttribute('href')
    expect((await alone.app.inject(new URL(help ?? '', url).pathname)).body).toContain(
      'id="if-you-cannot-sign-in"',
    )

    const isBranded = async () => {
      await expect.poll(() => page.title()).toBe('Northwind IT')
      await page.locator('.branded').getByText('Northwind IT').waitFor()
      await page.waitForFunction('document.querySelector(".branded img").naturalWidth === 1200')
    }
    await isBranded()
    const { ask } = await alone.customer('Acme')
    const invited = await ask('POST', '/v1/people', {
      name: 'Ann',
      email: 'ann@acme.example',
      scope: 'customer',
    })
    await page.goto(`${url}/${new URL(invited.body.url).hash}`)
    await see(page, 'Choose your password')
    await isBranded()
    await submit(page, { Password: password }, 'Set password and sign in')
    await signedIn(page)
    await isBranded()
  })
})
