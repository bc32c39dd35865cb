/** What needs no root. test/installations/deb/cases/probe-installer.ts installs the service. */
import { execFile } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { parse } from 'yaml'
import { freePort } from '../../../demo/free-port.ts'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { everyRow } from '../../support/database/database.ts'
import { builtProbe } from '../../support/probe/archive.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { frontProxy, proxyAnswers } from '../../support/servers/front-proxy.ts'
import { firstInGate } from '../../support/thorough.ts'

const built = await builtProbe()
const directory = temporaryDirectory()
const probeFolder = join(directory.path, 'served')
const newFolder = () => mkdtempSync(join(directory.path, 'host-'))
let api: TestApi
let probe: { enrolment_token: string; install_command: string; container_command: string }
let beforeBuild: unknown
const create = (name: string) =>
  api.operator('POST', '/v1/probes', { name, region: name }, { 'idempotency-key': name })

function serveBuilt(): void {
  for (const name of ['install.sh', 'mailscout-probe.tar.gz'])
    cpSync(join(built, name), join(probeFolder, name))
}

beforeAll(async () => {
  const port = await freePort()
  api = await startTestApi({ probeFolder, setup: testSetup({ publicUrl: `http://127.0.0.1:${port}` }) })
  await api.app.listen({ host: '127.0.0.1', port })
  beforeBuild = (await create('early')).body
  serveBuilt()
  probe = (await create('eu')).body
})
beforeEach(serveBuilt)
afterAll(() => api.stop().then(directory.remove))

/** Returns the output, and then the exit status from the shell that the command was pasted into. */
const paste = (command: string, env: Record<string, string | undefined>) =>
  new Promise<string>((resolve) =>
    execFile('/bin/sh', ['-c', `${command} 2>&1; echo "status $?"`], { env }, (_, output) => resolve(output)),
  )

test('the commands are as secret as the token', async () => {
  expect(probe.container_command).toContain(probe.enrolment_token)
  expect((await create('eu')).body).toMatchObject({ install_command: null, container_command: null })
  expect(await everyRow(api.admin)).not.toContain(probe.enrolment_token)
})

test('without a built installer there is still a token', () => {
  expect(beforeBuild).toMatchObject({ enrolment_token: expect.any(String), install_command: null })
})

test("the command needs no quotes in cloud-init's YAML", () => {
  expect(parse(`- ${probe.install_command}`)).toEqual([probe.install_command])
})

test('only the operator gets the upgrade command', async () => {
  const { body } = await api.operator('GET', '/v1/probe-installer')
  expect(body.upgrade_command).toContain(body.installer_sha256)
  expect((await api.as('')('GET', '/probe/install.sh')).body).toContain(body.archive_sha256)
  expect((await (await api.customer('Acme')).ask('GET', '/v1/probe-installer')).status).toBe(403)
})

describe.skipIf(process.platform !== 'linux')('on Linux', () => {
  const otherProcessor = process.arch === 'x64' ? 'aarch64' : 'x86_64'
  const uname = (processor: string) => `[ "$1" = -s ] && echo Linux || echo ${processor}`

  /** A user who cannot become root, on a host with these programs in place of the real ones. */
  async function failsOn(programs: Record<string, string>, command: string): Promise<string> {
    const folder = newFolder()
    const TMPDIR = join(folder, 'tmp')
    mkdirSync(TMPDIR)
    const harmless = { id: 'echo 1000', sudo: 'exit 1', docker: '[ "$1" = info ]' }
    for (const [name, text] of Object.entries({ ...harmless, ...programs }))
      writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
    const output = await paste(command, { PATH: `${folder}:${process.env.PATH}`, TMPDIR })
    expect(output).toMatch(/status 1\n$/)
    expect(readdirSync(TMPDIR)).toEqual([])
    return output
  }

  test.each([
    ['musl', { getconf: 'exit 1' }, ''],
    ['has glibc 2.17', { getconf: 'echo glibc 2.17' }, ''],
    ['this host is armv7l', { uname: uname('armv7l') }, ''],
    ['32-bit system', { getconf: '[ $1 = LONG_BIT ] && echo 32 || echo glibc 2.36' }, ''],
    ['is Podman', { docker: '[ $1 = --version ] && echo podman version 5.2.2' }, '--container'],
    ['cannot see /tmp/node', {}, '--node /proc/self/root/tmp/node'],
    ['no program /usr/removed/node', {}, '--node=/usr/removed/node'],
    ['has 9 MB free', { df: 'echo; echo disk 0 0 10000' }, '--container'],
    ['no option --contaner', {}, '--contaner'],
    ['is not Node.js', { uname: uname(otherProcessor) }, '--container --node-package /dev/null'],
    ['Cannot download http://127.0.0.1:1/n.tgz', {}, '--container --node-package http://127.0.0.1:1/n.tgz'],
  ])('the command says "%s"', async (cause, programs, options) => {
    expect(await failsOn(programs, `${probe.install_command} ${options}`)).toContain(cause)
  })

  test("Docker's snap is named before anything is built", async () => {
    const docker = '[ $1 = info ] && echo /var/snap/docker/common/var-lib-docker'
    expect(await failsOn({ docker }, probe.container_command)).toMatch(/Docker is a snap.*Remove --container/)
  })

  test('an option without a space before it is not ignored', async () => {
    expect(await failsOn({}, `${probe.install_command}--container`)).toContain('a space before each option')
  })

  test("curl's cause is shown although advice follows it", async () => {
    const curl = `case "$*" in *install.sh) exec cat ${probeFolder}/install.sh; esac
      printf 'curl: (60) SSL certificate problem\\n\\nplease visit the web page\\n' >&2; exit 60`
    expect(await failsOn({ curl }, probe.container_command)).toContain('SSL certificate problem')
  })

  test.each(['install.sh', 'mailscout-probe.tar.gz'])('a changed %s is not used', async (name) => {
    writeFileSync(join(probeFolder, name), 'echo it ran\n')
    const output = await failsOn({}, probe.container_command)
    expect(output).toContain('is damaged, or Mailscout was upgraded')
    expect(output).not.toContain('it ran')
  })

  describe.each(firstInGate(1, ['curl', 'wget']))('with %s, behind a proxy', (program) => {
    /** Hides curl from `command -v`, in the command's own shell. */
    const withProgram = (command: string) =>
      program === 'curl'
        ? command
        : command.replace("sh -c '", "sh -c 'command() { [ $2 != curl ] && type $2; }; ")

    // A 502 would be retried for seconds.
    const answers = proxyAnswers.filter(([status]) => status !== 502)

    test.each(answers)('the command names HTTP %i', async (status, named) => {
      const command = probe.container_command.replace(/127\.0\.0\.1:\d+/, await frontProxy(status))
      const output = await failsOn({}, withProgram(command))
      expect(output).toMatch(named)
      expect(output).not.toContain('damaged')
    })

    test.each(answers)('the installer names HTTP %i', async (status, named) => {
      const run = probe.container_command
        .replace(/sh -c '.*' sh/, `sh -c '. ${probeFolder}/install.sh' sh`)
        .replace(/127\.0\.0\.1:\d+/, await frontProxy(status))
      const output = await failsOn({}, withProgram(run))
      expect(output).toMatch(named)
      expect(output).not.toContain('damaged')
    })
  })

  test("one client's downloads of Node are limited, and another's still work", async () => {
    const download = async (client: string, architecture: string = process.arch) => {
      const url = `${api.app.listeningOrigin}/probe/node-linux-${architecture}.gz`
      const { status, body } = await fetch(url, { headers: { 'x-forwarded-for': client } })
      await body?.cancel()
      return status
    }
    for (let count = 0; count < 10; count++) expect(await download('192.0.2.1')).toBe(200)
    expect([await download('192.0.2.1'), await download('192.0.2.2')]).toEqual([429, 200])
    expect(await download('192.0.2.2', process.arch === 'x64' ? 'arm64' : 'x64')).toBe(404)
  })

  test.each([
    [/WebSocket request with HTTP 200.*forwards WebSockets/, false],
    [/clock is .* ahead of the coordinator's/, true],
  ])('the step before enrollment says %s', async (cause, hasWebSockets) => {
    const port = await freePort()
    const date = new Date(Date.now() - 3_600_000).toUTCString()
    const server = createServer((_, response) => response.writeHead(200, { date }).end()).listen(
      port,
      '127.0.0.1',
    )
    onTestFinished(() => void server.close())
    if (hasWebSockets) new WebSocketServer({ server })
    const env = {
      PATH: process.env.PATH,
      DATA_DIR: newFolder(),
      MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}`,
    }
    expect(await paste(`${built}/release/bin/mailscout prepare ID`, env)).toMatch(cause)
    expect(readdirSync(env.DATA_DIR)).toEqual([])
  })
})
