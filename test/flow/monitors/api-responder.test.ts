/** What the coordinator serves for installing the responder: the program, the script and the guides. */
import { createHash } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import {
  downloadPath,
  scriptBeside,
  shProgramPath,
} from '../../../coordinator/api/monitors/responder-files.ts'
import { readAccounts } from '../../../responder/agent/accounts.ts'
import { installerText } from '../../../scripts/build-responder.ts'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { addProbe } from '../../support/samples/records.ts'

const folder = mkdtempSync(join(tmpdir(), 'mailscout-downloads-'))
const responderPath = join(folder, 'mailscout-responder.cjs')
const program = '#!/usr/bin/env node\n// Grüße\n'
const hashOf = (text: string | Buffer) => createHash('sha256').update(text).digest()

let api: TestApi
let monitorId: string
beforeAll(async () => {
  writeFileSync(scriptBeside(responderPath), installerText())
  api = await startTestApi({ responderPath })
  await addProbe(api.admin, 'eu')
  const acme = await api.customer('Acme')
  const monitor = { name: 'Acme mail', kind: 'roundtrip', target: { address: "o'neil@acme.example" } }
  monitorId = (await acme.ask('POST', '/v1/monitors', monitor)).body.id
})
afterAll(async () => {
  await api.stop()
  rmSync(folder, { recursive: true, force: true })
})
beforeEach(() => writeFileSync(responderPath, program))

const get = (url: string) => api.as('')('GET', url)
const guideFor = async (system: string) =>
  (await api.operator('GET', `/v1/monitors/${monitorId}/responder?system=${system}`)).body

test.each([
  ['mailscout-responder.cjs', () => program],
  ['mailscout-responder.sh', () => readFileSync(shProgramPath, 'utf8')],
  ['install.sh', installerText],
  ['event-sink.vbs', () => readFileSync(downloadPath('event-sink.vbs'), 'utf8')],
  ['install-event-sink.vbs', () => readFileSync(downloadPath('install-event-sink.vbs'), 'utf8')],
])('%s is downloaded without a key, with its hash', async (name, content) => {
  const hash = hashOf(content())
  expect(await get(`/responder/${name}`)).toMatchObject({
    status: 200,
    body: content(),
    headers: { 'repr-digest': `sha-256=:${hash.toString('base64')}:`, 'cache-control': 'no-cache' },
  })
  expect(await get(`/responder/${name}.sha256`)).toMatchObject({
    status: 200,
    body: `${hash.toString('hex')}  ${name}\n`,
  })
})

const withSender = (system: string, sender: string) =>
  guideFor(`${system}&envelope_from=${encodeURIComponent(sender)}`)

test('a mailbox for bounces goes into the commands and files, but only if one is given', async () => {
  expect(JSON.stringify(await guideFor('postfix'))).not.toContain('envelope')
  expect((await withSender('postfix', ' It+b@Acme.example')).install).toContain(
    '--envelope-from it+b@acme.example \\',
  )
  for (const system of ['postfix', 'sink', 'imail', 'exchange-event-sink'])
    expect((await withSender(system, 'it@acme.example')).files).toContainEqual(
      expect.objectContaining({ content: expect.stringContaining('"envelope_from": "it@acme.example"') }),
    )
})

test.each([
  'it',
  'it@other.example',
  '$HOME@acme.example',
  '-f@acme.example',
  'a..b@acme.example',
  'a\nb@acme.example',
])('%j is refused as the mailbox for bounces', async (sender) =>
  expect((await withSender('postfix', sender)).errors).toMatchObject([{ field: 'envelope_from' }]),
)

test('a program that is not built says what to do, and is served once it is', async () => {
  rmSync(responderPath)
  for (const url of ['/responder/mailscout-responder.cjs', '/responder/mailscout-responder.cjs.sha256'])
    expect(await get(url)).toMatchObject({
      status: 503,
      body: { code: 'NOT_READY', detail: expect.stringContaining('is not built') },
    })
  const { install, steps } = await guideFor('postfix')
  expect(install).not.toContain('--sha256')
  expect(steps.join('\n')).toContain('not built yet')
  writeFileSync(responderPath, program)
  expect((await get('/responder/mailscout-responder.cjs')).status).toBe(200)
})

test('nothing else is served from there', async () => {
  for (const name of ['', 'package.json', '..%2fpackage.json', 'responder.json'])
    expect((await get(`/responder/${name}`)).status).toBe(404)
})

test.each(['postfix', 'exim', 'sendmail'])(
  'the guide for %s has the commands, filled in, and the hash of the program',
  async (system) => {
    const { install, files, steps } = await guideFor(system)
    const from = 'https://mailscout.example/responder'
    const [installer, options] = install.split(' install.sh https://mailscout.example ')
    expect(installer).toContain(hashOf(installerText()).toString('hex'))
    expect(options).toBe(`--from ${from} \\
  --sha256 ${hashOf(program).toString('hex')},${hashOf(readFileSync(shProgramPath)).toString('hex')} \\
  --address 'o'\\''neil@acme.example' \\
  --root-keys ${api.installation.root.x} \\
  --return-domains eu.probe.example \\
  --wait 1320
`)
    expect(steps.join('\n')).toContain(
      `${from}/mailscout-responder.cjs (SHA-256 ${hashOf(program).toString('hex')})`,
    )
    expect(files.at(-1).content).toMatch(/\|\| exit 75'?"\n$/)
  },
)

test('the one line has the same options, and the Debian package those that it needs', async () => {
  const { install, one_line } = await guideFor('sieve')
  expect(one_line.command).toBe(install.replaceAll('\\\n  ', '').trim())
  expect(one_line.debian_command).toBe(
    `mailscout-responder-setup --system sieve --address 'o'\\''neil@acme.example' ` +
      `--root-keys ${api.installation.root.x} --return-domains eu.probe.example --wait 1320`,
  )
  expect((await guideFor('mailcow')).one_line).toBeNull()
})

test.each(['postfix', 'exim'])('on %s, one installation can answer at every domain', async (system) => {
  const host = await api.customer(`Host with ${system}`)
  const monitor = { name: 'Mail', kind: 'roundtrip', target: { address: 'Scout@host.example' } }
  const { id } = (await host.ask('POST', '/v1/monitors', monitor)).body
  const guide = async (every: boolean) =>
    (await host.ask('GET', `/v1/monitors/${id}/responder?system=${system}&every_domain=${every}`)).body
  const { config, files, install, one_line } = await guide(true)
  expect(config).toEqual({
    root_keys: [api.installation.root.x],
    return_domains: ['eu.probe.example'],
    local_parts: ['scout'],
  })
  expect(files.map(({ content }: { content: string }) => JSON.parse(content))).toEqual([config])
  for (const command of [install, one_line.command, one_line.debian_command])
    expect(command.match(/--(local-part|address) \S+/g)).toEqual(['--local-part scout'])
  expect((await guide(false)).config).toHaveProperty('addresses')
})

test.each([
  ['sendmail', 'only with Postfix and Exim'],
  ['postfix', 'only letters, digits'],
])("every domain is refused for o'neil on %s", async (system, message) =>
  expect((await guideFor(`${system}&every_domain=true`)).errors).toMatchObject([
    { field: 'every_domain', message: expect.stringContaining(message) },
  ]),
)

test('the guide for the sink has commands that write its files', async () => {
  const { install, files } = await guideFor('sink')
  expect(install).toContain(hashOf(program).toString('hex'))
  for (const { content } of files) expect(install).toContain(content)
})

test('the return domains can be configured before any probe has enrolled', async () => {
  const early = await startTestApi({
    responderPath,
    setup: testSetup({ returnDomains: ['eu.probe.example'] }),
  })
  const acme = await early.customer('Acme')
  const monitor = { name: 'Acme mail', kind: 'roundtrip', target: { address: 'scout@acme.example' } }
  const { id } = (await acme.ask('POST', '/v1/monitors', monitor)).body
  const domains = async () =>
    (await early.operator('GET', `/v1/monitors/${id}/responder`)).body.config.return_domains
  expect(await domains()).toEqual(['eu.probe.example'])
  for (const region of ['eu', 'us']) await addProbe(early.admin, region)
  expect(await domains()).toEqual(['eu.probe.example', 'us.probe.example'])
  await early.stop()
})

test('the guides for Windows name each command with the customer’s address', async () => {
  const imail = await guideFor('imail')
  expect(imail.steps.join('\n')).toContain(
    "Its name is o'neil and its program is C:\\Mailscout\\node.exe C:\\Mailscout\\mailscout-responder.cjs imail",
  )
  expect(imail.files).toMatchObject([{ path: 'C:\\ProgramData\\Mailscout\\responder.json' }])
  const { install, steps } = await guideFor('exchange-event-sink')
  expect(install).toBeNull()
  expect(steps.join('\n')).toContain(`install-event-sink.vbs "o'neil@acme.example" C:\\Mailscout\\mails`)
})

test.each([
  ['exchange', ['imap.host', 'smtp.host', 'password']],
  ['mailbox', ['imap.host', 'smtp.host', 'password']],
  ['microsoft365', ['graph.tenant', 'graph.client_id', 'graph.client_secret']],
  ['google', ['service_account.private_key', 'service_account.client_email']],
])('agent.json for %s lacks only what we cannot know', async (system, lacking) => {
  const [, accounts] = (await guideFor(system)).files
  expect(accounts).toMatchObject({ path: '/etc/mailscout/agent.json', mode: '0600' })
  expect(() => readAccounts(JSON.parse(accounts.content))).toThrow(
    new RegExp(`has ${lacking.length} error.*${lacking.join('.*')}`, 's'),
  )
})
