/** Editing a rota changes neither the running shift nor the past. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { listSchedules } from '../../../coordinator/store/alerting/schedules.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
const ids: Record<string, string> = {}
const nowMs = Date.now()
const inDays = (days: number) => isoTime(nowMs + days * dayMs)
const people = (names: string) => ({ contact_ids: [...names].map((name) => ids[name]) })

async function call(method: string, path: string, body?: object, at = api): Promise<Json> {
  const answer = await at.operator(method, `/v1/${path}`, body)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return answer.body
}

beforeAll(async () => {
  api = await startTestApi()
  for (const name of 'ABCDE') {
    const methods = [{ kind: 'email', address: `${name}@example.com` }]
    ids[name] = (await call('POST', 'contacts', { customer_id: 'team', name, methods })).id
  }
})
afterAll(() => api?.stop())

/** A year old, in the middle of the second person's week. */
async function rota(name: string, names = 'ABC') {
  const start_date = inDays(-367).slice(0, 10)
  const times = { time_zone: 'UTC', rotation: 'weekly', start_date, handover_time: '09:00' }
  const { id } = await call('POST', 'schedules', { customer_id: 'team', name, ...times, ...people(names) })
  return `schedules/${id}`
}

async function shifts(path: string, fromDays: number, toDays: number, at = api): Promise<string[]> {
  const { data } = await call(
    'GET',
    `${path}/shifts?from=${inDays(fromDays)}&to=${inDays(toDays)}`,
    undefined,
    at,
  )
  return data.map((shift: Json) => `${shift.contact_name} ${shift.starts_at} ${shift.ends_at}`)
}
const coming = async (path: string) => (await shifts(path, 1, 28)).map(([name]) => name).join('')

test.each([
  ['adding a fourth', 'ABCD', 'BCDAB'],
  ['removing one who is off duty', 'AB', 'BABAB'],
  ['reordering', 'BAC', 'BACBA'],
])('%s takes effect at the next handover', async (name, names, expected) => {
  const path = await rota(name)
  const { on_call } = await call('GET', path)
  const past = await shifts(path, -380, 1)
  const { url } = await call('POST', `${path}/feed`, {})
  const events = async () => {
    const { body } = await api.app.inject(new URL(url).pathname)
    return body
      .replace(/DTSTAMP.*/g, '')
      .split('BEGIN:VEVENT')
      .slice(1, 6)
  }
  const published = await events()
  expect(await call('PATCH', path, people(names))).toMatchObject({ on_call })
  expect(await shifts(path, -380, 1)).toEqual(past)
  expect(await events()).toEqual(published)
  expect(await coming(path)).toBe(expected)
})

test('on request, the first of the list takes over at once', async () => {
  const path = await rota('At once')
  const past = await shifts(path, -380, -1)
  await call('PATCH', path, { ...people('DABC'), at_once: true })
  expect(await coming(path)).toBe('DABCD')
  expect(await shifts(path, -380, -1)).toEqual(past)
})

test('the person on call can be taken out and deleted, and the next one takes over', async () => {
  const path = await rota('Leaving', 'AEC')
  await call('PATCH', path, people('AECD'))
  const past = await shifts(path, -380, -1)
  expect((await api.operator('DELETE', `/v1/contacts/${ids.E}`)).status).toBe(409)
  await call('PATCH', path, people('ACD'))
  await call('DELETE', `contacts/${ids.E}`)
  expect(await coming(path)).toBe('CDACD')
  expect(await shifts(path, -380, -1)).toEqual(past)
})

test('an override that is over is refused, and one that has begun applies from now', async () => {
  const path = await rota('Swap')
  const past = await shifts(path, -30, 0)
  const over = { contact_id: ids.D, starts_at: inDays(-9), ends_at: inDays(-8) }
  const refusal = await api.operator('POST', `/v1/${path}/overrides`, over)
  expect.soft(refusal.body).toMatchObject({ status: 400, errors: [{ field: 'ends_at' }] })
  const running = { ...over, ends_at: inDays(2) }
  expect(await call('POST', `${path}/overrides`, running)).toMatchObject({ on_call: { contact_name: 'D' } })
  expect(await shifts(path, -30, 0)).toEqual(past)
  await call('PATCH', path, { overrides: [over] })
  expect(await shifts(path, -30, 0)).toEqual(past)
})

test('removing or reordering overrides keeps the parts that are over', async () => {
  const path = await rota('Swaps')
  const long = { contact_id: ids.C, starts_at: inDays(-5), ends_at: inDays(2) }
  const short = { contact_id: ids.D, starts_at: inDays(-3), ends_at: inDays(-2) }
  await api.admin`update schedules set overrides = ${api.admin.json([long, short])} where name = 'Swaps'`
  const all = await shifts(path, -30, 30)
  for (const overrides of [[short, long], [long]]) {
    await call('PATCH', path, { overrides })
    expect(await shifts(path, -30, 30)).toEqual(all)
  }
  const past = await shifts(path, -30, 0)
  expect(await call('PATCH', path, { overrides: [] })).toMatchObject({ on_call: { contact_name: 'B' } })
  expect(await shifts(path, -30, 0)).toEqual(past)
})

test("a successor's name is only on the shifts that are not over", async () => {
  const methods = [{ kind: 'email', address: 'dave@example.com' }]
  ids.F = (await call('POST', 'contacts', { customer_id: 'team', name: 'Dave', methods })).id
  const path = await rota('Successor', 'FB')
  const past = await shifts(path, -30, 0)
  await call('PATCH', `contacts/${ids.F}`, { name: 'Nora' })
  expect(await shifts(path, -30, 0)).toEqual(past)
  expect(await coming(path)).toBe('NBNBN')
})

test('export and apply keep who is on call, here and in an empty installation', async () => {
  const path = await rota('Exported')
  const apply = (file: object, at = api) => call('POST', 'config/apply', file, at)
  const file = { team: (await call('GET', 'config')).team }
  const entry = file.team.schedules.find(({ name }: Json) => name === 'Exported')
  Object.assign(entry, { contacts: [...'ABCD'], handover_time: '17:00' })
  expect((await apply(file)).changes).toHaveLength(1)
  expect(await coming(path)).toBe('BCDAB')
  expect((await apply(file)).changes).toEqual([])

  const exported = { team: (await call('GET', 'config')).team }
  expect((await apply(exported)).changes).toEqual([])
  const empty = await startTestApi()
  onTestFinished(() => empty.stop())
  await apply(exported, empty)
  expect((await apply(exported, empty)).changes).toEqual([])
  const { data } = await call('GET', 'schedules?customer_id=team', undefined, empty)
  const copy = data.find(({ name }: Json) => name === 'Exported')
  expect(await shifts(`schedules/${copy.id}`, 0, 90, empty)).toEqual(await shifts(path, 0, 90))
})

test('a list shows an edited rota as reading it alone does', async () => {
  const path = await rota('Listed')
  await call('PATCH', path, { ...people('CA'), at_once: true })
  await call('POST', `${path}/overrides`, { contact_id: ids.D, starts_at: inDays(-1), ends_at: inDays(1) })
  const [listed] = (await call('GET', 'schedules?customer_id=team&limit=1')).data
  expect(listed).toMatchObject({ on_call: { contact_name: 'D' }, next: { contact_name: 'C' } })
  expect(listed).toEqual(await call('GET', path))
})

test('a page reads the contacts once, however many rotas share them', async () => {
  for (const number of [1, 2, 3, 4, 5, 6]) await rota(`Shared ${number}`)
  const contactsRead = (limit: number) =>
    api.admin.begin(async (sql) => {
      const count = async () => {
        const [row] = await sql`
          select seq_tup_read + idx_tup_fetch as rows from pg_stat_xact_user_tables
          where relname = 'contacts'`
        return Number(row?.rows)
      }
      const before = await count()
      await listSchedules(sql, teamId, { before: undefined, limit })
      return (await count()) - before
    })
  const few = await contactsRead(1)
  expect(few).toBeGreaterThan(0)
  expect(await contactsRead(5)).toBe(few)
})
