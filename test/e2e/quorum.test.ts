/** Which region fails, and why no alert has left. Set SCREENSHOTS to a folder to save the pages. */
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

async function openOverview(): Promise<Person> {
  const ann = await Person.atUrl(browser, url, process.env.SCREENSHOTS)
  await ann.page.goto(`/#key=${host.api.operatorKey}`)
  await ann.see(/^Live$/)
  return ann
}

describe.skipIf(chromiumPath === undefined)('the quorum', () => {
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

  test('the overview names the region that fails, and the monitor has a row for each', async () => {
    const { story, server, passUntil } = await beginWithRegions(host)
    await story.pass(12, 3)
    const ann = await openOverview()
    server.allows = ['Frankfurt', 'Oregon']
    await passUntil('partial')
    await ann.see('Mail is failing from Sydney')
    await ann.see(/^Failing from Sydney$/)
    await ann.look('one-region-overview')
    await ann.press('Mail')
    await ann.see('1 of 3 locations failed; 2 needed.')
    await ann.see('Tests pass from Frankfurt and Oregon.')
    await ann.page.getByRole('img', { name: /^Sydney: \d+ tests, \d+ failed/ }).waitFor()
    await ann.page.getByRole('img', { name: /^Oregon: \d+ tests, none failed/ }).waitFor()
    await ann.look('one-region')
    Object.assign(story.probes[1] ?? {}, { isOnline: false })
    await story.pass(2)
    await ann.press('Overview')
    await ann.see(/Oregon.* (is offline|are unhealthy)$/)
    expect(await ann.page.getByRole('main').innerText()).toContain('2 of 3 probes connected')
    await ann.press('Mail')
    await ann.page.getByRole('region', { name: 'By location' }).getByText('offline').waitFor()
    expect(ann.faults).toEqual([])
    await ann.page.close()
  })

  test('one action shows why no alert has left, and the incident how it was confirmed', async () => {
    const { server, passUntil } = await beginWithRegions(host)
    server.isUp = false
    await passUntil('suspected')
    const ann = await openOverview()
    await ann.press('Mail')
    await ann.see(/^Waiting for the re-test from \w+, due at .* goes out by/)
    await ann.see('3 of 3 locations failed; 2 needed.')
    await ann.look('confirming')
    await passUntil('down')
    await ann.page.getByRole('link', { name: /^Incident \w{4}$/ }).click()
    await ann.see('All 3 independent test locations confirmed the outage')
    await ann.see(/^Saw it first, at .* The re-test failed at/)
    expect(await ann.page.getByText(/^Failing since/).count()).toBe(2)
    await ann.look('confirmed')
    expect(ann.faults).toEqual([])
    await ann.page.close()
  })

  variant('with one location, nothing is shown by location', async () => {
    const { server, passUntil } = await beginWithRegions(host, {}, ['local'])
    server.isUp = false
    await passUntil('suspected')
    const ann = await openOverview()
    const page = ann.page.getByRole('main')
    await ann.press('Mail')
    await ann.see('the alert goes out by')
    expect(await page.innerText()).not.toMatch(/location/i)
    await passUntil('down')
    await ann.page.getByRole('link', { name: /^Incident \w{4}$/ }).click()
    await ann.see('Incident opened')
    await ann.see('The monitor has only one test location.')
    expect((await page.innerText()).match(/location/gi)).toHaveLength(1)
  })
})
