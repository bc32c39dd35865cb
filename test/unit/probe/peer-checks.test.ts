/** What a probe concludes from its peers' answers, and how often it asks them. */
import { expect, test } from 'vitest'
import { instantNow } from '../../../common/runtime.ts'
import type { Peer, PeerCheck } from '../../../common/wire/peers.ts'
import type { AskPeer } from '../../../probe/peers/ask-peers.ts'
import { CheckRounds } from '../../../probe/peers/check-rounds.ts'
import { PeerChecker } from '../../../probe/peers/peer-checks.ts'
import { beginRoundTrip } from '../../../probe/runner/round-trip.ts'
import { jobOrder, roundTripRulesOf } from '../../../probe/runner/test-order.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'

const peer = (probe_id: string, uses_account = false): Peer => ({
  probe_id,
  address: `rt@${probe_id}.example`,
  uses_account,
  answers_messages: true,
})

/** Those in `silent` time out after 10 s. */
async function probeWith(peers: Peer[], silentAtFirst: string[] = []) {
  const runtime = new FakeRuntime()
  const silent = new Set(silentAtFirst)
  const asked: string[] = []
  const ask: AskPeer = ({ probe_id }, _need, done) => {
    asked.push(probe_id)
    if (silent.has(probe_id)) runtime.setTimer(10_000, () => done('silent'))
    else runtime.setTimer(100, () => done('answered'))
  }
  const pauseMs = (_: unknown, failures: number) => (failures > 0 ? 7000 : 3_600_000)
  const rounds = new CheckRounds({ runtime, ask, headStartMs: 2000, pauseMs })
  const wait = (seconds: number) => runtime.advanceAsync(seconds * 1000)
  rounds.setPeers(peers)
  await wait(60)
  asked.length = 0
  async function checksOfTests(tookS: number, count = 1): Promise<(PeerCheck | undefined)[]> {
    const checks: (PeerCheck | undefined)[] = []
    const sinceMs = runtime.monotonicMs() - tookS * 1000
    for (let index = 0; index < count; index++)
      rounds.workedDuring({ testStartedMs: sinceMs, sinceMs, need: 'failure' }, (check) => checks.push(check))
    await wait(13)
    return checks
  }
  return { rounds, silent, asked, wait, checksOfTests }
}

test('a thousand failures share one round, which spares the accounts', async () => {
  const { asked, checksOfTests } = await probeWith([peer('us'), peer('ap', true)])
  expect(await checksOfTests(1, 1000)).toEqual(Array(1000).fill('passed'))
  expect(asked).toEqual(['us'])
})

test('one peer that answers is enough, and it is asked first the next time', async () => {
  const { asked, silent, checksOfTests } = await probeWith([peer('us', true), peer('ap', true)])
  silent.add('us')
  expect([...(await checksOfTests(1)), ...(await checksOfTests(1))]).toEqual(['passed', 'passed'])
  expect(asked).toEqual(['us', 'ap', 'ap'])
})

test('without peers there is no check, and peers that have never answered say nothing', async () => {
  expect(await (await probeWith([])).checksOfTests(1)).toEqual([undefined])
  expect(await (await probeWith([peer('us')], ['us'])).checksOfTests(1)).toEqual(['unanswered'])
})

test('a test during which the port opens again has no proof, but the next one has', async () => {
  const { silent, wait, checksOfTests } = await probeWith([peer('us')])
  silent.add('us')
  expect(await checksOfTests(1)).toEqual(['stopped'])
  silent.clear()
  await wait(20)
  expect(await checksOfTests(25)).toEqual(['stopped'])
  expect(await checksOfTests(5)).toEqual(['passed'])
})

test('a peer that stays silent while another server answers is at fault itself', async () => {
  const { rounds, silent, wait, checksOfTests } = await probeWith([peer('us')])
  silent.add('us')
  await checksOfTests(1)
  rounds.noteSuccess()
  await wait(20)
  expect(await checksOfTests(1)).toEqual(['unanswered'])
})

test('a peer that is retired is no longer asked', async () => {
  const { rounds, asked, wait } = await probeWith([peer('us')], ['us'])
  rounds.setPeers([])
  await wait(600)
  expect([asked, rounds.latest()]).toEqual([[], null])
})

test("a server that stays down costs a provider's MX four sessions an hour", () => {
  const runtime = new FakeRuntime()
  let sessions = 0
  const openSession: AskPeer = (_peer, _need, done) => {
    sessions += 1
    done('answered')
  }
  const checker = new PeerChecker({ runtime, openSession, exchangeMessages: () => {}, inbox: 'none' })
  checker.setPeers([peer('us', true)])
  const order = jobOrder(uuidOf(1), { id: uuidOf(2), cause: 'open', plan: testPlan() })
  const checks = new Set<PeerCheck | undefined>()
  for (let minute = 0; minute < 24 * 60; minute++) {
    const now = instantNow(runtime)
    const { state } = beginRoundTrip(roundTripRulesOf(order), now)
    checker.connectionFailed(order)
    checker.workedFor({ order, state }, { step: 'port_25', sinceMs: now.monotonicMs }, (one) =>
      checks.add(one),
    )
    runtime.advance(60_000)
    const ending = { outcome: 'unreachable', finishedAt: now, hard: false, detail: {} } as const
    checker.testEnded({ order, state: { ...state, ending } })
  }
  expect([...checks]).toEqual(['passed'])
  expect(sessions).toBeLessThanOrEqual(100)
})

test("a provider's MX gets no session until the probe has a test on port 25", async () => {
  const runtime = new FakeRuntime()
  const asked: string[] = []
  const openSession: AskPeer = ({ probe_id }, _need, done) => {
    asked.push(probe_id)
    done('answered')
  }
  const checker = new PeerChecker({ runtime, openSession, exchangeMessages: () => {}, inbox: 'relay' })
  const peers = [peer('provider', true)]
  checker.setPeers(peers, { testsPort25: false })
  await runtime.advanceAsync(3 * 3_600_000 + 60_000)
  expect(asked).toEqual([])
  checker.setPeers(peers, { testsPort25: true })
  await runtime.advanceAsync(1000)
  expect(asked).toEqual(['provider'])
})

test('a rejection is followed by a message to a peer, even through an account', () => {
  const runtime = new FakeRuntime()
  const needs: string[] = []
  const exchangeMessages: AskPeer = (_peer, need, done) => {
    needs.push(need)
    done('answered')
  }
  const checker = new PeerChecker({ runtime, openSession: () => {}, exchangeMessages, inbox: 'listener' })
  checker.setPeers([peer('us', true)])
  runtime.advance(60_000)
  const order = jobOrder(uuidOf(1), { id: uuidOf(2), cause: 'open', plan: testPlan() })
  const now = instantNow(runtime)
  const { state } = beginRoundTrip({ ...roundTripRulesOf(order), peerSteps: ['port_25', 'inbox'] }, now)
  const ending = { outcome: 'refused', finishedAt: now, hard: true, detail: {} } as const
  checker.selfCheckDue({ order, state: { ...state, phase: 'over', ending } }, now.monotonicMs)
  runtime.advance(1000)
  expect(needs).toEqual(['routine', 'failure'])
})

test('when the usual peer falls silent, an account is asked before a test depends on it', () => {
  const runtime = new FakeRuntime()
  let usWorks = true
  const ask: AskPeer = ({ uses_account }, need, done) =>
    done(uses_account ? (need === 'precaution' ? 'not_tried' : 'answered') : usWorks ? 'answered' : 'silent')
  const rounds = new CheckRounds({ runtime, ask, headStartMs: 2000, pauseMs: () => 3_600_000 })
  rounds.setPeers([peer('us'), peer('ap', true)])
  runtime.advance(60_000)
  usWorks = false
  for (let tests = 0; tests < 2; tests++) {
    rounds.request(runtime.monotonicMs(), 'precaution')
    runtime.advance(60_000)
  }
  expect(rounds.latest()).toBe('passed')
})

test('a lost message is followed by a session, which shows the coordinator a closed inbox', () => {
  const runtime = new FakeRuntime()
  let response: 'answered' | 'silent' = 'answered'
  const ask: AskPeer = (_peer, _need, done) => done(response)
  const checker = new PeerChecker({ runtime, openSession: ask, exchangeMessages: ask, inbox: 'listener' })
  checker.setPeers([peer('us')])
  runtime.advance(60_000)
  response = 'silent'
  const order = jobOrder(uuidOf(1), { id: uuidOf(2), cause: 'open', plan: testPlan() })
  const { state } = beginRoundTrip({ ...roundTripRulesOf(order), peerSteps: ['inbox'] }, instantNow(runtime))
  checker.selfCheckDue({ order, state }, runtime.monotonicMs())
  runtime.advance(1000)
  expect(checker.latest()).toEqual({ port_25: 'stopped', inbox: 'stopped' })
})

test('a precaution that waits for a silent peer does not outweigh the account that answers', () => {
  const runtime = new FakeRuntime()
  const ask: AskPeer = ({ uses_account }, need, done) => {
    if (uses_account) done(need === 'precaution' ? 'not_tried' : 'answered')
    else runtime.setTimer(60_000, () => done('silent'))
  }
  const rounds = new CheckRounds({ runtime, ask, headStartMs: 2000, pauseMs: () => 3_600_000 })
  rounds.setPeers([peer('us'), peer('ap', true)])
  runtime.advance(120_000)
  const testStartedMs = runtime.monotonicMs()
  rounds.request(testStartedMs, 'precaution')
  runtime.advance(10_000)
  const checks: (PeerCheck | undefined)[] = []
  rounds.workedDuring({ testStartedMs, sinceMs: runtime.monotonicMs(), need: 'failure' }, (one) =>
    checks.push(one),
  )
  runtime.advance(13_000)
  expect(checks).toEqual(['passed'])
})
