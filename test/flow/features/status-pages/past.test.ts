/** Editing a status page, or deleting its monitors, leaves its past outages as they were. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs, minuteMs } from '../../../../common/durations.ts'
import { readStatus } from '../../../../coordinator/features/status-pages/api/read-status.ts'
import { findStatusPage } from '../../../../coordinator/features/status-pages/store/pages.ts'
import { databaseNowMs } from '../../../../coordinator/store/db/clock.ts'
import { type Json, startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import type { RecordedMonitor } from '../../../support/samples/records.ts'
import { addOutage, addWatched } from '../../../support/samples/status-story.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

async function must(method: string, path: string, body?: object): Promise<Json> {
  const answer = await api.operator(method, path, body)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return answer.body
}
const post = (path: string, body: object) => must('POST', path, body)

/** A page with two of three monitors. The first was down yesterday. */
async function pageWithOutage(title: string) {
  const { id: customer_id } = await api.customer(title)
  const { probe, monitors } = await addWatched(api.admin, post, customer_id, [5, 5, 5])
  const [mail, web, spare] = monitors as [RecordedMonitor, RecordedMonitor, RecordedMonitor]
  const named = (names: Record<string, RecordedMonitor>) =>
    Object.entries(names).map(([name, { id }]) => ({ monitor_id: id, name }))
  const settings = { customer_id, title, published: true, monitors: named({ Mail: mail, Web: web }) }
  const { id } = await post('/v1/status-pages', settings)
  const fail = (monitor: RecordedMonitor, sinceMs: number, minutes: number | null) =>
    addOutage(api.admin, monitor, probe.id, sinceMs, minutes)
  const incident_id = await fail(mail, Date.now() - dayMs, 30)
  await post('/v1/status-updates', { status_page_id: id, incident_id, state: 'resolved', text: 'Repaired' })
  const change = (body: object) => must('PATCH', `/v1/status-pages/${id}`, body)
  const site = { publicUrl: 'https://scout.example', branding: { name: null, logo: null } }
  return {
    mail,
    web,
    spare,
    fail,
    change,
    show: (names: Record<string, RecordedMonitor>) => change({ monitors: named(names) }),
    incidents: () =>
      api.database.asCustomer(customer_id, async (sql) => {
        const page = await findStatusPage(sql, customer_id, id)
        return page && (await readStatus(sql, page, site, await databaseNowMs(sql)))?.incidents
      }),
  }
}
type Page = Awaited<ReturnType<typeof pageWithOutage>>

const edits: Record<string, (page: Page) => Promise<unknown>> = {
  deleting: ({ mail }) => must('DELETE', `/v1/monitors/${mail.id}`),
  'taking off': ({ show, web }) => show({ Web: web }),
  renaming: ({ show, mail, web }) => show({ Post: mail, Web: web }),
  replacing: ({ show, spare, web }) => show({ Mail: spare, Web: web }),
  'taking off and adding': async ({ show, mail, web }) => {
    await show({ Web: web })
    await show({ Mail: mail, Web: web })
  },
}

test.for(Object.entries(edits))('%s a monitor keeps its outage on the page', async ([title, edit]) => {
  const page = await pageWithOutage(title)
  const before = await page.incidents()
  expect(before).toMatchObject([{ title: 'Outage: Mail', updates: [{ text: 'Repaired' }] }])
  await edit(page)
  expect(await page.incidents()).toEqual(before)
  await page.change({ title: 'Saved again' })
  expect(await page.incidents()).toEqual(before)
})

test('a running outage ends when its monitor leaves the page, and later ones are not shown', async () => {
  const { mail, web, spare, show, fail, incidents } = await pageWithOutage('Leaving')
  await fail(web, Date.now() - 10 * minuteMs, null)
  await show({ Spare: spare })
  await fail(mail, Date.now() + 2 * minuteMs, null)
  expect(await incidents()).toMatchObject([
    { title: 'Outage: Web', ended_at: expect.any(String), closed: true },
    { title: 'Outage: Mail', closed: false },
  ])
})

test('an edit of an unpublished page applies to its past too', async () => {
  const { mail, show, change, incidents } = await pageWithOutage('Draft')
  await change({ published: false })
  await show({ Post: mail })
  await change({ published: true })
  expect(await incidents()).toMatchObject([{ title: 'Outage: Post' }])
})
