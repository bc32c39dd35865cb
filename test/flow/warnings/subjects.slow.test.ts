/** Warnings about every type of subject in the API: who sees them, and what muting does. */
import { expect, test } from 'vitest'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import type { Ask, Json } from '../../support/coordinator/api.ts'
import { beginProblem, endProblem, type ProblemName } from '../../support/warnings/problems.ts'
import { WarningStory } from '../../support/warnings/story.ts'

const ofEachSubject = [
  'responder_outdated',
  'spool_full',
  'probe',
  'destination_disabled',
  'sms_exceeded',
] as const

async function storyWith(...names: ProblemName[]): Promise<WarningStory> {
  const story = await WarningStory.begin()
  for (const name of names) await beginProblem(story, name)
  return story
}

const listed = async (ask: Ask, query: string): Promise<Json[]> =>
  (await ask('GET', `/v1/findings?${query}`)).body.data
const kinds = async (ask: Ask, query: string) => (await listed(ask, query)).map(({ kind }) => kind).toSorted()

test('released queries list what they did, and each owner sees only its own', async () => {
  const story = await storyWith(...ofEachSubject)
  const { operator } = story.api
  await story.until(60)
  expect(await kinds(operator, 'about=probes'), 'it is still pending').toEqual([])
  await story.until(6 * 60)
  expect(await kinds(operator, '')).toEqual(['responder_outdated'])
  expect(await kinds(operator, 'about=reporters')).toEqual(['spool_full'])
  expect(await kinds(operator, 'about=all')).toEqual(['responder_outdated', 'spool_full'])
  expect(await kinds(operator, 'about=everything')).toEqual(ofEachSubject.toSorted())
  const [probe] = await listed(operator, 'kind=probe')
  expect(probe).toMatchObject({
    subject: 'probe',
    name: 'Probe eu-1',
    probe_id: expect.any(String),
    monitor_id: null,
    customer_id: null,
    text: expect.stringMatching(/^It is offline\. Check that its host is up/),
  })
  const [destination] = await listed(operator, 'about=destinations')
  expect(destination).toMatchObject({
    name: 'Slack of Alice',
    customer_name: 'Acme',
    contact_id: expect.any(String),
  })
  expect(JSON.stringify(destination)).not.toContain('Secret0123456789')

  const { key } = await story.ask('POST', 'api-keys', {
    customer_id: destination.customer_id,
    scope: 'customer',
  })
  const acme = story.api.as(key)
  const other = (await story.api.customer('Other')).ask
  expect(await kinds(acme, 'about=everything')).toEqual([
    'destination_disabled',
    'responder_outdated',
    'spool_full',
  ])
  expect(await kinds(other, 'about=everything')).toEqual([])
  const statusOf = async (ask: Ask, { id }: Json, verb: string) =>
    (await ask('POST', `/v1/findings/${id}/${verb}`, {})).status
  expect(await statusOf(acme, probe, 'mute')).toBe(404)
  expect(await statusOf(other, destination, 'mute')).toBe(404)
  expect(await statusOf(acme, destination, 'mute')).toBe(200)
  expect(await statusOf(operator, probe, 'acknowledge')).toBe(409)
})

test('a muted warning of any subject sends no end, and stays in readiness', async () => {
  const story = await storyWith(...ofEachSubject)
  await story.until(6 * 60)
  const readiness = () => story.ask('GET', 'readiness')
  const before = await readiness()
  expect(JSON.stringify(before)).toContain('eu-1: It is offline')
  for (const { id } of await listed(story.api.operator, 'about=everything'))
    await story.ask('POST', `findings/${id}/mute`, {})
  expect((await readiness()).items).toEqual(before.items)
  for (const name of ofEachSubject) await endProblem(story, name)
  expect(await story.until(9 * 60)).toEqual([])
  expect(await kinds(story.api.operator, 'about=everything&state=closed&muted=true')).toEqual(
    ofEachSubject.toSorted(),
  )
})

test('a destination that is added while a warning is muted gets it once that is unmuted', async () => {
  const story = await storyWith('probe_rejected')
  await story.until(60)
  const [{ id }] = await listed(story.api.operator, 'about=probes')
  await story.ask('POST', `findings/${id}/mute`, {})
  await story.setOperator(['sms', 'pagerduty'])
  expect(await story.until(2 * 60)).toEqual([])
  await story.ask('POST', `findings/${id}/unmute`, {})
  expect(await story.until(4 * 60)).toEqual(['3:00 pagerduty: trigger #1 PROBE REJECTED: sa-1'])
})

test('an end that is no repair says so, and the history stays', async () => {
  const story = await storyWith('destination_failing', 'probe_rejected')
  await story.until(60)
  const [{ contact_id }] = await listed(story.api.operator, 'about=destinations')
  const { methods } = await story.ask('GET', `contacts/${contact_id}`)
  await story.ask('PATCH', `contacts/${contact_id}`, {
    methods: [{ kind: 'sms', address: methods[0].address }],
  })
  await story.admin`update probes set retired_at = now() where region = 'sa'`
  expect(await story.until(3 * 60)).toEqual([
    expect.stringMatching(/^2:00 Alice: CLEARED Teams of Alice: it was removed\. Was: /),
    expect.stringMatching(/^2:00 operator: CLEARED Probe sa-1: the probe was retired\. Was: /),
  ])
  await tidyUp(story.api.database.system)
  expect(await kinds(story.api.operator, 'about=everything&state=closed')).toHaveLength(2)
  expect(await story.admin`select from destination_states where review_at is not null`).toHaveLength(0)
})

test("housekeeping keeps a probe's last certificate, so that its fault lasts until there is a new one", async () => {
  const story = await storyWith('signing_certificate')
  await story.until(8 * 60)
  await story.admin`update probe_certificates set not_after = not_after - interval '5 days'`
  expect(await tidyUp(story.api.database.system)).toMatchObject({ probe_certificates: 1 })
  expect(await story.until(12 * 60)).toEqual([])
  expect(await listed(story.api.operator, 'kind=signing_certificate')).toContainEqual(
    expect.objectContaining({ name: 'Certificate of eu-1', text: expect.stringContaining('It expired on') }),
  )
})
