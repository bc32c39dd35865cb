/** Service checks: how services fail, and what the SMS says about it. */

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { byLevel, isThorough } from '../../../support/thorough.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import {
  type Account,
  changedPassword,
  MailServices,
  password,
  ports,
  type Service,
  services,
  type Trouble,
  troubles,
} from '../lab/mail-services.ts'
import { type Mailscout, operatorPhone } from '../lab/mailscout.ts'
import { never } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const recoveryWithinMs = 90_000
/** Two intervals, so that the next scheduled tests have been evaluated. */
const calmMs = 30_000
/** Longer than the latency threshold, and shorter than the timeout. */
const holdMs = 6000
const atOnce = { concurrency: true }

/** The outcome, and how the SMS names it. */
const siteOutages: [Trouble, string, RegExp][] = [
  ['stopped', 'unreachable', /\(stopped\.services\.test\): connection refused/],
  ['hanging', 'unreachable', /\(hanging\.services\.test\): session timed out at banner/],
  ['expired', 'tls', /\(expired\.services\.test\): (certificate|TLS handshake failed)/],
  ['misnamed', 'tls', /\(misnamed\.services\.test\): certificate (is for mail\.services\.test|not valid)/],
  ['plain', 'tls', /\(plain\.services\.test\): TLS not offered/],
]

const accountOutages: [Service, Account, string, RegExp][] = [
  ['smtp', 'locked', 'auth', /login failed: ".*authentication failed/],
  ['imap', 'locked', 'auth', /login failed: "Authentication failed/],
  ['pop3', 'locked', 'auth', /login failed: "Authentication failed/],
  ['smtp', 'full', 'deferred', /session deferred, mailbox full/],
  ['imap', 'full', 'over_limit', /mailbox is \d+ % full/],
  ['pop3', 'full', 'over_limit', /mailbox has 4 messages/],
]
/** The gate has each trouble on one service, and each service with several troubles. */
const servicesAt = (site: Trouble) =>
  byLevel({
    gate: services.filter((_, at) => at === troubles.indexOf(site) % services.length),
    all: services,
  })
const testedOften = byLevel({ gate: services.slice(0, 1), all: services })
const outages = [
  ...testedOften.map((service) => ({
    name: `${service}-often`,
    outcome: 'unreachable',
    words: /connection refused/,
  })),
  ...siteOutages.flatMap(([site, outcome, words]) =>
    servicesAt(site).map((service) => ({ name: `${service}-${site}`, outcome, words })),
  ),
  ...accountOutages.map(([service, user, outcome, words]) => ({
    name: `${service}-${user}`,
    outcome,
    words,
  })),
]
const failing = outages.map(({ name }) => name)
const eachOf = (site: Trouble) => servicesAt(site).map((service) => `${service}-${site}`)

/** A target that logs in as this account with this password. */
const accountTarget = (service: Service, user: Account, host: string, password: string) => ({
  host,
  port: ports[service],
  tls: 'starttls',
  auth: { user, password },
  ...(user === 'full' && service === 'imap' ? { quota_percent: { fail: 95 } } : {}),
  ...(user === 'full' && service === 'pop3' ? { messages: { fail: 4 } } : {}),
})

describe('services', () => {
  let mailscout: Mailscout
  let sites: MailServices
  const monitors = new Map<string, Watched>()
  const monitorOf = (name: string): Watched => {
    const watched = monitors.get(name)
    assert.ok(watched !== undefined, name)
    return watched
  }
  const watch = async (
    name: string,
    settings: { kind: Service; target: object; [name: string]: unknown },
  ) => {
    monitors.set(name, await mailscout.watchService(name, sites.mailHost, settings))
  }

  before(async () => {
    mailscout = await useMailscout()
    sites = await MailServices.start(lab, holdMs)
    for (const site of troubles) {
      // A probe's TLS failures count only after it has seen working TLS elsewhere on that port.
      const more = site === 'neighbour' ? { period_s: 3, open_period_s: 3 } : {}
      for (const kind of site === 'neighbour' ? services : servicesAt(site)) {
        const target = { host: sites.hostname(site), port: ports[kind], tls: 'starttls' }
        await watch(`${kind}-${site}`, { kind, target, ...more })
      }
    }
    // Tested more often than a probe runs self-checks, so that the newest failure always awaits one.
    for (const kind of testedOften) {
      const target = { host: sites.hostname('stopped'), port: ports[kind], tls: 'starttls' }
      await watch(`${kind}-often`, { kind, target, period_s: 6, open_period_s: 6 })
    }
    for (const [kind, user] of accountOutages) {
      const target =
        kind === 'smtp' && user === 'full'
          ? { address: `${user}@${sites.mailHost.domain}` }
          : accountTarget(kind, user, sites.hostname('accounts'), password)
      await watch(`${kind}-${user}`, { kind, target })
    }
    await Promise.all([...failing, ...eachOf('cut')].map((name) => monitorOf(name).awaitUp()))
    await Promise.all(eachOf('tarpit').map((name) => monitorOf(name).awaitDecision('slow', 60_000)))
    await sites.fall()
  })
  after(() => mailscout.unwatchAll())

  describe('that fail: one SMS names the failure', atOnce, () => {
    for (const name of eachOf('neighbour'))
      test(`${name} only warns of an expired RSA certificate beside a valid one`, async () => {
        const watched = monitorOf(name)
        const { notices, decision } = await watched.until('a warning', 90_000, async () => {
          const due = `update route_surveys set due_at = now() where monitor_id = '${watched.id}'`
          const monitor = await watched.monitor()
          if (monitor.notices.length > 0) return monitor
          await lab.database.query(due, 'mailscout')
          return false
        })
        assert.match(notices[0]?.text ?? '', /over IPv4 has been failing .*RSA certificate at .*expired/)
        assert.deepEqual([decision, watched.sms()], ['up', []])
      })

    for (const { name, outcome, words } of outages) {
      test(name, async () => {
        const watched = monitorOf(name)
        const { detection_bound_s } = await watched.monitor()
        const [alarm] = await watched.awaitSms(1, detection_bound_s * 1000)
        const { cause } = await watched.awaitIncident(5000)
        assert.equal(cause.outcome, outcome)
        assert.match(alarm?.text ?? '', new RegExp(`^DOWN ${name} `))
        assert.match(alarm?.text ?? '', words)
      })
    }
  })

  describe('that cause no alert', atOnce, () => {
    for (const name of eachOf('cut')) {
      test(`${name}: one region cannot reach it`, async () => {
        await monitorOf(name).awaitDecision('partial', 60_000)
      })
    }
    for (const name of eachOf('tarpit')) {
      test(`${name}: it greets late`, async () => {
        await monitorOf(name).awaitDecision('slow', 60_000)
      })
    }
    for (const kind of ['imap', 'pop3'] as const) {
      test(`${kind}-late: it lets people wait at the login`, async () => {
        const target = accountTarget(kind, 'late', sites.hostname('accounts'), password)
        const watched = await mailscout.watchService(`${kind}-late`, sites.mailHost, { kind, target })
        await watched.awaitDecision('slow', 60_000)
        assert.deepEqual([await watched.incidents(), watched.sms()], [[], []])
        await mailscout.unwatch(watched)
      })
    }
  })

  test('that recover: one recovery notification each', async () => {
    await sites.recover()
    // A rejected password is tried again only after 30 minutes, but a new one at once.
    for (const service of services) {
      const target = accountTarget(service, 'locked', sites.hostname('accounts'), changedPassword)
      await mailscout.api.patch(`/v1/monitors/${monitorOf(`${service}-locked`).id}`, { target })
    }
    await Promise.all(
      failing.map(async (name) => {
        const [, recovery] = await monitorOf(name).awaitSms(2, recoveryWithinMs)
        assert.match(recovery?.text ?? '', new RegExp(`^UP ${name} `))
      }),
    )
    await never('a third SMS', () => failing.some((name) => monitorOf(name).sms().length > 2), calmMs)
    for (const [name, watched] of monitors) {
      if (!failing.includes(name))
        assert.deepEqual([await watched.incidents(), watched.sms()], [[], []], name)
    }
    assert.deepEqual(lab.sms.received(operatorPhone), [])
  })

  // Runs last, because a recovery is not reported as UP while other monitors at its server are down.
  if (isThorough)
    test('logins that fail briefly alert nobody, and those that keep failing alert and stay down until "Test now"', async () => {
      const target = accountTarget('imap', 'unsteady', sites.hostname('accounts'), password)
      const settings = { kind: 'imap' as const, target, hard_confirm_s: 20 }
      const watched = await mailscout.watchService('imap-unsteady', sites.mailHost, settings)
      const testNow = () => mailscout.api.post(`/v1/monitors/${watched.id}/test`, {})
      await watched.awaitUp()
      sites.setPassword('unsteady', changedPassword)
      await watched.until('failed logins from two locations', 60_000, async () => {
        const failed = (await watched.results()).filter(({ outcome }) => outcome === 'auth')
        return new Set(failed.map(({ region }) => region)).size >= 2
      })
      sites.setPassword('unsteady', password)
      await watched.awaitDecision('up', 60_000)
      assert.deepEqual([await watched.incidents(), watched.sms()], [[], []])

      sites.setPassword('unsteady', changedPassword)
      const [alert] = await watched.awaitSms(1, (await watched.monitor()).detection_bound_s * 1000)
      assert.match(alert?.text ?? '', /^DOWN imap-unsteady .*login failed/)
      sites.setPassword('unsteady', password)
      await testNow()
      const [, recovery] = await watched.awaitSms(2, recoveryWithinMs)
      assert.match(recovery?.text ?? '', /^UP imap-unsteady /)
      await mailscout.unwatch(watched)
    })
})
