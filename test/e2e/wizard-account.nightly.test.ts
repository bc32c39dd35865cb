/** The account for test messages is entered inside "Add monitors", on a real `mailscout serve`. */
import { chmodSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { startServe } from '../support/coordinator/served.ts'
import { withPreparedDatabase } from '../support/database/prepared.ts'
import { temporaryDirectory } from '../support/probe/probe-parts.ts'
import { makeCertificate } from '../support/servers/certificate.ts'
import { dnsServer } from '../support/servers/dns-server.ts'
import { whyNoDovecot } from '../support/servers/dovecot.ts'
import { mailProvider } from '../support/servers/mail-provider.ts'

const certificate = makeCertificate('localhost')

test.skipIf(chromiumPath === undefined || certificate === undefined || whyNoDovecot())(
  'its unknown CA is asked for, and then it also gets the forwards',
  async () => {
    const folder = temporaryDirectory()
    onTestFinished(() => folder.remove())
    // As root, the database runs as another user.
    chmodSync(folder.path, 0o755)
    const provider = await mailProvider(certificate ?? { key: '', cert: '' })
    onTestFinished(provider.close)
    const dns = await dnsServer({ 'acme.example': { MX: ['gone.acme.example'] } })
    onTestFinished(() => void dns.close())
    const served = await startServe({
      DATA_DIR: withPreparedDatabase(`${folder.path}/data`),
      MAILSCOUT_DNS: dns.address,
    })
    onTestFinished(async () => void (await served.stop()))
    await served.signIn(await served.command('sign-in'))
    const browser = await launchChromium(chromiumPath ?? '')
    onTestFinished(() => browser.close())
    const ann = await Person.at(browser, Number(new URL(served.url).port), process.env.SCREENSHOTS)
    await ann.page.goto(`/${/#link=\S+/.exec(await served.command('sign-in'))}`)
    await ann.press('Sign in', 'Continue')
    await ann.fill({ 'Domain or address': 'acme.example' })
    await ann.press('Find services')

    await ann.press('Next', 'Next', 'Next')

    const { address, password, smtp, imap } = provider.account('scout@provider.example')
    await ann.fill({ 'E-mail address': address })
    await ann.press('Next')
    await ann.fill({
      Password: password,
      'SMTP server': `${smtp.host}:${smtp.port}`,
      'IMAP server': `${imap.host}:${imap.port}`,
    })
    await ann.press('Test and save')
    await ann.see('The test failed, and nothing was saved.')
    await ann.fill({ 'Private CA': certificate?.cert ?? '' })
    await ann.look('wizard-account-ca')
    await ann.press('Test and save')
    await ann.see('Which address gets the tests?')

    // The probe trusts the CA too: it logs in after the account's test has.
    await expect.poll(() => provider.dovecot.log().match(/Login: /g)?.length).toBeGreaterThan(1)
    const settings = (await served.ask('GET', '/v1/settings')).body
    expect(settings.mail_account.ca).toContain('BEGIN CERTIFICATE')
    expect((await served.ask('PATCH', '/v1/settings', settings)).status).toBe(200)

    // This provider has no plus addresses, which stopped nothing above.
    const [{ id: customer_id }] = (await served.ask('GET', '/v1/customers')).body.data
    const forward = { customer_id, name: 'Mail', kind: 'forward', target: { address: 'scout@acme.example' } }
    const { id } = (await served.ask('POST', '/v1/monitors', forward)).body
    await ann.page.goto(`/#/monitors/${id}`)
    await ann.see('Turn on plus addressing')
    await ann.look('forward-plus-address')
    expect(ann.faults).toEqual([])
  },
)
