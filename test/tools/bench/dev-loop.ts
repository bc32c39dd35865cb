/** How long a developer waits in `npm run dev`, from saving a file until the change shows. */
import { setTimeout as pause } from 'node:timers/promises'
import { chromiumArgs, chromiumPath, launchChromium, noChromium } from '../../support/browser/chromium.ts'
import { answersAt, component, healthRoute, startDevCopy } from '../../support/coordinator/dev-copy.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const runs = sized(5, 1)

async function measure(row: string, goalMs: number, change: (run: number) => Promise<void>): Promise<Row> {
  const times: number[] = []
  for (let run = 0; run < runs; run++) {
    await pause(2000)
    const fromMs = performance.now()
    await change(run)
    times.push(performance.now() - fromMs)
  }
  console.error(`  ${row}: ${times.map(Math.round).join(', ')} ms`)
  return { ...againstGoal(row, median(times), goalMs, 'ms', 'from saving the file'), runs }
}

export async function benchDevLoop(): Promise<Row[] | string> {
  if (chromiumPath === undefined) return noChromium
  const dev = await startDevCopy()
  const browser = await launchChromium(chromiumPath, chromiumArgs)
  try {
    const page = await browser.newPage()
    await page.goto(dev.dashboard)
    await page.getByRole('link', { name: 'Demo customer mail' }).first().click()
    await page.getByRole('heading', { name: 'Demo customer mail' }).waitFor()
    return [
      await measure('dev-component', 1000, async (run) => {
        dev.edit(component, '<h1>', `<h1>Edit ${run} `)
        await page.waitForFunction(`document.querySelector('h1').textContent.startsWith('Edit ${run}')`)
      }),
      await measure('dev-server', 5000, async (run) => {
        const path = `/healthz${'x'.repeat(run + 1)}`
        dev.edit(healthRoute, "'/healthz", "'/healthzx")
        while (!(await answersAt(dev.address, path))) await pause(50)
      }),
    ]
  } finally {
    await browser.close()
    await dev.stop()
  }
}
