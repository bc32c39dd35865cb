/**
 * The journey through the dashboard. It needs Chromium, and no root. One step needs ntfy.
 *
 *   node test/by-hand/main.ts [folder for screenshots]
 */
import assert from 'node:assert/strict'
import { chromiumPath, launchChromium, noChromium } from '../support/chromium.ts'
import { journey } from './journey.ts'
import { Person } from './person.ts'
import { startSite } from './site.ts'
import { Skipped } from './world.ts'

assert.ok(chromiumPath, noChromium)
const [shots] = process.argv.slice(2)
const site = await startSite()
const browser = await launchChromium(chromiumPath)
const another = () => Person.at(browser, site.port, shots)
const ann = await another()
const world = { site, another, ann }
try {
  for (const [name, step] of Object.entries(journey)) {
    const startedMs = performance.now()
    try {
      await step(world)
      console.log(`ok ${((performance.now() - startedMs) / 1000).toFixed(1).padStart(5)} s  ${name}`)
    } catch (error) {
      if (!(error instanceof Skipped)) throw error
      console.log(`SKIPPED     ${name}: ${error.message}`)
    }
  }
  assert.deepEqual(ann.faults, [])
  if (shots) console.log(`The screenshots are in ${shots}.`)
} catch (error) {
  console.error(error, ann.faults, ann.page.url(), await ann.page.locator('body').innerText())
  process.exitCode = 1
} finally {
  await browser.close()
  await site.stop()
}
