/** Loads the overview in Chromium with an empty cache, and measures time to interactive and script size. */
import { setTimeout } from 'node:timers/promises'
import { chromiumArgs, chromiumPath, launchChromium, noChromium } from '../../support/browser/chromium.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

const runs = sized(10, 1)

export async function benchOverview(link: string): Promise<Row[]> {
  if (chromiumPath === undefined) {
    console.error(`dashboard-overview: skipped: ${noChromium}`)
    return []
  }
  const browser = await launchChromium(chromiumPath, chromiumArgs)
  const usableMs: number[] = []
  const scriptKb: number[] = []
  for (let run = 0; run < runs; run++) {
    const page = await browser.newPage()
    // Chromium is still starting the new profile's processes, which would compete for the two cores.
    await setTimeout(2000)
    await page.goto(link, { waitUntil: 'commit' })
    await page.waitForFunction(
      () => Reflect.get(globalThis, 'document').querySelectorAll('.monitor-table tbody tr').length >= 50,
    )
    // After the next frame, the rows are drawn and the page handles key presses again.
    usableMs.push(
      await page.evaluate('new Promise((done) => requestAnimationFrame(() => done(performance.now())))'),
    )
    // All pages share one script.
    scriptKb.push(
      await page.evaluate(`performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('.js'))
      .reduce((sum, { encodedBodySize }) => sum + encodedBodySize / 1000, 0)`),
    )
    await page.close()
  }
  await browser.close()
  return [
    againstGoal('dashboard-overview', Math.max(...usableMs), 1000, 'ms', `in the slowest of ${runs}`),
    againstGoal('dashboard-script', Math.max(...scriptKb), 150, 'kB', 'gzipped'),
  ]
}
