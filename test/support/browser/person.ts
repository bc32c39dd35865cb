/** A keyboard-only browser user in Sydney. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { patienceMs } from '../patience.ts'
import { watchFaults } from './faults.ts'
import { checkPage, drawn } from './page-checks.ts'
import { slowDown } from './slow-network.ts'

/** The tabs that contain several pages. */
const tabs = Object.entries({
  Monitors: ['Overview', 'Domains', 'Maintenance'],
  Incidents: ['Incidents', 'Warnings'],
  Alerts: ['Contacts', 'Schedules', 'Escalation policies', 'On-call team', 'Sent alerts'],
  Customers: ['Customers', 'Service levels'],
  Probes: ['Probes'],
  Settings: ['General', 'API keys', 'Audit log'],
})

/** The navigation adds the numbers of open incidents and unhealthy probes. */
const nameOf = (name: string) =>
  ({ Incidents: /^Incidents( \d+ open)?$/, Probes: /^Probes( \d+ unhealthy)?$/ })[name] ?? name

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
  static at(browser: Browser, port: number, shots?: string, host = 'mailscout.test'): Promise<Person> {
    return Person.atUrl(browser, `http://${host}:${port}`, shots)
  }

  /** Any certificate is accepted, because Chromium does not know a test's authority. */
  static async atUrl(browser: Browser, baseURL: string, shots?: string): Promise<Person> {
    const page = await browser.newPage({
      baseURL,
      ignoreHTTPSErrors: true,
      timezoneId: 'Australia/Sydney',
      reducedMotion: 'reduce',
    })
    const person = new Person(page, shots)
    watchFaults(page, baseURL, (fault) => person.faults.push(fault))
    if (process.env.TEST_DELAY_MS) await slowDown(page, Number(process.env.TEST_DELAY_MS))
    return person
  }

  field = (label: string) => this.page.getByLabel(label, { exact: true }).last()
  see = (text: string | RegExp, timeout = patienceMs) =>
    this.page.getByText(text).filter({ visible: true }).first().waitFor({ timeout })
  copy = (name: string) => this.page.getByRole('region', { name, exact: true }).innerText()
  choose = (name: string, label: string) =>
    this.page.getByRole('combobox', { name }).last().selectOption({ label })
  open = (summary: string) => this.page.locator('summary', { hasText: summary }).press('Enter')

  /** Presses buttons or links in order, opening a page's section, or "More features", first. */
  async press(...names: string[]): Promise<void> {
    for (const name of names) {
      const [tab] = tabs.find(([, pages]) => pages.includes(name)) ?? []
      const main = this.page.getByRole('navigation', { name: 'Main' })
      const isListed = async (name: string) =>
        (await main.getByRole('link', { name: nameOf(name), exact: true }).count()) > 0
      if (tab && (await isListed(tab))) await this.#activate(tab)
      if (tab && !(await isListed(name))) await this.press('Settings', 'More features')
      await this.#activate(name)
    }
  }

  /** Opens a tab within the page, whose name the navigation may have too. */
  async tab(name: string): Promise<void> {
    await this.page.locator('.tabs').getByRole('link', { name, exact: true }).press('Enter')
    await drawn(this.page)
  }

  /** Chooses one of the cards, whose names go on with their figures. */
  pick = (card: string) => this.page.getByRole('radio', { name: new RegExp(`^${card}`) }).check()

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
    const found = await checkPage(this.page, this.#shots && join(this.#shots, name))
    this.faults.push(...found.map((fault) => `${name}, ${fault}`))
  }

  async #activate(name: string): Promise<void> {
    const control = (role: 'button' | 'link') =>
      this.page.getByRole(role, { name: nameOf(name), exact: true })
    await control('button').or(control('link')).first().press('Enter')
    await drawn(this.page)
    // A page navigates after saving, which would undo the next press.
    await this.page
      .locator(':is(form, dialog) [aria-disabled=true]')
      .first()
      .waitFor({ state: 'detached', timeout: 120_000 })
    await drawn(this.page)
  }
}
