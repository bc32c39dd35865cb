/** A dashboard that is open while a customer is erased. */
import { expect, onTestFinished, test } from 'vitest'
import { erasureQueue } from '../../coordinator/flow/access/erasures.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { startTestApi } from '../support/coordinator/api.ts'
import {
  assignNext,
  continueCustomerAction,
  nextOf,
  reviewAlertsNext,
} from '../support/coordinator/queues.ts'
import { WatchedMonitor } from '../support/samples/watched-monitor.ts'

test.skipIf(chromiumPath === undefined)("an open tab forgets an erased customer's incidents", async () => {
  const api = await startTestApi({ webRoot: webDirectory })
  onTestFinished(() => api.stop())
  const browser = await launchChromium(chromiumPath ?? '')
  onTestFinished(() => browser.close())
  const settings = { name: 'Zorblax mail', target: { address: 'scout@zorblax.example' } }
  const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'], settings })
  await monitor.goDown(undefined, { mx: 'mx.zorblax.example' })
  // The sample probes have only part of a health report, which the API cannot show.
  await api.admin`update probes set health = null`

  const base = await api.app.listen({ port: 0, host: '127.0.0.1' })
  const page = await browser.newPage()
  await page.request.post(`${base}/session`, { data: { key: api.operatorKey } })
  await page.goto(`${base}/#/incidents`)
  const mentions = page.getByRole('main').getByText(/zorblax/i)
  await mentions.first().waitFor()

  const { context } = api
  await api.operator('DELETE', `/v1/customers/${monitor.customerId}`)
  while ((await continueCustomerAction(context)) || (await assignNext(context))) {}
  while (await reviewAlertsNext(context)) {}
  await api.operator('POST', `/v1/deletions/${monitor.customerId}/erase`, {})
  while (await nextOf(erasureQueue)(context)) {}
  expect((await api.operator('GET', '/v1/deletions')).body.data).toMatchObject([{ state: 'erased' }])
  await expect.poll(() => mentions.allTextContents()).toEqual([])
  await page.getByText('[erased]').first().waitFor()
})
