/** What a probe needs renewed while it stays connected. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { heartbeatMs } from '../../../common/limits.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { secretKeysOf } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { type Enrolled, enrolProbes, SimulatedProbe } from '../../tools/bench/simulated-probe.ts'

async function connect() {
  const own = await freshDatabase()
  const directory = temporaryDirectory()
  const runtime = new FakeRuntime({ wallMs: Date.now() })
  const { context } = await WatchedMonitor.create(own, { regions: ['eu'] })
  const keys = loadCoordinatorKeys(directory.path, runtime)
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const parts = { runtime, keys, secretKeys: secretKeysOf('any key'), settings: testSettings() }
  const hub = await startHub({ ...context, ...parts }, server)
  onTestFinished(async () => {
    await hub.close()
    server.close()
    directory.remove()
    await own.drop()
  })
  const [enrolled] = await enrolProbes(own.admin, 1)
  await new SimulatedProbe(enrolled as Enrolled, (server.address() as AddressInfo).port).connected
  const socket = hub.sessions.get(enrolled?.id ?? '')?.socket ?? expect.unreachable()
  const pass = (days: number) => {
    runtime.stepWall(days * dayMs)
    runtime.advance(heartbeatMs)
  }
  return { sendFrame: vi.spyOn(socket, 'sendFrame'), close: vi.spyOn(socket, 'close'), pass }
}

test('assignments and the certificate are renewed at once after the machine has been suspended', async () => {
  const { sendFrame, close, pass } = await connect()
  pass(20)
  await expect.poll(() => sendFrame.mock.calls.map(([{ type }]) => type)).toEqual(['certificate', 'manifest'])
  expect(close).not.toHaveBeenCalled()
})

test("a session ends long before the coordinator's certificate, which only a new session renews", async () => {
  const { close, pass } = await connect()
  pass(31)
  await expect.poll(() => close.mock.calls[0]?.[0]).toBe(1001)
})
