/** The daily limit of calls, where one team is called about many customers. */
import { expect, onTestFinished, test } from 'vitest'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { startTeam } from '../../support/alerting/team.ts'
import { type Json, startTestApi } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { serveProvider } from '../../support/notifications/sms-providers.ts'

test("one customer's outages use up only its own calls, and a withheld call shows as not delivered", async () => {
  const settings = testSettings()
  const twilio = await serveProvider()
  const calls = [] as string[]
  const api = await startTestApi({ settings })
  onTestFinished(async () => void (await Promise.all([api.stop(), twilio.close()])))
  twilio.reply = ({ fields }) => ({
    status: 201,
    body: { sid: `CA${calls.push(fields.Twiml ?? '')}`, status: 'queued' },
  })
  const team = await startTeam(api)
  const voice = {
    account: 'AC1',
    secret: 's3cret',
    sender: '+61290000000',
    countries: ['AU'],
    url: twilio.url,
  }
  await team.must('PATCH', 'settings', { voice })
  await team.must('PATCH', `contacts/${team.ann.id}`, {
    methods: [{ kind: 'voice', address: '+61491570156' }],
  })
  await team.must('PATCH', `escalation-policies/${team.policy.id}`, { steps: team.policy.steps.slice(0, 1) })
  const noisy = await team.watch('noisy')
  const quiet = await team.watch('quiet')
  await api.admin`
    insert into pages (customer_id, id, about_id, kind, step, round, recipient, channel, address, text, state,
      due_at, accepted_at)
    select ${teamId}, gen_random_uuid(), ${noisy.customerId}, 'down', 0, n, 'ann', 'voice', 'tel:+61491570156', '',
      'accepted', now(), now() - interval '1 hour'
    from generate_series(1, 100) n`

  const ids = [await noisy.goDown(), await quiet.goDown()]
  const context = { ...noisy.context, settings, secretKeys: testKeys, inHand: new Set<never>() }
  while (await sendNextNotification(context, ['voice']));
  expect(calls).toEqual([expect.stringContaining('down: quiet')])
  const teams = await Promise.all(ids.map(async (id) => (await team.must('GET', `incidents/${id}`)).team))
  expect(teams).toMatchObject([{ alerted_at: null }, { alerted_at: expect.any(String) }])
  const readiness = await team.must('GET', 'readiness')
  expect(readiness.items.find(({ id }: Json) => id === 'unreached_alerts')).toMatchObject({
    status: 'failing',
    finding: expect.stringMatching(/“noisy \(team\)” \(Ann: phone call: there were 100 notifications/),
  })

  // Once there is room again, the next attempt goes out.
  await api.admin`update pages set accepted_at = accepted_at - interval '1 day' where incident_id is null`
  await team.sentAfter(120)
  while (await sendNextNotification(context, ['voice']));
  expect(calls.at(-1)).toContain('down: noisy')
})
