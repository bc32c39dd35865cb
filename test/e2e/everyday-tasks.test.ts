/** What an administrator changes after the first evening, from the screen alone. Each test builds on the last. */
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { type Host, startHost } from '../support/clocked/host.ts'
import { beginWithRegions } from '../support/clocked/regions.ts'
import type { Json } from '../support/coordinator/api.ts'
import { variant } from '../support/variant.ts'

const byHand = { period_s: 60, open_period_s: 60, timeout_s: 30, slow_s: 20, retest_wait_s: 5 }

describe.skipIf(chromiumPath === undefined)('everyday tasks', () => {
  let host: Host
  let browser: Browser
  let ann: Person
  let scene: Awaited<ReturnType<typeof beginWithRegions>>

  beforeAll(async () => {
    host = await startHost({ webRoot: webDirectory })
    // The dashboard takes the time from this header.
    host.api.app.server.prependListener('request', (_, response) =>
      response.setHeader('date', new Date(host.now.wallMs).toUTCString()),
    )
    const url = await host.api.app.listen({ host: '127.0.0.1', port: 0 })
    scene = await beginWithRegions(host, { kind: 'roundtrip', target: { address: 'scout@mail.example' } })
    await scene.story.ask('PATCH', scene.path, { quorum: 2, ...byHand })
    browser = await launchChromium(chromiumPath ?? '')
    ann = await Person.atUrl(browser, url, process.env.SCREENSHOTS)
    await ann.page.goto(`/#key=${host.api.operatorKey}`)
  })
  afterEach(() => expect(ann.faults.splice(0)).toEqual([]))
  afterAll(() => browser.close().finally(() => host.stop()))

  const chosenSpeed = () => ann.page.locator('.preset.chosen').innerText()
  const dialog = () => ann.page.getByRole('dialog')
  const policy = async (): Promise<Json> =>
    scene.story.ask('GET', `escalation-policies/${(await scene.monitor()).escalation_policy_id}`)
  async function openAlerts(): Promise<void> {
    await ann.press('Overview', 'Mail')
    await ann.tab('Alerts')
  }

  test('the overview names the customer, also if there is only one', async () => {
    await ann.see('Recent tests')
    expect(await ann.page.locator('.monitor-table tbody').innerText()).toMatch(/mail\.example\s+Acme/)
  })

  test('timings that were set by hand are Custom, with the time that the monitor states', async () => {
    await ann.press('Mail', 'Edit monitor')
    expect((await scene.monitor()).detection_bound_s).toBe(230)
    await expect.poll(chosenSpeed).toMatch(/^Custom\s+Within 3 min 50 s\s+4,320 messages a day/)
    await ann.look('monitor-custom')
  })

  test('a slower speed shows before and after, and Custom returns to the timings', async () => {
    await ann.pick('Classic')
    expect(await ann.field('Timeout').count()).toBe(0)
    await ann.press('Save')
    expect(await dialog().innerText()).toMatch(/Time to alert.*3 min 50 s.*19 min 10 s/s)
    await ann.look('monitor-slower')
    await ann.press('Keep editing')
    expect(await scene.monitor()).toMatchObject(byHand)
    await ann.pick('Custom')
    expect(await ann.field('Timeout').inputValue()).toBe('30 s')
    await ann.pick('Classic')
    await ann.press('Save', 'Save anyway')
    await expect
      .poll(scene.monitor)
      .toMatchObject({ period_s: 1200, timeout_s: 600, detection_bound_s: 1150 })
  })

  test('a monitor alerts sooner without a question, and as soon as its card said', async () => {
    await openAlerts()
    await ann.press('Change the speed')
    await expect.poll(chosenSpeed).toMatch(/^Classic/)
    await ann.pick('Quick')
    await expect.poll(chosenSpeed).toMatch(/^Quick\s+Within 9 min\s+288 messages/)
    await ann.press('Save')
    await expect
      .poll(scene.monitor)
      .toMatchObject({ follow_up: true, detection_bound_s: 540, messages_per_day: { received: 288 } })
  })

  test('Quick follows a change of locations, also if Save comes at once', async () => {
    for (const [vantages, period_s] of [
      [2, 600],
      [3, 900],
    ]) {
      await ann.press('Edit monitor')
      await expect.poll(chosenSpeed).toMatch(/^Quick/)
      await ann.open('Tested from')
      await ann.fill({ Locations: String(vantages) })
      await ann.field('Locations').press('Enter')
      await expect.poll(scene.monitor).toMatchObject({ vantages, period_s })
    }
  })

  test('leaving nobody to alert, or slowing several monitors, asks first', async () => {
    await ann.press('Edit monitor')
    await ann.choose('Escalation policy', 'None (no alerts)')
    await ann.press('Save')
    expect(await dialog().innerText()).toMatch(/Who is alerted.*Nobody/s)
    await ann.press('Keep editing', 'Overview')
    await ann.field('Select all shown').check()
    await ann.press('Quick or Classic')
    await ann.pick('Classic')
    await ann.see('Switch anyway')
    expect(await dialog().locator('.costs').innerText()).toMatch(/9 min.*19 min 10 s/s)
    await ann.look('bulk-slower')
    await ann.press('Cancel')
  })

  test('a second person is alerted after ten minutes', async () => {
    await openAlerts()
    await ann.press('Edit policy', 'Add step')
    await ann.page.getByRole('button', { name: 'New contact' }).last().press('Enter')
    await ann.choose('Channel', 'SMS')
    await ann.fill({ 'Contact name': 'Bob', 'Phone number': '+61491570157' })
    await ann.press('Add contact')
    await ann.look('policy-ladder')
    await ann.press('Save')
    await expect
      .poll(async () => (await policy()).steps.map(({ after_s }: Json) => after_s))
      .toEqual([0, 600])
    await openAlerts()
    await ann.see('+61491570157')
    expect(await ann.page.locator('.ladder').innerText()).toMatch(
      /At once.*10 min later, if not acknowledged\s+Bob/s,
    )
  })

  variant('nights go to another person', async () => {
    await ann.press('Edit policy')
    await ann.field('Alert somebody else at night').check()
    await ann.press('Save')
    await ann.see('Contact for nights must not be empty.')
    await ann.choose('Contact for nights', 'Bob')
    await ann.look('policy-nights')
    await ann.press('Save')
    await expect.poll(async () => (await policy()).steps[0].contact_ids).toEqual([])
    const schedules = await Promise.all(
      (await policy()).steps[0].schedule_ids.map((id: string) => scene.story.ask('GET', `schedules/${id}`)),
    )
    expect(schedules).toMatchObject([
      { hours: { from: '07:00', to: '22:00' }, time_zone: 'Australia/Sydney' },
      { hours: { from: '22:00', to: '07:00' }, name: 'Nights: Bob' },
    ])
    expect(schedules.filter(({ on_call }) => on_call !== null)).toHaveLength(1)
    await openAlerts()
    const nights = ann.page.locator('.paged-contact', { hasText: 'Nights: Bob' })
    expect(await nights.innerText()).toMatch(/\nBob\s.*\+61491570157/s)
  })

  variant('edits of a schedule outlast an override, which is entered in its time zone', async () => {
    const path = `schedules/${(await policy()).steps[0].schedule_ids[1]}`
    const schedule = () => scene.story.ask('GET', path)
    const { customer_id } = await scene.story.ask('PATCH', path, { time_zone: 'Asia/Tokyo' })
    await scene.story.ask('POST', 'contacts', {
      customer_id,
      name: 'Di',
      methods: [{ kind: 'sms', address: '+61491570158' }],
    })
    await ann.page.goto(`/#/${path}`)
    await ann.field('Bob').uncheck()
    await ann.field('Di').check()
    await ann.press('Add override')
    await ann.choose('Contact', 'Bob')
    const day = new Date(host.now.wallMs + 5 * 86_400_000).toISOString().slice(0, 10)
    await ann.fill({ Start: `${day}T10:00`, End: `${day}T12:00` })
    await ann.look('schedule-override')
    await ann.press('Save override')
    await ann.see('Bob, from')
    expect(await ann.field('Di').isChecked()).toBe(true)
    await ann.press('Save')
    await ann.see('Saved.')
    expect(await schedule()).toMatchObject({
      name: 'Nights: Di',
      overrides: [{ starts_at: `${day}T01:00:00.000Z` }],
    })
    await ann.open('Time zone')
    await ann.fill({ 'First day': new Date(host.now.wallMs + 25 * 86_400_000).toISOString().slice(0, 10) })
    await ann.press('Save')
    expect(await dialog().innerText()).toContain('nobody on call')
    await ann.look('schedule-gap')
    await ann.press('Keep editing')
  })

  test('alerts are paused for tonight, and tests go on', async () => {
    await ann.press('Overview', 'Mail', 'Pause', 'Tonight')
    await ann.look('pause-alerts')
    await ann.press('Schedule maintenance')
    await ann.see('Planned work')
    const { id, pause } = await scene.monitor()
    const [window] = (await scene.story.ask('GET', 'maintenance-windows')).data
    const endHour = new Date(window.ends_at).toLocaleTimeString('en-GB', { timeZone: 'Australia/Sydney' })
    expect([pause, window.monitor_ids, endHour]).toEqual([null, [id], '06:00:00'])
  })

  test("the domain's page shows that window, and a new one covers nothing unasked", async () => {
    await ann.page.goto('/#/maintenance-windows/new')
    await ann.fill({ Name: 'Disks' })
    await ann.press('Add maintenance window')
    await ann.see('Monitors must not be empty.')
    await ann.press('Cancel')
    await ann.see('1 monitor of mail.example')
    await ann.press('Overview', 'mail.example')
    await ann.see('Planned work')
    await ann.look('domain-maintenance')
  })
})
