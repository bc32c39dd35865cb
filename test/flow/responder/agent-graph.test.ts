import { readdirSync, writeFileSync } from 'node:fs'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { patienceMs } from '../../support/patience.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { asReturned, letters, lookAlikes, testAgent, testMailOf } from '../../support/responder/agent.ts'
import { BuiltResponder } from '../../support/responder/built-responder.ts'
import { nowMs, nowS, target } from '../../support/responder/mails.ts'
import { GraphServer, refusal } from '../../support/servers/graph-server.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../support/servers/token-endpoint.ts'

let graph: GraphServer
let provider: TokenEndpoint
let runtime: FakeRuntime
let state: ReturnType<typeof temporaryDirectory>

beforeEach(async () => {
  graph = new GraphServer(target)
  await graph.start()
  provider = await tokenEndpoint('microsoft')
  runtime = new FakeRuntime({ wallMs: nowMs })
  state = temporaryDirectory()
})
afterEach(async () => {
  graph.stop()
  await provider.close()
  state.remove()
})

const settings = (client_secret = 'let+me/in~') => ({
  graph: { url: graph.url, token_url: provider.tokenUrl, client_id: 'app', client_secret },
})
const start = () => testAgent(settings(), runtime, state.path)
const receivedAtMs = (nowS - 7) * 1000
const deliver = (n: number, folder = 'inbox') => graph.deliver(folder, testMailOf(n), receivedAtMs + n * 1000)
const answered = (...tests: number[]) =>
  expect(graph.sent.map(asReturned)).toMatchObject(tests.map((n) => ({ token: { tid: uuidOf(n) } })))

test('among 10,000 other messages, test messages are answered once and removed with their sent copies', async () => {
  for (const mail of [...letters(10_000), ...lookAlikes]) graph.deliver('inbox', mail, receivedAtMs)
  for (const mail of lookAlikes) graph.deliver('sentitems', mail, receivedAtMs)
  const before = JSON.stringify([...graph.mails])
  deliver(1)
  deliver(1)
  deliver(2, 'junkemail')
  graph.faults.push([/skiptoken=4000/, refusal(401, 'InvalidAuthenticationToken')])
  const { agent } = start()
  expect([await agent.poll(), await agent.poll()]).toEqual([0, 0])
  answered(1, 2)
  expect(JSON.stringify([...graph.mails])).toBe(before)
  expect(provider.asked).toMatchObject(
    Array(2).fill({ grant_type: 'client_credentials', scope: `${graph.url}/.default` }),
  )
  expect(graph.asked.splice(0).filter((line) => line.endsWith('$value'))).toHaveLength(
    2 * lookAlikes.length + 5,
  )
  await agent.poll()
  expect(graph.asked).toEqual(Array(3).fill(expect.stringContaining('$deltatoken')))
})

test('the timestamp is the time of receipt, and the wait for the agent is reported separately', async () => {
  deliver(0)
  await start().agent.poll()
  expect(graph.sent.map(asReturned)).toMatchObject([{ stampMs: receivedAtMs, mailboxWaitMs: 7123 }])
})

test('a message that could not be removed is not answered again, after a 410 or a restart', async () => {
  deliver(1)
  const broken = refusal(500, 'InternalServerError')
  graph.faults.push([/permanentDelete/, broken], [/permanentDelete/, broken])
  const { agent } = start()
  expect(await agent.poll()).toBe(1)
  graph.faults.push([/inbox.*deltatoken/, refusal(410, 'SyncStateNotFound')])
  runtime.advance(15_000)
  expect(await agent.poll()).toBe(1)
  expect(graph.asked.filter((line) => /inbox.*filter/.test(line))).toHaveLength(2)
  expect(await start().agent.poll()).toBe(0)
  answered(1)
  expect(graph.mails.size).toBe(0)
})

test('a rejected reply delays no other, and is sent later', async () => {
  deliver(1)
  deliver(2)
  graph.faults.push([/sendMail/, refusal(403, 'ErrorAccessDenied')])
  const { agent, entries } = start()
  await agent.poll()
  answered(1)
  expect(entries[0]).toMatchObject({
    msg: 'not sent',
    error: expect.stringContaining('403 ErrorAccessDenied'),
  })
  runtime.advance(15_000)
  await agent.poll()
  answered(1, 2)
})

test.each([
  [429, /delta/],
  [429, /sendMail/],
  [503, /value/],
])('after a %i at %s, no request is made until Retry-After has passed', async (status, where) => {
  deliver(1)
  deliver(2)
  graph.faults.push([where, refusal(status, 'ApplicationThrottled', { 'retry-after': '90' })])
  const { agent, entries } = start()
  const stop = new AbortController()
  const running = agent.run(15_000, stop.signal)
  await vi.waitUntil(() => runtime.timerCount === 1, patienceMs)
  expect(graph.asked.at(-1)).toMatch(where)
  runtime.advance(89_999)
  expect(runtime.timerCount).toBe(1)
  runtime.advance(1)
  await vi.waitUntil(() => entries.at(-1)?.msg === 'reading', patienceMs)
  stop.abort()
  await running
  answered(2, 1)
})

test('an expired test message is removed without a reply', async () => {
  graph.deliver('inbox', testMailOf(1), nowMs - 2 * dayMs)
  await start().agent.poll()
  expect([graph.sent.length, graph.mails.size]).toEqual([0, 0])
})

test("a message that has waited for hours counts against the current hour's budget", async () => {
  graph.deliver('inbox', testMailOf(1), nowMs - dayMs / 2)
  await start().agent.poll()
  expect(readdirSync(`${state.path}/budget`)).toEqual([new Date(nowMs).toISOString().slice(0, 13)])
})

test('a link to another server is not followed', async () => {
  graph.faults.push([/delta/, { status: 200, body: { value: [], '@odata.nextLink': provider.checkUrl } }])
  await expect(start().agent.poll()).rejects.toThrow(`does not point to ${graph.url}`)
})

test('the built program reports a wrong secret, replies with the right one, and exits on SIGTERM', async () => {
  const built = new BuiltResponder()
  onTestFinished(() => built.remove())
  await built.build()
  built.configure()
  const write = (secret?: string) =>
    writeFileSync(
      built.at('agent.json'),
      JSON.stringify({ mailboxes: [{ address: target, ...settings(secret) }] }),
      { mode: 0o600 },
    )
  write('wrong')
  expect(await built.start(['agent', '--once']).ended).toEqual({
    status: 1,
    stderr: expect.stringMatching(/scout@customer.example: no access token .*Invalid client secret/),
  })
  write()
  graph.deliver('inbox', testMailOf(1), Date.now())
  const { child, told, ended } = built.start(['agent'])
  await told('reading')
  child.kill()
  expect(await ended).toEqual({ status: 0, stderr: '' })
  answered(1)
})

test.each([
  [400, 'BadRequest'],
  [404, 'ResourceNotFound'],
  [501, 'NotImplemented'],
])('if permanentDelete returns %i, messages are deleted in the ordinary way', async (status, code) => {
  deliver(1)
  graph.faults.push([/permanentDelete/, refusal(status, code)])
  const { agent } = start()
  expect([await agent.poll(), await agent.poll()]).toEqual([0, 0])
  answered(1)
  expect(graph.mails.size).toBe(0)
  expect(graph.asked.filter((line) => line.endsWith('permanentDelete'))).toHaveLength(1)
})
