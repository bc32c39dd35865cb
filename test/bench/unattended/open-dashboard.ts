/** A browser tab that stays open on the dashboard, and is never reloaded. */
import { chromiumPath, noChromium } from '../../support/browser/chromium.ts'
import type { Lab } from '../../system/lab/lab.ts'
import { launchOnLaptop } from '../../system/lab/laptop.ts'
import { processesIn } from '../../system/lab/network.ts'
import { readOrNothing } from '../memory.ts'
import type { Installation } from './installation.ts'

export type OpenDashboard = Awaited<ReturnType<typeof openDashboard>>

export async function openDashboard(lab: Lab, { url, key }: Installation) {
  if (chromiumPath === undefined) throw new Error(noChromium)
  const browser = await launchOnLaptop(lab, 'laptop', chromiumPath)
  const page = await browser.newPage()
  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  // Not with Playwright's selectors, whose handles would keep the elements alive.
  const awaitShown = (selector: string) =>
    page.waitForFunction((wanted) => !!Reflect.get(globalThis, 'document').querySelector(wanted), selector)
  await page.goto(`${url}/#key=${key}`)
  await awaitShown('.monitor-table tbody tr')
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable')
  return {
    errors,
    close: () => browser.close(),
    /** Shows these pages, each for as long as it loads, and then the overview again. */
    async visit(paths: readonly string[]): Promise<void> {
      for (const path of [...paths, '']) {
        await page.evaluate(`location.hash = '#/${path}'`)
        await awaitShown(path === '' ? '.monitor-table tbody tr' : 'main h1')
        await awaitShown('main:not(:has(.waiting))')
      }
    },
    async measure() {
      await session.send('HeapProfiler.collectGarbage')
      const { metrics } = await session.send('Performance.getMetrics')
      const metric = (wanted: string) => metrics.find(({ name }) => name === wanted)?.value ?? Number.NaN
      const renderers = processesIn(lab.host('laptop').namespace).filter((pid) =>
        readOrNothing(`/proc/${pid}/cmdline`).includes('--type=renderer'),
      )
      return {
        heap: metric('JSHeapUsedSize'),
        nodes: metric('Nodes'),
        listeners: metric('JSEventListeners'),
        renderers,
      }
    },
  }
}
