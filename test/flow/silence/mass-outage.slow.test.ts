/** Whose alerts the mass-outage hold delays, and what becomes of outages that end during it. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

/** `owners`: the customer of each of the servers s0, s1 and so on. */
async function begin(owners: string[]) {
  const story = await Story.begin(host, ['eu', 'us'])
  const timing = { vantages: 2, period_s: 60, retest_wait_s: 30, mode: 'hedged' }
  const monitors = owners.map((owner, index) => ({ owner, name: `s${index}` }))
  for (const [owner, own] of Map.groupBy(monitors, ({ owner }) => owner))
    await story.onboard(
      owner,
      own.map(({ name }) => ({ name, target: { host: `${name}.example` }, ...timing })),
    )
  await story.pass(2)
  return {
    story,
    set(isUp: boolean, ...indexes: number[]) {
      for (const index of indexes) story.serverOf(`s${index}.example`).isUp = isUp
    },
    /** The recipient and keyword of each SMS. */
    pass: async (minutes: number) =>
      (await story.pass(minutes)).map((line) => /\w+: [A-Z]{2,}( [A-Z]{2,})*/.exec(line)?.[0]).toSorted(),
  }
}

test("one customer's servers hold only its own alerts", async () => {
  const { set, pass } = await begin([...Array(6).fill('Acme'), 'Bolt'])
  set(false, 0, 1, 2, 3, 4, 5)
  expect(await pass(1)).toEqual(['operator: FLEET'])
  set(false, 6)
  expect(await pass(1)).toEqual(['Bolt: DOWN'])
  set(true, 6)
  expect(await pass(1)).toEqual(['Bolt: UP'])
  expect(await pass(1)).toEqual(Array(6).fill('Acme: DOWN'))
})

test('a hold for one customer covers everybody once enough others fail too', async () => {
  const { set, pass } = await begin([...Array(5).fill('Acme'), 'B', 'C', 'D', 'E'])
  set(false, 0, 1, 2, 3, 4)
  expect(await pass(1)).toEqual(['operator: FLEET'])
  set(false, 5, 6, 7, 8)
  expect(await pass(2)).toEqual(['B: DOWN', 'C: DOWN', 'D: DOWN'])
  expect(await pass(1)).toEqual([...Array(5).fill('Acme: DOWN'), 'E: DOWN'])
})

test('an outage that ends during the hold is reported afterwards', async () => {
  const { set, pass } = await begin(['A', 'B', 'C', 'D', 'E'])
  set(false, 0, 1, 2, 3, 4)
  expect(await pass(2)).toEqual(['A: DOWN', 'B: DOWN', 'C: DOWN', 'D: DOWN', 'operator: FLEET'])
  set(true, 4)
  expect(await pass(1)).toEqual([])
  expect(await pass(1)).toEqual(['E: WAS DOWN'])
})

test('if the whole mass outage ends within the hold, only the operator and webhooks hear of it', async () => {
  const { story, set, pass } = await begin(Array(5).fill('Acme'))
  await story.admin`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
    select customer_id, gen_random_uuid(), id, 'webhook', 'https://hook.example' from contacts`
  set(false, 0, 1, 2, 3, 4)
  expect(await pass(2)).toEqual(['operator: FLEET'])
  set(true, 0, 1, 2, 3, 4)
  // The webhook cannot be reached in this test.
  expect(await pass(4)).toEqual(['Acme: FAILING', 'operator: FLEET OVER'])
  const events = await story.admin`select distinct incident_id, kind from pages where channel = 'webhook'`
  expect(events.map(({ kind }) => kind)).toEqual(Array(5).fill('past'))
})
