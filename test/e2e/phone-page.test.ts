/** Follows an SMS link in a phone's browser, against a coordinator started as in production. */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { systemRuntime } from '../../common/runtime.ts'
import { loadCoordinatorKeys } from '../../coordinator/settings/keys/signing-keys.ts'
import { helpHref } from '../../coordinator/web/help/links.ts'
import { freePort } from '../../demo/free-port.ts'
import { putBobOnCall } from '../support/alerting/phone-links.ts'
import { chromiumPath, launchChromium, noChromium } from '../support/browser/chromium.ts'
import { freshDatabase, type TestDatabase } from '../support/database/database.ts'
import { DatabaseRelay } from '../support/database/relay.ts'
import { patienceMs } from '../support/patience.ts'
import { WatchedMonitor } from '../support/samples/watched-monitor.ts'

if (chromiumPath === undefined) console.warn(`skipped test/e2e/phone-page.test.ts: ${noChromium}`)

describe.skipIf(chromiumPath === undefined)('the link in an SMS', () => {
  let own: TestDatabase
  let relay: DatabaseRelay | undefined
  let dataDir: string
  let coordinator: ChildProcess | undefined
  let browser: Browser | undefined
  const shown: string[] = []

  beforeAll(async () => {
    own = await freshDatabase()
    relay = await DatabaseRelay.before(own.address, null)
    dataDir = await mkdtemp(join(tmpdir(), 'mailscout-phone-'))
    // The sample's probes are enrolled before the first start, which then creates no root key.
    loadCoordinatorKeys(dataDir, systemRuntime)
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(async () => {
    await browser?.close()
    coordinator?.kill('SIGTERM')
    if (coordinator !== undefined) await once(coordinator, 'exit')
    relay?.close()
    await rm(dataDir, { recursive: true, force: true })
    await own?.drop()
  })

  async function start(port: number): Promise<void> {
    const { PATH, NODE_COMPILE_CACHE } = process.env
    const environment = {
      MAILSCOUT_TRIAL: 'on',
      PORT: String(port),
      HOST: '127.0.0.1',
      PUBLIC_URL: `http://127.0.0.1:${port}`,
      DATA_DIR: dataDir,
    }
    coordinator = spawn(process.execPath, ['coordinator/main.ts'], {
      cwd: join(import.meta.dirname, '../..'),
      env: { PATH, NODE_COMPILE_CACHE, DATABASE_URL: relay?.url, ...environment },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    if (coordinator.stdout === null) throw new Error('its output is not read')
    createInterface({ input: coordinator.stdout }).on('line', (line) => shown.push(line))
  }
  /** The links in the SMS that the console gateway has printed. */
  const links = () => [...shown.join('\n').matchAll(/http:\S+\/a\/\S+/g)].map(([link]) => link)

  async function phone(colorScheme: 'light' | 'dark'): Promise<Page> {
    const context = await browser?.newContext({
      viewport: { width: 360, height: 640 },
      colorScheme,
      javaScriptEnabled: false,
    })
    const page = await context?.newPage()
    if (page === undefined) throw new Error('the browser has not started')
    return page
  }
  const width = async (page: Page) => (await page.locator('html').boundingBox())?.width

  it('opens on a phone without JavaScript, alerts the next person, and acknowledges, which stops the escalation', async () => {
    const port = await freePort()
    const monitor = await WatchedMonitor.create(own)
    monitor.context.publicUrl = `http://127.0.0.1:${port}`
    await putBobOnCall(monitor)
    await monitor.sql`update escalation_policies set repeat = 3 where id = ${monitor.policyId}`
    await monitor.goDown()
    await start(port)
    await expect.poll(links).toHaveLength(1)
    // An alert that is due goes out before the port is open.
    await expect.poll(() => shown.join('\n'), { timeout: patienceMs }).toContain('coordinator ready')

    const alice = await phone('dark')
    await alice.goto(links()[0] ?? '')
    await alice.getByRole('heading', { name: 'Mail of Example' }).waitFor()
    for (const name of ['Acknowledge', 'Alert the next person']) {
      const box = await alice.getByRole('button', { name }).boundingBox()
      expect(box?.height).toBeGreaterThanOrEqual(48)
      expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThanOrEqual(640)
    }
    const help = await alice.getByRole('link', { name: 'What to do about this message' }).getAttribute('href')
    expect(new URL(help ?? '', alice.url()).href).toBe(
      new URL(helpHref('alerts/messages#down'), new URL(alice.url()).origin).href,
    )
    expect(await width(alice)).toBeLessThanOrEqual(360)
    await alice.getByRole('button', { name: 'Alert the next person' }).click()
    await expect.poll(links).toHaveLength(2)

    const bob = await phone('light')
    await bob.goto(links()[1] ?? '')
    await bob.getByRole('button', { name: 'Acknowledge' }).click()
    await bob.getByText('You acknowledged this at').waitFor()
    await alice.reload()
    await alice.getByText('Bob acknowledged this at').waitFor()
    expect(await alice.getByRole('button').count()).toBe(0)

    await monitor.passTime(86_400)
    expect(await monitor.incidents()).toMatchObject([{ acknowledged_by: 'Bob' }])
    expect(links()).toHaveLength(2)
  })
})
