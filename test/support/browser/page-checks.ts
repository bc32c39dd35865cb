/** What every page must satisfy in light mode, in dark mode and on a phone. */

import { readFileSync } from 'node:fs'
import type axe from 'axe-core'
import type { Page } from 'playwright-core'
import { isThorough } from '../thorough.ts'

const looks = { phone: ['light', 390], dark: ['dark', 1280], light: ['light', 1280] } as const
type Look = keyof typeof looks
const everyLook: Look[] = ['phone', 'dark', 'light']
/** Dark mode differs from light mode only in its colors, which no other rule looks at. */
const colorRules = ['color-contrast', 'link-in-text-block']

/** Minified, because each page has to receive and compile it. */
const axeSource = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8')

export async function loadAxe(page: Page): Promise<void> {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(axeSource)
}

export const drawn = (page: Page) =>
  page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))')

/** The elements that scroll sideways or cut their content off. Those for screen readers are 1 px small. */
export const tooWide = (page: Page) =>
  page.evaluate<string[]>(`[...document.querySelectorAll('html, body :not(input, select, svg *, .uplot *)')]
    .filter((one) => one === document.documentElement || getComputedStyle(one).overflowX !== 'visible')
    .filter((one) => one.checkVisibility() && one.clientHeight > 1 && one.scrollWidth > one.clientWidth)
    .map((one) => one.tagName + '.' + one.className)`)

/**
 * Returns the faults. The gate checks only a view's width, because axe needs half a second for each look. With
 * `shot`, screenshots are saved under names that start with it.
 */
export const checkPage = (page: Page, shot?: string): Promise<string[]> =>
  isThorough || shot !== undefined ? checkEveryLook(page, shot) : checkLooks(page, ['phone', 'light'], [])

/** For a few views that together have the colors and the layouts of the others. */
export const checkEveryLook = (page: Page, shot?: string): Promise<string[]> =>
  checkLooks(page, everyLook, everyLook, shot)

async function checkLooks(page: Page, shown: Look[], withAxe: Look[], shot?: string): Promise<string[]> {
  const faults: string[] = []
  await drawn(page)
  await page.locator('.waiting').first().waitFor({ state: 'detached' })
  for (const look of shown) {
    const [colorScheme, width] = looks[look]
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    await page.setViewportSize({ width, height: 800 })
    await page.evaluate('scrollTo(0, 0)')
    await drawn(page)
    if (withAxe.includes(look)) faults.push(...(await accessibilityFaults(page, look)))
    for (const element of await tooWide(page)) faults.push(`${look}: too wide: ${element}`)
    if (shot === undefined) continue
    // A window as tall as the page keeps the fixed navigation at its edge.
    await page.setViewportSize({
      width,
      height: await page.evaluate<number>('document.documentElement.scrollHeight'),
    })
    await page.screenshot({ path: `${shot}-${look}.png` })
  }
  return faults
}

async function accessibilityFaults(page: Page, look: Look): Promise<string[]> {
  await loadAxe(page)
  const options = { resultTypes: ['violations'], ...(look === 'dark' && { runOnly: colorRules }) }
  const violations = await page.evaluate<axe.Result[]>(
    `axe.run(${JSON.stringify(options)}).then((found) => found.violations)`,
  )
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${look}: ${id}: ${nodes[0]?.html}`)
}
