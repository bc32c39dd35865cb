/** What the plugins load. They start every minute, and loading takes more CPU time than their work. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { version } from '../../../coordinator/helpers/version.ts'
import { buildCommand } from '../../../scripts/build-command.ts'
import { checkout } from '../../support/checkout.ts'
import { pop3Server } from '../../support/servers/pop3-server.ts'
import { acceptingScript, scriptServer } from '../../support/servers/smtp-script-server.ts'

const bundled = mkdtempSync(join(tmpdir(), 'mailscout-bundled-'))
const observer = join(bundled, 'observer.cjs')
const observing = `console.error('start')
require('node:module').registerHooks({
  load(url, context, next) {
    if (url.startsWith('file:')) console.error(url)
    return next(url, context)
  },
})
process.on('exit', () => process.moduleLoadList.forEach((name) => console.error(name)))`

beforeAll(async () => {
  writeFileSync(observer, observing)
  writeFileSync(join(bundled, 'package.json'), '{ "type": "module" }')
  cpSync(join(checkout, 'bin/mailscout'), join(bundled, 'bin/mailscout'))
  await buildCommand(join(bundled, 'dist/lib'))
})
afterAll(() => rmSync(bundled, { recursive: true }))

async function run(root: string, words: string[], settings: Record<string, string> = {}) {
  const env = {
    PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    NODE_OPTIONS: `--require ${observer}`,
    MAILSCOUT_DNS: '127.0.0.1:1',
    ...settings,
  }
  const child = spawn('sh', [join(root, 'bin/mailscout'), ...words], { env })
  const [output, observed] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
  const lines = observed.split('\n')
  return {
    output,
    starts: lines.filter((line) => line === 'start').length,
    files: lines.filter((line) => line.startsWith('file:')).length,
    // Undici is Node's `fetch`.
    libraries: lines.filter((line) => /node_modules|undici/.test(line.replace(root, ''))),
  }
}

/** The limits leave room for a few more files. Before raising one, see whether an import can wait. */
describe.each([
  { from: 'a checkout', root: checkout, filesMax: { check: 120, sendTest: 190, status: 45 } },
  { from: 'the package', root: bundled, filesMax: { check: 14, sendTest: 14, status: 8 } },
])('from $from, one start of Node and no library', ({ root, filesMax }) => {
  const lean = (output: RegExp) => ({ output: expect.stringMatching(output), starts: 1, libraries: [] })

  test('check of a service', async () => {
    await using server = await scriptServer(acceptingScript())
    const { files, ...ran } = await run(root, ['check', `smtp://127.0.0.1:${server.port}`, '--slow=9'])
    expect(ran).toEqual(lean(/^OK - /))
    expect(files).toBeLessThanOrEqual(filesMax.check)
  })

  test('send-test, with the diagnosis of a failure', async () => {
    await using mailbox = await pop3Server()
    const rcpt = { expect: /^RCPT/, say: '550 5.1.1 No such user' }
    await using server = await scriptServer(acceptingScript({ rcpt }))
    const words = [
      ...['send-test', 'ann@acme.example'],
      ...['--mailbox', `pop3://127.0.0.1:${mailbox.port}?tls=none&verify_tls=false`],
      ...['--via', `smtp://127.0.0.1:${server.port}`],
    ]
    const { files, ...ran } = await run(root, words, { MAILSCOUT_CHECK_PASSWORD: 'secret' })
    expect(ran).toEqual(lean(/^CRITICAL - .*No such user/))
    expect(files).toBeLessThanOrEqual(filesMax.sendTest)
  })

  test('status', async () => {
    const api = createServer((_, response) =>
      response.writeHead(401, { 'content-type': 'application/problem+json' }).end('{"detail":"Wrong key"}'),
    )
    await once(api.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => api[Symbol.asyncDispose]())
    const MAILSCOUT_URL = `http://127.0.0.1:${(api.address() as AddressInfo).port}`
    const { files, ...ran } = await run(root, ['status', '--nagios'], { MAILSCOUT_URL, MAILSCOUT_KEY: 'key' })
    expect(ran).toEqual(lean(/^UNKNOWN - Wrong key/))
    expect(files).toBeLessThanOrEqual(filesMax.status)
  })
})

test("the package's command knows its version, and starts the program of another command", async () => {
  writeFileSync(join(bundled, 'dist/lib/bin/dmarc.js'), 'console.log(process.argv.slice(2).join())')
  expect(await run(bundled, ['--version'])).toMatchObject({ output: `${version}\n` })
  expect(await run(bundled, ['dmarc', 'a', 'b'])).toMatchObject({ output: 'a,b\n' })
})
