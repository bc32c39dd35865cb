/** Times the dashboard's pages in Chromium, from the navigation until their last request has been answered. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Page, Request } from 'playwright-core'
import { chromiumArgs, launchChromium } from '../../../support/browser/chromium.ts'

/** A response can cause the next request. None within this time means that the page is complete. */
const quietMs = 400

/** The function that it returns resolves with the time of the last response. */
function followRequests(page: Page): () => Promise<number> {
  const open = new Set<Request>()
  let lastMs = 0
  const end = (request: Request) => {
    if (open.delete(request)) lastMs = performance.now()
  }
  page.on('request', (request) => request.url().includes('/v1/stream') || open.add(request))
  page.on('requestfinished', end)
  page.on('requestfailed', end)
  return async () => {
    lastMs = performance.now()
    while (open.size > 0 || performance.now() - lastMs < quietMs) await pause(20)
    return lastMs
  }
}

export async function openDashboard(chromiumPath: string, link: string) {
  const browser = await launchChromium(chromiumPath, chromiumArgs)
  const page = await browser.newPage()
  const untilQuiet = followRequests(page)
  const time = async (go: () => Promise<unknown>) => {
    const startedMs = performance.now()
    await go()
    return (await untilQuiet()) - startedMs
  }
  return {
    /** Loads the whole dashboard, which shows the Overview. */
    load: () => time(() => (page.url() === 'about:blank' ? page.goto(link) : page.reload())),
    async visit(path: string): Promise<number> {
      await time(() => page.evaluate("location.hash = '#/more'"))
      return await time(() => page.evaluate(`location.hash = ${JSON.stringify(`#/${path}`)}`))
    },
    [Symbol.asyncDispose]: () => browser.close(),
  }
}
