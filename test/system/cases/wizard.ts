/**
 * From an empty `serve` on a host without port 25 to a green round trip, in the wizard and with one command.
 *
 *   laptop (Chromium) ─► monitor (mailscout serve) ─ 587, 993 ─► outside.test ◄─ 25 ─► acme.test
 */
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type TestContext, test } from 'node:test'
import type { Page } from 'playwright-core'
import { chromiumPath, noChromium } from '../../support/browser/chromium.ts'
import { Person } from '../../support/browser/person.ts'
import { ensureBuilt } from '../../support/built.ts'
import type { Result } from '../lab/api.ts'
import { useLab } from '../lab/current.ts'
import { launchOnLaptop } from '../lab/laptop.ts'
import { addMailProvider } from '../lab/mail-provider.ts'
import { startOwnServer } from '../lab/own-server.ts'

const lab = useLab()
const root = resolve(import.meta.dirname, '../../..')
const monitorHost = 'monitor.wizard.test'
const password = 'an app password'

async function startWorld(context: TestContext) {
  ensureBuilt()
  await addMailProvider(lab, 'outside', { probe: password })
  const server = await startOwnServer(lab)
  context.after(server.stop)
  const host = lab.network.addHost({ name: 'wizard' })
  await lab.dns.add({ host, domain: monitorHost, exchanger: monitorHost })
  context.after(lab.network.faults.dropPort(host, 25))
  context.after(lab.network.faults.dropOutbound(host, 25))
  const serve = lab.programs.start({
    name: 'serve-wizard',
    at: host,
    command: [process.execPath, join(root, 'bin/cli.ts'), 'serve'],
    env: {
      DATA_DIR: join(lab.directory, 'wizard-data'),
      // The lab's authority stands for the public ones.
      NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
      MAILSCOUT_NTP: 'off',
    },
  })
  context.after(() => serve.stop())
  const [link] = await serve.awaitLog(/#link=\S+/)
  const browser = await launchOnLaptop(lab, 'desk', chromiumPath ?? '')
  context.after(() => browser.close())
  const shots = join(lab.directory, 'wizard-screenshots')
  mkdirSync(shots)
  return { server, link, anna: await Person.at(browser, 8080, shots, monitorHost) }
}

/** Lists each heading that the page comes to show, with the wizard's step. */
async function watchScreens(page: Page): Promise<string[]> {
  const screens: string[] = []
  await page.exposeFunction('noteScreen', (name: string) => name === screens.at(-1) || screens.push(name))
  await page.addInitScript(`new MutationObserver(() => {
    const names = [...document.querySelectorAll('h1, [aria-current=step]')].map((one) => one.textContent)
    if (names.length > 0) noteScreen(names.join(': '))
  }).observe(document, { childList: true, subtree: true, attributes: true })`)
  return screens
}

const skip = chromiumPath === undefined && noChromium

test('a round trip through a relay is green after five screens and one command', {
  skip,
}, async (context) => {
  const { server, link, anna } = await startWorld(context)
  const screens = await watchScreens(anna.page)
  await anna.page.goto(`/${link}`)
  await anna.press('Sign in', 'Continue')
  await anna.fill({ 'Domain or address': 'acme.test' })
  await anna.press('Find services')

  await anna.see(`a server at a private address (${server.host.address})`)
  assert.ok(await anna.page.getByRole('checkbox').first().and(anna.field('Round trip acme.test')).isChecked())
  const account = anna.page.getByRole('region', { name: 'Account for test messages' })
  await anna.fill({
    'E-mail address': 'probe@outside.test',
    'SMTP server': 'mail.outside.test',
    'IMAP server': 'mail.outside.test',
  })
  await account.getByLabel('Password', { exact: true }).fill('mistyped')
  await anna.look('missing')
  await anna.press('Allow and search again')
  await anna.see('Submission mail.acme.test', 60_000)
  await anna.press('Test and save')
  await anna.see('The test failed, and nothing was saved.')
  await anna.look('wrong-password')
  await account.getByLabel('Password', { exact: true }).fill(password)
  await anna.press('Test and save')
  await anna.see('The account for test messages works and is saved.', 60_000)
  await anna.fill({ 'Topic URL': `http://${monitorHost}/mail-alerts` })
  await anna.see('messages a day')
  await anna.look('complete')
  await anna.press('Create monitors')
  await anna.isRefused('Allow 10.77.')
  await anna.page.getByRole('button', { name: /^Allow/ }).press('Enter')

  // The first test message is rejected, because its address does not exist yet.
  await anna.see('User unknown', 60_000)
  assert.match(anna.page.url(), /system=postfix/)
  await anna.look('command')
  await anna.press('Copy install')
  const command = await anna.copy('install')
  assert.doesNotMatch(command, /\n/)
  const pastedMs = performance.now()
  const { status, output } = await server.paste(command, 90_000)
  assert.equal(status, 0, output)
  await anna.see('All first tests passed')
  context.diagnostic(`green ${((performance.now() - pastedMs) / 1000).toFixed(0)} s after the paste`)
  await anna.look('green')

  assert.deepEqual(screens, [
    'Sign in with this link',
    'Welcome to Mailscout',
    'Add monitors: Domain',
    'Add monitors: Monitors',
    'Add monitors: First tests',
  ])
  const href = await anna.page.getByRole('link', { name: 'Round trip acme.test' }).getAttribute('href')
  const results = await anna.page.evaluate<(Result & { detail: { relay?: string } })[]>(
    `fetch('/v1${href?.slice(1)}/results').then((answer) => answer.json()).then(({ data }) => data)`,
  )
  assert.equal(results.find(({ outcome }) => outcome === 'ok')?.detail.relay, 'mail.outside.test')
  assert.ok(results.length <= 6, server.mailLog())
  assert.deepEqual(anna.faults, [])
})
