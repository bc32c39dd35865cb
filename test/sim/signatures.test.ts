/** Compares the simulator's model of timestamps on signed documents with the production code. */
import { describe, expect, test } from 'vitest'
import { secondMs } from '../../common/durations.ts'
import { batchAgeMsMax, jobStartMsMax } from '../../common/limits.ts'
import { createKeyPair } from '../../common/wire/keys.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { createCoordinatorKeys } from '../../probe/link/coordinator-keys.ts'
import { rootFromX } from '../../probe/link/identity.ts'
import { createJobs } from '../../probe/link/jobs.ts'
import { openStore } from '../../probe/store.ts'
import { FakeRuntime } from '../support/fake-runtime.ts'
import { Installation } from '../support/probe/installation.ts'
import { testPlan, uuidOf } from '../support/probe/plans.ts'
import { probeId, recordingLogger } from '../support/probe/probe-parts.ts'
import { isHeard, jobAtProbe } from './signatures.ts'

const nowMs = Date.UTC(2026, 0, 1, 12) + 250

describe('a probe whose clock is', () => {
  const probe = createKeyPair()

  /** Verifies a document as the hub does for a probe's authentication and reports. */
  const opens = async (sealedAtMs: number): Promise<boolean> => {
    const whose = { issuer: probeId, audience: 'installation' }
    const proof = await seal(
      'probe_proof',
      { nonce: 'n'.repeat(32) },
      { key: probe, ...whose, issuedAtMs: sealedAtMs },
    )
    const trusted = { trustedKey: () => probe.publicKey, ...whose, nowMs, maxAgeMs: batchAgeMsMax }
    return await open('probe_proof', proof, trusted).then(
      () => true,
      () => false,
    )
  }

  test.each([
    { aheadS: 60, heard: true },
    { aheadS: 60.74, heard: true },
    { aheadS: 60.75, heard: false },
    { aheadS: 600, heard: false },
    { aheadS: 0, heard: true },
    { aheadS: -660, heard: true },
    { aheadS: -660.25, heard: true },
    { aheadS: -660.26, heard: false },
    { aheadS: -3600, heard: false },
  ])('$aheadS s ahead is accepted: $heard', async ({ aheadS, heard }) => {
    const sealedAtMs = nowMs + Math.round(aheadS * secondMs)
    expect(isHeard(sealedAtMs, nowMs)).toBe(heard)
    expect(await opens(sealedAtMs)).toBe(heard)
  })
})

describe("a job that, by the probe's clock, was issued", () => {
  const home = new Installation()

  /** Accepts the job as the probe does, then checks its start deadline. */
  async function taken(agoMs: number): Promise<ReturnType<typeof jobAtProbe>> {
    const runtime = new FakeRuntime()
    const keys = createCoordinatorKeys({
      store: openStore(':memory:'),
      root: rootFromX(home.root.x),
      logger: recordingLogger().logger,
    })
    await keys.admit(await home.coordinatorCertificate(runtime.wallMs()), runtime.wallMs())
    const identity = { probeId, installation: home.name }
    const jobs = createJobs({ runtime, store: openStore(':memory:'), identity, keys })
    const jws = await home.job(
      { id: uuidOf(1), cause: 'confirm', plan: testPlan() },
      probeId,
      runtime.wallMs() - agoMs,
    )
    return await jobs.accept(jws).then(
      ({ startBeforeMs }) => (runtime.wallMs() >= startBeforeMs ? 'too_late' : 'run'),
      () => 'refused',
    )
  }

  test.each([
    { agoS: -3600, fate: 'run' },
    { agoS: 0, fate: 'run' },
    { agoS: 89, fate: 'run' },
    { agoS: 90, fate: 'too_late' },
    { agoS: 149, fate: 'too_late' },
    { agoS: 150, fate: 'refused' },
    { agoS: 3600, fate: 'refused' },
  ])('$agoS s ago: $fate', async ({ agoS, fate }) => {
    const givenMs = new FakeRuntime().wallMs()
    const wallMs = givenMs + agoS * secondMs
    expect(jobAtProbe({ givenMs, expiresMs: givenMs + jobStartMsMax }, wallMs)).toBe(fate)
    expect(await taken(agoS * secondMs)).toBe(fate)
  })
})
