/** The limits under which a probe runs the coordinator's requests. */
import { decodeJwt } from 'jose'
import { expect, test, vi } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { type ResultOf, requestKinds } from '../../../common/wire/requests.ts'
import { seal } from '../../../common/wire/seal.ts'
import { createRequestRunners } from '../../../probe/link/requests.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { Installation } from '../../support/probe/installation.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { probeId } from '../../support/probe/probe-parts.ts'

function startRunners() {
  const home = new Installation()
  const runtime = new FakeRuntime()
  const running: { signal: AbortSignal; end: () => void }[] = []
  const answers: unknown[] = []
  const reach = (_: unknown, signal: AbortSignal) =>
    new Promise<ResultOf<'reach'>>((resolve) => {
      running.push({ signal, end: () => resolve({ outcome: 'accepted' }) })
    })
  const { request: runner } = createRequestRunners(
    {
      runtime,
      identity: { probeId, keyPair: createKeyPair(), installation: home.name },
      keys: { trustedAt: () => () => home.coordinator.publicKey },
      send: (frame) => {
        if (frame.type === 'response') answers.push(decodeJwt(frame.response).body)
      },
      logger,
    },
    () => ({ discover: vi.fn(), checkDomain: vi.fn(), requests: { reach } }),
  )
  const signer = { key: home.coordinator, issuer: home.name, audience: probeId }
  const ask = async (n: number, kind = 'reach') => {
    const body = { id: uuidOf(n), kind, params: { address: 'rt@eu.probe.example' } }
    await runner.accept(await seal('request', body, signer))
  }
  return { runtime, runner, running, answers, ask }
}

test('a repeated request runs once, a fifth is told to wait, and an unknown one to upgrade', async () => {
  const { running, answers, ask } = startRunners()
  for (const n of [1, 1, 2, 3, 4, 5]) await ask(n)
  await ask(6, 'newer')
  expect(running).toHaveLength(4)
  running[0]?.end()
  await expect
    .poll(() => answers)
    .toEqual([
      { id: uuidOf(5), error: expect.stringContaining('busy') },
      { id: uuidOf(6), error: expect.stringContaining('upgrade') },
      { id: uuidOf(1), result: { outcome: 'accepted' } },
    ])
})

test('a request that is cut off by its time limit or a stop is not answered', async () => {
  const { runtime, runner, running, answers, ask } = startRunners()
  await ask(1)
  runtime.advance(requestKinds.reach.msMax)
  expect(running[0]?.signal.aborted).toBe(true)
  await ask(2)
  runner.stop()
  await ask(3)
  for (const { end } of running) end()
  await expect.poll(() => answers).toEqual([{ id: uuidOf(3), result: { outcome: 'accepted' } }])
})
