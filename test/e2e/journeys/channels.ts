/**
 * Steps for alerts without an SMS gateway, and for the settings page. They start with probes and no
 * customers.
 */

import assert from 'node:assert/strict'
import { Webhook } from 'standardwebhooks'
import type { Person } from '../../support/browser/person.ts'
import { noNtfy } from '../../support/servers/ntfy.ts'
import { isThorough } from '../../support/thorough.ts'
import type { Steps } from './walk.ts'

const topic = 'mail-alerts-7f3k9q'
const banner = (ann: Person) => ann.page.getByText('Alerts are not being sent.')

/** The gate has ntfy in first-evening.test.ts. */
const ntfySteps: Steps = {
  async 'without an SMS gateway, a real ntfy server gets the alert and the recovery'(world, context) {
    const { ann, site, mailSystem } = world
    const { ntfy } = site
    if (ntfy === undefined) return context.skip(noNtfy)
    await ann.press('Overview', 'Add monitor', 'Add a single monitor by hand')
    await ann.fill({ 'Customer name': 'Solo' })
    await ann.choose('Service level', 'quick: 3 locations, interval ≥ 5 s')
    await ann.press('Next')
    await ann.open('Server, port and TLS')
    const host = `127.0.0.1:${site.ports.customer}`
    await ann.fill({ Name: 'Solo mail', 'Test address': 'scout@acme.example', Host: host })
    await ann.press('Next')
    await banner(ann).waitFor()
    await ann.fill({ 'Contact name': 'Me', 'Topic URL': ntfy.urlOf(topic) })
    await ann.press('Next')
    await banner(ann).waitFor({ state: 'detached', timeout: 10_000 })
    await ann.press('Next: test the alert', 'Send test to Me, ntfy')
    await ann.see('Accepted: 200 published as')
    await ann.press('Next', 'Overview', 'Solo mail', 'Edit monitor')
    await ann.pick('Custom')
    await ann.fill({
      Interval: '5 s',
      Timeout: '4 s',
      'Latency threshold': '3 s',
      'Re-test delay': '1 s',
      'Alert delay after a rejection': '1 s',
      'Interval during an incident': '5 s',
    })
    await ann.press('Save')
    await ann.see('Uptime, 30 d')
    await ann.press('Overview')
    await ann.see('Solo mail is up')

    await mailSystem?.stop()
    const alert = await ntfy.pushed(topic, /^DOWN: Solo mail/)
    assert.match(alert.message, /Cause: connection refused/)
    const phone = await world.another()
    await phone.page.goto(alert.click ?? assert.fail('the alert has no link'))
    await phone.page.getByRole('button', { name: 'Acknowledge' }).press('Enter')
    await phone.see('You acknowledged this')
    await phone.page.close()
    await ann.see(/Acknowledged .* by Me/)
    mailSystem?.restart()
    // The monitor recovers meanwhile.
    await ann.press('Incidents')
    await ann.page.locator('a.code').first().press('Enter')
    await ann.see('Notification sent by ntfy')
    await ann.look('incident-ntfy')
    await ntfy.pushed(topic, /^UP: Solo mail/)
    await ann.press('Audit log')
    await ann.see('contact Me by ntfy acknowledged incident')
  },
}

export const channelSteps: Steps = {
  ...(isThorough && ntfySteps),

  async 'a webhook shows its secret once, keeps it when saved again, and shows the response'({ ann, site }) {
    const { url, received } = site.receiver
    // Create two, so that the pages ask for a customer even if the previous step was skipped.
    for (const name of ['Helpdesk', 'Other']) {
      await ann.press('Customers', 'Add customer')
      await ann.fill({ 'Customer name': name })
      await ann.press('Add customer')
      await ann.see('Show monitors')
    }
    await ann.press('Contacts', 'Add contact')
    await ann.choose('Customer', 'Helpdesk')
    await ann.choose('Channel', 'Webhook')
    await ann.fill({ Name: 'Tickets', URL: `${url}/hook` })
    await ann.press('Add contact')
    const secret = await ann.copy('secret')
    await ann.look('webhook-secret')
    await ann.press('Done', 'Add destination')
    await ann.choose('Channel', 'Webhook')
    await ann.fill({ URL: `${url}/broken` })
    await ann.press('Save')
    assert.notEqual(await ann.copy('secret'), secret)
    await ann.press('Done')
    const tests = ann.page.getByRole('button', { name: 'Send test to Tickets, Webhook' })
    await tests.nth(1).press('Enter')
    await ann.see('Delivery is uncertain: 500 out of order')
    await tests.first().press('Enter')
    await ann.see(/^Accepted: 202/)
    const { body, headers } = received.find(({ path }) => path === '/hook') ?? assert.fail('no request')
    new Webhook(secret).verify(body, headers as Record<string, string>)
    await ann.look('contact-webhooks')
  },

  async 'SMS gateways are added, tested and reordered without their passwords'({ ann, site }) {
    const { url, received } = site.receiver
    await ann.press('General', 'Edit SMS gateways')
    await ann.choose('Provider', 'Kannel')
    await ann.press('Save and test')
    await ann.see('Username must not be empty.')
    await ann.fill({ Username: 'scout', Password: 'kannel-password', 'URL of smsbox (optional)': url })
    await ann.press('Add gateway')
    await ann.choose('Provider', 'Other HTTP API')
    await ann.fill({
      URL: `${url}/sms`,
      'Headers (optional)': '{"x-key": "k1"',
      'Body (optional)': '{"to": "{to}", "text": "{text}"}',
    })
    await ann.press('Save and test')
    await ann.see('Headers must be a JSON object: line 1, column 15')
    await ann.fill({ 'Headers (optional)': '{"x-key": "k1"}' })
    await ann.look('settings-gateways')
    await ann.press('Save and test')
    await ann.page.getByText('Accepted for +61400000001').nth(1).waitFor()
    // No gateway changes, only their order and the number.
    await ann.fill({ 'Phone number for the test SMS': '+61400000002' })
    await ann.press('Move gateway 2 up', 'Save and test')
    await ann.see('2. Kannel')
    await ann.page.getByText('Accepted for +61400000002').nth(1).waitFor()
    assert.ok(received.slice(-2).some(({ path }) => /password=kannel-password/.test(path)))
    assert.ok(received.slice(-2).some(({ headers }) => headers['x-key'] === 'k1'))
    await ann.open('URLs for SMS replies')
    assert.match(await ann.copy('URL for kannel'), /^http:..mailscout.test:\d+\/r\//)
  },

  async 'the operator sets up e-mail, phone calls and a destination of her own'({ ann, site }) {
    const { url } = site.receiver
    await ann.press('General', 'Edit Account for alert e-mails')
    await ann.fill({ Host: '127.0.0.1', 'Sender address': 'alerts@example.org', 'User (optional)': 'alerts' })
    await ann.press('Save')
    await ann.isRefused('Password is required for a login.')
    await ann.fill({ 'Password (optional)': 'smtp-password' })
    await ann.look('settings-smtp')
    await ann.press('Save', 'General')
    await ann.press('Edit Phone calls')
    await ann.open('API server and signature')
    await ann.fill({
      'Account SID': 'AC0123',
      'Auth token': 'twilio-token',
      'Caller number': '+61290000000',
      'API server (optional)': url,
    })
    await ann.choose('Allow calls to', 'Australia')
    await ann.press('Add country')
    await ann.look('settings-voice')
    await ann.press('Save', 'Edit Alerts about Mailscout')
    await ann.see('set by MAILSCOUT_OPERATOR_PHONE')
    await ann.press('Add destination')
    await ann.choose('Channel', 'Slack or Mattermost')
    await ann.page.locator('[name="operator_destinations.0.address"]').fill(`${url}/chat`)
    await ann.press('Save', 'Edit Alerts about Mailscout', 'Send test to yourself, Slack')
    await ann.see(/^Accepted: 202/)
    await ann.press('General')
    await ann.see('+61290000000')
    await ann.look('settings')
    await ann.press('Edit Account for alert e-mails', 'Remove', 'Remove now')
    await ann.see('Changes apply at once')
  },

  async 'a policy warns if it depends on e-mail alone, and can remind'({ ann }) {
    await ann.press('Contacts', 'Tickets', 'Remove destination 2')
    await ann.choose('Channel', 'E-mail')
    await ann.fill({ 'E-mail address': 'tickets@helpdesk.example' })
    await ann.press('Save')
    await ann.see('None: E-mail is not set up in Settings')
    await ann.press('Save anyway')
    await ann.see('This destination gets nothing until')
    await ann.press('Escalation policies', 'Add escalation policy')
    await ann.choose('Customer', 'Helpdesk')
    await ann.open('Reminders and warnings')
    await ann.fill({ Name: 'By mail', 'Reminder after acknowledgement': '2 h' })
    await ann.field('Tickets').press('Space')
    await ann.press('Add escalation policy', 'By mail')
    assert.equal(await ann.field('Reminder after acknowledgement').inputValue(), '2 h')
    await ann.see('Alerts go only by e-mail')
    await ann.look('policy-e-mail-alone')
  },
}
