/** Delays a page's API calls at random, so that they overtake each other as on a bad connection. */
import type { Page } from 'playwright-core'

/** Runs in the page. Most delays are short, and a few come close to `delayMsMax`. */
function delayResponses(delayMsMax: number): void {
  const { fetch } = globalThis
  globalThis.fetch = async (input, init) => {
    const response = await fetch(input, init)
    await new Promise((done) => setTimeout(done, Math.random() ** 4 * delayMsMax))
    return response
  }
}

export async function slowDown(page: Page, delayMsMax: number): Promise<void> {
  await page.context().route(/\/v1\//, async (route) => {
    await new Promise((done) => setTimeout(done, Math.random() ** 4 * delayMsMax))
    // The request may already have been continued when a hold ended.
    await route.continue().catch(() => {})
  })
  await page.addInitScript(delayResponses, delayMsMax)
}
