/** Upgrades one release to this checkout, part by part. main.ts runs it in namespaces of its own. */

import assert from 'node:assert/strict'
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { isTooOld } from '../../../common/wire/versions.ts'
import { version as currentVersion } from '../../../coordinator/helpers/version.ts'
import { createApi } from '../../../demo/api.ts'
import { demoDomains, demoRegions, type setUpMonitor } from '../../../demo/setup.ts'
import { patienceMs } from '../../support/patience.ts'
import { testResolver } from '../../support/servers/resolver.ts'
import { byLevel } from '../../support/thorough.ts'
import { folderOf, type Version } from './install.ts'
import { api, createInstallation, ports, url } from './installation.ts'
import { eventually, everyLocationReports, list, resultsOf } from './observe.ts'
import { assertKept, type Snapshot, snapshot } from './snapshot.ts'

const [version, folder] = process.argv.slice(2) as [Version, string]
const old = folderOf(version)
const current = join(import.meta.dirname, '../../..')
const isRefused = isTooOld(`${version}.0`)
const migrationsOf = (root: string) => readdirSync(join(root, 'coordinator/store/migrations')).length
const isMigrated = migrationsOf(old) < migrationsOf(current)
const dataDir = join(folder, 'coordinator')
const backups =
  version === '0.1'
    ? []
    : version === '0.2'
      ? ['plain']
      : byLevel({ gate: ['encrypted'], all: ['plain', 'encrypted'] })
const demoFile = version < '0.4' ? 'bin/demo.ts' : version === '0.4' ? 'bin/demo-setup.ts' : 'demo/setup.ts'
const backupFile = (kind: string) => join(folder, `${kind}.backup`)
const passphrase = (kind: string) =>
  kind === 'encrypted' && { MAILSCOUT_BACKUP_PASSPHRASE: 'a long passphrase' }

/** Of the backups that the coordinator makes by itself. */
const automaticKind = backups.at(-1) ?? 'plain'

const dns = await testResolver({ [demoDomains.customer]: { TXT: ['v=spf1 -all'] } })
const installation = createInstallation(folder, dns.address)
let monitorId: string
let apiKey: string
let before: Snapshot
let upgradedAt: string
let hasFailed = false

after(async () => {
  await installation.stopAll()
  dns[Symbol.dispose]()
})

step('the release passes round trips, then alerts of an outage', async () => {
  await installation.startCoordinator(old, dataDir)
  await installation.configureResponders()
  await installation.startResponder(old, 'reference')
  await installation.startResponder(old, 'customer')
  await installation.startProbes(old, { enroll: true })
  // The release's own demo setup, because the current one uses newer API parameters.
  const demo: { setUpMonitor: typeof setUpMonitor } = await import(join(old, demoFile))
  monitorId = await demo.setUpMonitor(api, { host: '127.0.0.1', port: ports.customer })
  apiKey = (await api.post<{ key: string }>('/v1/api-keys', { scope: 'operator' })).key
  await everyLocationReports(monitorId, 'ok')
  await installation.stop('customer')
  await expectAlerts('DOWN')
  before = await snapshot(dataDir, monitorId)
})

for (const kind of backups)
  step(`the release makes its ${kind} backup`, async () => {
    await installation.command(old, ['backup', backupFile(kind)], { DATA_DIR: dataDir, ...passphrase(kind) })
    assert.equal(readFileSync(backupFile(kind), 'latin1').startsWith('age-encryption'), kind === 'encrypted')
  })

step('the upgrade keeps history and keys', async () => {
  await startCurrentOn(dataDir)
  upgradedAt = new Date().toISOString()
})

if (isRefused) {
  step('its probes are refused, and the operator gets one fault that names them', async () => {
    await eventually('the operator gets a fault', () => installation.faults().length > 0)
    const [fault = '', ...others] = installation.faults()
    assert.deepEqual(others, [])
    assert.match(fault, new RegExp(`All 3 probes are too old. Upgrade .*\\(${version}.0\\)`))
  })

  step('after their upgrade, they deliver the results from meanwhile', async () => {
    const refusedUntil = new Date().toISOString()
    const meanwhile = async () =>
      (await resultsOf(monitorId)).filter(
        ({ started_at }) => String(started_at) > upgradedAt && String(started_at) < refusedUntil,
      )
    assert.deepEqual(await meanwhile(), [])
    await installation.startProbes(current)
    await eventually('every location has delivered', async () => {
      const results = await meanwhile()
      return demoRegions.every((region) => results.some((one) => one.region === region))
    })
    assert.deepEqual(await list('probes', 'id', 'name', 'region'), before.probes)
  })
}

step('the incident stays open without a second DOWN', async () => {
  await everyLocationReports(monitorId, 'unreachable')
  assert.deepEqual(await list('incidents', 'resolved_at'), [{ resolved_at: null }])
  await expectAlerts('DOWN')
})

step('the old responder answers after the repair, which sends one UP', async () => {
  await installation.startResponder(old, 'customer')
  await everyLocationReports(monitorId, 'ok')
  await expectAlerts('DOWN', 'UP')
  await expectProbesOf(isRefused ? currentVersion : `${version}.0`)
})

step('a new outage alerts', async () => {
  await installation.stop('customer')
  await expectAlerts('DOWN', 'UP', 'DOWN')
  assert.equal((await list('incidents', 'id')).length, 2)
})

step("current probes pass on the old probes' state", async () => {
  await installation.startResponder(old, 'customer')
  await installation.startProbes(current)
  await everyLocationReports(monitorId, 'ok')
  await expectProbesOf(currentVersion)
})

for (const kind of backups)
  step(`the ${kind} backup restores into an empty installation, and the probes return`, async () => {
    const DATA_DIR = join(folder, `restored-${kind}`)
    await installation.command(current, ['restore', backupFile(kind)], { DATA_DIR, ...passphrase(kind) })
    await startCurrentOn(DATA_DIR)
    await everyLocationReports(monitorId, 'ok')
  })

// Version 0.1 has no restore command.
if (version !== '0.1')
  step('after a roll-back, the release runs again', async () => {
    const saved = globSync(join(dataDir, 'backups/before-upgrade-*'))
    assert.equal(saved.length, isMigrated ? 1 : 0)
    // Without migrations, it needs no backup.
    const DATA_DIR = isMigrated ? join(folder, 'rolled-back') : dataDir
    for (const file of saved)
      await installation.command(old, ['restore', file], { DATA_DIR, ...passphrase(automaticKind) })
    await startOn(old, `${version}.0`, DATA_DIR)
    if (isRefused) return
    await everyLocationReports(monitorId, 'ok')
    await expectProbesOf(currentVersion)
  })

/** Each step builds on those before it, so after a failure the rest would only time out. */
function step(name: string, run: () => Promise<void>): void {
  void test(`${version}: ${name}`, { timeout: 480_000 }, async (context) => {
    if (hasFailed) return context.skip('an earlier step failed')
    hasFailed = true
    await run()
    hasFailed = false
  })
}

function startCurrentOn(data: string): Promise<void> {
  return startOn(current, currentVersion, data)
}

async function startOn(root: string, expected: string, data: string): Promise<void> {
  await installation.startCoordinator(root, data, { ...passphrase(automaticKind) })
  const me = await createApi(url, apiKey, patienceMs).get<{ version: string }>('/v1/me')
  assert.equal(me.version, expected)
  assertKept(before, await snapshot(data, monitorId))
}

/** Also waits for the queue: it may hold a duplicate, and a restart may rightly repeat an unrecorded SMS. */
async function expectAlerts(...expected: string[]): Promise<void> {
  await eventually(`the contact gets ${expected}`, () => installation.alerts().length >= expected.length)
  await eventually('no notification is waiting', async () =>
    (await list('pages', 'state')).every(({ state }) => state !== 'pending' && state !== 'sending'),
  )
  assert.deepEqual(installation.alerts(), expected)
}

async function expectProbesOf(expected: string): Promise<void> {
  assert.deepEqual(await list('probes', 'version'), Array(3).fill({ version: expected }))
}
