/** DMARC and TLS reports in the dashboard. Set SCREENSHOTS to a folder to save the pages. */
import { chmodSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { dayMs } from '../../common/durations.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { startServe } from '../support/coordinator/served.ts'
import { withPreparedDatabase } from '../support/database/prepared.ts'
import { temporaryDirectory } from '../support/probe/probe-parts.ts'
import {
  daysAgo,
  dmarcXml,
  reportMail,
  reportZone,
  sendersOf,
  tlsJson,
} from '../support/samples/aggregate-reports.ts'
import { makeCertificate } from '../support/servers/certificate.ts'
import { dnsServer } from '../support/servers/dns-server.ts'
import { createDovecot, whyNoDovecot } from '../support/servers/dovecot.ts'
import { maildirOf } from '../support/servers/maildir.ts'

const certificate = makeCertificate('localhost')
const address = 'reports@mailscout.example'
const { server, invoicer, forwarder, newsletter, forger } = sendersOf()

function deliverMonth(maildir: ReturnType<typeof maildirOf>): void {
  for (let ago = 28; ago > 0; ago--) {
    const head = { dayMs: daysAgo(ago) }
    const own = [server(150 + ((ago * 37) % 90)), invoicer(60, ago > 3 ? 'pass' : 'fail')]
    const others = [forwarder(6), forwarder(1, 'fail'), newsletter(ago % 7 ? 0 : 80), forger((ago * 53) % 70)]
    for (const report of [dmarcXml([...own, ...others], head), tlsJson(90, ago > 2 ? 0 : 30, head)])
      maildir.deliver(reportMail(report), head.dayMs + dayMs)
  }
  maildir.deliver('From: ann@acme.example\r\nSubject: Hello\r\n\r\nHello\r\n')
}

test.skipIf(chromiumPath === undefined || whyNoDovecot() !== undefined)(
  'a mailbox is set up and read, its reports answer the three questions, and an upload is assigned',
  async () => {
    if (certificate === undefined) throw new Error('openssl is missing')
    const folder = temporaryDirectory()
    onTestFinished(() => folder.remove())
    // As root, the database runs as another user.
    chmodSync(folder.path, 0o755)
    const dns = await dnsServer({
      ...reportZone(),
      '_dmarc.acme.example': { TXT: ['v=DMARC1; p=none; rua=mailto:dmarc@acme.example'] },
    })
    onTestFinished(dns.close)
    await using dovecot = await createDovecot(certificate)
    await dovecot.start()
    deliverMonth(maildirOf(dovecot, address))
    const served = await startServe({
      DATA_DIR: withPreparedDatabase(`${folder.path}/data`),
      MAILSCOUT_DNS: dns.address,
      MAILSCOUT_BACKUP_KEEP: '0',
    })
    onTestFinished(async () => void (await served.stop()))
    await served.signIn()
    // Answers the first-run screen.
    await served.ask('PATCH', '/v1/settings', { monitored_networks: [] })
    const [{ id: customer_id }] = (await served.ask('GET', '/v1/customers')).body.data
    const target = { address: 'scout@acme.example' }
    await served.ask('POST', '/v1/monitors', { customer_id, name: 'Mail', kind: 'roundtrip', target })

    const browser = await launchChromium(chromiumPath ?? '')
    onTestFinished(() => browser.close())
    const page = await browser.newPage()
    const see = (text: string | RegExp) => page.getByText(text).first().waitFor()
    const follow = (name: string) => page.getByRole('link', { name }).first().click()
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
    const { SCREENSHOTS } = process.env
    const look = async (name: string) =>
      expect(await checkPage(page, SCREENSHOTS && `${SCREENSHOTS}/${name}`)).toEqual([])
    await page.goto(`${served.url}/${/#link=\S+/.exec(await served.command('sign-in'))}`)
    await press('Sign in')
    await follow('Domains')
    await follow('acme.example')
    await follow('Senders')
    await follow('set up a mailbox')

    await page.getByLabel('E-mail address').fill(address)
    await page.getByLabel('IMAP server').fill(`localhost:${dovecot.imapsPort}`)
    await page.getByLabel('Password', { exact: true }).fill(dovecot.password)
    await press('Test and save')
    await see(/IMAP server failed the test.*self.signed/)
    await look('mailbox-refused')
    await page.getByText('Port, encryption').click()
    await page.getByRole('textbox', { name: /CA/ }).fill(certificate.cert)
    await press('Test and save')
    await see('57 of 57 messages read: 56 reports.')
    await page.getByText('1 message skipped').click()
    await see('The message holds no DMARC or TLS report.')
    await see('Reports up to')
    await look('report-domains')

    await follow('acme.example')
    await see('invoicer.example')
    await see(/p=reject would have rejected.*180 from your own senders, 320 from unconfirmed/)
    await see('inv._domainkey.acme.example')
    await see('mx.acme.example has an expired certificate.')
    await page.getByText(/^Forwarded: /).click()
    await look('report-domain')
    await page.getByLabel('Period').selectOption('365')
    await page.goto(`${served.url}/#/warnings`)
    await see('Mail from invoicer.example used to pass')
    await see('Senders have reported TLS failures for acme.example')
    await look('report-warnings')

    await follow('Monitors')
    await follow('Domains')
    await follow('acme.example')
    await follow('Senders')
    await see(`v=DMARC1; p=none; rua=mailto:dmarc@acme.example,mailto:${address}`)
    await look('report-records')

    await served.ask('POST', '/v1/customers', { name: 'Bolt', service_level: 'standard' })
    await page.goto(`${served.url}/#/dmarc`)
    await page.reload()
    const old = dmarcXml([forger(5)], { domain: 'bolt.example', dayMs: daysAgo(900) })
    const file = (name: string, text: string) => ({ name, mimeType: 'text/xml', buffer: Buffer.from(text) })
    await page
      .getByLabel('Report files')
      .setInputFiles([file('a.xml', old), file('b.xml', old.slice(0, 500))])
    await see('1 report stored, 1 file refused.')
    await see(/b.xml is truncated/i)
    await look('report-upload')
    await follow('bolt.example')
    await see('would have rejected 5 of 5 messages')
    await press('Assign')
    await page.getByLabel('Customer').selectOption({ label: 'Bolt' })
    await press('Assign now')
    await see('These reports cause no warnings')
    await press('Delete reports')
    await press('Delete reports now')
    await see('Upload reports')
  },
)
