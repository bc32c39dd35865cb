/** A domain's registration on its page. Set SCREENSHOTS to a folder to check and save every state. */
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { startTestApi } from '../support/coordinator/api.ts'
import { checkedDomain, mx, result } from '../support/samples/checked-domain.ts'
import { registryScene } from '../support/samples/registry-scene.ts'

const states = [
  ['healthy', { days: 200 }, 'customer.example is registered until'],
  ['unknown', {}, 'publishes no expiration date'],
  ['expiring', { days: 9 }, 'Renewal due'],
  ['held', { days: 300, status: ['client hold'] }, 'suspended by its registrar'],
] as const

test.skipIf(chromiumPath === undefined)('only the operator can switch it on and off', async () => {
  const api = await startTestApi({ webRoot: webDirectory })
  onTestFinished(() => api.stop())
  const { registry, lookAgain } = await registryScene(api)
  const { id, monitor, report } = await checkedDomain(api)
  await report(['eu', 'us'], [result('mx', 'good')], [mx('10 mx.hoster.example')])
  // The sample's health reports are too incomplete for the list of probes.
  await api.admin`update probes set health = null`
  registry.domains['hoster.example'] = { days: 90 }
  const browser = await launchChromium(chromiumPath ?? '')
  onTestFinished(() => browser.close())
  const baseURL = await api.app.listen({ host: '127.0.0.1', port: 0 })
  async function open(key: string) {
    const page = await browser.newPage({ baseURL })
    await page.goto(`/#key=${key}`)
    await page.getByText(/^Live$/).waitFor()
    await page.goto(`/#/domains/${id}?tab=dns`)
    return page
  }
  const { body } = await api.operator('POST', '/v1/api-keys', {
    customer_id: monitor.customerId,
    scope: 'customer',
  })
  const customers = await open(body.key)
  await customers.getByText('Whoever runs this installation can switch that on.').waitFor()
  expect(await customers.getByRole('button', { name: 'Switch on' }).count()).toBe(0)
  await customers.close()

  const page = await open(api.operatorKey)
  const { SCREENSHOTS } = process.env
  async function see(name: string, text: string) {
    await page.getByText(text).first().waitFor()
    if (SCREENSHOTS || name === 'held')
      expect(await checkPage(page, SCREENSHOTS && `${SCREENSHOTS}/registration-${name}`)).toEqual([])
  }
  await see('off', 'list of registries from 127.0.0.1')
  await page.getByRole('button', { name: 'Switch on' }).click()
  await page.getByText('Waiting for the first look-up.').waitFor()
  for (const [name, domain, text] of states) {
    registry.domains['customer.example'] = domain
    await lookAgain()
    await page.reload()
    await see(name, text)
  }
  await page.goto('/#/settings/domain-expiry')
  await see('settings', 'Switching it off')
  await page.getByLabel('Check domain expiry').uncheck()
  await page.getByRole('button', { name: 'Save' }).click()
  await expect.poll(() => api.context.settings.rdapBootstrapUrl).toBeNull()
})
