import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { enableDestination } from '../../../coordinator/store/notifications/destinations.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { clockedDatabase } from '../../support/database/clock.ts'
import { databaseOfRelease } from '../../support/database/released.ts'
import { endProblem, holdProblem, problemNames } from '../../support/warnings/problems.ts'
import { WarningStory } from '../../support/warnings/story.ts'

const releasedProblems = problemNames.filter(
  (name) => !['signing_certificate', 'account_certificate', 'https'].includes(name),
)

/** `changes`: SQL that runs before the upgrade. */
async function upgraded(changes = ''): Promise<WarningStory> {
  const rows = readFileSync(join(import.meta.dirname, 'released-0.5.sql'), 'utf8')
  const [storedAt = ''] = /[\d-]+T[\d:.]+Z/.exec(rows) ?? []
  const story = await WarningStory.resume(
    await clockedDatabase(await databaseOfRelease(89), (admin) =>
      admin.unsafe(`update clock.time set at = '${storedAt}'; ${rows}; ${changes}`),
    ),
  )
  for (const name of releasedProblems) holdProblem(story, name)
  return story
}

const openKinds = async (story: WarningStory): Promise<string[]> =>
  (await story.ask('GET', 'findings?about=everything&state=open')).data
    .map(({ kind }: Json) => kind)
    .toSorted()

const headlines = (lines: string[]) => lines.map((line) => /^\S+ ([^:]+:[^:]+)/.exec(line)?.[1]).toSorted()

test('what 0.5 has sent is not sent again, and its end goes to the same destinations', async () => {
  const story = await upgraded()
  expect(await openKinds(story)).toEqual(releasedProblems.toSorted())
  expect([...(await story.until(14 * 60)), ...(await story.until(50 * 3600, 25 * 3600))]).toEqual([])
  // Its monitor has now been pending for more than a day.
  expect(await openKinds(story)).toEqual([...releasedProblems, 'never_passed'].toSorted())

  for (const name of releasedProblems) if (!name.startsWith('destination')) await endProblem(story, name)
  // Their addresses have the port of another run, so no test message would reach them.
  for (const key of await story.admin<Json[]>`select customer_id, address from destination_states`)
    await enableDestination(story.admin, key)
  const ends = [...(await story.until(50 * 3600 + 60)), ...(await story.until(80 * 3600, 6 * 3600))]
  expect(headlines(ends)).toEqual([
    'Alice: CLEARED Mail (acme.example)',
    'Alice: CLEARED Slack of Alice',
    'Alice: CLEARED Teams of Alice',
    'Alice: CLEARED mx1',
    'operator: CLEARED Probe sa-1',
    'operator: CLEARED Probe sa-1',
    'operator: CLEARED Probe sa-1',
    'operator: CLEARED SMS limit of Acme',
    'operator: MAILSCOUT FAULT OVER Daily backup',
    'operator: MAILSCOUT FAULT OVER Disk space',
    'operator: MAILSCOUT FAULT OVER Inbox of us-1',
    'operator: MAILSCOUT FAULT OVER Mailbox for DMARC reports',
    'operator: MAILSCOUT FAULT OVER Probe eu-1',
    'operator: MAILSCOUT FAULT OVER Read replica',
    'operator: MAILSCOUT FAULT OVER Reference server scout@reference.example',
    'operator: MAILSCOUT FAULT OVER Relay of ap-1',
  ])
  expect(await openKinds(story)).toEqual(['never_passed'])
})

test("what 0.5 had not sent to the operator yet is sent, and a destination's warning stays unsent", async () => {
  const story = await upgraded(`
    delete from pages where kind in ('probe_listed', 'destination_disabled') or facts->>'fault_kind' = 'backup';
    update installation_faults set since_at = now() - interval '2 min' where kind = 'backup'`)
  expect(await story.until(12 * 60)).toEqual([
    expect.stringMatching(/^8:00 operator: PROBE LISTED sa-1/),
    expect.stringMatching(/^10:00 operator: MAILSCOUT FAULT Daily backup/),
  ])
  expect(await openKinds(story)).toEqual(releasedProblems.toSorted())
})

test('the end resolves the alert that 0.5 has opened in PagerDuty', async () => {
  const messageId = '01a2091d-8c3a-730a-965e-da32dae44550'
  const { admin } = await upgraded(`
    insert into pages (id, kind, step, round, recipient, channel, address, text, facts, state, due_at, created_at)
    select '${messageId}', kind, 0, 0, recipient, 'pagerduty', 'key', text, facts, state, due_at, created_at
    from pages where kind = 'probe_rejected'`)
  expect(await admin`select id from findings where kind = 'probe_rejected'`).toMatchObject([
    { id: messageId },
  ])
})
