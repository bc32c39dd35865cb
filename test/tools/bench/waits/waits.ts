/**
 * `waits` and `waits-checkout`: what users wait for in the dashboard, the API, the commands and a start, with
 * 10 and with 10,000 monitors. Each is timed at its first use, and as the median of three further uses.
 * WAITS_CHECKOUT names another built checkout, such as that of a release.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { stringify } from 'yaml'
import { chromiumPath, noChromium } from '../../../support/browser/chromium.ts'
import { ensureBuilt } from '../../../support/built.ts'
import { checkout } from '../../../support/checkout.ts'
import { installedPackage } from '../../../support/package.ts'
import { againstGoal, median, type Row } from '../report.ts'
import { sized } from '../size.ts'
import { configOf } from './data.ts'
import { createInstallation, type Installation, type Program } from './installation.ts'
import { openDashboard } from './pages.ts'

const sizes = sized([10, 10_000], [3])
const repeats = sized(3, 0)
/** By then, idle worker processes have ended. */
const pauseMs = sized(100_000, 0)
const afterPauseMsMax = 150

/** `{customer}` is the smallest customer, and `{largest}` has a sixth of 10,000 monitors. */
const pages = [
  'monitors/{monitor}',
  'monitors/{monitor}/settings',
  'monitors/new',
  'incidents',
  'warnings',
  'domains',
  'customers',
  'customers/{customer}',
  'customers/{largest}',
  'reports?month={month}',
  'notifications',
  'probes',
  'contacts',
  'escalation-policies',
  'schedules',
  'maintenance-windows',
  'status-pages',
  'dmarc',
  'settings',
  'audit-log',
]
const afterPause = { readiness: 'readiness', report: 'reports/{customer}?month={month}' }
const paths = [
  'monitors?limit=100',
  'monitors?order=grouped&include=summary&limit=50&search=firm',
  'search?q=firm1',
  'escalation-policies?customer_id={customer}',
  'metrics?customer_id={customer}',
  'reports/{largest}?month={month}',
  'reports?format=csv&month={month}',
]

export async function benchWaits(): Promise<Row[] | string> {
  const { prefix } = await installedPackage()
  const command = join(prefix, 'bin/mailscout')
  return await measure({ folder: prefix, command, serve: [command, 'serve'] })
}

export function benchCheckoutWaits(): Promise<Row[] | string> {
  const folder = process.env.WAITS_CHECKOUT ?? checkout
  if (folder === checkout) ensureBuilt()
  return measure({ folder, command: join(folder, 'bin/mailscout'), serve: ['npm', 'run', 'serve'] })
}

async function measure(program: Program): Promise<Row[] | string> {
  if (chromiumPath === undefined) return noChromium
  const rows: Row[] = []
  for (const size of sizes) {
    console.error(`${size} monitors, in ms:\n${'first'.padStart(8)}${'then'.padStart(8)}`)
    using installation = await createInstallation(program)
    rows.push(...(await measureRunning(installation, size, chromiumPath)))
    await note('start: serve', async () => {
      const startedMs = performance.now()
      await using _ = await installation.serve()
      return performance.now() - startedMs
    })
  }
  return rows
}

async function measureRunning(installation: Installation, size: number, browser: string): Promise<Row[]> {
  const { ask, run, request, folder } = installation
  await using _ = await installation.startCoordinator()
  const file = join(folder, 'config.yaml')
  writeFileSync(file, stringify(configOf(size)))
  await note(
    'command: apply, which first creates all',
    timed(() => ask('apply', file)),
  )
  const ids = await idsOf(installation)
  const filled = (text: string) => text.replace(/{(\w+)}/g, (_, name: keyof typeof ids) => ids[name])
  const get = (path: string) => timed(() => request('GET', `/v1/${filled(path)}`))

  const rows: Row[] = []
  for (const [name, path] of Object.entries(afterPause)) {
    await get(path)()
    await pause(pauseMs)
    const { firstMs, laterMs } = await note(`API, after a pause: ${path}`, get(path))
    const goalMs = Math.round(Math.max(afterPauseMsMax, 3 * laterMs))
    rows.push(againstGoal(`${name}-${size}`, firstMs, goalMs, 'ms', 'after a pause'))
  }
  {
    await using dashboard = await openDashboard(browser, installation.link)
    await note('page: the Overview, with loading the dashboard', dashboard.load)
    for (const path of pages) await note(`page: ${path}`, () => dashboard.visit(filled(path)))
  }
  for (const path of paths) await note(`API: ${path}`, get(path))
  let changes = 0
  const rename = () => request('PATCH', `/v1/monitors/${ids.monitor}`, { name: `Renamed ${changes++}` })
  await note('API: changing a monitor', timed(rename))
  // In the other formats, its exit status says that the installation is not ready.
  await note(
    'command: status',
    timed(() => ask('status', '--checkmk')),
  )
  await note(
    'command: export',
    timed(() => ask('export')),
  )
  await note(
    'command: sign-in',
    timed(() => run('sign-in')),
  )
  await note(
    'command: backup',
    timed(() => run('backup', join(folder, `backup-${changes++}`))),
  )
  return rows
}

async function idsOf({ request }: Installation) {
  const list = async (path: string): Promise<{ id: string; name: string }[]> =>
    JSON.parse(await request('GET', `/v1/${path}`)).data
  const customers = await list('customers?limit=500')
  const idAt = (place: number) => customers.find(({ name }) => name === `Firm ${place}`)?.id ?? ''
  const customer = idAt(customers.length)
  const [monitor] = await list(`monitors?limit=1&customer_id=${customer}`)
  // The default is the previous month, in which these monitors did not exist.
  const month = new Date().toISOString().slice(0, 7)
  return { customer, largest: idAt(1), monitor: monitor?.id ?? '', month }
}

const timed = (work: () => Promise<unknown>) => async (): Promise<number> => {
  const startedMs = performance.now()
  await work()
  return performance.now() - startedMs
}

/** `use` returns the time that it took. */
async function note(what: string, use: () => Promise<number>) {
  const firstMs = await use()
  const later: number[] = []
  while (later.length < repeats) later.push(await use())
  const laterMs = median(later)
  console.error(`${[firstMs, laterMs].map((ms) => ms.toFixed(0).padStart(8)).join('')}  ${what}`)
  return { firstMs, laterMs }
}
