/** How late and failing notifications are shown. */
import { expect, it } from 'vitest'
import {
  failuresLoggedMax,
  type LoggedFailure,
  nextFailure,
} from '../../../coordinator/core/notifications/failed-attempts.ts'
import { measured } from '../../../coordinator/core/text/numbers.ts'
import { eventText } from '../../../coordinator/web/text/events.ts'
import { foldFailedAttempts } from '../../../coordinator/web/text/failed-attempts.ts'
import { bubbleTone, deliveryProblem, deliverySummary } from '../../../coordinator/web/text/notifications.ts'
import { sampleNotification } from '../../support/browser/web-samples.ts'

it('counts the delay from when it was first due, and keeps the failure in sight', () => {
  const late = sampleNotification({
    first_due_at: '2026-11-23T03:00:00.000Z',
    due_at: '2026-11-23T03:01:03.917Z',
    accepted_at: '2026-11-23T03:01:04.000Z',
    attempts: 6,
    last_failure: 'kannel: no credit',
  })
  expect(deliverySummary(late)).toBe(`by kannel, ${measured(64_000)} after it was due, attempt 6`)
  expect(deliveryProblem(late)).toBe('An earlier attempt failed: kannel: no credit')
})

it('shows only a recovery in green', () => {
  const endings = ['resolved', 'closed', 'mixed'] as const
  const tones = endings.map((ending) => bubbleTone(sampleNotification({ kind: 'resolved', ending })))
  expect(tones).toEqual(['good', 'plain', 'plain'])
})

const failure = (second: number, detail: object) => ({
  id: `e${second}`,
  at: `2026-11-23T03:00:0${second}.000Z`,
  type: 'page_attempt_failed',
  detail: { page_id: 'sms', to: '+61400000001', error: 'no credit', ...detail },
})

it('folds the repeated failures of each message', () => {
  const email = {
    page_id: 'email',
    channel: 'email',
    to: 'ann@example.com',
    error: 'timeout',
    in_doubt: true,
  }
  const events = [
    failure(0, {}),
    failure(1, email),
    failure(2, {}),
    failure(3, { is_last: true, limit: 'destination' }),
  ]
  expect(foldFailedAttempts(events).map((event) => eventText(event))).toMatchObject([
    {
      title: '3 attempts to notify by SMS failed',
      text: expect.stringMatching(
        /no credit\. The last was at .*:03.* to this destination are not listed\.$/,
      ),
    },
    {
      title: 'An attempt to notify by e-mail failed',
      text: 'To ann@example.com: timeout. It may have arrived.',
    },
  ])
})

it('lists a limited number of failures, however many destinations fail', () => {
  const logged: LoggedFailure[] = []
  for (let number = 0; number < 200; number++) {
    const next = nextFailure(logged, `+614000${number}`)
    if (next !== null) logged.push(next)
  }
  expect(logged).toHaveLength(failuresLoggedMax.incident)
  expect(logged.at(-1)).toMatchObject({ is_last: true, limit: 'incident' })
})
