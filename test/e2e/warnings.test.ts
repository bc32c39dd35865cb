/** The Warnings page with each type of subject. Set SCREENSHOTS to a folder to save it. */
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { beginProblem, endProblem } from '../support/warnings/problems.ts'
import { WarningStory } from '../support/warnings/story.ts'

const problems = [
  'responder_outdated',
  'spool_full',
  'probe',
  'probe_listed',
  'destination_disabled',
  'backup',
] as const

test.skipIf(chromiumPath === undefined)(
  'each is listed, filtered, muted and followed to its end',
  async () => {
    const story = await WarningStory.begin({ webRoot: webDirectory })
    for (const name of problems) await beginProblem(story, name)
    await story.until(6 * 60)
    const browser = await launchChromium(chromiumPath ?? '')
    onTestFinished(() => browser.close())
    const page = await browser.newPage({
      baseURL: await story.api.app.listen({ host: '127.0.0.1', port: 0 }),
    })
    await page.clock.setFixedTime(story.nowMs)
    await page.goto(`/#key=${story.api.operatorKey}`)
    await page.getByText(/^Live$/).waitFor()
    await page.goto('/#/warnings')
    const names = () =>
      expect.poll(async () => (await page.locator('.warning-subject a').allTextContents()).toSorted())
    await names().toEqual(['Daily backup', 'Mail', 'Probe eu-1', 'Probe sa-1', 'Slack of Alice', 'mx1'])
    const { SCREENSHOTS } = process.env
    expect(await checkPage(page, SCREENSHOTS && `${SCREENSHOTS}/warnings`)).toEqual([])

    await page.getByLabel('About').selectOption('Probes')
    await names().toEqual(['Probe eu-1', 'Probe sa-1'])
    await endProblem(story, 'probe_listed')
    await story.until(7 * 60)
    await names().toEqual(['Probe eu-1'])
    await page.getByRole('button', { name: 'Mute' }).click()
    await page.getByText('muted by').waitFor()
    await page.getByRole('link', { name: 'Probe eu-1' }).click()
    await page.getByRole('heading', { level: 1, name: 'eu-1' }).waitFor()
  },
)
