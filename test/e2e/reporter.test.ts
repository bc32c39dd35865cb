/** A reporter's page, on the real API. Set SCREENSHOTS to a folder to save it. */
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { startTestApi } from '../support/coordinator/api.ts'
import { reviewReporterNext } from '../support/coordinator/queues.ts'
import {
  counted,
  deferral,
  providerCounts,
  queueOf,
  serverReport,
  surge,
} from '../support/samples/server-reports.ts'

test.skipIf(chromiumPath === undefined)('shows the queue and the counts as text, and revokes', async () => {
  const api = await startTestApi({ webRoot: webDirectory })
  onTestFinished(() => api.stop())
  const browser = await launchChromium(chromiumPath ?? '')
  onTestFinished(() => browser.close())
  await api.customer('Acme')
  const { port } = new URL(await api.app.listen({ host: '127.0.0.1', port: 0 }))
  const ann = await Person.at(browser, Number(port), process.env.SCREENSHOTS)

  await ann.page.goto(`/#key=${api.operatorKey}`)
  await ann.see(/^Live$/)
  await ann.press('Settings', 'More features', 'Mail queues', 'Add queue reporter')
  await ann.fill({ Name: 'mx1' })
  await ann.press('Add queue reporter')
  const token = /#(.+)'/.exec(await ann.copy('add the reporter'))?.[1] ?? ''
  const queue = queueOf(deferral(), deferral({ domain: 'b.example', messages: 2, response: '<b>451</b>' }))
  const problems = [{ part: 'milter' as const, text: `connect to ${'x'.repeat(80)}`, age_s: 60 }]
  await api.as(token)('POST', '/v1/server-reports', serverReport({ queue, problems }))
  await api.admin`
    insert into queue_samples
    select reporter_id, at - n * interval '5 minutes', greatest(n % 7, 314 - 40 * n),
      greatest(0, 314 - 40 * n), 0, null, false
    from queue_samples, generate_series(1, 200) n where n not between 90 and 110`
  await ann.press('Done', 'mx1')
  await ann.see('<b>451</b>')
  await ann.see('Highest: 314 messages')
  await reviewReporterNext(api.context)
  await ann.see('312 messages for outlook.com deferred')
  await ann.see('too old to count real mail')
  await ann.look('reporter')
  await ann.press('Warnings', 'Mute')
  await ann.see('muted by')
  const outcomes = { other: '.'.repeat(2400), outlook: 'x'.repeat(41), google: '.'.repeat(1200) }
  const providers = Object.entries(outcomes).map(([id, all]) => providerCounts(id, all))
  const traffic = counted({ providers, surges: [surge()], is_partial: true })
  await api.as(token)('POST', '/v1/server-reports', serverReport(traffic))
  await reviewReporterNext(api.context)
  await ann.press('mx1')
  await ann.see('only part of the log')
  await ann.see('Outlook.com rejected mail')
  expect(await ann.page.getByRole('rowheader').allInnerTexts()).toEqual([
    'Google',
    'Outlook.com',
    'All others',
  ])
  expect(await ann.copy('command')).toContain('83895134')
  await ann.look('reporter-providers')
  await ann.press('Revoke', 'Revoke now')
  await ann.see('No queue reporters yet.')
  expect(ann.faults).toEqual([])
})
