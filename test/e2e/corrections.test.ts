/** An operator corrects the record in a real browser, on the real API. */
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { startTestApi } from '../support/coordinator/api.ts'
import { addKnownMonth } from '../support/samples/known-month.ts'

test.skipIf(chromiumPath === undefined)('an incident and a period of lost mail are corrected', async () => {
  const [api, browser] = await Promise.all([
    startTestApi({ webRoot: webDirectory }),
    launchChromium(chromiumPath ?? ''),
  ])
  onTestFinished(async () => {
    await Promise.all([browser.close(), api.stop()])
  })
  const { id, monitor, ask } = await addKnownMonth(api)
  await api.admin`
    insert into missing_messages select ${id}, gen_random_uuid(), ${monitor.id},
      now() - hours * interval '1 hour', null, 'lost' from unnest(array[5, 6, 30]) hours`
  const page = await browser.newPage()
  const click = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
  const correct = async (label: string) => {
    await click('Correct the record')
    await page.getByLabel('This was').selectOption({ label })
    await page.getByLabel('Reason').fill('The customer has confirmed it')
    await click('Save correction')
    await page.getByRole('button', { name: 'Undo correction' }).waitFor()
  }
  const url = await api.app.listen({ host: '127.0.0.1', port: 0 })
  await page.goto(`${url}/#key=${api.operatorKey}`)
  await page.getByRole('link', { name: 'Monthly reports' }).waitFor()
  await page.goto(`${url}/#/monitors/${monitor.id}?tab=outages`)
  await correct('A real outage')
  await click('Undo correction')
  await click('Undo correction now')
  await page.getByText('2 messages lost').waitFor()
  await page.getByRole('link', { name: 'PAST' }).first().click()
  await page.getByRole('heading', { name: 'Timeline' }).waitFor()
  await correct('No outage')
  await page.getByText('The operator has marked this as no outage').waitFor()
  await page.getByRole('link', { name: 'Incidents', exact: true }).first().click()
  await page.getByRole('table').getByText('Corrected: no outage').waitFor()
  expect((await ask('GET', '/v1/corrections')).body.data).toMatchObject([{ counts_as: 'none', from: null }])
})
