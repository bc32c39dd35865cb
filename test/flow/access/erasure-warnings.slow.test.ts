/** The warnings to the operator and the team lose an erased customer's or contact's part. */
import { expect, onTestFinished, test } from 'vitest'
import { ownCustomerId } from '../../../coordinator/core/operations/built-in.ts'
import { erasureQueue } from '../../../coordinator/flow/access/erasures.ts'
import { summaryQueue } from '../../../coordinator/flow/warnings/summaries.ts'
import type { InstallationSettings } from '../../../coordinator/settings/installation-settings.ts'
import { searchIn } from '../../support/coordinator/erasure.ts'
import {
  assignNext,
  continueCustomerAction,
  nextOf,
  reviewAlertsNext,
  reviewDestinationsNext,
} from '../../support/coordinator/queues.ts'
import { startMailAccount } from '../../support/notifications/operator-accounts.ts'
import { beginProblem, endProblem } from '../../support/warnings/problems.ts'
import { storyStartMs, WarningStory } from '../../support/warnings/story.ts'

/** Returns what has arrived. */
async function after(story: WarningStory, minutes: number, everyMinutes = 1): Promise<string> {
  story.upkeep.set('queues', async () => {
    const summarize = nextOf(summaryQueue)
    for (const next of [
      continueCustomerAction,
      assignNext,
      reviewAlertsNext,
      reviewDestinationsNext,
      summarize,
    ])
      while (await next(story.context));
  })
  return (await story.until((story.nowMs - storyStartMs) / 1000 + minutes * 60, everyMinutes * 60)).join('\n')
}

async function erase(story: WarningStory, id: string): Promise<void> {
  await after(story, 10, 5)
  await story.ask('POST', `deletions/${id}/erase`, {})
  // The function has the real clock, so for the story's queue a waiting erasure is always due.
  const isWaiting = async () => (await story.admin`select from erasures where step = 0`).length > 0
  while ((await nextOf(erasureQueue)(story.context)) && !(await isWaiting()));
  expect((await story.ask('GET', `deletions?search=${id}`)).data).toMatchObject([{ state: 'erased' }])
}

test('a contact who got the alerts about Mailscout goes from the warning that they failed', async () => {
  const story = await WarningStory.begin()
  const { admin } = story
  await admin`
    insert into customers (id, name, service_level_id)
    select ${ownCustomerId}, 'Own mail', service_level_id from customers where name = 'Acme'`
  await story.setOperator([])
  const mail = await startMailAccount()
  onTestFinished(mail.close)
  mail.rejection = { stage: 'rcpt', response: '450 4.1.2 <quenby@private.example>: Domain not found' }
  await story.ask('PATCH', 'settings', { smtp: mail.smtp })
  const methods = [
    { kind: 'sms', address: '+61491579999' },
    { kind: 'email', address: 'quenby@private.example' },
  ]
  const { id } = await story.ask('POST', 'contacts', { customer_id: ownCustomerId, name: 'Quenby', methods })
  await (story.context.settings as InstallationSettings).load(story.api.database.system)
  await beginProblem(story, 'inbox')
  expect(await after(story, 12)).toContain('FAILING e-mail of the operator')
  await endProblem(story, 'inbox')
  await after(story, 3)
  await story.ask('DELETE', `contacts/${id}`)
  await story.setOperator(['sms'])
  await erase(story, id)
  expect(await searchIn(admin, /quenby|491579999/i)).toEqual([])
})

test("the team's summary of warnings loses one customer after the other", async () => {
  const story = await WarningStory.begin()
  const add = (path: string, body: object) => story.ask('POST', path, { customer_id: 'team', ...body })
  const methods = [{ kind: 'sms', address: '+61491570009' }, story.providers.methods.webhook]
  const contact = await add('contacts', { name: 'Tess', methods })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const policy = await add('escalation-policies', { name: 'Staff', steps, warnings: 'all_channels' })
  const ids = new Map<string, string>()
  for (const name of ['vorlon', 'keeper', 'zathras']) {
    const { id: customer_id } = await story.api.customer(name.toUpperCase())
    const monitor = { name: 'Mail', kind: 'roundtrip', target: { address: `scout@${name}.example` } }
    await story.ask('POST', 'monitors', { customer_id, ...monitor, team_policy_id: policy.id })
    ids.set(name, customer_id)
  }
  await after(story, 25 * 60, 25 * 60)
  expect(await after(story, 20, 10)).toContain('and 2 more')
  ids.delete('keeper')
  for (const [name, id] of ids) {
    await story.ask('DELETE', `customers/${id}`)
    await erase(story, id)
    expect(await searchIn(story.admin, new RegExp(name, 'i'))).toEqual([])
  }
  const texts = await story.admin`select text from pages where contact_id = ${contact.id}`
  expect(texts.map(({ text }) => text).join()).toContain('KEEPER')
})
