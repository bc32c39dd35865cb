/** A browser tab that stays open on the dashboard, and is never reloaded. */

import type { Lab } from '../../../installations/system/lab/lab.ts'
import { processesIn } from '../../../installations/system/lab/network.ts'
import { until } from '../../../installations/system/lab/until.ts'
import { patienceMs } from '../../../support/patience.ts'
import { readOrNothing } from '../../../support/processes.ts'
import { openBareTab } from './bare-tab.ts'
import type { Installation } from './installation.ts'

export type OpenDashboard = Awaited<ReturnType<typeof openDashboard>>
type Metrics = { metrics: { name: string; value: number }[] }

export async function openDashboard(lab: Lab, { url, key }: Installation) {
  const laptop = lab.network.addHost({ name: 'laptop' })
  const tab = await openBareTab(lab, laptop)
  const awaitShown = (selector: string) =>
    until(selector, async () => (await tab.evaluate(`!!document.querySelector('${selector}')`)) === true, {
      withinMs: patienceMs,
      everyMs: 100,
    })
  await tab.send('Page.navigate', { url: `${url}/#key=${key}` })
  await awaitShown('.monitor-table tbody tr')
  await tab.send('Performance.enable')
  return {
    errors: tab.errors,
    close: tab.close,
    /** Shows these pages, each for as long as it loads, and then the overview again. */
    async visit(paths: readonly string[]): Promise<void> {
      for (const path of [...paths, '']) {
        await tab.evaluate(`location.hash = '#/${path}'; new Promise(requestAnimationFrame)`)
        await awaitShown(path === '' ? '.monitor-table tbody tr' : 'main h1')
        await awaitShown('main:not(:has(.waiting))')
      }
    },
    async measure() {
      await tab.send('HeapProfiler.collectGarbage')
      const { metrics } = await tab.send<Metrics>('Performance.getMetrics')
      const metric = (wanted: string) => metrics.find(({ name }) => name === wanted)?.value ?? Number.NaN
      const renderers = processesIn(laptop.namespace).filter((pid) =>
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
