import { expect, onTestFailed, onTestFinished, test } from 'vitest'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { answersAt, component, healthRoute, startDevCopy } from '../support/coordinator/dev-copy.ts'
import { patienceMs } from '../support/patience.ts'

test.skipIf(chromiumPath === undefined)(
  'npm run dev has sample history, follows every edit, and survives a broken one',
  async () => {
    const dev = await startDevCopy()
    onTestFinished(dev.stop)
    onTestFailed(() => console.log(dev.output()))
    const browser = await launchChromium(chromiumPath ?? '')
    onTestFinished(() => browser.close())
    const page = await browser.newPage()
    await page.goto(dev.dashboard)
    await page.getByRole('button', { name: 'Stop the server' }).waitFor()
    await page.getByRole('link', { name: 'shop.example delivery' }).first().click()
    await page.getByText('2 outages').waitFor()

    await page.evaluate('window.isSamePage = true')
    dev.edit(component, '<h1>', '<h1>Edited: ')
    await page.getByRole('heading', { name: 'Edited: shop.example delivery' }).waitFor()

    // The dashboard notices a restart by the end of its event stream.
    const stream = await fetch(`${dev.address}/v1/stream`, {
      headers: { authorization: `Bearer ${dev.key}` },
    })
    let hasEnded = false
    void stream
      .text()
      .catch(() => {})
      .then(() => {
        hasEnded = true
      })
    dev.edit(healthRoute, "'/healthz',", "'/healthz-1',,")
    await expect
      .poll(dev.output)
      .toMatch(/operations\.ts[\s\S]*coordinator starts again with your next change/)
    await expect.poll(() => hasEnded).toBe(true)
    await page.getByText('Live', { exact: true }).waitFor({ state: 'hidden' })
    dev.edit(healthRoute, "'/healthz-1',,", "'/healthz-2',")
    await expect.poll(() => answersAt(dev.address, '/healthz-2'), { timeout: patienceMs }).toBe(true)
    await page.getByText('Live', { exact: true }).waitFor()
    expect(await page.evaluate('window.isSamePage')).toBe(true)
    expect(dev.output()).not.toContain('ECONNREFUSED')
  },
)
