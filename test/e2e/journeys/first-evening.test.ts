/** A lone administrator's first evening: an empty `serve` with default settings, Dovecot and ntfy. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SMTPServer } from 'smtp-server'
import { describe, expect } from 'vitest'
import { freePort } from '../../../demo/free-port.ts'
import type { Person } from '../../support/browser/person.ts'
import { startServe } from '../../support/coordinator/served.ts'
import { patienceMs } from '../../support/patience.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { createDovecot, whyNoDovecot } from '../../support/servers/dovecot.ts'
import { ntfyPath, startNtfy } from '../../support/servers/ntfy.ts'
import { startReceiver } from '../../support/servers/receiver.ts'
import { type Steps, walk } from './walk.ts'

const domain = 'home.example'
const host = `mail.${domain}`
const topic = 'mail-alerts-4h8w2d'
const login = { 'E-mail address': `ann@${domain}`, Password: 'three green monitors' }

async function startHost() {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-evening-'))
  // As root, PostgreSQL runs as another user.
  chmodSync(folder, 0o755)
  const certificate = makeCertificate(host) ?? assert.fail('openssl is missing')
  writeFileSync(join(folder, 'ca.pem'), certificate.cert)
  const port = await freePort()
  const pop3sPort = await freePort()
  const submissionPort = await freePort()
  const dovecot = await createDovecot(
    certificate,
    `service pop3-login {\n inet_listener pop3s {\n port = ${pop3sPort}\n }\n}\n`,
  )
  await dovecot.start()
  const submission = new SMTPServer({
    ...certificate,
    secure: true,
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth: ({ username, password }, _session, done) =>
      done(null, password === dovecot.password ? { user: username } : {}),
  }).on('error', () => {})
  await once(submission.listen(submissionPort, '127.0.0.1'), 'listening')
  const dns = await dnsServer({
    [domain]: { MX: [`gone.${domain}`] },
    [host]: { A: ['127.0.0.1'] },
    [`_submissions._tcp.${domain}`]: { SRV: [[host, submissionPort]] },
    [`_imaps._tcp.${domain}`]: { SRV: [[host, dovecot.imapsPort]] },
    [`_pop3s._tcp.${domain}`]: { SRV: [[host, pop3sPort]] },
  })
  const ntfy = await startNtfy(ntfyPath ?? '')
  const receiver = await startReceiver()
  const served = await startServe({
    DATA_DIR: join(folder, 'data'),
    PORT: String(port),
    MAILSCOUT_DNS: dns.address,
    NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
  })
  return {
    port,
    served,
    dovecot,
    ntfy,
    receiver,
    async stop() {
      await Promise.all([served.stop(), ntfy.stop(), dovecot[Symbol.asyncDispose]()])
      submission.close()
      receiver.stop()
      dns.close()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

const providerWords = (text: string): string[] =>
  text.match(/.{0,40}\b(customer|operator|coordinator|service level|quorum).{0,40}/gi) ?? []

/** Also checks that the page needs none of the words of a provider. */
async function look(person: Person, name: string): Promise<void> {
  await person.look(`evening-${name}`)
  const found = providerWords(await person.page.locator('body').innerText())
  person.faults.push(...found.map((text) => `${name}: ${text}`))
}

const steps: Steps<Awaited<ReturnType<typeof startHost>>> = {
  async 'a domain gives three monitors, and a private ntfy server is allowed in place'({ ann, site }) {
    assert.deepEqual(providerWords(site.served.output()), [])
    await ann.page.goto(`/${/#link=\S+/.exec(site.served.output())?.[0]}`)
    await look(ann, 'sign-in-link')
    await ann.press('Sign in')
    await ann.page.locator('[name=monitored_networks]').fill('127.0.0.1')
    await look(ann, 'welcome')
    await ann.press('Continue')
    await ann.fill({ 'Domain or address': domain })
    await look(ann, 'domain')
    await ann.press('Find services')
    // Its MX has no address.
    await ann.field(`Mail servers of ${domain}`).uncheck()
    await ann.open('Other servers')
    await ann.field(`POP3 ${host}`).check()
    await ann.open('Also test a login')
    await ann.fill({ 'User name': 'ann', Password: site.dovecot.password })
    await look(ann, 'servers')
    await ann.press('Next', 'Next', 'Next', 'Skip the delivery test')
    await look(ann, 'delivery')
    await ann.press('Next')
    await ann.fill({ 'Topic URL': site.ntfy.urlOf(topic) })
    await ann.press('Create monitors')
    await ann.isRefused('Allow')
    await look(ann, 'choose')
    await ann.page.getByRole('button', { name: /^Allow/ }).press('Enter')
    await ann.see('All first tests passed')
    await look(ann, 'first-tests')
  },

  async 'the wizard ends with a test alert that arrived, a password and a heartbeat'({ ann, site }) {
    await ann.press('Next: test the alert', 'Send test to Administrator, ntfy')
    assert.deepEqual(providerWords((await site.ntfy.pushed(topic, /test/i)).message), [])
    await look(ann, 'finish')
    await ann.press('Yes, it arrived')
    await ann.field('E-mail address').fill(login['E-mail address'])
    await ann.page.locator('[type=password]').first().fill(login.Password)
    await ann.press('Set password')
    await ann.see('runs on this host, and would fail with it')
    await look(ann, 'heartbeat')
    const titles = async () => (await site.ntfy.polled(topic, { scheduled: true })).map(({ title }) => title)
    await expect
      .poll(titles, { timeout: patienceMs, interval: 1000 })
      .toContainEqual(expect.stringMatching(/is silent$/))
    await ann.fill({ 'Heartbeat URL': `${site.receiver.url}/heartbeat` })
    await ann.press('Save heartbeat')
    for (const outcome of ['The test alert arrived', 'Your password is set', 'The heartbeat is set'])
      await ann.see(outcome)
  },

  async 'the password signs in on a phone'({ another }) {
    const phone = await another()
    await phone.page.goto('/')
    await phone.fill(login)
    await look(phone, 'sign-in')
    await phone.page.setViewportSize({ width: 390, height: 800 })
    await phone.press('Sign in')
    await phone.see('All 3 monitors are up')
    await phone.page.locator('.ready > summary').click()
    await look(phone, 'overview')
    assert.deepEqual(phone.faults, [])
    await phone.page.close()
  },

  async 'her pages need no words of a provider'({ ann, site }) {
    // The outage of the next step is confirmed meanwhile.
    await site.dovecot.stop()
    await ann.press('Overview', `IMAP ${host}`, 'Test now', 'Overview')
    const ofMonitor = [`Submission ${host}`, 'Tests', 'Alerts', 'Setup', 'Edit monitor']
    for (const name of [
      ...ofMonitor,
      'Contacts',
      'Escalation policies',
      'Monthly reports',
      'General',
      'Users',
      'Your account',
    ]) {
      await (name === 'Alerts' ? ann.tab(name) : ann.press(name))
      await look(ann, name.split(' ')[0]?.toLowerCase() ?? '')
    }
  },

  async 'an outage is pushed in her time zone, and the overview shows where and who knows'({ ann, site }) {
    await ann.press('Overview')
    await ann.see('Alerted Administrator by ntfy.', 300_000)
    const { message } = await site.ntfy.pushed(topic, /^DOWN/)
    assert.match(message, /connection refused/)
    assert.doesNotMatch(message, /Customer|Failing from|UTC /)
    await ann.see('Fails here')
    await look(ann, 'outage')
    assert.ok(site.receiver.received.some(({ path }) => path === '/heartbeat'))
  },
}

describe.skipIf(ntfyPath === undefined || whyNoDovecot() !== undefined)('with ntfy and Dovecot', () => {
  walk(startHost, steps)
})
