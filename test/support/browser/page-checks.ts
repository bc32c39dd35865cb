/** What every page must satisfy in light mode, in dark mode and on a phone. */
import axe from 'axe-core'
import type { Page } from 'playwright-core'

const looks = { phone: ['light', 390], dark: ['dark', 1280], light: ['light', 1280] } as const
/** Dark mode differs from light mode only in its colors, which no other rule looks at. */
const colorRules = ['color-contrast', 'link-in-text-block']

export const drawn = (page: Page) =>
  page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))')

/** The elements that scroll sideways or cut their content off. Those for screen readers are 1 px small. */
export const tooWide = (page: Page) =>
  page.evaluate<string[]>(`[...document.querySelectorAll('html, body :not(input, select, svg *, .uplot *)')]
    .filter((one) => one === document.documentElement || getComputedStyle(one).overflowX !== 'visible')
    .filter((one) => one.checkVisibility() && one.clientHeight > 1 && one.scrollWidth > one.clientWidth)
    .map((one) => one.tagName + '.' + one.className)`)

/** Returns the faults. With `shot`, screenshots are saved under names that start with it. */
export async function checkPage(page: Page, shot?: string): Promise<string[]> {
  const faults: string[] = []
  await drawn(page)
  await page.locator('.waiting').first().waitFor({ state: 'detached' })
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(axe.source)
  for (const [look, [colorScheme, width]] of Object.entries(looks)) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    await page.setViewportSize({ width, height: 800 })
    await page.evaluate('scrollTo(0, 0)')
    await drawn(page)
    const options = { resultTypes: ['violations'], ...(look === 'dark' && { runOnly: colorRules }) }
    const violations = await page.evaluate<axe.Result[]>(
      `axe.run(${JSON.stringify(options)}).then((found) => found.violations)`,
    )
    for (const { id, impact, nodes } of violations)
      if (impact === 'serious' || impact === 'critical') faults.push(`${look}: ${id}: ${nodes[0]?.html}`)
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
