/** A journey through the dashboard, with a test for each step. Set SCREENSHOTS to a folder to save the pages. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import type { Child } from '../../../demo/child.ts'
import { chromiumPath, launchChromium } from '../../support/browser/chromium.ts'
import { Person } from '../../support/browser/person.ts'
import type { Site } from './site.ts'

export type World<Place = Site> = {
  ann: Person
  site: Place
  another: () => Promise<Person>
  mailSystem?: Child
}

/** Named steps, run in order. */
export type Steps<Place = Site> = Record<string, (world: World<Place>, context: TestContext) => Promise<void>>

/** The longest step waits for an alert with default settings, or checks dozens of pages. */
const stepMsMax = 10 * 60_000

export function walk<Place extends Pick<Site, 'port' | 'stop'>>(
  start: () => Promise<Place>,
  steps: Steps<Place>,
): void {
  describe.skipIf(chromiumPath === undefined)('step by step', () => {
    let browser: Browser | undefined
    let site: Place | undefined
    let world: World<Place>
    let hasFailed = false

    beforeAll(async () => {
      const chromium = await launchChromium(chromiumPath ?? '')
      browser = chromium
      site = await start()
      const { port } = site
      const another = () => Person.at(chromium, port, process.env.SCREENSHOTS)
      world = { site, another, ann: await another() }
    }, stepMsMax)

    afterAll(async () => {
      await browser?.close()
      await site?.stop()
    })

    for (const [name, step] of Object.entries(steps))
      test(name, { timeout: stepMsMax }, async (context) => {
        // Each step builds on those before it, so after a failure the rest would only time out.
        context.skip(hasFailed, 'an earlier step failed')
        const { page, faults } = world.ann
        context.onTestFailed(async () => {
          hasFailed = true
          console.error(faults, page.url(), await page.locator('body').innerText().catch(String))
        })
        await step(world, context)
        expect(faults).toEqual([])
      })
  })
}
