/** A probe gets its mail account on its page. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ownCustomerId as customer_id } from '../../coordinator/core/operations/built-in.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { cannotRun, type SecondProbe, startSecondProbe } from '../support/probe/second-probe.ts'

describe.skipIf(chromiumPath === undefined || cannotRun)('a second probe', () => {
  let site: SecondProbe
  let browser: Browser
  let ann: Person

  beforeAll(async () => {
    ;[site, browser] = await Promise.all([startSecondProbe(), launchChromium(chromiumPath ?? '')])
    ann = await Person.at(browser, Number(new URL(site.served.url).port), process.env.SCREENSHOTS)
    await ann.page.goto(`/${/#link=\S+/.exec(await site.served.command('sign-in'))}`)
    await ann.press('Sign in', 'Continue')
  })
  afterAll(() => browser.close().finally(site.stop))

  test('its page shows what an account affects, names a wrong password, and saves the right one', async () => {
    const monitor = {
      customer_id,
      name: 'Acme',
      kind: 'roundtrip',
      target: { address: 'scout@acme.example' },
    }
    await site.served.ask('POST', '/v1/monitors', monitor)
    await ann.page.goto(`/#/probes/${site.id}`)
    await ann.tab('Test messages')
    await ann.choose('Receiving', 'Own inbox')
    await ann.fill({ 'Return address': 'rt@us.probe.example' })
    await ann.see('us.probe.example MX')
    await ann.see('Will later probes also be below probe.example?')
    await ann.look('probe-parent-offer')
    await ann.press('Use it for future probes')
    await ann.see('Responders will also reply to future probes below probe.example.')
    expect((await site.served.ask('GET', '/v1/settings')).body.return_domains).toEqual(['probe.example'])

    await ann.choose('Receiving', 'Mail account')
    const { address, password, smtp, imap } = site.provider.account('us@provider.example')
    // As preset where the usual ports are blocked. The port that is typed with the server replaces it.
    await ann.open('Ports, encryption and user name')
    await ann.fill({ 'SMTP port': '2525' })
    await ann.fill({
      'E-mail address': address,
      Password: 'wrong',
      'SMTP server': `${smtp.host}:${smtp.port}`,
      'IMAP server': `${imap.host}:${imap.port}`,
    })
    await ann.see(`On port ${smtp.port}`)
    await ann.press('Test and save')
    await ann.see('1 responder would need an update')
    await ann.press('Test and save anyway')
    await ann.fill({ 'Private CA': site.certificate.cert })
    await ann.press('Test and save anyway')
    await ann.see('Check the user name and the password.')
    await ann.look('probe-mail-form')
    await ann.fill({ Password: password })
    await ann.press('Test and save anyway')
    await ann.see('The settings are saved.')
    await ann.see(/^through 127\.0\.0\.1$/)

    await ann.press('Change')
    await ann.fill({ 'Messages an hour (optional)': '90' })
    await ann.press('Test and save')
    await ann.see('The settings are saved.')
    await ann.look('probe-mail-saved')

    await site.restart({ MAILSCOUT_RETURN_ADDRESS: 'rt@us.example', MAILSCOUT_INBOX: 'smtp://127.0.0.1:0' })
    await ann.see('Fixed on the host.')
    await ann.press('Accept the address')
    await ann.see(/^rt@us\.example$/)
    expect(ann.faults).toEqual([])
  })
})
