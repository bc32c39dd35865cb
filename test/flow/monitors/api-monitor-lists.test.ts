/** Counts, search and worst-first order across any number of monitors. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hourMs, isoTime } from '../../../common/durations.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { type Ask, type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addIncident, addProbe } from '../../support/samples/records.ts'

let api: TestApi
let acme: { id: string; ask: Ask }
/** By name. */
const monitors: Record<string, { id: string; customer_id: string }> = {}

const add = async (customer: { ask: Ask }, name: string, target: object): Promise<void> => {
  monitors[name] = (await customer.ask('POST', '/v1/monitors', { name, kind: 'roundtrip', target })).body
}
const decide = (name: string, decision: string) =>
  api.admin`update monitor_states set decision = ${decision} where monitor_id = ${monitors[name]?.id ?? ''}`

beforeAll(async () => {
  api = await startTestApi()
  acme = await api.customer('Acme Hosting')
  const other = await api.customer('Öffentliche Bücherei')
  const probe = await addProbe(api.admin, 'eu')
  await add(acme, 'Perth', { address: 'Scout@Perth.example', host: 'mx9.perth.example' })
  await add(acme, 'Sydney', { address: 'scout@sydney.example' })
  await add(acme, 'Hobart', { address: 'scout@hobart.example' })
  await add(acme, 'Darwin', { address: 'scout@darwin.example' })
  await add(acme, 'Cairns', { address: 'scout@cairns.example' })
  await add(acme, 'Gone', { address: 'scout@gone.example' })
  await add(other, 'Bücher 100 %', { address: 'scout@xn--bcherei-n2a.example' })
  for (const name of ['Hobart', 'Cairns', 'Perth', 'Bücher 100 %']) await decide(name, 'up')
  await addIncident(api.admin, monitors.Sydney as never, probe.id, 'K7QX')
  await addIncident(api.admin, monitors.Darwin as never, probe.id, 'M3RT')
  await acme.ask('DELETE', `/v1/monitors/${monitors.Gone?.id}`)
  const window = { name: 'Move', monitor_ids: [monitors.Darwin?.id, monitors.Cairns?.id] }
  const [starts_at, ends_at] = [0, hourMs].map((laterMs) => isoTime(systemRuntime.wallMs() + laterMs))
  expect((await acme.ask('POST', '/v1/maintenance-windows', { ...window, starts_at, ends_at })).status).toBe(
    201,
  )
})
afterAll(() => api.stop())

const named = (answer: { body: Json }): string[] => answer.body.data.map(({ name }: { name: string }) => name)
const list = async (query: Record<string, string>, ask = api.operator): Promise<string[]> =>
  named(await ask('GET', `/v1/monitors?${new URLSearchParams(query)}`))

describe('the counts', () => {
  test('cover all monitors that the key may see, by decision and by standing', async () => {
    const { body } = await acme.ask('GET', '/v1/monitors/counts')
    expect(body).toEqual({
      monitors: 5,
      decisions: { pending: 0, up: 3, slow: 0, suspected: 0, partial: 0, down: 2, unconfirmed: 0 },
      standings: [
        {
          standing: 'down',
          monitors: 1,
          since: expect.any(String),
          outage_started_at: expect.any(String),
          flapping: 0,
        },
        { standing: 'maintenance', monitors: 2, down: 1, since: expect.any(String), flapping: 0 },
        { standing: 'up', monitors: 2, since: null, flapping: 0 },
      ],
    })
    const { since_at, outage } = (await acme.ask('GET', '/v1/incidents?open=true')).body.data.at(-1)
    expect(body.standings[0]).toMatchObject({ since: since_at, outage_started_at: outage.started_at })
    expect((await api.operator('GET', '/v1/monitors/counts')).body.monitors).toBe(6)
    expect((await api.operator('GET', `/v1/monitors/counts?customer_id=${acme.id}`)).body).toEqual(body)
  })
})

describe('a search finds monitors that match every word', () => {
  test.each([
    ['the name, in any case', 'PERTH', ['Perth']],
    ['the test address', 'scout@perth.example', ['Perth']],
    ['the address as a mail shows it', ' <Scout@Perth.Example>; ', ['Perth']],
    ['an address with the dot that ends the sentence', 'scout@perth.example.', ['Perth']],
    ['the host', 'mx9', ['Perth']],
    ["the customer's name and another word", 'acme  syd', ['Sydney']],
    ['letters beyond ASCII, in any case', 'ÖFFENTLICHE', ['Bücher 100 %']],
    ['a domain as people read it', 'scout@bücherei.example', ['Bücher 100 %']],
    ['signs that mean something to a database', '100 %', ['Bücher 100 %']],
    ['the code of an incident', 'k7qx', ['Sydney']],
    ['a code with a hash and a no-break space', '#K7QX\u00a0', ['Sydney']],
    ['the decision', 'acme down', ['Darwin', 'Sydney']],
    ['two words of which one is nowhere', 'perth nowhere', []],
    ['what was deleted', 'gone', []],
    ['nothing but signs', ' <> ', ['Bücher 100 %', 'Cairns', 'Darwin', 'Hobart', 'Perth', 'Sydney']],
  ])('%s', async (_, search, expected) => {
    expect((await list({ search })).toSorted()).toEqual(expected)
    expect((await list({ search, order: 'worst_first' })).toSorted()).toEqual(expected)
  })

  test('the id', async () => {
    expect(await list({ search: monitors.Hobart?.id ?? '' })).toEqual(['Hobart'])
  })

  test('and nothing of another customer', async () => {
    expect(await list({ search: 'scout@', order: 'worst_first' }, acme.ask)).not.toContain('Bücher 100 %')
    expect(await list({ search: 'öffentliche' }, acme.ask)).toEqual([])
  })
})

describe('the order', () => {
  test('is newest first by default', async () => {
    expect(await list({}, acme.ask)).toEqual(['Cairns', 'Darwin', 'Hobart', 'Sydney', 'Perth'])
    expect(await list({ decision: 'up' }, acme.ask)).toEqual(['Cairns', 'Hobart', 'Perth'])
  })

  test('worst first: problems, problems in maintenance, then the rest by customer, across pages', async () => {
    const expected = ['Sydney', 'Darwin', 'Cairns', 'Hobart', 'Perth', 'Bücher 100 %']
    expect(await list({ order: 'worst_first' })).toEqual(expected)
    for (const limit of [1, 2, 4, 5]) {
      const seen: string[] = []
      let cursor: string | null = ''
      while (cursor !== null) {
        const next: string = cursor === '' ? '' : `&cursor=${cursor}`
        const { body } = await api.operator('GET', `/v1/monitors?order=worst_first&limit=${limit}${next}`)
        seen.push(...named({ body }))
        cursor = body.next_cursor
      }
      expect(seen, `pages of ${limit}`).toEqual(expected)
    }
  })

  test('also applies when filtering by decision or standing', async () => {
    const worst = { order: 'worst_first' }
    expect(await list({ ...worst, decision: 'down' })).toEqual(['Sydney', 'Darwin'])
    expect(await list({ ...worst, standing: 'maintenance' })).toEqual(['Darwin', 'Cairns'])
    expect(await list({ ...worst, standing: 'up, down' })).toEqual([
      'Sydney',
      'Hobart',
      'Perth',
      'Bücher 100 %',
    ])
  })

  test.each([
    [
      'a cursor of the other order',
      `cursor=${Buffer.from('i x').toString('base64url')}&order=worst_first`,
      'cursor',
    ],
    ['a decision that there is not', 'decision=asleep', 'decision'],
    ['an order that there is not', 'order=best_first', 'order'],
  ])('%s is refused', async (_, query, field) => {
    const refused = await api.operator('GET', `/v1/monitors?${query}`)
    expect(refused).toMatchObject({ status: 400, body: { errors: [{ field }] } })
  })
})
