/** Roles with one customer, adding the second, and the team. SCREENSHOTS names a folder for pictures. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { type Json, startTestApi } from '../support/coordinator/api.ts'

test.skipIf(chromiumPath === undefined)('no role reaches a later customer without saying so', async () => {
  const api = await startTestApi({ webRoot: webDirectory })
  onTestFinished(api.stop)
  const acme = await api.customer('Acme')
  const base = await api.app.listen({ port: 0, host: '127.0.0.1' })
  const browser = await launchChromium(chromiumPath ?? '')
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ viewport: { width: 900, height: 700 } })
  const main = page.getByRole('main')
  const press = (name: string) => main.getByRole('button', { name, exact: true }).first().click()
  const fill = (name: string, text: string) => main.getByRole('textbox', { name, exact: true }).fill(text)
  async function see(text: string): Promise<void> {
    await main.getByText(text).first().waitFor()
    const folder = process.env.SCREENSHOTS
    if (folder)
      await page.screenshot({ path: join(folder, `${text.replace(/\W+/g, '-')}.png`), fullPage: true })
  }
  async function invite(name: string, hint: string, label?: string): Promise<void> {
    await page.goto(`${base}/#/people`)
    await main.getByRole('link', { name: 'Invite a person' }).click()
    await fill('Name', name)
    await fill('E-mail address', `${name}@acme.example`)
    if (label) await main.getByLabel('Role').selectOption({ label })
    await see(hint)
    await press('Create invitation')
    await main.getByText('Send this link').waitFor()
  }
  const customersOfPeople = async () =>
    (await api.operator('GET', '/v1/people')).body.data.map((one: Json) => [one.name, one.customer_id])

  await page.goto(`${base}/#/api-keys/new`)
  await press('Use an API key')
  await fill('API key', api.operatorKey)
  await press('Sign in')
  await see('Only for Acme')
  await fill('Name', 'Wall')
  await main.getByLabel('Role').selectOption({ label: 'Administrator (all customers)' })
  await press('Add API key')
  await main.getByText('Copy the key now').waitFor()
  await invite('Lena', 'Only for Acme, without')
  await invite('Vera', 'also those that you add later', 'Auditor (all customers)')
  expect(await customersOfPeople()).toEqual([
    ['Vera', null],
    ['Lena', acme.id],
  ])

  await page.goto(`${base}/#/customers/new`)
  const list = main.getByRole('region', { name: 'These will also see' })
  expect(await list.textContent()).toMatch(/Vera.*invitation, can read.*Wall.*API key, can change/)
  await press('Limit to Acme')
  await see('This ends their sessions')
  await press('Limit now')
  await see('Now sees only Acme')
  expect(await customersOfPeople()).toContainEqual(['Vera', acme.id])
  await fill('Customer name', 'Globex')
  await press('Add customer')
  await main.getByRole('heading', { name: 'Globex', exact: true }).waitFor()

  await page.goto(`${base}/#/people`)
  await main.getByText('Who else sees all customers', { exact: true }).click()
  await press('Limit to one customer')
  await main.getByRole('dialog').getByLabel('Customer').selectOption({ label: 'Globex' })
  await see('Only a new invitation')
  await press('Limit now')
  await main.getByText('Now sees only Globex').waitFor()

  await page.goto(`${base}/#/`)
  await press('Yes, alert my team')
  await see('There is nobody to alert yet')
  const operator_destinations = [{ kind: 'sms', address: '+61491570156' }]
  await api.operator('PATCH', '/v1/settings', { operator_destinations })
  await press('Yes, alert my team')
  await main.getByRole('heading', { name: 'Operator', exact: true }).waitFor()
  await see('Step 1')
  await page.goto(`${base}/#/service-levels/new`)
  await see('Alerts Operator')
  await fill('Name', 'without')
  await main.getByLabel('Team policy').selectOption({ label: 'None' })
  await press('Add service level')
  await main
    .getByRole('link', { name: 'without' })
    .or(main.getByRole('heading', { name: 'without' }))
    .waitFor()
  const [newest] = (await api.operator('GET', '/v1/service-levels')).body.data
  expect(newest).toMatchObject({ name: 'without', team_policy_id: null })
})
