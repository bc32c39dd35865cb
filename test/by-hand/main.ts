/**
 * The journeys through the dashboard. They need Chromium, and no root. Some steps need ntfy and Dovecot.
 *
 *   node test/by-hand/main.ts [folder for screenshots [evening | pages | team]]
 */

import assert from 'node:assert/strict'
import { chromiumPath, launchChromium, noChromium } from '../support/browser/chromium.ts'
import { firstEvening, startHost, whyNoFirstEvening } from './first-evening.ts'
import { journey } from './journey.ts'
import { Person } from './person.ts'
import { type Site, startSite } from './site.ts'
import { teamJourney } from './team.ts'
import { Skipped, type Steps } from './world.ts'

assert.ok(chromiumPath, noChromium)
const [shots, only] = process.argv.slice(2)
/** The longest step may take five minutes. */
const stepMsMax = 330_000
const browser = await launchChromium(chromiumPath)

/** Playwright's `evaluate` has no timeout, so a stalled page would hang the run silently. */
async function withinDeadline(name: string, step: Promise<void>): Promise<void> {
  const late = Promise.withResolvers<void>()
  const timer = setTimeout(
    () => late.reject(new Error(`no end after ${stepMsMax / 1000} s: ${name}`)),
    stepMsMax,
  )
  await Promise.race([step, late.promise]).finally(() => clearTimeout(timer))
}

async function walk<Place extends Pick<Site, 'port' | 'stop'>>(
  site: Place,
  steps: Steps<Place>,
): Promise<void> {
  const another = () => Person.at(browser, site.port, shots)
  const ann = await another()
  const world = { site, another, ann }
  try {
    for (const [name, step] of Object.entries(steps)) {
      const startedMs = performance.now()
      try {
        await withinDeadline(name, step(world))
        assert.deepEqual(ann.faults, [], name)
        console.log(`ok ${((performance.now() - startedMs) / 1000).toFixed(1).padStart(5)} s  ${name}`)
      } catch (error) {
        if (!(error instanceof Skipped)) throw error
        console.log(`SKIPPED     ${name}: ${error.message}`)
      }
    }
  } catch (error) {
    console.error(error, ann.faults, ann.page.url())
    console.error(await ann.page.locator('body').innerText().catch(String))
    process.exitCode = 1
  } finally {
    await ann.page.close()
    await site.stop()
  }
}

try {
  const isWanted = (name: string) => (only ?? name) === name
  const obstacle = whyNoFirstEvening()
  if (obstacle) console.log(`SKIPPED     the first evening: ${obstacle}`)
  else if (isWanted('evening')) await walk(await startHost(), firstEvening)
  if (isWanted('pages')) await walk(await startSite(), journey)
  await using team = teamJourney()
  if (isWanted('team')) await walk(await startSite(team.settings), team.steps)
  if (shots) console.log(`The screenshots are in ${shots}.`)
} finally {
  await browser.close()
}
