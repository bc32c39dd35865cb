/**
 * Both ends of the probe link with a clock each: the hub's handlers on a real database, and a probe whose
 * clock is ahead or behind.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { secondMs } from '../../../common/durations.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { CoordinatorFrame, ProbeFrame } from '../../../common/wire/frames.ts'
import { createKeyPair, type KeyPair } from '../../../common/wire/keys.ts'
import { seal } from '../../../common/wire/seal.ts'
import { type Connection, receive } from '../../../coordinator/hub/session.ts'
import { type CoordinatorKeys, loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { saveEnrolment } from '../../../coordinator/store/fleet/probe-link.ts'
import { findProbe, insertProbe } from '../../../coordinator/store/fleet/probes.ts'
import { adoptIdentity, type Identity } from '../../../probe/link/identity.ts'
import { greet, type SessionState, step } from '../../../probe/link/session.ts'
import { secretKeysOf } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { healthy, recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
let keys: CoordinatorKeys
let flows: WatchedMonitor['context']
const directory = temporaryDirectory()
const { logger, lines } = recordingLogger()
beforeAll(async () => {
  own = await freshDatabase()
  flows = (await WatchedMonitor.create(own)).context
  keys = loadCoordinatorKeys(directory.path, systemRuntime)
})
afterAll(async () => {
  await own?.drop()
  directory.remove()
})

const returnAddress = 'rt@eu.probe.example'

async function enrolled(): Promise<Identity> {
  const keyPair: KeyPair = createKeyPair()
  const id = newId()
  await insertProbe(own.database.system, { id, name: `probe ${id}`, region: 'eu', asn: null, provider: null })
  await saveEnrolment(own.database.system, {
    id,
    x: keyPair.x,
    kid: keyPair.kid,
    returnAddress,
    version: 'test',
  })
  const { certificate } = keys.certifyProbe({ id, x: keyPair.x, returnAddress }) ?? { certificate: '' }
  return adoptIdentity(temporaryDirectory().path, keyPair, {
    probeId: id,
    rootX: keys.rootX,
    returnAddress,
    certificate,
  })
}

/** Connects with a clock that is `aheadMs` ahead. Returns the coordinator's frames and a way to send more. */
async function meet(identity: Identity, aheadMs: () => number) {
  const heard: CoordinatorFrame[] = []
  const context = {
    ...flows,
    database: own.database,
    runtime: systemRuntime,
    logger,
    keys,
    secretKeys: secretKeysOf('key of the tests'),
    settings: testSettings({ references: [] }),
    counts: { setAside: 0 },
    tokens: { of: () => Promise.reject(new Error('no monitor here uses OAuth')) },
  }
  const connection: Connection = {
    address: null,
    host: null,
    challenged: null,
    session: null,
    sendFrame: (frame) => heard.push(frame),
    opened: () => {},
    close: () => {},
  }
  const wallMs = (): number => systemRuntime.wallMs() + aheadMs()
  const hello = greet(identity, 'n'.repeat(32), 'test', 'boot-1')
  await receive(context, connection, hello.send as ProbeFrame)
  const proved = await step(
    hello.state as SessionState,
    heard.splice(0)[0] as CoordinatorFrame,
    identity,
    wallMs(),
  )
  return {
    heard,
    prove: () => receive(context, connection, proved.send as ProbeFrame),
    report: async () => {
      const id = newId()
      const body = { boot_id: 'boot-1', health: healthy, results: [], overdues: [], lates: [], controls: [] }
      const options = { key: identity.keyPair, issuer: identity.probeId, audience: identity.installation, id }
      const batch = await seal('result_batch', body, { ...options, issuedAtMs: wallMs() })
      await receive(context, connection, { v: 1, type: 'batch', id, batch })
    },
  }
}

const lackOf = async ({ probeId }: Identity) =>
  (await findProbe(own.database.system, probeId))?.clock_offset_ms ?? null

describe('a probe whose clock is', () => {
  test.each([90, 540, 86_400])(
    '%i s ahead is disconnected, and the log and the probe list say why',
    async (aheadS) => {
      const probe = await enrolled()
      const { prove } = await meet(probe, () => aheadS * secondMs)
      await expect(prove()).rejects.toMatchObject({
        code: 'DOCUMENT_NOT_YET_VALID',
        message: expect.stringMatching(/s in the future/),
      })
      expect(Number(await lackOf(probe)) / secondMs).toBeCloseTo(-aheadS, -1)
      expect(lines.findLast(({ level }) => level === 50)).toMatchObject({
        probe: probe.probeId,
        msg: expect.stringContaining('NTP'),
      })
    },
  )

  test.each([700, 86_400])(
    '%i s behind is disconnected, and the log and the probe list say why',
    async (behindS) => {
      const probe = await enrolled()
      const { prove } = await meet(probe, () => -behindS * secondMs)
      await expect(prove()).rejects.toMatchObject({
        code: 'DOCUMENT_EXPIRED',
        message: expect.stringMatching(/s in the past/),
      })
      expect(Number(await lackOf(probe)) / secondMs).toBeCloseTo(behindS, -1)
      expect(lines.findLast(({ level }) => level === 50)).toMatchObject({
        probe: probe.probeId,
        // The timestamp in the probe's handshake is in whole seconds.
        behind_s: expect.toSatisfy((seconds: number) => Math.abs(seconds - behindS) <= 2),
        msg: expect.stringContaining('NTP'),
      })
    },
  )

  test.each([-540, -90, 0, 50])('%i s ahead is accepted, and can report', async (aheadS) => {
    const { prove, report, heard } = await meet(await enrolled(), () => aheadS * secondMs)
    await prove()
    await report()
    expect(heard.map(({ type }) => type)).toContain('ack')
  })

  test('set ahead during a session can no longer report', async () => {
    const probe = await enrolled()
    let aheadMs = 0
    const { prove, report } = await meet(probe, () => aheadMs)
    await prove()
    await report()
    aheadMs = 90 * secondMs
    await expect(report()).rejects.toMatchObject({ code: 'DOCUMENT_NOT_YET_VALID' })
  })
})
