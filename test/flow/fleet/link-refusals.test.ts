/** A known probe that knocks and is refused: a real hub and database, and the probe's own handshake. */
import { on, once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { hourMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { type CoordinatorFrame, readCoordinatorFrame } from '../../../common/wire/frames.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { saveEnrolment } from '../../../coordinator/store/fleet/probe-link.ts'
import { forgetProbeKey, insertProbe, retireProbe } from '../../../coordinator/store/fleet/probes.ts'
import { adoptIdentity, type Identity } from '../../../probe/link/identity.ts'
import { greet, step } from '../../../probe/link/session.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'

const directory = temporaryDirectory()
const keys = loadCoordinatorKeys(directory.path, runtime)
const server = createServer()
const address = '203.0.113.7'
const returnAddress = 'rt@eu.probe.example'
let own: TestDatabase
let closeHub: () => Promise<void>

beforeAll(async () => {
  own = await freshDatabase()
  const rest = {
    coordinatorId: uuidv7(runtime),
    settings: testSettings(),
    operatorWaitMs: 0,
    publicUrl: null,
  }
  const context = { ...rest, database: own.database, runtime, logger, keys, secretKeys: testKeys }
  await once(server.listen(0, '127.0.0.1'), 'listening')
  closeHub = (await startHub(context, server, undefined, () => address)).close
})
afterAll(async () => {
  for (const stop of [closeHub, () => server.close(), () => own.drop(), directory.remove]) await stop()
})

async function enrolled(): Promise<Identity> {
  const id = uuidv7(runtime)
  const keyPair = createKeyPair()
  await insertProbe(own.database.system, { id, name: id, region: 'eu', asn: null, provider: null })
  await saveEnrolment(own.database.system, { id, ...keyPair, returnAddress, version: 'test' })
  const certificate = keys.certifyProbe({ id, x: keyPair.x, returnAddress })?.certificate ?? ''
  return adoptIdentity(directory.path, keyPair, {
    probeId: id,
    rootX: keys.rootX,
    returnAddress,
    certificate,
  })
}

type Changes = { hello?: object; prove?: object; aheadMs?: number }

/** Returns the frame that ends the handshake. */
async function knock(identity: Identity, changes: Changes = {}): Promise<CoordinatorFrame> {
  const socket = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}/probe`)
  onTestFinished(() => socket.terminate())
  const messages = on(socket, 'message')
  const ask = async (frame: object) => {
    socket.send(JSON.stringify(frame))
    return readCoordinatorFrame(String((await messages.next()).value?.[0]))
  }
  await once(socket, 'open')
  const hello = greet(identity, 'n'.repeat(32), 'test', 'boot')
  const challenge = await ask({ ...hello.send, ...changes.hello })
  if (challenge.type === 'error') return challenge
  const prove = await step(hello.state, challenge, identity, runtime.wallMs() + (changes.aheadMs ?? 0))
  return await ask(changes.prove ?? { ...prove.send })
}

const rowOf = async ({ probeId }: Identity) =>
  (await own.admin`select xmin::text as row_version, * from probes where id = ${probeId}`)[0]

const withOtherKey = (probe: Identity) => knock({ ...probe, keyPair: createKeyPair() })
const after = (change: (id: string) => PromiseLike<unknown>) => async (probe: Identity) => {
  await change(probe.probeId)
  return await knock(probe)
}
const objection = { v: 1, type: 'error', code: 'CERTIFICATE_INVALID', detail: 'expired' }

test.each<[string, string, (probe: Identity) => Promise<CoordinatorFrame>]>([
  ['key_unknown', 'ISSUER_UNKNOWN', withOtherKey],
  ['not_enrolled', 'PROBE_UNKNOWN', after((id) => forgetProbeKey(own.database.system, id))],
  ['retired', 'PROBE_UNKNOWN', after((id) => retireProbe(own.database.system, id))],
  [
    'root_key_replaced',
    'PROBE_UNKNOWN',
    after((id) => own.admin`update probes set needs_new_token = true where id = ${id}`),
  ],
  ['clock_wrong', 'DOCUMENT_NOT_YET_VALID', (probe) => knock(probe, { aheadMs: hourMs })],
  ['version_unsupported', 'VERSION_UNSUPPORTED', (probe) => knock(probe, { hello: { v: 2 } })],
  ['handshake_invalid', 'FRAME_MALFORMED', (probe) => knock(probe, { hello: { nonce: 7 } })],
  ['coordinator_not_trusted', 'FRAME_UNEXPECTED', (probe) => knock(probe, { prove: objection })],
])('the refusal %s is noted, and the probe still gets %s', async (code, sent, attempt) => {
  const probe = await enrolled()
  expect(await attempt(probe)).toMatchObject({ type: 'error', code: sent })
  expect((await rowOf(probe))?.link_refusal).toEqual({ code, address, at_ms: expect.any(Number) })
})

test('a probe with an unknown key is told so in plain words', async () => {
  expect(await withOtherKey(await enrolled())).toMatchObject({
    detail: expect.stringMatching(/its key is not the one that the coordinator has.*Re-enroll/),
  })
})

test('a probe that is too old is told how to upgrade, and its version is stored once it is proved', async () => {
  const probe = await enrolled()
  const hello = { version: '0.8.0' }
  await knock({ ...probe, keyPair: createKeyPair() }, { hello })
  expect((await rowOf(probe))?.version).toBe('test')
  expect(await knock(probe, { hello })).toMatchObject({
    code: 'VERSION_UNSUPPORTED',
    detail: expect.stringMatching(/version 0.8.0, and the coordinator needs 0.9.0 or later. Click Upgrade/),
  })
  expect(await rowOf(probe)).toMatchObject({ version: '0.8.0', session_id: null })

  expect(await knock(probe, { hello: { version: '0.9.0' } })).toMatchObject({ type: 'welcome' })
  await knock(probe, { hello })
  expect((await rowOf(probe))?.version, 'after an old copy has tried too').toBe('0.9.0')
})

test('a refused knock changes nothing else, is written once a minute, and a session clears it', async () => {
  const probe = await enrolled()
  const before = await rowOf(probe)
  await withOtherKey(probe)
  const noted = await rowOf(probe)
  expect({ ...noted, link_refusal: null, row_version: before?.row_version }).toEqual(before)
  await withOtherKey(probe)
  await knock(probe, { hello: { v: 2 } })
  expect(await rowOf(probe)).toEqual(noted)

  const older = { ...noted?.link_refusal, at_ms: noted?.link_refusal.at_ms - 60_000 }
  await own.admin`update probes set link_refusal = ${own.admin.json(older)} where id = ${probe.probeId}`
  await knock(probe, { hello: { v: 2 } })
  expect((await rowOf(probe))?.link_refusal.code).toBe('version_unsupported')

  expect(await knock(probe)).toMatchObject({ type: 'welcome' })
  expect((await rowOf(probe))?.link_refusal).toBeNull()
})

test.each([uuidv7(runtime), 'no id', 7])('a knock as %s, which is no probe, is only refused', async (id) => {
  const probe = await enrolled()
  expect(await knock(probe, { hello: { probe_id: id } })).toMatchObject({
    code: expect.stringMatching(/PROBE_UNKNOWN|FRAME_MALFORMED/),
  })
})
