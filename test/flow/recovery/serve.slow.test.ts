/** `mailscout serve` as a whole, after a power cut or a move. Each test gets a copy of one installation. */

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { commandIn, damages, openFolder } from '../../support/damage.ts'
import { patienceMs } from '../../support/patience.ts'
import { byLevel, isThorough } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

const checkout = join(import.meta.dirname, '../../..')
const folder = openFolder()
const original = join(folder, 'original')
const backup = join(folder, 'backup')
let copies = 0

function copy(how = '-a'): string {
  const dataDir = join(folder, `copy-${++copies}`)
  execFileSync('cp', [how, original, dataDir])
  return dataDir
}

async function start(DATA_DIR: string): Promise<Served> {
  const served = await startServe({ DATA_DIR, MAILSCOUT_BACKUP_KEEP: '0' })
  onTestFinished(async () => void (await served.stop()))
  return served
}

async function expectWorking(served: Served): Promise<void> {
  await served.signIn(await served.command('sign-in'))
  const get = async (path: string) => (await served.ask('GET', `/v1${path}`)).body
  await vi.waitFor(
    async () => {
      expect((await get('/settings')).built_in_probe.state).toBe('running')
      expect((await get(`/probes/${builtInProbeId}`)).state).toBe('connected')
    },
    { timeout: patienceMs, interval: 100 },
  )
}

async function failureOf(dataDir: string): Promise<string> {
  const message = await start(dataDir).then(String, (error: Error) => error.message)
  expect(message).not.toMatch(/^\s+at /m)
  return message
}

/** Runs the command that a message suggests. */
function follow(message: string, DATA_DIR: string): void {
  const command = commandIn(message)
    .replace('FILE', `'${backup}'`)
    .replace('mailscout restore', `node '${checkout}/bin/cli.ts' restore`)
    .replaceAll(/\/var\/tmp\/mailscout-keys/g, `'${folder}/keys'`)
  const PATH = dirname(process.execPath) + delimiter + process.env.PATH
  execFileSync('sh', ['-c', command], { env: { PATH, DATA_DIR } })
}

beforeAll(async () => {
  const served = await startServe({ DATA_DIR: original, MAILSCOUT_BACKUP_KEEP: '0' })
  try {
    await expectWorking(served)
    // A stored setting makes it write its cache file.
    await served.ask('PATCH', '/v1/settings', { destination_networks: ['127.0.0.1'] })
    await served.command('backup', backup)
  } finally {
    await served.stop()
  }
})
afterAll(() => rmSync(folder, { recursive: true }))

variant(
  'comes back from `cp -r` with every file zeroed that can be rebuilt, and keeps those files',
  async () => {
    const dataDir = copy('-r')
    const kept = ['settings-cache.json', 'probe/probe.sqlite', 'probe/identity.json', 'probe/keys/probe.pem']
    for (const name of [...kept, 'probe/probe.lock', ...globSync('outage-*', { cwd: dataDir })])
      damages.zeroed(join(dataDir, name))
    const served = await start(dataDir)
    await expectWorking(served)
    for (const name of kept) expect(existsSync(join(dataDir, `${name}.damaged`)), name).toBe(true)
    expect(served.output()).toContain('probe.pem.damaged')
  },
)

if (isThorough)
  test('the command for a damaged key takes it from a backup', async () => {
    const dataDir = copy()
    damages.truncated(join(dataDir, 'keys/root.pem'))
    follow(await failureOf(dataDir), dataDir)
    expect(readFileSync(join(dataDir, 'keys/root.pem'))).toEqual(
      readFileSync(join(original, 'keys/root.pem')),
    )
  })

variant.each(['keys/root.pem', 'keys'])(
  'the command for a missing %s takes it from a backup',
  async (name) => {
    const dataDir = copy()
    rmSync(join(dataDir, name), { recursive: true })
    const message = await failureOf(dataDir)
    expect(message).toContain('has no root key')
    follow(message, dataDir)
    for (const file of ['keys/root.pem', 'keys/coordinator.pem', 'keys/secrets.key'])
      expect(readFileSync(join(dataDir, file)), file).toEqual(readFileSync(join(original, file)))
  },
)

variant(
  'after the root key is replaced, the built-in probe enrolls by itself and keeps its files',
  async () => {
    const dataDir = copy()
    const read = (name: string) => readFileSync(join(dataDir, name), 'utf8')
    const before = { root: read('keys/root.pem'), probe: read('probe/keys/probe.pem') }
    const served = await start(dataDir)
    await expect(served.command('replace-root-key')).rejects.toThrow('Mailscout is running')
    expect(read('keys/root.pem')).toBe(before.root)
    await served.stop()

    const printed = await served.command('replace-root-key')
    expect(printed).not.toContain('MAILSCOUT_ENROLMENT_TOKEN')
    await expectWorking(await start(dataDir))
    expect(printed).toContain(`The new root key is ${JSON.parse(read('probe/identity.json')).root_x}\n`)
    expect(read('probe/keys/probe.pem')).toBe(before.probe)
  },
)

variant('the command for a database that starts but is damaged restores a backup', async () => {
  const dataDir = copy()
  damages.zeroed(join(dataDir, 'postgres/data/base/5/pg_filenode.map'))
  follow(await failureOf(dataDir), dataDir)
  await expectWorking(await start(dataDir))
})

if (isThorough)
  test('a database that crashes on each connection is not waited for', async () => {
    const dataDir = copy()
    damages.empty(join(dataDir, 'postgres/data/global/pg_filenode.map'))
    expect(await failureOf(dataDir)).toContain('mailscout restore FILE')
  })

test('a missing database stops the start until a backup is restored', async () => {
  const dataDir = copy()
  rmSync(join(dataDir, 'postgres'), { recursive: true })
  expect(await failureOf(dataDir)).toMatch(/DATABASE_MISSING.*mailscout restore FILE/s)
  follow('run: mailscout restore FILE', dataDir)
  await expectWorking(await start(dataDir))
})

const nobody = { uid: 65_534, gid: 65_534 }
const canBeNobody =
  process.getuid?.() === 0 &&
  spawnSync(process.execPath, [join(checkout, 'bin/cli.ts'), '--version'], nobody).status === 0

const deepest = 'postgres/data/global/pg_control'

test.runIf(canBeNobody).each(byLevel({ gate: [deepest], all: ['.', 'postgres', deepest] }))(
  "the service's user is told how to take over %s from root",
  (name) => {
    const DATA_DIR = copy()
    execFileSync('chown', ['-R', '65534:65534', DATA_DIR])
    execFileSync('chown', ['-R', '0:0', join(DATA_DIR, name)])
    const env = { DATA_DIR, HOST: '127.0.0.1', MAILSCOUT_NTP: 'off', MAILSCOUT_DNS: '127.0.0.1:1' }
    const how = { ...nobody, env, encoding: 'utf8', timeout: patienceMs } as const
    const { stderr } = spawnSync(process.execPath, [join(checkout, 'bin/serve.ts')], how)
    expect(commandIn(stderr)).toBe(`sudo chown -R nobody '${DATA_DIR}'`)
  },
)
