/** Chromium for dashboard tests, if it is installed. */
import { existsSync } from 'node:fs'
import { type Browser, chromium } from 'playwright-core'
import { patienceMs } from '../patience.ts'

/** The headless shell has no user interface of its own, and so needs less CPU. */
const places = [
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
]

export const chromiumPath: string | undefined = places.find((place) => existsSync(place))
export const noChromium = `no Chromium at ${places.join(', ')}: install it by "apt-get install chromium"`

/** They turn off Chromium's own background traffic, so that it uses only loopback. */
export const chromiumArgs = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--no-proxy-server',
  '--host-resolver-rules=MAP mailscout.test 127.0.0.1, MAP *.googleapis.com ~NOTFOUND, MAP *.gvt1.com ~NOTFOUND',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
]

/** A test's page is closed before optimized code would repay its compilation. */
const thriftyArgs = [...chromiumArgs, '--js-flags=--no-turbofan --no-maglev --single-threaded-gc']

export async function launchChromium(executablePath: string, args = thriftyArgs): Promise<Browser> {
  const browser = await chromium.launch({ executablePath, args })
  return browser.on('context', (context) => context.setDefaultTimeout(patienceMs))
}
