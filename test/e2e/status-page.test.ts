/** A status page in a phone's browser, behind a proxy that serves the coordinator below a path. */

import type axe from 'axe-core'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { chromiumPath, launchChromium, noChromium } from '../support/browser/chromium.ts'
import { loadAxe } from '../support/browser/page-checks.ts'
import { startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { patienceMs } from '../support/patience.ts'
import { addStatusStory } from '../support/samples/status-story.ts'

if (chromiumPath === undefined) console.warn(`skipped test/e2e/status-page.test.ts: ${noChromium}`)

describe.skipIf(chromiumPath === undefined)('a status page', () => {
  let api: TestApi
  let browser: Browser

  beforeAll(async () => {
    ;[api, browser] = await Promise.all([startTestApi(), launchChromium(chromiumPath ?? '')])
    const post = async (path: string, body: object) => (await api.operator('POST', path, body)).body
    const { id } = await api.customer('Acme')
    const { page } = await addStatusStory(api.admin, post, id, { slug: 'acme', published: true })
    const notice = { title: 'W'.repeat(120), state: 'investigating', text: 'w'.repeat(300) }
    await post('/v1/status-updates', { status_page_id: page.id, ...notice })
    await vi.waitUntil(
      async () => (await api.as('')('GET', '/status/acme/')).body.includes(notice.title),
      patienceMs,
    )
  })
  afterAll(() => Promise.all([browser?.close(), api?.stop()]))

  async function open(options: BrowserContextOptions): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 390, height: 800 }, ...options })
    await page.route('**', async (route) => {
      const url = new URL(route.request().url()).pathname.slice('/scout'.length)
      const { statusCode, headers, rawPayload } = await api.app.inject({ url })
      const texts = Object.entries(headers).map(([name, value]) => [name, String(value)])
      await route.fulfill({ status: statusCode, headers: Object.fromEntries(texts), body: rawPayload })
    })
    await page.goto('http://mailscout.test/scout/status/acme/')
    return page
  }

  it('works without JavaScript, fits the screen, and shows an unknown status once it is stale', async () => {
    const page = await open({ javaScriptEnabled: false })
    const heading = () => page.getByRole('heading', { level: 2 }).first().innerText()
    expect(await heading()).toBe('All services are operational')
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
    await page
      .getByText(/days with problems/)
      .first()
      .click()
    expect(await page.getByText('down for up to 10 min').first().isVisible()).toBe(true)
    const feed = await page.evaluate('document.links[0].href')
    expect(feed).toBe('http://mailscout.test/scout/status/acme/feed.atom')
    await page.evaluate('document.getAnimations().forEach((animation) => animation.finish())')
    expect(await heading()).toBe('The current status is unknown')
    expect(await page.getByText('Operational').filter({ visible: true }).count()).toBe(0)
  })

  it.each(['light', 'dark'] as const)('passes axe in %s mode', async (colorScheme) => {
    const page = await open({ colorScheme })
    await loadAxe(page)
    const violations = await page.evaluate<axe.Result[]>('axe.run().then((found) => found.violations)')
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([])
  })
})
