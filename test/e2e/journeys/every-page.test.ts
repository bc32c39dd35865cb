/** Ordered steps from an empty coordinator through every dashboard page, with real probes and real mail. */

import assert from 'node:assert/strict'
import { dayMs } from '../../../common/durations.ts'
import { demoRegions } from '../../../demo/setup.ts'
import type { Person } from '../../support/browser/person.ts'
import { addMadeUpYear } from '../../support/samples/made-up-year.ts'
import { byLevel, isThorough } from '../../support/thorough.ts'
import { channelSteps } from './channels.ts'
import { discoverySteps } from './discovery.ts'
import { domainSteps } from './domains.ts'
import { startSite } from './site.ts'
import { type Steps, walk } from './walk.ts'

async function addKey(ann: Person, name: string, role: string): Promise<string> {
  await ann.whileHolding(/\/v1\/customers/, async () => {
    await ann.press('API keys', 'Add API key')
    await ann.fill({ Name: name })
    // No role can be chosen yet, because a customer role would have no customer.
    assert.equal(await ann.page.getByRole('combobox', { name: 'Role' }).count(), 0)
  })
  await ann.choose('Role', role)
  await ann.press('Add API key')
  return await ann.copy('key')
}

async function signIn(person: Person, key: string): Promise<void> {
  await person.press('Use an API key')
  await person.fill({ 'API key': ` ${key} ` })
  await person.press('Sign in')
  await person.see(/^Live$/)
}

/** Returns them as `Tab: Page, Page; Tab`. */
async function openEveryPage(person: Person): Promise<string> {
  const main = person.page.getByRole('navigation', { name: 'Main' })
  const found: string[] = []
  for (const text of await main.locator('a.section-link[href^="#"]').allInnerTexts()) {
    const tab = text.replace(/\s+\d+\s+unhealthy$/, '')
    await person.press(tab)
    const pages = await main.getByRole('listitem').allInnerTexts()
    await person.press(...pages)
    found.push(pages.length === 0 ? tab : `${tab}: ${pages.join(', ')}`)
  }
  return found.join('; ')
}

const steps: Steps = {
  async 'the link signs in, and a key of her own gives her a name'({ ann, site }) {
    await ann.page.goto(`/#key=${site.key}`)
    await ann.see('No monitors yet')
    await ann.see('Alerts are not being sent.')
    await ann.look('overview-empty')
    const key = await addKey(ann, 'Ann Lee', 'Operator (all customers)')
    await ann.look('key-made')
    await ann.press('Sign out')
    await ann.see('Stay signed in')
    await ann.look('sign-in')
    await signIn(ann, key)
    await ann.page.reload()
    await ann.see('Ann Lee')
    assert.equal(
      await ann.page.evaluate('document.cookie + localStorage.length + sessionStorage.length'),
      '00',
    )
  },

  async 'three probes connect by the commands of their pages'({ ann, site }) {
    await ann.press('Overview', 'add a probe')
    for (const region of demoRegions) {
      await ann.fill({ Name: `${region}-1`, Location: region.toUpperCase() })
      await ann.press('Add probe')
      await ann.see('Waiting for the probe to connect…')
      await site.startProbe(region, await ann.copy('command'))
      await ann.see('Fixed on the host.')
      if (region === 'eu') await ann.look('probe-enrolment')
      await ann.press('Add another probe')
    }
  },

  async 'a reference server is added in the settings, where the environment locks the phone'({ ann, site }) {
    await ann.press('General')
    await ann.see('+61400000001')
    await ann.look('settings-empty')
    await ann.press('Edit Settings of all probes', 'Add server')
    await ann.fill({
      'Test address': 'scout@reference.example',
      'Host (optional)': '127.0.0.1',
      'Port (optional)': String(site.ports.reference),
    })
    await ann.press('Save')
    await ann.see('scout@reference.example')
  },

  async 'the first monitor is up within three minutes, two typing errors included'(world) {
    const { ann, site } = world
    const startedMs = performance.now()
    await ann.press('Overview', 'Add monitor', 'Add a single monitor by hand')
    await ann.choose('Mail server software', 'Other (SMTP)')
    await ann.fill({ 'Customer name': 'Acme' })
    await ann.choose('Country', 'Australia')
    await ann.look('add-monitor-1')
    await ann.press('Next')
    await ann.open('Server, port and TLS')
    await ann.fill({ Name: 'Acme mail', 'Test address': 'scout', Host: `127.0.0.1:${site.ports.customer}` })
    await ann.press('Next')
    await ann.isRefused('Test address must be one mail address')
    await ann.look('add-monitor-2')
    await ann.fill({ 'Test address': '<scout@Acme.example>' })
    await ann.press('Next')
    await ann.field('Topic URL').waitFor()
    await ann.look('add-monitor-3')
    await ann.choose('Channel', 'SMS')
    await ann.fill({ 'Contact name': 'Night shift', 'Phone number': '04' })
    await ann.press('Next')
    await ann.isRefused('Phone number has too few digits')
    await ann.fill({ 'Phone number': '0491 570 156' })
    await ann.press('Next')
    await ann.see('From ap, eu, us: Could not connect to the mail server.')
    await ann.look('add-monitor-4')
    await ann.open('Files that it writes')
    world.mailSystem = await site.startResponder(
      'customer',
      JSON.parse(await ann.copy('/etc/mailscout/responder.json')),
    )
    await ann.press('Copy install')
    await ann.see('The first test passed')
    await ann.press('Overview')
    await ann.see('Acme mail is up')
    assert.ok(performance.now() - startedMs < 180_000)
  },

  async 'a setting shows what the contract grants, and what it does to the detection time'({ ann }) {
    await ann.whileHolding(/\/monitors\/preview/, async () => {
      await ann.press('Acme mail', 'Edit monitor')
      await ann.pick('Custom')
      await ann.fill({ Interval: '10' })
      await ann.see('Interval must be a duration with a unit, from 1 s to 1 d, like 20 min.')
    })
    await ann.fill({ Interval: '10 s' })
    await ann.see('Interval must be at least 5 min in the service level standard.')
    await ann.press('Service levels', 'Add service level')
    await ann.fill({ Name: 'quick', 'Minimum interval': '5s' })
    await ann.press('Add service level')
    await ann.see('interval ≥ 5 s')
    await ann.press('Customers', 'Acme', 'Edit')
    await ann.choose('Service level', 'quick: 3 locations, interval ≥ 5 s')
    await ann.press('Save')
    await ann.see('Service level “quick”')
    await ann.press('Overview', 'Acme mail', 'Edit monitor')
    await ann.pick('Custom')
    await ann.fill({
      Interval: '10 s',
      Timeout: '8 s',
      'Latency threshold': '6 s',
      'Re-test delay': '1 s',
      'Alert delay after a rejection': '3 s',
      'Interval during an incident': '5 s',
    })
    await ann.see(/Within \d+ s/)
    await ann.look('monitor-settings')
    await ann.press('Save')
    await ann.see('Uptime, 30 d')
  },

  async 'a changed phone gets a test SMS, and the policy a second step'({ ann, site }) {
    await ann.press('Contacts', 'Night shift')
    await ann.fill({ 'Phone number': '0491 570 157' })
    await ann.press('Save', 'Send test SMS to Night shift, +61491570157')
    await ann.see('Accepted for +61491570157')
    assert.match(site.printed.join(), /\+61491570157/)
    await ann.press('Escalation policies', 'Night shift', 'Add step', 'Save')
    await ann.isRefused('Contacts to alert must not be empty.')
    await ann.field('Night shift').press('Space')
    await ann.press('Save')
    await ann.see('1 contact in 2 steps')
  },

  ...domainSteps,

  async 'an outage pages the new phone, and is acknowledged by name'({ ann, mailSystem }) {
    await ann.press('Overview')
    await mailSystem?.stop()
    await ann.see(/Acme mail has been down since .*UTC\+1[01]/, 120_000)
    await ann.see('Alerted Night shift by SMS.')
    await ann.press('Sent alerts')
    await ann.see('+61491570157')
    await ann.look('notifications')
    await ann.press('Overview')
    await ann.look('overview-outage')
    await ann.press('Acknowledge')
    await ann.page.getByTitle('Show times in UTC').press('Enter')
    await ann.see(/Acknowledged .*UTC by Ann Lee/)
    await ann.page.getByTitle('Show times in local time').press('Enter')
  },

  async 'a pause closes the incident, and ends by hand or at its time'({ ann, site, mailSystem }) {
    await ann.press('Acme mail', 'Pause')
    await ann.pick('Tests and alerts')
    await ann.press('For 1 h')
    await ann.look('pause')
    await ann.press('Pause now')
    await ann.see('Paused by Ann Lee')
    await ann.look('monitor-paused')
    await ann.press('Incidents')
    await ann.page.locator('a.code').press('Enter')
    await ann.see('Closed because the monitor was paused by Ann Lee')
    await ann.see(/^MX changed \d minutes? before$/)
    await ann.look('incident')
    await ann.press('Overview')
    await ann.see('Acme mail is paused')
    mailSystem?.restart()
    await site.admin`update monitors set resume_at = now() + interval '3 seconds'`
    await ann.see('Acme mail is up')
    await ann.press('Customers', 'Acme', 'Pause', 'Pause now')
    await ann.see('1 monitor, 1 paused')
    await ann.press('Resume', 'Overview')
    await ann.see('Acme mail is up')
  },

  async 'maintenance is announced, and made weekly'({ ann }) {
    await ann.press('Acme mail')
    await ann.tab('Alerts')
    await ann.press('Schedule maintenance')
    await ann.fill({ Name: 'New disks' })
    await ann.press('Add maintenance window')
    await ann.see('now, until')
    await ann.press('Overview')
    await ann.see('Acme mail is in maintenance until')
    await ann.press('Maintenance', 'New disks')
    await ann.choose('Repeat', 'Every week')
    // The window is never removed, so on a fixed weekday it would silence later steps for an hour every week.
    const day = new Date(Date.now() + 3 * dayMs).toLocaleDateString('en', { weekday: 'long' })
    await ann.field(day).press('Space')
    await ann.press('Save')
    await ann.see(`Every ${day} at 02:00 for 1 h, Australia/Sydney`)
  },

  async 'a year is drawn from roll-ups, with the reasons for its gaps'({ ann, site: { admin } }) {
    await addMadeUpYear(admin, 31 * 24)
    await admin`delete from rollups where period = 'week' or
      extract(day from now() - start_at) in (20, 21, 22) or
      extract(day from now() - start_at) between 100 and 130`
    await admin`insert into pauses select customer_id, id, now() - interval '132 days', now() - interval '99 days' from monitors`
    await ann.press('Overview')
    await ann.look('overview')
    await ann.press('Acme mail')
    await ann.look('monitor')
    await ann.field('1 y').press('Space')
    await ann.page.reload()
    await ann.open('Percentiles')
    await ann.open('earlier')
    await ann.see('33 d from')
    await ann.page.getByRole('slider').press('Home')
    await ann.page.getByRole('slider').press('ArrowRight')
    await ann.see('1,512 tests, none failed; median')
    await ann.page.getByRole('slider').blur()
    await ann.look('monitor-year')
  },

  async 'a service with a login is added, changed without its password, found and deleted'({ ann, site }) {
    await ann.press('Domains', 'Mail systems', 'Add mail system')
    await ann.fill({ Name: 'Head office' })
    await ann.press('Add mail system')
    await ann.see('no monitors')
    await ann.press('Overview', 'Add monitor', 'Add a single monitor by hand')
    await ann.choose('Monitor type', 'IMAP service check')
    await ann.press('Next')
    await ann.open('Log in too')
    await ann.fill({
      Name: '<b>IMAP</b>',
      Host: `127.0.0.1:${site.ports.customer}`,
      User: 'scout',
      Password: 'secret',
    })
    await ann.press('Next')
    await ann.see('Send alerts to')
    await ann.press('Next')
    await ann.see('From ap, eu, us: The TLS handshake failed.')
    await ann.press('Edit monitor')
    await ann.choose('Mail system', 'Head office')
    await ann.open('Port, TLS and more')
    await ann.fill({ Folder: 'Archive' })
    await ann.look('service-settings')
    await ann.press('Save')
    await ann.see('Waiting for the first test…')
    await ann.page.goto('/#/?search=imap')
    await ann.see('1 of 2')
    await ann.whileHolding(/\/(history|results)\b/, async () => {
      await ann.press('<b>IMAP</b>', 'Edit monitor', 'Delete', 'Delete now')
      await ann.see('No matching monitors.')
    })
  },

  // The gate has discovery in wizard.test.ts and first-evening.test.ts.
  ...(isThorough && discoverySteps),

  async 'every list, and every form of it'({ ann }) {
    for (const title of [
      'Maintenance',
      'Contacts',
      'Escalation policies',
      'Mail systems',
      'Customers',
      'Service levels',
      'Probes',
      'API keys',
    ]) {
      const name = title.toLowerCase().replace(' ', '-')
      const openList = () => ann.press(...(title === 'Mail systems' ? ['Domains', title] : [title]))
      await openList()
      await ann.look(name)
      for (const [page, link] of Object.entries({
        new: '.page-head a.button-primary',
        one: '.table tbody th a',
      })) {
        await ann.page.locator(link).first().press('Enter')
        if (title === 'Customers' && page === 'one') await ann.press('Edit')
        if (title === 'Probes' && page === 'one') await ann.tab('Host and upgrade')
        await ann.field(title === 'Customers' ? 'Customer name' : 'Name').waitFor()
        await ann.look(`${name}-${page}`)
        await openList()
      }
    }
    await ann.press('Audit log')
    await ann.see('Ann Lee paused monitor Acme mail')
    await ann.look('log')
    await ann.press('Incidents')
    await ann.look('incidents')
    await ann.choose('Acknowledged', 'No')
    await ann.page.reload()
    await ann.see('None found.')
  },

  async 'each role has its pages, and is signed out when its key is revoked'({ ann, another }) {
    const common =
      'Monitors: Overview, Domains, Maintenance, Status pages; Incidents: Incidents, Warnings; Alerts: Escalation policies, Contacts, Schedules, Sent alerts'
    const roles = [
      [
        'Auditor (all customers)',
        `${common}; Probes; Monthly reports; Settings: General, Users, API keys, Audit log, Deleted, Your account, More features`,
        0,
      ],
      ['Editor', `${common}; Monthly reports; Settings: Users, API keys, Audit log, Your account`, 1],
      ['Viewer', `${common}; Monthly reports; Settings`, 0],
    ] as const
    for (const [role, pages, adds] of byLevel({ gate: roles.slice(1, 2), all: [...roles] })) {
      const other = await another()
      await other.page.goto('/')
      await signIn(other, await addKey(ann, role, role))
      assert.equal(await other.page.getByRole('link', { name: 'Add monitor' }).count(), adds)
      await other.press('Acme mail', 'Edit monitor')
      assert.equal(await openEveryPage(other), pages)
      await other.press('Contacts', 'Night shift')
      await other.see('receipt not confirmed')
      assert.equal(await other.field('Name').isEnabled(), adds === 1)
      assert.deepEqual(other.faults, [])
      await ann.press('Done', role, 'Revoke', 'Revoke now')
      await other.see('Your session has ended')
      await other.page.close()
    }
  },

  async 'deleting says what stands against it, and what goes with it'({ ann }) {
    await ann.press('Contacts', 'Night shift', 'Delete')
    await ann.see('remove it there first')
    assert.equal(await ann.page.getByRole('button', { name: 'Delete now' }).count(), 0)
    await ann.press('Close', 'Customers', 'Acme', 'Edit', 'Delete')
    await ann.see('1 contact will be deleted. Night shift')
    await ann.look('customer-delete')
    await ann.press('Delete now')
    await ann.see('No customers yet.')
    await ann.press('Incidents')
    await ann.page.locator('a.code').press('Enter')
    await ann.see('Incident opened')
    await ann.press('Overview')
    await ann.see('No monitors yet')
  },

  ...channelSteps,

  async 'a probe is retired'({ ann }) {
    await ann.press('Probes', 'eu-1', 'Retire', 'Retire now')
    await ann.see('Add probe')
    await ann.open('retired probe')
    await ann.page.locator('details').getByRole('link', { name: 'eu-1' }).waitFor()
  },
}

walk(() => startSite(async () => ({ MAILSCOUT_TRIAL: 'on' })), steps)
