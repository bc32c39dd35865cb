/** A keyboard-only browser user in Sydney. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import axe from 'axe-core'
import type { Browser, Page } from 'playwright-core'
import { watchFaults } from './faults.ts'
import { slowDown } from './slow-network.ts'

const looks = { light: ['light', 1280], dark: ['dark', 1280], phone: ['light', 390] } as const

/** The tabs that contain several pages. */
const tabs = Object.entries({
  Monitors: ['Overview', 'Domains', 'Mail systems', 'Maintenance'],
  Incidents: ['Incidents', 'Warnings'],
  Alerting: ['Contacts', 'Schedules', 'Escalation policies', 'Team'],
  Customers: ['Customers', 'Service levels'],
  Settings: ['General', 'Probes', 'API keys', 'Audit log'],
})

export class Person {
  readonly page: Page
  /** What `watchFaults` and `look` found. */
  readonly faults: string[] = []
  readonly #shots: string | undefined

  private constructor(page: Page, shots: string | undefined) {
    this.page = page
    this.#shots = shots
  }

  /**
   * `shots` is an optional folder for screenshots. The host is not localhost, which browsers trust like
   * https: plain http is the harder case for cookies.
   */
  static async at(browser: Browser, port: number, shots?: string, host = 'mailscout.test'): Promise<Person> {
    const baseURL = `http://${host}:${port}`
    const page = await browser.newPage({ baseURL, timezoneId: 'Australia/Sydney', reducedMotion: 'reduce' })
    const person = new Person(page, shots)
    watchFaults(page, baseURL, (fault) => person.faults.push(fault))
    if (process.env.TEST_DELAY_MS) await slowDown(page, Number(process.env.TEST_DELAY_MS))
    await page.addInitScript(axe.source)
    return person
  }

  field = (label: string) => this.page.getByLabel(label, { exact: true }).last()
  see = (text: string | RegExp, timeout = 30_000) =>
    this.page.getByText(text).filter({ visible: true }).first().waitFor({ timeout })
  copy = (name: string) => this.page.getByRole('region', { name, exact: true }).innerText()
  choose = (name: string, label: string) =>
    this.page.getByRole('combobox', { name }).last().selectOption({ label })
  open = (summary: string) => this.page.locator('summary', { hasText: summary }).press('Enter')

  /** Presses buttons or links in order, opening a page's tab first. */
  async press(...names: string[]): Promise<void> {
    for (const name of names) {
      const [tab, pages] = tabs.find(([, pages]) => pages.includes(name)) ?? []
      const main = this.page.getByRole('navigation', { name: 'Main' })
      // With only one customer, the pages of that tab are among the settings.
      const isMoved = tab === 'Customers' && (await main.getByRole('link', { name: tab }).count()) === 0
      if (tab) await this.#activate(isMoved ? 'Settings' : tab)
      if (isMoved || name !== pages?.[0]) await this.#activate(name)
    }
  }

  async fill(values: Record<string, string>): Promise<void> {
    for (const [label, value] of Object.entries(values)) await this.field(label).fill(value)
  }

  /** Expects a 4xx response, which would otherwise be reported as an error. */
  async isRefused(text: string): Promise<void> {
    await this.see(text)
    assert.match(this.faults.pop() ?? '', /^4\d\d for /)
  }

  /** Requests to a matching URL reach the coordinator only after `act`. */
  async whileHolding(url: RegExp, act: () => Promise<void>): Promise<void> {
    const acted = Promise.withResolvers<void>()
    await this.page.route(url, (route) => acted.promise.then(() => route.fallback()))
    await act().finally(acted.resolve)
    await this.page.unrouteAll({ behavior: 'wait' })
  }

  /** Checks the current page in light mode, in dark mode and at phone width. */
  async look(name: string): Promise<void> {
    const { page, faults } = this
    await page.locator('.waiting').first().waitFor({ state: 'detached' })
    for (const [look, [colorScheme, width]] of Object.entries(looks).reverse()) {
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize({ width, height: 800 })
      await page.evaluate('scrollTo(0, 0)')
      await this.#drawn()
      const violations = await page.evaluate<axe.Result[]>(
        'axe.run({ resultTypes: ["violations"] }).then((found) => found.violations)',
      )
      for (const { id, impact, nodes } of violations)
        if (impact === 'serious' || impact === 'critical')
          faults.push(`${name}, ${look}: ${id}: ${nodes[0]?.html}`)
      if ((await page.evaluate<number>('document.documentElement.scrollWidth')) > width)
        faults.push(`${name}, ${look}: too wide`)
      if (this.#shots)
        await page.screenshot({ path: join(this.#shots, `${name}-${look}.png`), fullPage: true })
    }
  }

  async #activate(name: string): Promise<void> {
    const control = (role: 'button' | 'link') => this.page.getByRole(role, { name, exact: true })
    await control('button').or(control('link')).first().press('Enter')
    await this.#drawn()
    // A page navigates after saving, which would undo the next press.
    await this.page
      .locator(':is(form, dialog) [aria-disabled=true]')
      .first()
      .waitFor({ state: 'detached', timeout: 120_000 })
    await this.#drawn()
  }

  #drawn = () =>
    this.page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))')
}
