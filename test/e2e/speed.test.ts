/** How the dashboard shows a monitor's speed and what it follows. Set SCREENSHOTS to a folder to save the pages. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { type Host, startHost } from '../support/clocked/host.ts'
import { beginWithRegions } from '../support/clocked/regions.ts'
import { variant } from '../support/variant.ts'

let host: Host
let browser: Browser
let url: string

async function openAlertsTab(timing: object, regions?: string[]) {
  const roundTrip = { kind: 'roundtrip', target: { address: 'scout@mail.example' }, retest_wait_s: undefined }
  const { story, path, server, monitor } = await beginWithRegions(host, roundTrip, regions)
  await story.ask('PATCH', path, { vantages: null, quorum: null, ...timing })
  await story.step(1)
  const ann = await Person.atUrl(browser, url, process.env.SCREENSHOTS)
  await ann.page.goto(`/#key=${host.api.operatorKey}`)
  const previewed = 'preset' in timing ? null : ann.page.waitForResponse(/monitors\/preview/)
  await ann.press('Mail')
  await ann.tab('Alerts')
  await (await previewed)?.finished()
  return { ann, story, server, monitor, offer: ann.page.getByRole('button', { name: 'Switch to Quick' }) }
}

describe.skipIf(chromiumPath === undefined)("a monitor's speed", () => {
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

  test('Quick is offered to a Classic monitor, which then lists the change', async () => {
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

  variant('Quick is not offered to a monitor whose own timings alert sooner', async () => {
    const timing = { period_s: 60, open_period_s: 60, timeout_s: 30, slow_s: 20, retest_wait_s: 5 }
    const { ann, offer } = await openAlertsTab(timing)
    await ann.see('Time to alert')
    expect(await offer.count()).toBe(0)
    await ann.page.close()
  })

  const quick = { preset: 'quick', set_fields: ['preset'] }

  variant('under Custom, the hints say what decides for Quick, and only a filled field is set', async () => {
    const { ann, monitor } = await openAlertsTab(quick, ['Frankfurt'])
    await ann.press('Change the speed')
    await ann.pick('Custom')
    await ann.see('so a shorter timeout alerts no sooner')
    await ann.see('a higher threshold can delay the alert')
    await ann.fill({ 'Latency threshold': '90 s' })
    await ann.look('custom-speed')
    await ann.press('Save')
    await expect.poll(monitor).toMatchObject({ period_s: 300, set_fields: ['preset', 'slow_s'] })
    await ann.page.close()
  })

  test('Probes names a location on trial, and Retire says that the quorum falls', async () => {
    const { ann, story, server } = await openAlertsTab(quick, ['Frankfurt', 'Oregon'])
    server.allows = ['Frankfurt', 'Oregon']
    await story.addProbe('Sydney')
    await story.pass(14, 2)
    await ann.press('Probes')
    await ann.see('The responder does not reply there')
    await ann.look('trials')
    await ann.press('Oregon', 'Retire')
    await ann.see('1 monitor will have a lower quorum')
    await ann.look('retire')
    await ann.page.close()
  })
})
