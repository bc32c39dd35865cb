/**
 * A lone administrator's settings, in a browser on a real `mailscout serve`. Each test builds on the one
 * before. Set SCREENSHOTS to a folder to save the pages.
 */

import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type axe from 'axe-core'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { ownCustomerId as customer_id } from '../../coordinator/core/operations/built-in.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { loadAxe } from '../support/browser/page-checks.ts'
import { providerWords } from '../support/browser/provider-words.ts'
import { type Served, startServe } from '../support/coordinator/served.ts'
import { withPreparedDatabase } from '../support/database/prepared.ts'
import { makeCertificate } from '../support/servers/certificate.ts'
import { dnsServer } from '../support/servers/dns-server.ts'
import { whyNoDovecot } from '../support/servers/dovecot.ts'
import { mailProvider } from '../support/servers/mail-provider.ts'
import { tokenEndpoint } from '../support/servers/token-endpoint.ts'
import { isThorough } from '../support/thorough.ts'

describe.skipIf(chromiumPath === undefined)('a lone administrator', () => {
  const certificate = makeCertificate('localhost')
  let folder: string
  let dns: Awaited<ReturnType<typeof dnsServer>>
  let served: Served
  let browser: Browser
  let page: Page

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'mailscout-settings-'))
    // As root, the database runs as another user.
    chmodSync(folder, 0o755)
    writeFileSync(join(folder, 'ca.pem'), certificate?.cert ?? '')
    dns = await dnsServer({
      'acme.example': { MX: ['mx.acme.example'], TXT: ['v=spf1 mx -all'] },
      'mx.acme.example': { A: ['127.0.0.9'] },
    })
    served = await startServe({
      DATA_DIR: withPreparedDatabase(join(folder, 'data')),
      NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
      MAILSCOUT_DNS: dns.address,
    })
    await served.signIn(await served.command('sign-in'))
    browser = await launchChromium(chromiumPath ?? '')
    page = await browser.newPage({ timezoneId: 'Australia/Sydney' })
    await page.goto(`${served.url}/${/#link=\S+/.exec(await served.command('sign-in'))}`)
    await page.getByRole('button', { name: 'Sign in' }).click()
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), served?.stop(), dns?.close()])
    rmSync(folder, { recursive: true, force: true })
  })

  const get = async (path: string) => (await served.ask('GET', `/v1${path}`)).body
  const open = (path: string) => page.goto(`${served.url}/#/${path}`)
  const see = (text: string) => page.getByText(text).first().waitFor()
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const field = (label: string) => page.getByLabel(label, { exact: true })
  const edit = async (title: string) => {
    await open('settings')
    await page.getByRole('link', { name: `Edit ${title}` }).click()
    await page.locator('form').waitFor()
  }
  const mainText = () => page.locator('main').innerText()

  async function look(name: string): Promise<void> {
    for (const width of [1200, 390]) {
      await page.setViewportSize({ width, height: 800 })
      const { SCREENSHOTS } = process.env
      if (SCREENSHOTS)
        await page.screenshot({ path: join(SCREENSHOTS, `${name}-${width}.png`), fullPage: true })
      expect(await page.evaluate('document.documentElement.scrollWidth'), name).toBe(width)
    }
    expect(await mainText()).not.toMatch(providerWords)
    await loadAxe(page)
    const violations = await page.evaluate<axe.Result[]>('axe.run("main").then((found) => found.violations)')
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([])
  }

  test("is proposed the browser's time zone, and can change it later", async () => {
    await field('Time zone').waitFor()
    await look('first-run')
    await button('Continue').click()
    await see('Domain or address')
    await edit('Time zone')
    expect(await field('Time zone').inputValue()).toBe('Australia/Sydney')
    await field('Time zone').selectOption('Europe/Berlin')
    await button('Save').click()
    await see('Changes apply at once')
    expect((await get(`/customers/${customer_id}`)).time_zone).toBe('Europe/Berlin')
  })

  test("allows an ntfy server's private address without losing the form", async () => {
    await open('contacts/new')
    await field('Name').fill('Ann')
    await field('Topic URL').fill('http://127.0.0.5:1/alerts')
    await field('Topic URL').press('Enter')
    await button('Allow 127.0.0.5').waitFor()
    await look('allow')
    await button('Allow 127.0.0.5').click()
    await expect.poll(() => get('/contacts')).toMatchObject({ data: [{ name: 'Ann' }] })
    await page.waitForURL((url) => !url.hash.includes('new'))
  })

  test('declines the dead-host alert, and takes that back', async () => {
    for (const dead_host_alert_declined of [true, false]) {
      await edit('Alerts about Mailscout')
      await page.getByText('Do without the dead-host alert').click()
      if (dead_host_alert_declined) await look('dead-host')
      await button('Save').click()
      if (dead_host_alert_declined) await button('Save anyway').click()
      await expect.poll(() => get('/settings')).toMatchObject({ dead_host_alert_declined })
    }
  })

  test('sets a heartbeat, which starts without a restart', async () => {
    const service = createServer((_request, response) => response.end())
    await once(service.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void service.close())
    const requested = once(service, 'request')
    await edit('Alerts about Mailscout')
    await field('Heartbeat URL').fill(`http://localhost:${(service.address() as AddressInfo).port}/s3cret`)
    await button('Save').click()
    await button('Allow 127.0.0.1').click()
    expect((await requested)[0].url).toBe('/s3cret')
    await see('127.0.0.5, 127.0.0.1')
    expect((await mainText()) + served.output()).not.toContain('s3cret')
  })

  test('makes a backup, and finds it beside the others', async () => {
    for (const name of ['mailscout-2020-01-01.backup', 'before-upgrade-0132-2020-01-02T101500Z.backup'])
      writeFileSync(join(folder, 'data/backups', name), 'a backup')
    await open('settings')
    await page.getByRole('link', { name: 'All backups' }).click()
    await see('Of another installation')
    await see('Before an upgrade')
    await button('Back up now').click()
    await see('The newest backup is from')
    await look('backups')
  })

  test("sees neither the settings for several probes nor a provider's words", async () => {
    await look('settings')
    expect(await mainText()).not.toContain('Reference servers')
    for (const title of await page.locator('.setting-rows strong').allTextContents()) {
      await page.getByRole('link', { name: `Edit ${title}` }).click()
      await page.locator('form').waitFor()
      if (title === 'Alerts about Mailscout') await see('Send test')
      expect(await mainText()).not.toMatch(providerWords)
      await page.getByRole('link', { name: 'Cancel' }).click()
    }
  })

  if (isThorough)
    test.skipIf(certificate === undefined || whyNoDovecot())(
      'uses one OAuth account for both, and completes the checks of a domain',
      async () => {
        const endpoint = await tokenEndpoint('microsoft', 'scout@provider.example')
        onTestFinished(endpoint.close)
        const provider = await mailProvider(certificate ?? { key: '', cert: '' }, { ...endpoint, folder })
        onTestFinished(provider.close)
        const account = provider.account('scout@provider.example')
        await edit('Account for test messages')
        await page.getByLabel('Login method').selectOption('oauth')
        const typed = {
          'E-mail address': account.address,
          'Token URL': endpoint.tokenUrl,
          'Client ID': 'scout',
          'Client secret': 'mistyped',
          'Refresh token (optional)': 'entered',
          'Scope (optional)': 'offline_access',
          'SMTP server': `127.0.0.1:${account.smtp.port}`,
          'IMAP server': `127.0.0.1:${account.imap.port}`,
        }
        for (const [label, text] of Object.entries(typed)) await field(label).fill(text)
        await button('Test and save').click()
        await see('AADSTS7000215')
        await look('oauth-account')
        await field('Client secret').fill('let+me/in~')
        await button('Test and save').click()
        await see('The account works and is saved.')
        await edit('Account for alert e-mails')
        await look('alert-account')
        await button('Save').click()
        await see('Changes apply at once')
        const methods = [{ kind: 'email', address: account.address }]
        const { body: contact } = await served.ask('POST', '/v1/contacts', {
          customer_id,
          name: 'Bo',
          methods,
        })
        const sent = await served.ask('POST', '/v1/test-messages', {
          contact_id: contact.id,
          method_id: contact.methods[0].id,
        })
        expect(sent.body.outcome).toBe('accepted')
        await open(`contacts/${contact.id}`)
        await field('Send a test alert every month').check()
        await look('monthly-test')
        await button('Save').click()
        await expect
          .poll(() => get(`/contacts/${contact.id}`))
          .toMatchObject({ methods: [{ monthly_test: true }] })

        await expect
          .poll(() => get('/probes'))
          .toMatchObject({ data: [{ state: 'connected', return_address: account.address }] })
        // The probe logs in too, and shares the token of the second test with the alert e-mail.
        await expect.poll(() => provider.dovecot.log().match(/Login: .*XOAUTH2/g)).toHaveLength(2)
        expect(endpoint.asked).toHaveLength(2)
        const monitor = {
          customer_id,
          name: 'Mail',
          kind: 'roundtrip',
          target: { address: 'scout@acme.example' },
        }
        await open(`monitors/${(await served.ask('POST', '/v1/monitors', monitor)).body.id}/install`)
        await see('which other machines cannot reach')
        await field('Public URL').fill('https://scout.example')
        await button('Save the public URL').click()
        await see('--from https://scout.example/responder')
        await page.getByText('Mailbox for bounces', { exact: true }).click()
        const mailbox = field('Mailbox for bounces (optional)')
        await mailbox.fill('scout+bounces@acme.example')
        await mailbox.press('Enter')
        await see('must not be a test address')
        await mailbox.fill('ann@acme.example')
        await mailbox.press('Enter')
        await see('--envelope-from ann@acme.example')
        await look('responder')

        await expect.poll(() => get('/domains')).toMatchObject({ data: [{ lacking: ['dmarc'] }] })
        await open(`domains/${(await get('/domains')).data[0].id}?tab=dns`)
        await see('No message from this domain has been checked yet')
        await look('domain')
        expect(await mainText()).toMatch(/No working DMARC · \d not checked/)
      },
    )
})
