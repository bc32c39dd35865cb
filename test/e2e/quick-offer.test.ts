/** The offer of the preset Quick on a monitor's Alerts tab. Set SCREENSHOTS to a folder to save the pages. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { type Host, startHost } from '../support/clocked/host.ts'
import { beginWithRegions } from '../support/clocked/regions.ts'

let host: Host
let browser: Browser
let url: string

async function openAlertsTab(timing: object) {
  const roundTrip = { kind: 'roundtrip', target: { address: 'scout@mail.example' }, retest_wait_s: undefined }
  const { story, path, monitor } = await beginWithRegions(host, roundTrip)
  await story.ask('PATCH', path, { vantages: null, quorum: null, ...timing })
  await story.step(1)
  const ann = await Person.atUrl(browser, url, process.env.SCREENSHOTS)
  await ann.page.goto(`/#key=${host.api.operatorKey}`)
  const previewed = ann.page.waitForResponse(/monitors\/preview/)
  await ann.press('Mail')
  await ann.tab('Alerts')
  await (await previewed).finished()
  return { ann, monitor, offer: ann.page.getByRole('button', { name: 'Switch to Quick' }) }
}

describe.skipIf(chromiumPath === undefined)('the offer of Quick', () => {
  beforeAll(async () => {
    host = await startHost({ webRoot: webDirectory })
    // The dashboard takes the time from this header.
    host.api.app.server.prependListener('request', (_, response) =>
      response.setHeader('date', new Date(host.now.wallMs).toUTCString()),
    )
    url = await host.api.app.listen({ host: '127.0.0.1', port: 0 })
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(() => browser.close().finally(() => host.stop()))

  test('switches a Classic monitor, which then lists the change', async () => {
    const { ann, monitor, offer } = await openAlertsTab({ period_s: null })
    await ann.see('Alerts within 9 min instead of 27 min 40 s, with 288 messages a day')
    await ann.press('Switch to Quick')
    await offer.waitFor({ state: 'detached' })
    expect(await monitor()).toMatchObject({ period_s: 900, detection_bound_s: 540 })
    await ann.see('Changes of the time to alert')
    await ann.look('time-changes')
    expect(ann.faults).toEqual([])
    await ann.page.close()
  })

  test('is not made for a monitor whose own timings alert sooner', async () => {
    const timing = { period_s: 60, open_period_s: 60, timeout_s: 30, slow_s: 20, retest_wait_s: 5 }
    const { ann, offer } = await openAlertsTab(timing)
    await ann.see('Time to alert')
    expect(await offer.count()).toBe(0)
    await ann.page.close()
  })
})
