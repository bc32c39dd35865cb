/** The picture of "Add monitor" comes from a new `mailscout serve`, because the demo's domains have their monitors. */
import type { Browser } from 'playwright-core'
import { freePort } from '../../../demo/free-port.ts'
import { startServe } from '../../support/coordinator/served.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { openPage, save } from './save.ts'

export async function takeAddMonitor(browser: Browser, DATA_DIR: string): Promise<void> {
  // The MX has no address, so nothing connects to it.
  const dns = await dnsServer({ 'acme.example': { MX: ['mx.acme.example'] } })
  const PORT = String(await freePort())
  const served = await startServe({ DATA_DIR, PORT, MAILSCOUT_DNS: dns.address })
  try {
    const page = await openPage(browser)
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
    await page.goto(`http://localhost:${PORT}/${/#link=\S+/.exec(served.output())?.[0]}`)
    await press('Sign in')
    await press('Continue')
    await page.getByLabel('Domain or address').fill('acme.example')
    await press('Find services')
    await press('Next')
    await page.getByLabel('Mail system').selectOption('plain')
    await press('Next')
    await page.getByText('Recommended').waitFor()
    await save(page, 'add-monitor', 640)
  } finally {
    await served.stop()
    dns.close()
  }
}
