import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { drawn } from '../../support/browser/page-checks.ts'
import { checkout } from '../../support/checkout.ts'

export const width = 1280

export const pathOf = (name: string): string => join(checkout, `docs/images/${name}.png`)

export const openPage = (browser: Browser): Promise<Page> =>
  browser.newPage({ viewport: { width, height: 900 }, locale: 'en-GB', timezoneId: 'UTC' })

export async function save(page: Page, name: string, height: number): Promise<void> {
  await page.locator('.waiting').first().waitFor({ state: 'detached' })
  await page.setViewportSize({ width, height })
  await page.mouse.move(0, 0)
  await drawn(page)
  await page.screenshot({ path: pathOf(name), animations: 'disabled' })
}
