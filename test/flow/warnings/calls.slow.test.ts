/** An operator's phone that only takes calls hears of a problem if nothing else reaches the operator. */
import { expect, onTestFinished, test } from 'vitest'
import { reportUnreached } from '../../../coordinator/flow/alerting/unreached.ts'
import { serveProvider } from '../../support/notifications/sms-providers.ts'
import { beginProblem, endProblem } from '../../support/warnings/problems.ts'
import { WarningStory } from '../../support/warnings/story.ts'

async function begin(hasSlack: boolean, status: number | null) {
  const [story, twilio] = await Promise.all([WarningStory.begin(), serveProvider()])
  onTestFinished(() => twilio.close())
  const calls: string[] = []
  twilio.reply = ({ fields }) => {
    calls.push(fields.Twiml ?? '')
    return { status: 201, body: { sid: 'CA1', status: 'queued' } }
  }
  const landline = { kind: 'voice', address: '+61290000001' }
  await story.ask('PATCH', 'settings', {
    voice: { account: 'AC1', secret: 's3cret', sender: '+61290000000', countries: ['AU'], url: twilio.url },
    operator_destinations: [landline, ...(hasSlack ? [story.providers.methods.slack] : [])],
  })
  if (status !== null) story.providers.answer('slack', ...Array(100).fill({ status }))
  return { story, calls }
}

const cases: [string, boolean, number | null, number][] = [
  ['it is the only destination', false, null, 1],
  ['Slack works', true, null, 0],
  ['Slack is gone', true, 410, 1],
  ['Slack stays busy', true, 429, 1],
]

test.each(cases)('a fault, if %s', async (_, hasSlack, status, count) => {
  const { story, calls } = await begin(hasSlack, status)
  await beginProblem(story, 'backup')
  await story.until(600)
  await endProblem(story, 'backup')
  await story.until(1200, 300)
  const aboutFault = calls.filter((twiml) => /mailscout fault/.test(twiml))
  expect(aboutFault).toEqual(Array(count).fill(expect.stringMatching(/backup/i)))
})

test.each(cases.slice(0, 3))(
  'NOT REACHED about one of several people, if %s',
  async (_, hasSlack, status, count) => {
    const { story, calls } = await begin(hasSlack, status)
    const unreached = { since_ms: story.nowMs, reason: 'Alice: SMS is disabled', is_nobody: false }
    await story.admin`
    insert into escalations (customer_id, subject_id, owner_id, monitor_id, progress)
    select customer_id, gen_random_uuid(), customer_id, id, ${story.admin.json({ unreached })} from monitors`
    story.upkeep.set('unreached', () => reportUnreached(story.context))
    await story.until(480, 120)
    expect(calls.filter((twiml) => /not reached/.test(twiml))).toHaveLength(count)
  },
)
