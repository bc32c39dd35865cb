/** Two probes exchange real messages, over a network that only hands them on. */
import { expect, onTestFinished, test } from 'vitest'
import { dayMs, hourMs } from '../../../common/durations.ts'
import { adoptIdentity, loadProbeKey } from '../../../probe/link/identity.ts'
import type { Need, PeerResponse } from '../../../probe/peers/ask-peers.ts'
import { dailyBound } from '../../../probe/peers/daily-bound.ts'
import { PeerMessages } from '../../../probe/peers/messages.ts'
import { testMessage } from '../../../probe/runner/test-message.ts'
import { isMailOrder } from '../../../probe/runner/test-order.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { Installation } from '../../support/probe/installation.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'

const ours = new Installation()

function probe(runtime: FakeRuntime, name: string, { installation = ours, hasRelay = false } = {}) {
  const directory = temporaryDirectory()
  const store = openStore(':memory:')
  onTestFinished(() => {
    store.close()
    directory.remove()
  })
  const [probeId, returnAddress] = [uuidOf(name.charCodeAt(0)), `rt@${name}.example`]
  const keyPair = loadProbeKey(directory.path)
  const certificate = installation.probeCertificate(probeId, keyPair.x, returnAddress, runtime.wallMs())
  const enrolled = { probeId, rootX: installation.root.x, returnAddress, certificate }
  const identity = adoptIdentity(directory.path, keyPair, enrolled)
  const sent: Buffer[] = []
  const responses: PeerResponse[] = []
  const messages = new PeerMessages({
    runtime,
    identity,
    signal: new AbortController().signal,
    // Made anew each time, as after a restart.
    mayUseAccount: (need) => dailyBound(store, runtime).take(need),
    routing: { control: (order) => (hasRelay ? { ...order, relay: 'smtp.example' } : order) },
    runner: {
      async send(order, at) {
        if (isMailOrder(order)) sent.push(Buffer.from(testMessage(identity, order, at)))
        return { kind: 'sent', sent: { startedAt: at, at, stages: [], detail: {} } }
      },
    },
  })
  return {
    sent,
    responses,
    receive: (all: Buffer[]) => all.map((raw) => messages.receive(raw)),
    ask(other: string, { uses_account = false, need = 'failure' as Need, times = 1 } = {}) {
      const peer = { probe_id: other, address: `rt@${other}.example`, uses_account, answers_messages: true }
      for (let count = 0; count < times; count++)
        messages.exchange(peer, need, (response) => responses.push(response))
    },
  }
}

test('a request gets one reply however often it arrives, the reply gets none, and both are deleted', () => {
  const runtime = new FakeRuntime()
  const [eu, us] = [probe(runtime, 'eu'), probe(runtime, 'us')]
  eu.ask('us')
  expect(us.receive([...eu.sent, ...eu.sent])).toEqual([true, true])
  expect(eu.receive(us.sent)).toEqual([true])
  expect([eu.responses, eu.sent.length]).toEqual([['answered'], 1])
})

test('a request that has waited in the mailbox is deleted without a reply', async () => {
  const runtime = new FakeRuntime()
  const [eu, us] = [probe(runtime, 'eu'), probe(runtime, 'us')]
  eu.ask('us')
  await runtime.advanceAsync(hourMs)
  expect([us.receive(eu.sent), us.sent, eu.responses]).toEqual([[true], [], ['silent']])
})

test('a request for another probe, or from another installation, is left alone', () => {
  const runtime = new FakeRuntime()
  const [eu, us] = [probe(runtime, 'eu'), probe(runtime, 'us')]
  const stranger = probe(runtime, 'sa', { installation: new Installation() })
  eu.ask('ap')
  stranger.ask('us')
  expect([us.receive([...eu.sent, ...stranger.sent]), us.sent]).toEqual([[false, false], []])
})

test('accounts get 100 requests a day, of which 70 are kept for failures', async () => {
  const runtime = new FakeRuntime()
  const eu = probe(runtime, 'eu')
  const sentAfter = (need: Need) => {
    eu.ask('us', { uses_account: true, need, times: 150 })
    return eu.sent.length
  }
  expect([sentAfter('precaution'), sentAfter('routine'), sentAfter('failure')]).toEqual([0, 30, 100])
  await runtime.advanceAsync(dayMs)
  expect(sentAfter('routine')).toBe(130)
})

test('a relay sends 100 replies a day, whatever it is asked', () => {
  const runtime = new FakeRuntime()
  const [eu, us] = [probe(runtime, 'eu'), probe(runtime, 'us', { hasRelay: true })]
  eu.ask('us', { times: 110 })
  expect(us.receive(eu.sent)).not.toContain(false)
  expect(us.sent).toHaveLength(100)
})
