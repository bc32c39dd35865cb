/** Runs each command that downloads for root, against a server that sends something else than was built. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { newBrowser } from '../../support/coordinator/people.ts'
import { addProbe } from '../../support/samples/records.ts'
import { frontProxy } from '../../support/servers/front-proxy.ts'

const folder = mkdtempSync(join(tmpdir(), 'checked-commands-'))
const host = join(folder, 'host')
const changed = '#!/bin/sh\necho changed >ran\n'
let api: TestApi
let publicUrl: string
let ids: { customer: string; monitor: string }
/** What the server sends instead of the files whose names end so. */
let replaced: Record<string, string>

const server = createServer(async ({ url = '' }, response) => {
  const other = Object.entries(replaced).find(([name]) => url.endsWith(name))?.[1]
  response.end(other ?? (await api.app.inject(url)).rawPayload)
})

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  publicUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const responderPath = await buildResponder(join(folder, 'mailscout-responder.cjs'))
  api = await startTestApi({ responderPath, setup: testSetup({ publicUrl }) })
  await addProbe(api.admin, 'eu')
  const acme = await api.customer('Acme')
  const monitor = { name: 'Mail', kind: 'roundtrip', target: { address: 'scout@acme.example' } }
  ids = { customer: acme.id, monitor: (await acme.ask('POST', '/v1/monitors', monitor)).body.id }
})
afterAll(async () => {
  server.close()
  await api?.stop()
  rmSync(folder, { recursive: true })
})
beforeEach(() => {
  replaced = {}
  rmSync(host, { recursive: true, force: true })
  for (const name of ['bin', 'etc']) mkdirSync(join(host, name), { recursive: true })
})

const get = async (path: string): Promise<Json> => (await api.operator('GET', `/v1/${path}`)).body
const guide = (query: string) => get(`monitors/${ids.monitor}/responder?system=${query}`)

/** Like a terminal, the shell goes on after a line that fails. The host has only `tools`, if given. */
async function paste(command: string, tools?: string[]) {
  for (const name of tools ?? []) symlinkSync(`/usr/bin/${name}`, join(host, 'bin', name))
  for (const name of ['install', 'systemctl', 'useradd', 'chown'])
    writeFileSync(join(host, 'bin', name), '#!/bin/sh\necho "$0" >>ran\n', { mode: 0o755 })
  const env = { PATH: `${host}/bin${tools ? '' : ':/usr/bin:/bin'}`, MAILSCOUT_PREFIX: host }
  const shell = spawn('/bin/sh', { cwd: host, env })
  shell.stdin.end(`${command.replaceAll('/usr/local/bin/', `${host}/`)}\n`)
  const [stdout, stderr, [status]] = await Promise.all([
    text(shell.stdout),
    text(shell.stderr),
    once(shell, 'exit'),
  ])
  return { stdout, stderr, status, hasRun: existsSync(join(host, 'ran')) }
}

async function installerOfDashboard(): Promise<string> {
  const signedIn = await newBrowser(api)('POST', '/session', { key: api.operatorKey })
  return `${signedIn.body.responder_installer} --no-reporter`
}

async function onboard(): Promise<string> {
  const monitors = [{ external_id: 'm', name: 'M', kind: 'roundtrip', target: { address: 'a@b.example' } }]
  const customer = { external_id: 'b', name: 'B', service_level: 'standard', monitors }
  return (await api.operator('POST', '/v1/customers/onboard', customer)).body.monitors[0].responder_command
}

test.each<[string, () => Promise<string>]>([
  ['the guide', async () => (await guide('postfix')).install],
  ['the one line', async () => (await guide('exim')).one_line.command],
  ['the sink', async () => (await guide('sink')).install],
  ['the agent', async () => (await guide('mailbox')).install],
  ['onboarding', onboard],
  ['leaving', async () => (await get(`customers/${ids.customer}/leftovers`)).command],
  ['the reporter', installerOfDashboard],
])('%s runs neither a changed download nor a stale one', async (_, commandOf) => {
  replaced = { 'install.sh': changed, '.cjs': changed }
  writeFileSync(join(host, 'install.sh'), changed)
  expect(await paste(await commandOf())).toMatchObject({
    status: 1,
    hasRun: false,
    stderr: expect.stringContaining('or Mailscout was upgraded. Copy a new command'),
  })
  expect(existsSync(join(host, 'mailscout-responder'))).toBe(false)
})

test.each([
  ['curl', 'sha256sum'],
  ['wget', 'openssl'],
  ['curl', 'shasum'],
])('the installer runs with %s and %s, and is kept for later runs', async (...tools) => {
  symlinkSync('elsewhere', join(host, 'install.sh'))
  const { command } = (await guide('postfix')).one_line
  const basics = ['sh', 'grep', 'tr', 'rm', 'cat', 'date', 'mktemp']
  const { stdout } = await paste(command.replace(' --from ', ' --help --from '), [...tools, ...basics])
  expect(stdout).toContain('A later run needs only the options')
  expect(readFileSync(join(host, 'install.sh'))).toEqual(readFileSync(join(folder, 'install.sh')))
  expect(existsSync(join(host, 'elsewhere'))).toBe(false)
})

test('a host that cannot compute a checksum is told what to install', async () => {
  const { install } = await guide('postfix')
  expect(await paste(install, ['sh', 'curl', 'grep', 'tr'])).toMatchObject({
    status: 1,
    stderr: 'Install sha256sum or openssl first.\n',
  })
})

test('the sink is installed as it was built', async () => {
  expect(await paste((await guide('sink')).install)).toMatchObject({ status: 0, hasRun: true })
  const built = readFileSync(join(folder, 'mailscout-responder.cjs'), 'utf8')
  expect(readFileSync(join(host, 'mailscout-responder'), 'utf8')).toBe(built)
})

test("a proxy's sign-in page is named", async () => {
  const { install } = await guide('postfix')
  const { stderr } = await paste(install.replaceAll(publicUrl, `http://${await frontProxy(302)}`))
  expect(stderr).toMatch(/answers HTTP\S+ 302 .*sign-in.*\nThat is not the installer. Check the proxy/)
})

test('install.sh refuses a changed program, also without --sha256', async () => {
  replaced = { '.cjs': 'require("fs").writeFileSync("ran", "")\n', 'responder.sh': changed }
  const { command } = (await guide('procmail')).one_line
  expect(await paste(command.replace(/--sha256 \S+/, ''))).toMatchObject({
    status: 1,
    hasRun: false,
    stderr: expect.stringContaining('this is not the expected program'),
  })
})

test.each([
  ['imail', ['mailscout-responder.cjs']],
  ['exchange&platform=windows', ['mailscout-responder.cjs']],
  ['exchange-event-sink', ['mailscout-responder.cjs', 'event-sink.vbs', 'install-event-sink.vbs']],
])('on Windows, a file for %s gets its name only if it is unchanged', async (system, names) => {
  const lines: string[] = (await guide(system)).steps.flatMap((step: string) => step.split('\n'))
  for (const name of names) {
    const check = lines.find((line) => line.includes(' -e ') && line.includes(`\\${name} `)) ?? 'true'
    const command = check.replaceAll('C:\\Mailscout\\', '').replace('node.exe', process.execPath)
    writeFileSync(join(host, `${name}.download`), changed)
    expect(await paste(command)).toMatchObject({ status: 1, stderr: expect.stringContaining('upgraded') })
    expect(existsSync(join(host, name))).toBe(false)
    writeFileSync(join(host, `${name}.download`), (await api.app.inject(`/responder/${name}`)).rawPayload)
    expect((await paste(command)).status).toBe(0)
    expect(existsSync(join(host, name))).toBe(true)
  }
})
