import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test } from 'vitest'
import { architectures, archiveName, nodeVersion } from '../../../coordinator/core/fleet/probe-files.ts'
import { locked } from '../../../scripts/build-dependencies.ts'
import { bundleProbe, packArchive } from '../../../scripts/build-probe.ts'
import { builtProbe } from '../../support/probe/archive.ts'
import { uuidOf } from '../../support/probe/plans.ts'

const folder = await builtProbe()
const { members, sources } = await bundleProbe()
const allText = members.map(({ content }) => content).join('\n')

test('it has no coordinator, dashboard or database, and is under 3 MB', () => {
  const foreign = /^(coordinator|demo|responder)\/|node_modules\/(fastify|postgres|preact)\//
  expect(sources.filter((path) => foreign.test(path))).toEqual([])
  expect(readFileSync(join(folder, archiveName)).length).toBeLessThan(3e6)
})

test('another build has the same bytes, and no path of this machine', async () => {
  expect(readFileSync(join(folder, archiveName)).equals(await packArchive(members))).toBe(true)
  expect(allText.includes(join(import.meta.dirname, '../../../node_modules'))).toBe(false)
})

test('it has the licenses of its packages', () => {
  const text = readFileSync(join(folder, 'release/THIRD-PARTY-LICENSES'), 'utf8')
  expect(text).toMatch(/^==== ws [\d.]+ \(MIT\)\n\nCopyright/m)
  expect(text.match(/^==== .*undefined.*/gm)).toBeNull()
})

test('a CommonJS package that is loaded later keeps its named exports', () => {
  expect(/import\("\.\/spf-\w+\.js"\)\.then\(/.test(allText.replace(/\\?\n/g, ''))).toBe(true)
})

test('its deliverability thread works without node_modules', async () => {
  expect(allText.includes('./thread.ts')).toBe(false)
  const workerData = {
    dnsServers: ['127.0.0.1:1'],
    allowTargets: [],
    proxyVariables: {},
    returnAddress: 'a@b.test',
  }
  const thread = new Worker(join(folder, 'release/lib/thread.js'), { workerData })
  onTestFinished(async () => void (await thread.terminate()))
  const request = { domain_id: uuidOf(1), domain: 'acme.test', selectors: [], addresses: [], blocklists: [] }
  thread.postMessage({ id: 1, kind: 'domain', input: { request, port25Blocked: true } })
  const [{ output }] = await once(thread, 'message')
  expect(output.results.length).toBeGreaterThan(2)
})

test.each(architectures)(
  'the pinned Node for %s is the locked one; if not, update its checksum too',
  (name) => {
    expect(locked[`node_modules/node-linux-${name}`]?.version).toBe(nodeVersion)
  },
)
