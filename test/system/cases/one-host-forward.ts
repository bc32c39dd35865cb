/** One host without port 25 watches a hosted domain: no shell there, and not that domain's password. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chromiumPath, noChromium } from '../../support/browser/chromium.ts'
import { noNtfy, ntfyPath } from '../../support/servers/ntfy.ts'
import { useLab } from '../lab/current.ts'
import { monitorHost, passwords, startOneHostWorld } from '../lab/one-host.ts'

const skip = chromiumPath === undefined ? noChromium : ntfyPath === undefined && noNtfy

test('one account and one forward give a green round trip', { skip }, async (t) => {
  const world = await startOneHostWorld(useLab(), { chromium: chromiumPath ?? '', ntfy: ntfyPath ?? '' })
  const { anna, own } = world
  t.after(() => world.stop())
  const [link] = await world.run(world.rented, 'mailscout serve').awaitLog(/http:\/\/localhost:8080\S+/)
  await anna.page.goto(link.replace('localhost', monitorHost))
  await anna.press('Sign in')
  // The lab has only private addresses.
  await anna.fill({ 'Private networks to monitor (optional)': '10.77.0.0/16' })
  await anna.press('Continue')
  await anna.see('Domain or address')

  await anna.page.goto('/#/monitors/new/single')
  await anna.field('Monitor type').selectOption('forward')
  await anna.press('Next')
  await anna.fill({ Name: 'Mail own.test', 'Test address': 'scout@own.test' })
  await anna.press('Next')
  await anna.page.getByRole('combobox').first().selectOption({ label: 'No one (dashboard only)' })
  await anna.press('Next')

  await anna.see('Mailscout needs a mail account')
  const servers = { 'SMTP server': 'mail.provider.test', 'IMAP server': 'mail.provider.test' }
  await anna.fill({ 'E-mail address': 'probe@provider.test', Password: passwords.probe, ...servers })
  await anna.look('forward-account')
  await anna.press('Test and save')
  await anna.see('Forward scout@own.test to this address', 60_000)
  await anna.field('Mail system').selectOption('google')
  await anna.see("Google's confirmation will appear here")
  await anna.look('forward-steps')
  const address = await anna.copy('address')
  assert.match(address, /^probe\+[0-9a-f]{15}@provider\.test$/)

  own.addUser('scout', address)
  await anna.see('The first test passed', 180_000)
  await anna.press('Overview')
  await anna.look('forward-overview')
  await anna.press('Mail own.test')
  await anna.press('Setup')
  await anna.see(address)
  await anna.look('forward-setup')
  await anna.press('General', 'Edit Forward mailbox')
  await anna.see('Forwards go to the account for test messages')
  await anna.look('forward-mailbox')
  assert.deepEqual(anna.faults, [])
})
