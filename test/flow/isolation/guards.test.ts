/** Real errors in a side feature, from the file system and from the database. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readReadiness } from '../../../coordinator/flow/operations/readiness.ts'
import { reviewInstallation } from '../../../coordinator/flow/warnings/installation.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

test("the safety net's warning is sent although the disk's space cannot be read", async () => {
  const story = await Story.begin(host, ['eu'])
  await story.onboard('Acme', [{ name: 'IMAP', target: { host: 'mail.example' }, vantages: 1 }])
  await story.admin`insert into silent_monitors select customer_id, id, now(), now(), 'No alert.' from monitors`
  const context = { ...queueContextOf(host.api.context), rootKey: '' }
  context.setup.embedded = { dataDir: '/nonexistent/mailscout', retentionDays: null }
  await reviewInstallation(context).catch(() => {})
  expect(await story.pass(1)).toEqual([expect.stringContaining('MAILSCOUT FAULT Acme: IMAP: No alert.')])
  expect((await readReadiness(context)).items).toContainEqual(
    expect.objectContaining({ status: 'failing', finding: expect.stringMatching(/disk space: ENOENT/) }),
  )
})
