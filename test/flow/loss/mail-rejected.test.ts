/** A server that rejects or bounces some of its mail. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const server = { mx: 'mx.acme.example', address: '192.0.2.1' }
const aQuarter = '...x...x...x.'

async function watch(outcome: Outcome, detail: ResultDetail) {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  await api.admin`update monitors set created_at = now() - interval '1 day' where id = ${monitor.id}`
  await api.admin`
    update monitor_states set watched_since = now() - interval '1 day' where monitor_id = ${monitor.id}`
  let count = 0
  /** One message every 150 s, of which each `x` fails. Returns the open warnings. */
  return async (pattern: string): Promise<Json[]> => {
    const results = [...pattern].map((sign) =>
      monitor.result({
        agoS: 20_000 - 150 * count++,
        tookS: 1,
        cause: 'follow_up',
        outcome: sign === 'x' ? outcome : 'ok',
        detail: sign === 'x' ? { ...server, ...detail } : server,
      }),
    )
    expect(await monitor.report('eu', results)).toEqual([])
    await monitor.evaluate()
    await monitor.reviewWarnings()
    return (await api.operator('GET', `/v1/findings?monitor_id=${monitor.id}&state=open`)).body.data
  }
}

test.each<[Outcome, ResultDetail]>([
  ['refused', { stage: 'rcpt', server_words: '550 5.1.1 User unknown' }],
  ['bounced', { server_words: '250 Ok', dsn_words: '554 5.4.6 Too many hops' }],
  ['deferred', { stage: 'data', server_words: '452 4.3.1 Insufficient storage' }],
])(
  'a quarter of the messages is %s: a warning has the response, until that stops',
  async (outcome, detail) => {
    const send = await watch(outcome, detail)
    const text = `3 of 9 test messages were rejected or bounced: ${detail.dsn_words ?? detail.server_words}`
    expect(await send(aQuarter)).toMatchObject([
      { kind: 'mail_rejected', urgency: 'high', text: expect.stringContaining(text) },
    ])
    expect(await send('.'.repeat(28))).toHaveLength(1)
    expect(await send('.')).toEqual([])
    expect(await send('x.')).toEqual([])
  },
)

test.each<[string, Outcome, ResultDetail]>([
  ['greylisting', 'deferred', { stage: 'rcpt', server_words: '450 4.2.0 Greylisted' }],
  ['a rejection of our probe', 'blocked', { stage: 'rcpt', server_words: '554 5.7.1 Listed by Spamhaus' }],
])('%s does not count', async (_, outcome, detail) => {
  const send = await watch(outcome, detail)
  expect(await send(aQuarter)).toEqual([])
})
