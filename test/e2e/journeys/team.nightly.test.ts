/** A service provider's journey: four staff on a rota, and sixty customers at one server. In order. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { SMTPServer } from 'smtp-server'
import { afterAll } from 'vitest'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { demoRegions } from '../../../demo/setup.ts'
import type { Person } from '../../support/browser/person.ts'
import { client, startIdentityProvider } from '../../support/servers/identity-provider.ts'
import { type Site, startSite } from './site.ts'
import { type Steps, walk } from './walk.ts'

const staff = { 'Ann Lee': '+61491570156', Ben: '+61491570157', Cleo: '+61491570158', Dan: '+61491570159' }
const customers = Array.from({ length: 60 }, (_, index) => `Customer ${String(index + 1).padStart(2, '0')}`)
const accounts = { ann: { name: 'Ann Lee', email: 'ann@msp.example', email_verified: true, groups: ['noc'] } }

const smsTo = (site: Site, phone: string) => site.printed.filter((line) => line.includes(phone))

/** How many incidents Ann's messages of this kind have covered. */
async function toAnn(site: Site, kind: 'down' | 'resolved'): Promise<number> {
  const incidents = await site.admin`
    select distinct incident_id from pages
    where kind = ${kind} and state = 'accepted' and address = ${staff['Ann Lee']}`
  return incidents.length
}

async function until(isMet: () => boolean | Promise<boolean>): Promise<void> {
  const signal = AbortSignal.timeout(120_000)
  while (!(await isMet())) await setTimeout(200, undefined, { signal })
}

async function signIn(person: Person, login: string): Promise<void> {
  await person.press('Continue with single sign-on')
  await person.page.getByPlaceholder('Enter any login').fill(login)
  await person.page.getByPlaceholder('and password').fill('any')
  await person.page.getByRole('button', { name: 'Sign-in' }).click()
  await person.page.getByRole('button', { name: 'Continue' }).click()
}

let provider: Awaited<ReturnType<typeof startIdentityProvider>> | undefined
let server: SMTPServer | undefined
const startServer = async (site: Site) => {
  server = new SMTPServer({ disabledCommands: ['STARTTLS'], disableReverseLookup: true, closeTimeout: 1 })
  server.on('error', () => {})
  await once(server.listen(site.ports.customer, '127.0.0.1'), 'listening')
}
const stopServer = () => new Promise<void>((done) => (server ? server.close(done) : done()))
/** Skips the minutes by which an update is delayed. */
const releaseUpdates = (site: Site) =>
  site.admin`
      with earlier as (
        update pages set accepted_at = created_at - interval '5 min' where state = 'accepted')
      update alert_reviews set due_at = now()`

const steps: Steps = {
  async 'single sign-on refuses a stranger, and names a member of staff'({ ann, another }) {
    const stranger = await another()
    await stranger.page.goto('/')
    await signIn(stranger, 'eve')
    await stranger.see('Your account has no role here.')
    await stranger.look('team-sign-in')
    await stranger.page.close()
    await ann.page.goto('/#/probes/new')
    await signIn(ann, 'ann')
    await ann.see('Ann Lee (ann@msp.example)')
    const requestsToProvider = ann.faults.splice(0)
    assert.ok(
      requestsToProvider.every((fault) => fault.startsWith(provider?.issuer ?? '')),
      `${requestsToProvider}`,
    )
  },

  async 'three probes connect, and get a reference server'({ ann, site }) {
    for (const region of demoRegions) {
      await ann.fill({ Name: `${region}-1`, Location: region })
      await ann.press('Add probe')
      await ann.see('Waiting for the probe to connect…')
      await site.startProbe(region, await ann.copy('command'))
      await ann.see('Fixed on the host.')
      await ann.press('Add another probe')
    }
    // Use a host name, so that the self-check also covers the probe's DNS.
    site.dns.zone['mx.reference.example'] = { A: ['127.0.0.1'] }
    await ann.press('General')
    await ann.press('Edit Settings of all probes', 'Add server')
    await ann.fill({
      'Test address': 'scout@reference.example',
      'Host (optional)': 'mx.reference.example',
      'Port (optional)': String(site.ports.reference),
    })
    await ann.press('Save')
    await ann.see('scout@reference.example')
  },

  async 'four staff, a rota and a spreadsheet give 60 monitored customers in five minutes'({ ann, site }) {
    await startServer(site)
    const startedMs = performance.now()
    for (const [name, phone] of Object.entries(staff)) {
      await ann.press('On-call team', 'Add contact')
      await ann.choose('Channel', 'SMS')
      await ann.fill({ Name: name, 'Phone number': phone })
      await ann.press('Add contact')
      await ann.see(phone)
    }
    await ann.press('On-call team', 'Add schedule')
    // The default is a past Monday, whose turn may have ended already.
    const firstDay = isoTime(Date.now() - 2 * dayMs).slice(0, 10)
    for (const name of Object.keys(staff)) await ann.field(name).press('Space')
    await ann.fill({ Name: 'Rota', 'First day': firstDay })
    await ann.press('Add schedule')
    await ann.see('On call: Ann')
    await ann.press('On-call team', 'Add escalation policy')
    await ann.fill({ Name: 'On call' })
    await ann.field('Rota').press('Space')
    await ann.press('Add escalation policy')
    await ann.see('in 1 step')
    await ann.press('Service levels', 'Add service level')
    await ann.fill({ Name: 'managed', 'Minimum interval': '15 s' })
    await ann.choose('Team policy', 'On call')
    await ann.press('Add service level')
    await ann.see('interval ≥ 15 s')

    const rows = customers.map((name, index) => {
      site.dns.zone[`mail.c${index}.example`] = { A: ['127.0.0.1'] }
      return `${name};mail.c${index}.example;${site.ports.customer};smtp`
    })
    const buffer = Buffer.from(['\ufeffOur clients;;;', 'CLIENT;Server;Port;Types', ...rows].join('\r\n'))
    await ann.press('Overview', 'Add monitor', 'Import a spreadsheet')
    await ann.field('Excel or CSV file').setInputFiles({ name: 'clients.csv', mimeType: 'text/csv', buffer })
    await ann.choose('Default service level', 'managed: 3 locations, interval ≥ 15 s')
    await ann.press('Preview', 'Import 60 rows')
    await ann.see('Created 60 customers and 60 monitors.')
    await ann.press('Show monitors')
    await ann.see('All 60 monitors are up', 240_000)
    assert.ok(performance.now() - startedMs < 300_000)
  },

  async 'the overview is compact, and the team has its page and calendar'({ ann }) {
    await ann.look('team-overview')
    assert.ok((await ann.page.evaluate<number>('document.documentElement.scrollHeight')) < 4000)
    await ann.press('On-call team')
    await ann.look('team')
    await ann.press('Rota')
    await ann.see('Calendar feed')
    await ann.look('team-schedule')
  },

  async 'an export applies without changes, and then with shorter times'({ site }) {
    const config = await site.api.get<{ customers: { monitors: object[] }[] }>('/v1/config')
    const apply = async () => (await site.api.post<{ changes: object[] }>('/v1/config/apply', config)).changes
    assert.deepEqual(await apply(), [])
    for (const monitor of config.customers.flatMap(({ monitors }) => monitors))
      Object.assign(monitor, { period_s: 15, open_period_s: 15, retest_wait_s: 2 })
    assert.equal((await apply()).length, 60)
  },

  async 'the shared server stops: at most three messages and one acknowledgement'({ ann, site }) {
    await ann.press('Overview')
    await stopServer()
    await ann.see('60 monitors of 60 customers at', 240_000)
    const escalating = () =>
      site.admin`select from escalations where owner_id <> customer_id and progress ? 'screened'`
    await until(async () => (await escalating()).length === 60)
    // The first alert may still be on its way, or may already list all of them.
    await until(async () => {
      await releaseUpdates(site)
      return (await toAnn(site, 'down')) === 60
    })
    await ann.look('team-outage')
    await ann.press('Acknowledge all 60')
    await ann.see('All acknowledged.')
    await startServer(site)
    await ann.see('All 60 monitors are up', 240_000)
    await until(async () => (await toAnn(site, 'resolved')) === 60)
    const messages = await site.admin`
      select from pages
      where merged_into is null and state = 'accepted' and address = any(${Object.values(staff)}::text[])`
    assert.ok(messages.length <= 3, site.printed.join('\n'))
    await until(() => smsTo(site, staff['Ann Lee']).length === messages.length)
  },

  async 'after the handover the next person is alerted'({ ann, site }) {
    await site.admin`update schedules set start_date = start_date::date - 7`
    await ann.press('On-call team')
    await ann.see('On call: Ben')
    const before = smsTo(site, staff['Ann Lee'])
    await stopServer()
    await until(() => smsTo(site, staff.Ben).length > 0)
    assert.deepEqual(smsTo(site, staff['Ann Lee']), before)
  },

  async 'rows are sorted and changed together, and a second customer of a name is noticed'({ ann, site }) {
    const count = async (query: PromiseLike<{ length: number }>) => (await query).length
    const act = async (open: string, submit: string, choose?: () => Promise<unknown>) => {
      for (const host of ['c0', 'c1'])
        await ann.field(`Select SMTP mail.${host}.example:${site.ports.customer}`).check()
      await ann.press(open)
      await choose?.()
      await ann.press(submit)
      await ann.page.getByRole('dialog').waitFor({ state: 'hidden' })
    }
    await startServer(site)
    await ann.page.goto('/#/?sort=-customer')
    // The rows move for as long as monitors change their state.
    await ann.see('All 60 monitors are up', 240_000)
    await ann.page.locator('tbody:first-of-type .of-customer', { hasText: 'Customer 60' }).waitFor()
    await act('Pause', 'Pause now')
    assert.equal(await count(site.admin`select from monitors where pause is not null`), 2)
    await ann.look('team-bulk')
    await act('Resume', 'Resume now')
    await act('Change policy', 'Save', () => ann.choose('Team policy', 'On call'))
    assert.equal(await count(site.admin`select from monitors where team_policy_id is not null`), 2)
    await act('Start maintenance', 'Start now')
    const { data } = await site.api.get<{ data: object[] }>('/v1/maintenance-windows')
    assert.equal(data.length, 2)
    await ann.press('Customers', 'Add customer')
    await ann.fill({ 'Customer name': 'customer 07' })
    await ann.see('There is already a customer named')
  },
}

async function singleSignOn(publicUrl: string) {
  provider = await startIdentityProvider(publicUrl, accounts)
  return {
    MAILSCOUT_OIDC_ISSUER: provider.issuer,
    MAILSCOUT_OIDC_CLIENT_ID: client.id,
    MAILSCOUT_OIDC_CLIENT_SECRET: client.secret,
    MAILSCOUT_OIDC_ROLES: 'group:noc=operator',
  }
}

afterAll(async () => {
  provider?.stop()
  await stopServer()
})

walk(() => startSite(async (url) => ({ ...(await singleSignOn(url)), MAILSCOUT_TRIAL: 'on' })), steps)
