/** Replacing the root key, with coordinators on an external database and a real probe. */
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { writeEnrolmentToken } from '../../../common/wire/enrolment-token.ts'
import { createKeyPair, pemOf } from '../../../common/wire/keys.ts'
import { startCoordinator } from '../../../coordinator/app.ts'
import { runRootKeyReplacement } from '../../../coordinator/commands/replace-root-key.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { currentCertificate } from '../../../coordinator/hub/handshake.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { createApi } from '../../../demo/api.ts'
import { freePort } from '../../../demo/free-port.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { patienceMs } from '../../support/patience.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { variant } from '../../support/variant.ts'

const operatorKey = 'operator-'.repeat(5)
let own: TestDatabase
let relay: DatabaseRelay
let folder: ReturnType<typeof temporaryDirectory>
let log: ReturnType<typeof recordingLogger>
let port: number
let probeId: string
let firstToken: string
const running = new Map<'coordinator' | 'probe', { stop(): Promise<void> }>()

const at = (path: string) => join(folder.path, path)
const read = (path: string) => readFileSync(at(path), 'utf8')
const api = () => createApi(`http://127.0.0.1:${port}`, operatorKey, patienceMs)
const get = (path: string) => api().get<Json>(`/v1/${path}`)

function optionsOf(name: string, write = (_: string) => {}) {
  const config = readCoordinatorConfig({
    PORT: String(port),
    HOST: '127.0.0.1',
    DATA_DIR: at(name),
    DATABASE_URL: relay.url,
    MAILSCOUT_OPERATOR_KEY: operatorKey,
    MAILSCOUT_DNS: '127.0.0.1:1',
  })
  return { config, runtime, logger: log.logger, write, onFatal() {} }
}

async function stop(part: 'coordinator' | 'probe'): Promise<void> {
  await running.get(part)?.stop()
  running.delete(part)
}

async function runCoordinator(name = 'first'): Promise<void> {
  await stop('coordinator')
  running.set('coordinator', await startCoordinator(optionsOf(name)))
}

async function runProbe(token: string): Promise<void> {
  await stop('probe')
  const config = readProbeConfig({
    DATA_DIR: at('probe'),
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
    MAILSCOUT_ENROLMENT_TOKEN: token,
    MAILSCOUT_DNS: '127.0.0.1:1',
    MAILSCOUT_NTP: 'off',
  })
  const { signal } = new AbortController()
  running.set('probe', await startProbe({ config, runtime, logger: log.logger, signal }))
}

async function expectConnects(token: string): Promise<void> {
  await stop('probe')
  log.lines.length = 0
  await runProbe(token)
  await expect.poll(messages).toContain('assignments applied')
  expect(JSON.parse(read('probe/identity.json'))).toMatchObject({
    probe_id: probeId,
    root_x: (await get('me')).root_key,
  })
}

const messages = () => log.lines.map(({ msg }) => msg).join('\n')

async function replace(): Promise<{ printed: string; token: string }> {
  await stop('coordinator')
  let printed = ''
  await runRootKeyReplacement(optionsOf('first', (text) => (printed += text)))
  return { printed, token: /MAILSCOUT_ENROLMENT_TOKEN=(\S+)/.exec(printed)?.[1] ?? '' }
}

beforeEach(async () => {
  own = await freshDatabase()
  relay = await DatabaseRelay.before(own.address, null)
  folder = temporaryDirectory()
  log = recordingLogger()
  port = await freePort()
  await runCoordinator()
  const probe = await api().post<Json>('/v1/probes', { name: 'eu-1', region: 'eu' })
  probeId = probe.id
  firstToken = probe.enrolment_token
  await expectConnects(firstToken)
})
afterEach(async () => {
  await stop('probe')
  await stop('coordinator')
  relay.close()
  await own.drop()
  folder.remove()
})

variant('without probes, a vanished data directory is a fault, and the coordinator runs', async () => {
  await stop('probe')
  expect(messages()).not.toContain('was missing')
  await own.admin`update probes set retired_at = now()`
  await runCoordinator('vanished')
  expect(messages()).toMatch(/root\.pem was missing.*mailscout restore FILE/s)
  await expect
    .poll(async () => (await get('findings?about=everything&kind=key_lost')).data, { timeout: patienceMs })
    .toMatchObject([{ name: 'Key root.pem', text: expect.stringContaining('root.pem was missing') }])
})

test('a probe that has lost its data directory is told what to do', async () => {
  await stop('probe')
  rmSync(at('probe'), { recursive: true })
  await expect(runProbe(firstToken)).rejects.toThrow(/lost its DATA_DIR.*new token/)
})

test('a probe is told to use its new token, keeps its id and key, and never returns to the old root', async () => {
  const kept = () => ['first/keys/secrets.key', 'probe/keys/probe.pem'].map(read)
  const replaced = () => ['first/keys/root.pem', 'first/keys/coordinator.pem'].map(read)
  const before = { kept: kept(), replaced: replaced() }
  const { token } = await replace()
  await runCoordinator()
  await runProbe(firstToken)
  await expect.poll(messages).toContain('restart this probe with its new MAILSCOUT_ENROLMENT_TOKEN')
  const readiness = async () => (await get('readiness')).items.find(({ id }: Json) => id === 'root_key')
  expect((await readiness()).finding).toBe('eu-1: The root key was replaced, so it needs a new token.')

  await expectConnects(token)
  expect(await readiness()).toBeUndefined()
  expect(kept()).toEqual(before.kept)
  expect(replaced().filter((key) => before.replaced.includes(key))).toEqual([])
  expect((await get('audit-log')).data[0]).toMatchObject({ action: 'root_key.replace' })

  await expectConnects(firstToken)
  expect(messages()).not.toContain('enrolling')
})

variant(
  'a probe that ignores the token, as released ones do, enrolls once identity.json is deleted',
  async () => {
    const { token } = await replace()
    await runCoordinator()
    await stop('probe')
    rmSync(at('probe/identity.json'))
    await expectConnects(token)
  },
)

test('only the probe itself can use its new token', async () => {
  const { token } = await replace()
  await runCoordinator()
  await stop('probe')
  rmSync(at('probe'), { recursive: true })
  await expect(runProbe(token)).rejects.toThrow('has enrolled with another key')
})

test("another installation's token does not stop an enrolled probe", async () => {
  await expectConnects(writeEnrolmentToken(runtime.randomBytes(32), createKeyPair().kid))
  expect(messages()).toContain('names another root key, but the probe keeps its own')
})

test('nothing is changed while a coordinator runs, or in a folder without an installation', async () => {
  const before = read('first/keys/root.pem')
  await expect(runRootKeyReplacement(optionsOf('first'))).rejects.toThrow('Stop every coordinator')
  await stop('coordinator')
  await expect(runRootKeyReplacement(optionsOf('elsewhere'))).rejects.toThrow('There is no installation')
  await runCoordinator()
  expect(read('first/keys/root.pem')).toBe(before)
})

variant('a second coordinator works only with a copy of the new keys', async () => {
  cpSync(at('first/keys'), at('second/keys'), { recursive: true })
  const oldKeys = loadCoordinatorKeys(at('second'), runtime)
  const { token } = await replace()
  await expect(runCoordinator('second')).rejects.toThrow('has been replaced')
  // As if it had been cut off from the database, and so had kept running.
  const probe = { id: probeId, public_key: createKeyPair().x, return_address: 'rt@eu.probe.example' }
  await expect(currentCertificate({ keys: oldKeys, runtime }, own.database.system, probe)).rejects.toThrow(
    'still has the replaced root key',
  )
  cpSync(at('first/keys'), at('second/keys'), { recursive: true })
  await runCoordinator('second')
  await expectConnects(token)
})

test.each([
  ['missing', 'has no root key', () => rmSync(at('first/keys/root.pem'))],
  ['another', 'not the one', () => writeFileSync(at('first/keys/root.pem'), pemOf(createKeyPair()))],
])('a root key that is %s stops the start, until it is replaced', async (_, problem, damage) => {
  damage()
  const wasThere = existsSync(at('first/keys/root.pem'))
  await expect(runCoordinator()).rejects.toThrow(new RegExp(`${problem}.*mailscout replace-root-key`, 's'))
  expect(existsSync(at('first/keys/root.pem'))).toBe(wasThere)
  const { token } = await replace()
  await runCoordinator()
  await expectConnects(token)
})

describe('with the root key offline', () => {
  beforeEach(async () => {
    const keys = loadCoordinatorKeys(at('first'), runtime)
    writeFileSync(at('first/keys/root.pub'), `${keys.rootX}\n`)
    writeFileSync(at('first/keys/coordinator.crt'), await keys.certificate())
    mkdirSync(at('safe'))
    renameSync(at('first/keys/root.pem'), at('safe/root.pem'))
    await runCoordinator()
  })

  test('a probe with a certificate works, and no other can enroll', async () => {
    await expectConnects(firstToken)
    await stop('probe')
    rmSync(at('probe'), { recursive: true })
    const { enrolment_token } = await api().post<Json>('/v1/probes', { name: 'us-1', region: 'us' })
    await expect(runProbe(enrolment_token)).rejects.toThrow('no certificate was issued for this probe')
    expect(existsSync(at('first/keys/root.pem'))).toBe(false)
  })

  variant('readiness watches the certificates', async () => {
    const { items } = await api().get<Json>('/v1/readiness')
    expect(items).toContainEqual(expect.objectContaining({ id: 'certificates', status: 'ok' }))
  })

  variant('a missing root.pub stops the start', async () => {
    rmSync(at('first/keys/root.pub'))
    await expect(runCoordinator()).rejects.toThrow('has no root key')
  })

  test('the command makes an online key, and says so', async () => {
    const { printed, token } = await replace()
    expect(printed).toContain('The old key was offline. The new one is online')
    await runCoordinator()
    await expectConnects(token)
  })
})
