/** The Locations page with one probe, and with 30 in every state. Set SCREENSHOTS to a folder to save it. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { dayMs, hourMs } from '../../common/durations.ts'
import { builtInProbeId } from '../../coordinator/core/operations/built-in.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { type Json, startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { builtProbe } from '../support/probe/archive.ts'
import { addTests, countTests, healthOf, throughRelay } from '../support/samples/probe-day.ts'
import { addAssignment, addProbe } from '../support/samples/records.ts'
import { variant } from '../support/variant.ts'

let api: TestApi
let browser: Browser
let ann: Person
const monitors: Json[] = []

async function add(name: string, region: string, columns: Json = {}) {
  const probe = await addProbe(api.admin, region, name)
  const usual = {
    version: '0.10.0',
    health: healthOf(),
    last_seen_at: Date.now() + dayMs,
    return_address: `rt@${probe.id.slice(-6)}.probe.example`,
  }
  await api.admin`update probes set ${api.admin({ ...usual, ...columns })} where id = ${probe.id}`
  return probe
}

/** Sydney has been cut off for three hours, and one server was down for all of them before that. */
async function addFleet(): Promise<void> {
  const sydney = await add('Sydney', 'ap', { contradicted: 12, monitors_held: 12, version: '0.9.0' })
  const frankfurt = await add('Frankfurt', 'eu', { asn: 64500 })
  const virginia = await add('Virginia', 'us', { health: throughRelay('smtp.relay.example') })
  await add('London', 'uk', { asn: 64500, impairments: ['disk_full'] })
  await add('Tokyo', 'jp', { last_seen_at: Date.now() - hourMs, version: '0.8.0' })
  await add('Oslo', 'no', { drained_until: Date.now() + hourMs })
  await add('Lima', 'pe', { clock_offset_ms: 4000 })
  await add('Cairo', 'eg', { retired_at: Date.now() })
  await api.operator('POST', '/v1/probes', { name: 'Mumbai', region: 'in' })
  for (let rack = 1; rack <= 21; rack++)
    await add(
      `mailscout-probe-${rack}.datacenter.amsterdam.infrastructure.example`,
      `europe-west-${rack % 3}`,
    )
  await api.admin`select add_result_week(now() - interval '1 week')`
  const every20 = (from: number, to: number) =>
    Array.from({ length: (to - from) / 20 }, (_, n) => from + 20 * n)
  for (const probe of [sydney, frankfurt, virginia]) {
    for (const monitor of monitors) await addAssignment(api.admin, monitor, probe.id)
    await addTests(api.admin, probe, monitors, probe === sydney ? 'refused' : 'ok', every20(1, 181))
    await addTests(api.admin, probe, monitors, 'ok', every20(181, 1441))
    await addTests(api.admin, probe, monitors.slice(0, 1), 'refused', every20(600, 720))
  }
  await countTests(api.database)
}

const entry = () => ann.page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: /^Probes/ })
const rowOf = (name: string) =>
  ann.page.getByRole('row').filter({ has: ann.page.getByRole('rowheader', { name }) })

async function openOverview(): Promise<void> {
  await ann.page.goto('/#/')
  await ann.page.reload()
  await ann.see(/^Live$/)
}

describe.skipIf(chromiumPath === undefined)('locations', () => {
  beforeAll(async () => {
    api = await startTestApi({ webRoot: webDirectory, probeFolder: await builtProbe(), version: '0.10.0' })
    const { ask } = await api.customer('Acme')
    for (let number = 1; number <= 12; number++) {
      const host = `mail${number}.example`
      const settings = { name: `IMAP ${host}`, kind: 'imap', target: { host }, period_s: 1200 }
      monitors.push((await ask('POST', '/v1/monitors', settings)).body)
    }
    await add('built-in', 'local', { id: builtInProbeId, return_address: 'rt@local.no-return.invalid' })
    browser = await launchChromium(chromiumPath ?? '')
    const url = await api.app.listen({ host: '127.0.0.1', port: 0 })
    ann = await Person.atUrl(browser, url, process.env.SCREENSHOTS)
    await ann.page.goto(`/#key=${api.operatorKey}`)
    await ann.see(/^Live$/)
  })
  afterAll(() => browser.close().finally(() => api.stop()))

  test('one probe is not in the navigation, but More features leads to adding another', async () => {
    await ann.see('IMAP mail1.example')
    expect(await entry().count()).toBe(0)
    await ann.press('Settings', 'More features', 'Probes')
    await ann.see('Add probe')
    await ann.see('Service checks only')
  })

  test("the only probe's page has no figures, and follows its health", async () => {
    await api.admin`update probes set impairments = '{disk_full}'`
    await ann.page.goto(`/#/probes/${builtInProbeId}`)
    await ann.see(/^Faulty$/)
    await api.admin`update probes set impairments = '{}'`
    expect(await ann.page.locator('main h2').allInnerTexts()).not.toContain('Last 24 hours')
    await ann.page.getByRole('heading', { name: 'Faulty' }).waitFor({ state: 'detached' })
  })

  describe('of 30 probes', () => {
    beforeAll(addFleet)

    test('one click from the overview says why a probe is unwell', async () => {
      await openOverview()
      await entry().filter({ hasText: '4 unhealthy' }).click()
      expect(await rowOf('London').innerText()).toMatch(
        /Faulty\s+Its disk is full.*\(AS64500\) as Frankfurt/s,
      )
      expect(await rowOf('Tokyo').innerText()).toMatch(/Offline.*Last seen.*no tests/s)
      expect(await rowOf('Frankfurt').innerText()).toMatch(/Healthy.*6 failed, as at other probes/s)
      await ann.look('locations')
    })

    test('one click says which probes need an upgrade, and the second gives the command', async () => {
      await openOverview()
      await entry().click()
      await ann.see('2 need an upgrade')
      const outdated = ann.page.getByRole('row').filter({ hasText: 'Outdated' }).getByRole('rowheader')
      expect(await outdated.allInnerTexts()).toEqual(['Tokyo', 'Sydney'])
      await rowOf('Sydney').getByRole('button', { name: 'Upgrade' }).click()
      expect(await ann.copy('upgrade command')).toMatch(/install\.sh.* upgrade/)
      await ann.press('Close')
    })

    variant(
      'the search leads to a page that starts with the health, and pages the failing monitors',
      async () => {
        await ann.press('Search /')
        await ann.page.getByRole('combobox', { name: 'Search' }).fill('sydn')
        await ann.page.keyboard.press('Enter')
        await ann.see('550 5.3.0 mail system failure')
        const headings = await ann.page.locator('main h2').allInnerTexts()
        expect(headings.slice(0, 4)).toEqual([
          'Faulty',
          'Checks',
          'Last 24 hours',
          'Monitors that fail only from this probe',
        ])
        await ann.look('probe-faulty')
        await ann.press('Show more')
        await ann.see('IMAP mail1.example')
        await api.admin`update probes set contradicted = 0`
        await ann.see(/^Healthy$/)
        expect(ann.faults).toEqual([])
      },
    )

    variant(
      'a lost probe offers Replace host in the list and atop its page, which gives the command',
      async () => {
        await openOverview()
        await entry().click()
        await rowOf('Tokyo').waitFor()
        expect(await ann.page.getByRole('button', { name: 'Replace host' }).count()).toBe(1)
        await rowOf('Tokyo').getByRole('link').first().click()
        await ann.page.getByRole('region', { name: 'Health' }).waitFor()
        await ann.page.locator('.page-head').getByRole('button', { name: 'Replace host' }).waitFor()
        expect(
          (await ann.page.locator('main').innerText()).match(/^Offline$|is offline/gm)?.length,
        ).toBeLessThan(3)
        await ann.look('probe-lost')
        await entry().click()
        await rowOf('Tokyo').getByRole('button', { name: 'Replace host' }).click()
        await ann.see('no responder needs an update')
        await ann.look('replace-host')
        await ann.press('Replace host now')
        expect(await ann.copy('command')).toMatch(/install\.sh.* install /)
        await ann.look('replace-host-command')
        // One that is out of service is not reported as offline, and needs the button all the same.
        await api.admin`update probes set last_seen_at = now() - interval '1 hour' where name = 'Oslo'`
        await entry().click()
        await rowOf('Oslo').getByRole('link').first().click()
        await ann.press('Replace host', 'Replace host now')
        await ann.copy('command')
        await ann.see('Out of service until')
        await ann.tab('Host and upgrade')
      },
    )
  })
})
