/** The dashboard behind a real nginx that has a login of its own. SCREENSHOTS names a folder for pictures. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../common/runtime.ts'
import { createSignInLink } from '../../coordinator/manage/access/sign-in-links.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { startTestApi, type TestApi } from '../support/coordinator/api.ts'
import { addPerson, password } from '../support/coordinator/people.ts'
import { basicLogin, hasNginx, startNginx } from '../support/servers/nginx.ts'
import { firstInGate } from '../support/thorough.ts'

let api: TestApi
let browser: Browser
let upstream: string

async function newPage(): Promise<Page> {
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  return page
}

const withLogin = (url: string) => url.replace('//', '//ann:outer@')

/** The browser remembers the proxy's password. If it has to ask again, nobody answers. */
async function passBasicLogin(url: string): Promise<Page> {
  const page = await newPage()
  await page.goto(`${withLogin(url)}/session`)
  await page.goto(url)
  return page
}

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const see = (page: Page, text: string) => page.getByText(text).first().waitFor()
const signedIn = (page: Page) => page.locator('.content main:not(.first-load)').waitFor()

async function signIn(page: Page, values: Record<string, string>): Promise<void> {
  for (const [label, value] of Object.entries(values))
    await page.getByRole('textbox', { name: label, exact: true }).fill(value)
  await press(page, 'Sign in')
}

describe.skipIf(chromiumPath === undefined || !hasNginx)('behind a proxy with its own login', () => {
  beforeAll(async () => {
    api = await startTestApi({ webRoot: webDirectory })
    upstream = await api.app.listen({ port: 0, host: '127.0.0.1' })
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(async () => {
    await browser?.close()
    await api?.stop()
  })

  test('a key signs in', async () => {
    const page = await passBasicLogin(await startNginx(upstream, basicLogin))
    await press(page, 'Use an API key')
    await signIn(page, { 'API key': api.operatorKey })
    await signedIn(page)
  })

  test('a wrong password or an ended session does not make the browser forget the login', async () => {
    const { email } = await addPerson(api, api.operator, { scope: 'operator' })
    const page = await passBasicLogin(await startNginx(upstream, basicLogin))
    await signIn(page, { 'E-mail address': email, Password: 'wrong' })
    await see(page, 'the password is wrong')
    await signIn(page, { Password: password })
    await signedIn(page)
    await api.admin`delete from sessions`
    await see(page, 'Your session has ended')
    await signIn(page, { 'E-mail address': email, Password: password })
    await signedIn(page)
  })

  test('a wall display has both logins in its URL, also below a path', async () => {
    const below = `location /scout/ { proxy_pass ${upstream}/; } location = /session { return 404; }`
    const url = await startNginx(upstream, basicLogin + below)
    const page = await newPage()
    await page.goto(`${withLogin(url)}/scout/#key=${api.operatorKey}`)
    await signedIn(page)
  })

  test.each([40, 900])(
    'a link signs in if the proxy adds a Bearer token of %i characters',
    async (length) => {
      const url = await startNginx(upstream, `proxy_set_header Authorization "Bearer ${'x'.repeat(length)}";`)
      const page = await newPage()
      await page.goto(`${url}/#link=${await createSignInLink(api.database.system, systemRuntime)}`)
      await press(page, 'Sign in')
      await signedIn(page)
      expect(await page.evaluate('fetch("v1/me").then(({ status }) => status)')).toBe(200)
    },
  )

  test.each(
    firstInGate(1, [
      'return 401',
      'return 403',
      'return 302 http://localhost:1/login',
      'add_header Content-Type text/html; return 200 "<h1>Log in</h1>"',
    ]),
  )('an expired login that answers with "%s" is named as the cause', async (answer) => {
    const gate = `location /v1/ { if ($cookie_expired) { ${answer}; } proxy_pass ${upstream}; }`
    const url = await startNginx(upstream, `default_type ""; ${gate}`)
    const page = await newPage()
    await page.goto(`${url}/#key=${api.operatorKey}`)
    await signedIn(page)
    await page.context().addCookies([{ name: 'expired', value: '1', url }])
    api.app.server.closeAllConnections()
    await see(page, 'The proxy in front of Mailscout')
    if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/proxy-login.png` })
    await page.context().clearCookies({ name: 'expired' })
    await page.getByText('The proxy in front of Mailscout').waitFor({ state: 'detached' })
    await signedIn(page)
  })

  test("the guide's paths bypass the login, and no others", async () => {
    const url = await startNginx(upstream, basicLogin)
    const asksForLogin = async (path: string) =>
      (await fetch(url + path)).headers.get('www-authenticate')?.startsWith('Basic') === true
    const open = ['/probe', '/a/x', '/r/x', '/calendar/x', '/v1/me', '/status/x', '/responder/x', '/readyz']
    for (const path of [...open, '/manual/docs/README.html'])
      expect(await asksForLogin(path), path).toBe(false)
    for (const path of ['/', '/session', '/account', '/docs'])
      expect(await asksForLogin(path), path).toBe(true)
    const headers = { authorization: `Bearer ${api.operatorKey}` }
    expect((await fetch(`${url}/v1/me`, { headers })).status).toBe(200)
  })
})
